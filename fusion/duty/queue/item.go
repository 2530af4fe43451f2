package queue

import (
	"cmp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/duty/toll"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/matter"
	"github.com/guantong-net/guantong/fusion/state/refuse"
)

// QueueItem is one row of the queue: all that concerns one person, incident, order or warning. The texts and missed
// calls of people who aren't known to be in danger are one item together.
type QueueItem struct {
	ID fusion.ID `json:"id"` // stays the same while the item lasts; that of its matter, if it has a state
	// Lead is its gravest part, which gives it its kind and its place in the queue. Its taker is whoever answers for the
	// whole item now.
	Lead QueuePart `json:"lead"`
	// Alert is its open alert, an untaken one if there is any. Taking that takes the item.
	Alert  fusion.ID    `json:"alert,omitzero"`
	Stage  uint8        `json:"stage"`  // the highest stage among its untaken parts
	Counts map[Kind]int `json:"counts"` // its parts by kind
	Parts  []QueuePart  `json:"parts"`  // the most urgent first; GET /queue has the first 20

	// State is set if the item is one stored matter, and so are the fields below.
	State   matter.State    `json:"state,omitempty"`
	News    int             `json:"news,omitempty"`     // to be given when it is taken or ended
	TakenAt state.Millis    `json:"taken_at,omitempty"` // since when its taker answers for it
	Safe    state.Millis    `json:"safe,omitempty"`     // when the caller said that they are safe
	Results []matter.Result `json:"results,omitempty"`  // of those who have ended it elsewhere, or one of its alerts
	// EndedBy is the user who has ended it, if it only waits to be read.
	EndedBy  string            `json:"ended_by,omitempty"`
	Below    []matter.Handling `json:"below,omitempty"`     // who handles its incident at the sites that have reported it
	FarNames map[string]string `json:"far_names,omitempty"` // of the other sites' users in it, as far as they are known
	// Figures has its incident's moved, trapped, injured, missing and dead, as far as they were reported.
	Figures map[string]int `json:"figures,omitempty"`

	place string
}

// IsOpenCall reports whether a life is at risk, and nobody has ended the item.
func (x QueueItem) IsOpenCall() bool { return x.Lead.Kind.RisksLife() && x.EndedBy == "" }

// IsUntakenLife reports whether a life is at risk, and nobody has taken the item.
func (x QueueItem) IsUntakenLife() bool { return x.IsOpenCall() && x.Lead.TakenBy == "" }

// Place sorts items. It also serves as the cursor of a page.
func (x QueueItem) Place() string { return x.place }

// Page is some items of the queue, the most urgent first, with the counts of all.
type Page struct {
	Items  []QueueItem
	More   bool
	Total  int
	Counts map[Kind]int
}

// PartsInItem limits the parts of an item on a page.
const PartsInItem = 20

// Items lists the whole queue, with all parts.
func Items(v *state.View, live Live) ([]QueueItem, error) {
	page, err := read(v, live, "", kv.NoLimit, kv.NoLimit)
	return page.Items, err
}

// ReadPage lists the items after a Place. It reads only their matters, however many are open.
func ReadPage(v *state.View, live Live, after string, limit int) (Page, error) {
	page, err := read(v, live, after, limit, PartsInItem)
	for i, x := range page.Items {
		page.Items[i].Parts = x.Parts[:min(len(x.Parts), PartsInItem)]
	}
	return page, err
}

// Item returns one item with all its parts.
func Item(v *state.View, live Live, id fusion.ID) (QueueItem, error) {
	r, err := newReader(v, live)
	if err != nil {
		return QueueItem{}, err
	}
	others := r.otherParts()
	if m, _ := matter.Get(r.source, id); m.ID == id && m.State != matter.Ended {
		return r.itemOfMatter(m, others[m.About]), r.source.Failed()
	}
	for _, x := range append(r.minorItems(kv.NoLimit), r.itemsWithoutMatter(others)...) {
		if x.ID == id {
			return x, r.source.Failed()
		}
	}
	return QueueItem{}, cmp.Or(r.source.Failed(), refuse.Missing("item_unknown", "the queue has no item %s", id))
}

func read(v *state.View, live Live, after string, limit, minorLimit int) (Page, error) {
	r, err := newReader(v, live)
	if err != nil {
		return Page{}, err
	}
	others, totals := r.otherParts(), matter.TotalsOf(r.source)
	minor := r.minorItems(minorLimit)
	items := slices.Concat(minor, r.itemsWithoutMatter(others))
	page := Page{Total: totals.Major + len(items), Counts: map[Kind]int{}}
	addCounts(page.Counts, totals.Parts)
	for _, x := range minor {
		addCounts(page.Counts, x.Counts)
	}
	for _, parts := range others {
		addCounts(page.Counts, countsOf(parts))
	}
	items = slices.DeleteFunc(items, func(x QueueItem) bool { return x.place <= after })
	for _, m := range matter.Major(r.source, after, oneMore(limit)) {
		items = append(items, r.itemOfMatter(m, others[m.About]))
	}
	slices.SortFunc(items, func(a, b QueueItem) int { return strings.Compare(a.place, b.place) })
	if page.More = limit != kv.NoLimit && len(items) > limit; page.More {
		items = items[:limit]
	}
	page.Items = append([]QueueItem{}, items...)
	return page, r.source.Failed()
}

func oneMore(limit int) int {
	if limit == kv.NoLimit {
		return limit
	}
	return limit + 1
}

// itemOfMatter shows a matter, with the other parts that are about its incident.
func (r *reader) itemOfMatter(m matter.Matter, others []QueuePart) QueueItem {
	parts := r.partsOf(m)
	lead := parts[slices.IndexFunc(m.Parts, func(p matter.Part) bool { return p.ID == m.Lead().ID })]
	if lead.TakenBy = ""; m.State == matter.Taken {
		lead.TakenBy = m.TakenBy
	}
	if open, _ := matter.OpenAbout(r.source, m.About); len(others) > 0 && open.ID != m.ID {
		others = nil // it is full, and a later matter has them
	}
	x := gather(m.ID, append(parts, others...))
	x.Lead, x.place = lead, m.Place().String()
	x.State, x.News, x.TakenAt, x.Safe, x.Results = m.State, m.News, m.TakenAt, m.Safe, m.Results
	x.EndedBy, x.Below, x.FarNames = m.EndedBy, m.Below, m.FarNames
	if !m.Incident.IsZero() {
		x.Figures, _ = toll.Of(state.ReportsOf(r.source, m.Incident))
	}
	return x
}

// minorItems makes one item of the real minor matters, and one of each exercise's, from the first so many.
func (r *reader) minorItems(limit int) (items []QueueItem) {
	for exercise, counts := range matter.TotalsOf(r.source).Minor {
		carriers, _ := matter.OpenAbout(r.source, matter.AboutUnread(exercise))
		parts := r.partsOf(carriers)
		for _, m := range matter.Minor(r.source, exercise, oneMore(limit)) {
			if m.ID != carriers.ID {
				parts = append(parts, r.partsOf(m)...)
			}
		}
		x := gather(matter.AboutUnread(exercise), parts)
		if len(parts) > len(carriers.Parts) {
			x.Counts = map[Kind]int{Text: -len(carriers.Parts)}
			addCounts(x.Counts, counts)
		}
		items = append(items, x)
	}
	return items
}

// itemsWithoutMatter makes the items of orders, warnings and the like.
func (r *reader) itemsWithoutMatter(others map[fusion.ID][]QueuePart) (items []QueueItem) {
	for about, parts := range others {
		if _, hasMatter := matter.OpenAbout(r.source, about); !hasMatter {
			items = append(items, gather(about, parts))
		}
	}
	return items
}

// gather makes an item of some parts. It leaves this site's carriers out, unless there is nothing else.
func gather(id fusion.ID, parts []QueuePart) QueueItem {
	x := QueueItem{ID: id, Parts: slices.SortedFunc(slices.Values(parts), ByUrgency)}
	for _, p := range x.Parts {
		if p.Object == AlertObject && !p.Over && x.Alert.IsZero() {
			x.Alert, _ = fusion.ParseID(p.Key) // an alert's key is its ID
		}
		if p.TakenBy == "" {
			x.Stage = max(x.Stage, p.Stage)
		}
	}
	if said := slices.DeleteFunc(slices.Clone(x.Parts), func(p QueuePart) bool { return p.repeats }); len(said) > 0 {
		x.Parts = said
	}
	x.Lead, x.Counts, x.place = x.Parts[0], countsOf(x.Parts), x.Parts[0].Place()
	return x
}

func countsOf(parts []QueuePart) map[Kind]int {
	counts := map[Kind]int{}
	for _, p := range parts {
		counts[p.Kind]++
	}
	return counts
}

func addCounts(sum, more map[Kind]int) {
	for kind, n := range more {
		if sum[kind] += n; sum[kind] == 0 {
			delete(sum, kind)
		}
	}
}
