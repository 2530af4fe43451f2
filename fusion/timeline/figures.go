package timeline

import (
	"cmp"
	"context"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// Figures are the numbers of a review's report.
type Figures struct {
	// Began is when the site learned of the incident, as for its reports' deadlines. Otherwise it is the subject's
	// start, or the timeline's.
	Began  Millis       `json:"began"`
	Counts map[Kind]int `json:"counts"` // the items of each kind
	// Others counts the items that were left out: real ones in an exercise's timeline, or an exercise's in a real one.
	Others int `json:"others,omitempty"`
	// Earlier counts the orders, warnings and steps that were left out because they were given before the timeline.
	Earlier int `json:"earlier,omitempty"`

	// Outcome has the numbers of the dead, missing, injured, trapped and moved that this site was told, by their keys
	// in a report. A number that nobody has stated is absent.
	Outcome map[string]int `json:"outcome"`
	Moments []Item         `json:"moments"` // the first warning, order, alert and the like, and how they ended

	Alerts Answers `json:"alerts"` // until a dispatcher took them
	Zones  Answers `json:"zones"`  // the same for the alerts of danger zones
	Calls  Answers `json:"calls"`  // to positions
	// FirstReports has for each site the first report that came in, and the first that it signed. Those
	// of the timeline's incident count apart from the others.
	FirstReports []Item   `json:"first_reports"`
	Reaches      []*Reach `json:"reaches"` // how far orders and warnings got
	Outages      []*Spell `json:"outages"` // when sites lacked a link, power or a server
}

// Delays sums up waiting times, in milliseconds.
type Delays struct {
	Count   int    `json:"count"`   // how many there are
	Least   Millis `json:"least"`   // the shortest
	Median  Millis `json:"median"`  // the middle one
	Longest Millis `json:"longest"` // the longest
}

func delaysOf(list []Millis) Delays {
	if len(list) == 0 {
		return Delays{}
	}
	slices.Sort(list)
	return Delays{len(list), list[0], (list[(len(list)-1)/2] + list[len(list)/2]) / 2, list[len(list)-1]}
}

// Answers tells how fast alerts or calls were answered.
type Answers struct {
	Asked  int    `json:"asked"`  // how many there were
	Delays Delays `json:"delays"` // how long the answers took
	// First is the earliest one that was answered, with Waited.
	First *Item `json:"first,omitempty"`
	// Unanswered lists at most maxNamed.
	Unanswered []Item `json:"unanswered"`
}

// maxNamed limits each list of names in the figures. The counts include everybody.
const maxNamed = 500

// answersOf sums items up. Those without an answer have a negative Waited.
func answersOf(list []Item) Answers {
	a := Answers{Asked: len(list), Unanswered: []Item{}}
	var waited []Millis
	for _, x := range list {
		if x.Waited >= 0 {
			waited, a.First = append(waited, x.Waited), cmp.Or(a.First, &x)
		} else if x.Waited = 0; len(a.Unanswered) < maxNamed {
			a.Unanswered = append(a.Unanswered, x)
		}
	}
	a.Delays = delaysOf(waited)
	return a
}

// Spell is a time in which a site lacked the IP network to a neighbour, mains power, or its server.
type Spell struct {
	Site fusion.Site `json:"site"`         // the site's number
	Name string      `json:"name"`         // the site's name
	To   string      `json:"to,omitempty"` // the neighbour's name
	// What is one of: cut_off, fallback, forwarded, one_way, battery, server_down.
	What    string   `json:"what"`
	Bearers []string `json:"bearers,omitempty"` // the bearers concerned
	From    Millis   `json:"from"`              // its beginning
	Until   Millis   `json:"until"`             // its end
	Open    bool     `json:"open,omitempty"`    // it hadn't ended when the site's timeline did
	// ServerDown is how much of a link's spell a server at either end was down, as far as the timeline knows.
	ServerDown Millis `json:"server_down,omitempty"`

	of string // its items' Of
}

// tally adds items up, in order of time.
type tally struct {
	Figures
	alerts, calls []Item
	taken         map[string]Millis // by alert
	withdrawn     map[string]bool
	added         map[string]string // the words of further presses
	reaches       map[string]*Reach
	spells        map[spellKey]*Spell // the open ones
}

type spellKey struct {
	site fusion.Site
	of   string
}

// Figures reads the whole timeline, but for the positions.
func (r *Reader) Figures(ctx context.Context) (Figures, error) {
	t := tally{taken: map[string]Millis{}, reaches: map[string]*Reach{}, spells: map[spellKey]*Spell{},
		withdrawn: map[string]bool{}, added: map[string]string{},
		Figures: Figures{Began: cmp.Or(r.subject.Learned, r.subject.Began, r.from), Counts: map[Kind]int{},
			FirstReports: []Item{}, Moments: []Item{}, Reaches: []*Reach{}, Outages: []*Spell{}}}
	kinds := slices.DeleteFunc(Kinds(), func(k Kind) bool { return k == Position })
	err := r.walk(ctx, Filter{Kinds: kinds}, func(page Page) error {
		for _, x := range page.Items {
			if x.Kind != Link && !r.counts(x.Exercise) {
				t.Others++
				continue
			}
			t.add(x, r.subject.Began)
			if x.Kind != Report || x.Filed || r.timeline.Kind != state.IncidentTimeline {
				t.addMoment(x)
			}
		}
		return nil
	})
	alerts := map[string][]Item{} // by their first step
	for _, x := range t.alerts {
		x.At, x.Waited, x.Text = x.began(), -1, joined("\n", x.Text, t.added[x.Of])
		if at, taken := t.taken[x.Of]; taken {
			x.Waited = max(at-x.At, 0)
		} else if t.withdrawn[x.Of] {
			x.Reason = withdrawn
		}
		alerts[x.What] = append(alerts[x.What], x)
	}
	t.Alerts, t.Zones, t.Calls = answersOf(alerts[raised]), answersOf(alerts[raisedByZone]), answersOf(t.calls)
	t.Reaches = slices.DeleteFunc(t.Reaches, func(x *Reach) bool { return x.isEarlier(r.self.Number) })
	t.Earlier = len(t.reaches) - len(t.Reaches)
	for _, s := range t.spells {
		s.Until, s.Open = r.endOf(s.Site), true
	}
	explainCuts(t.Outages)
	err = cmp.Or(err, r.site.Record.View(func(v *state.View) (err error) {
		posts := newPosts(v)
		for _, reach := range t.Reaches {
			reach.sum(posts)
		}
		t.Outcome, err = r.outcome(v)
		return cmp.Or(err, posts.err)
	}))
	return t.Figures, err
}

// endOf returns how far the timeline knows a site.
func (r *Reader) endOf(site fusion.Site) Millis {
	if c := r.copies[site]; c != nil && len(c.here) > 0 {
		return min(r.to, c.here[len(c.here)-1].To)
	}
	return r.to
}

func (t *tally) add(x Item, began Millis) {
	if isOrdersText := x.Kind == Message && x.What == "order"; !isOrdersText && !x.isOfConference() {
		t.Counts[x.Kind]++
	}
	switch x.Kind {
	case Alert:
		t.addAlert(x)
	case Call:
		if x.What != "answered" && x.What != brokeOff {
			x.Waited = -1
		}
		if x.Incoming {
			t.calls = append(t.calls, x)
		}
	case Report:
		same := func(y Item) bool { return y.Site == x.Site && y.Incoming == x.Incoming && y.Filed == x.Filed }
		isReport := x.What == "first" || x.What == "follow_up" || x.What == "final"
		counts := x.At >= began || x.Filed // the report that opened the incident was signed before that
		if isReport && counts && !slices.ContainsFunc(t.FirstReports, same) {
			x.Files = nil
			t.FirstReports = append(t.FirstReports, x)
		}
	case Order, Warning, Receipt:
		if x.What != feedback {
			t.addReach(x)
		}
	case Plan:
		if x.Coverage != nil {
			x.Of = x.Key // the receipts name the step, not its run
			t.addReach(x)
		}
	case Link:
		t.addSpell(x)
	}
}

func (t *tally) addAlert(x Item) {
	switch _, taken := t.taken[x.Of]; {
	case x.opensAlert():
		t.alerts = append(t.alerts, x)
	case x.What == withdrawn:
		t.withdrawn[x.Of] = true
	case x.repeatsAlert():
		t.added[x.Of] = joined("\n", t.added[x.Of], x.Text)
	case taken || x.What == escalated:
	case x.What != cleared || x.Who != "": // a dispatcher's clearing takes it too, but not the server's
		t.taken[x.Of] = x.began()
	}
}

func (t *tally) addSpell(x Item) {
	key := spellKey{x.Site, x.Of}
	if open := t.spells[key]; open != nil {
		open.Until = x.At
		delete(t.spells, key)
	}
	if slices.Contains([]string{cutOff, fallback, "forwarded", "one_way", battery, serverDown}, x.What) {
		s := &Spell{Site: x.Site, Name: x.Who, What: x.What, Bearers: x.Bearers, From: x.At, of: x.Of}
		if len(x.To) > 0 {
			s.To = x.To[0]
		}
		t.spells[key], t.Outages = s, append(t.Outages, s)
	}
}
