package timeline

import (
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// erased is a person who is left out of gathered copies, with the time of the erasure by the copy's clock.
type erased struct {
	state.ErasedPerson
	until Millis
}

// eraser takes erased people out of one list of a site's copy.
type eraser struct {
	*reading
	site   fusion.Site
	byUnit map[fusion.Number]erased
	byName map[state.NameDigest][]erased
}

// withoutErased drops the locations of erased people from a copy's list, and replaces their names. Their words stay, as
// they do in the record of their own site.
func (p *reading) withoutErased(c *siteCopy, items []Item) []Item {
	if len(p.erased) == 0 {
		return items
	}
	e := eraser{p, c.Site, map[fusion.Number]erased{}, map[state.NameDigest][]erased{}}
	for _, person := range p.erased {
		x := erased{person, person.At + c.ahead}
		if x.Site == c.Site || (!x.Unit.InBook() && x.Unit.Site() == x.Site) { // a site erases only its own people
			e.byUnit[x.Unit] = x
			for _, name := range x.Names {
				e.byName[name] = append(e.byName[name], x)
			}
		}
	}
	for _, x := range items {
		if _, is := e.byUnit[x.Unit]; x.Unit != 0 && !is { // where only the name stands, it may be this namesake's
			delete(e.byName, state.DigestOf(x.Who))
		}
	}
	for i := range items {
		e.hideIn(&items[i])
	}
	return slices.DeleteFunc(items, func(x Item) bool { return x.Kind == Position && e.isOfErased(x) })
}

func (e eraser) isOfErased(x Item) bool {
	person, is := e.byUnit[x.Unit]
	return is && x.At <= person.until
}

func (e eraser) hideIn(x *Item) {
	if e.isOfErased(*x) {
		if x.Who = state.ErasedName; x.Kind != Alert {
			x.Place = nil // it comes from the person's track
		}
	} else if x.Unit == 0 {
		x.Who = e.hidden(x.Who, x.At, e.site)
	}
	for _, names := range [][]string{x.To, x.Unasked} {
		for i := range names {
			names[i] = e.hidden(names[i], x.At, 0)
		}
	}
	for i := range x.Signed {
		x.Signed[i].Who = e.hidden(x.Signed[i].Who, x.At, 0)
	}
}

// hidden replaces an erased person's name, which may follow that of their site. A name that stands alone is that of
// somebody at the site of, or at any site if that is 0.
func (e eraser) hidden(name string, at Millis, of fusion.Site) string {
	for _, x := range e.byName[state.DigestOf(name)] {
		if at <= x.until && (of == 0 || of == x.Site) {
			return state.ErasedName
		}
	}
	if site, person, found := strings.Cut(name, " "); found {
		for _, x := range e.byName[state.DigestOf(person)] {
			if at <= x.until && site == e.siteName(x.Site) {
				return site + " " + state.ErasedName
			}
		}
	}
	return name
}
