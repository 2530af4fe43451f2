package tree

import "github.com/guantong-net/guantong/fusion"

// Link is one link to a neighbour.
type Link struct {
	To         fusion.Site
	Thin       bool
	Ready      bool // the neighbour has answered there lately
	Unanswered bool // its answer is overdue
	Relays     bool // see Links.Relays
}

// Sum sums up a site's links for its statement. Each neighbour is judged by its best link.
func Sum(all []Link) (links Links) {
	var hopeful Set // neighbours with a thin link on which no answer has come lately, but none is overdue
	for _, l := range all {
		switch {
		case l.Unanswered && l.Thin:
			links.Silent.Add(l.To)
		case l.Unanswered:
		case !l.Thin:
			links.Fast.Add(l.To)
		case l.Ready:
			links.Thin.Add(l.To)
		default:
			hopeful.Add(l.To)
		}
		if l.Relays {
			links.Relays.Add(l.To)
		}
	}
	links.Thin = links.Thin.Minus(links.Fast)
	links.Untried = hopeful.Or(links.Silent).Minus(links.Fast).Minus(links.Thin)
	links.Silent = links.Untried.Minus(hopeful)
	return links
}
