package matter

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// Book is one command's working set of matters. It loads them, changes them in memory, and stores them in Close. Only
// Close decides their states, so that a matter doesn't end between an alert and the one that replaces it.
type Book struct {
	store *kv.Overlay
	view  *state.View // of the store
	site  state.Site
	now   state.Millis

	inMemory      bool // nothing is stored, so there is no limit
	beforeUpgrade bool // nothing was ever stored, so the matters are made anew at each reading
	behind        bool // Close must catch up: see catch_up.go
	loaded        map[fusion.ID]*Matter
	changes       []*Change // one for each loaded matter, in the order of loading
}

// Change is a matter before and after a command. Before is zero for a new one.
type Change struct {
	Before, After Matter
	Gone          bool // it has ended with nothing worth keeping
}

// NewBook begins the work of a command. view shows the store.
func NewBook(store *kv.Overlay, view *state.View, site state.Site, now state.Millis) *Book {
	return &Book{store: store, view: view, site: site, now: now}
}

// Matter returns the matter that a command names, by its ID or by one of its parts, or nil. The caller may change it.
func (b *Book) Matter(d Deed) *Matter {
	if m := b.load(d.Matter); m != nil {
		return m
	}
	m, _ := b.find(cmp.Or(d.Part, d.Matter))
	return m
}

func (b *Book) load(id fusion.ID) *Matter {
	if m, known := b.loaded[id]; known || id.IsZero() {
		return m
	}
	stored, there := kv.Get[Matter](b.store, matterKey(id))
	if !there {
		return nil
	}
	own := stored // other readers share the slices of a decoded record
	own.Parts, own.Results, own.Below = slices.Clone(own.Parts), slices.Clone(own.Results), slices.Clone(own.Below)
	return b.track(&Change{Before: stored, After: own})
}

// track adds a matter to those that Close looks at.
func (b *Book) track(c *Change) *Matter {
	if b.loaded == nil {
		b.loaded = map[fusion.ID]*Matter{}
	}
	b.loaded[c.After.ID], b.changes = &c.After, append(b.changes, c)
	return &c.After
}

// find returns the latest matter that has a part, and the part's index there.
func (b *Book) find(part fusion.ID) (*Matter, int) {
	if m := b.load(kv.IDAt(b.store, partKey(part))); m != nil {
		if i := m.indexOf(part); i >= 0 {
			return m, i
		}
	}
	return nil, 0
}

func (b *Book) openAbout(about fusion.ID) *Matter {
	if m := b.load(kv.IDAt(b.store, aboutKey(about))); m != nil && m.State != Ended {
		return m
	}
	return nil
}

// open makes a matter. Its ID follows from its first part, so that a node without a quorum finds the same one.
func (b *Book) open(m Matter, first fusion.ID) *Matter {
	m.ID, m.State = first.Derive("matter"), Waiting
	if b.inMemory { // the first part changes from one reading to the next
		m.ID = m.About
	}
	for b.loaded[m.ID] != nil || kv.Has(b.store, matterKey(m.ID)) {
		m.ID = m.ID.Derive(fmt.Sprint("again ", b.now))
	}
	b.store.Set(aboutKey(m.About), m.ID[:])
	return b.track(&Change{After: m})
}

// MaxParts limits a matter, which is written whole at each change. If all are owed, the next part opens another matter.
const MaxParts = 100

// makeRoom forgets the oldest part that is done with, if the matter is full. It reports whether another one fits.
func (b *Book) makeRoom(m *Matter) bool {
	if i := slices.IndexFunc(m.Parts, func(p Part) bool { return !p.IsOwed() }); len(m.Parts) >= MaxParts && i >= 0 {
		b.remove(m, i)
	}
	return len(m.Parts) < MaxParts
}

func (b *Book) add(m *Matter, p Part) {
	if !p.IsOwnCarrier() && (p.Unread || p.IsOwed()) {
		m.News++
	}
	p.N = m.News
	m.Parts = append(m.Parts, p)
	b.store.Set(partKey(p.ID), m.ID[:])
}

func (b *Book) remove(m *Matter, i int) {
	forgetPart(b.store, m.ID, m.Parts[i])
	m.Parts = slices.Delete(m.Parts, i, i+1)
}

// Hand makes a user the one who answers for a matter.
func (b *Book) Hand(m *Matter, user string) {
	if m.Seen = m.Seen || IsLocal(user); m.TakenBy == user {
		return
	}
	m.TakenBy, m.TakenAt, m.Position, m.Passed = user, b.now, 0, false
	for _, p := range kv.List[state.Position](b.store, table.Position.Key()) {
		if p.Occupant == user {
			m.Position = p.Number
		}
	}
}

// Pass hands a matter that is taken to another user.
func (b *Book) Pass(m *Matter, user string) {
	if m.TakenBy != user {
		b.Hand(m, user)
		m.Passed = true
	}
}

// Take notes that a user has seen a matter up to a count of news (Matter.News). It marks only the parts that are read
// in the matter. The others, such as alerts and texts, change when their own objects do.
func (b *Book) Take(m *Matter, user string, news int) {
	m.Seen = m.Seen || !slices.ContainsFunc(m.Parts, func(p Part) bool { return p.risksLife() && p.N > news })
	for i := range m.Parts {
		if p := &m.Parts[i]; p.N <= news && b.isReadInMatter(*p) {
			p.Unread = false
			if !p.Over && p.Object != AlertObject {
				p.TakenBy = cmp.Or(p.TakenBy, user)
			}
		}
	}
	if m.TakenBy == "" && slices.ContainsFunc(m.Parts, func(p Part) bool { return p.TakenBy == user }) {
		b.Hand(m, user)
	}
}

// isReadInMatter reports whether a part counts as read by taking its matter, since its object can't note a reader at
// this site, or is deleted.
func (b *Book) isReadInMatter(p Part) bool {
	return p.Kind == MissedCall || p.Kind == CallOff || p.Kind == Said || (p.Far && p.Kind == Casualties) ||
		b.objectOf(p) == nil
}

// End ends all parts of a matter. The caller clears its alerts. A matter that has ended already keeps this result too.
func (b *Book) End(m *Matter, r Result) {
	for i := range m.Parts {
		m.Parts[i].Over, m.Parts[i].Unread = true, false
	}
	m.AddResult(r)
	if m.TakenBy == "" {
		b.Hand(m, r.By)
	}
}

// HasCallAfter reports whether the person has called for help after some time.
func (b *Book) HasCallAfter(m *Matter, at state.Millis) bool {
	return slices.ContainsFunc(m.Parts, func(p Part) bool {
		a, _ := b.objectOf(p).(state.Alert)
		return p.risksLife() && !p.Carrier && max(p.Since, a.Raised, a.Pressed) > at
	})
}

// Told is what another site has done about a part that it has too.
type Told struct {
	From    fusion.Site
	Stamp   uint64 // of the command that has caused it there
	TakenBy string
	Passed  state.Millis // when it was passed to TakenBy; 0: they took it while it waited
	Result  Result       // By is empty unless the matter has ended there
	Safe    bool
	Names   map[string]string // of the users above
}

// Hear notes what another site tells of a part, if mayTell allows it. An unread part stays owed until it is read here.
func (b *Book) Hear(part fusion.ID, t Told, mayTell func(Part) bool) {
	m, i := b.find(part)
	if m == nil || !mayTell(m.Parts[i]) || !b.speaksFor(m.Parts[i], m) {
		return
	}
	if p := &m.Parts[i]; p.Object != AlertObject {
		p.TakenBy, p.Over = cmp.Or(p.TakenBy, t.TakenBy), p.Over || t.Result.By != ""
	}
	if t.Result.By != "" {
		m.AddResult(t.Result)
	}
	m.noteNames(t.Names)
	if !m.noteStamp(t.From, t.Stamp) {
		return
	}
	isTakersSite := m.TakenBy == "" || SiteOf(m.TakenBy) == SiteOf(t.TakenBy) // that site knows who has the matter
	passedLater := t.Passed > m.TakenAt
	if t.TakenBy != "" && m.State != Ended && (isTakersSite || passedLater) {
		b.Hand(m, t.TakenBy)
	}
	if t.Safe && m.Safe == 0 && m.State != Ended && !m.hasCallForHelpAfter(i) {
		m.Safe = b.now
	} else if !t.Safe && t.From == m.Parts[i].Unit.Site() { // a further call may have overtaken the word "safe"
		m.Safe = 0
	}
}

// maxFarUsers is far more than the other sites' users who have to do with one matter.
const maxFarUsers = 32

func (m *Matter) noteNames(names map[string]string) {
	if len(names) > 0 && len(m.FarNames) < maxFarUsers {
		m.FarNames = maps.Collect(maps.All(m.FarNames)) // other readers share the map of a decoded record
		maps.Copy(m.FarNames, names)
	}
}

// HearHandling notes who handles an incident at a site below, unless that site has told something later.
func (b *Book) HearHandling(incident fusion.ID, h Handling, names map[string]string) {
	m := b.openAbout(AboutIncident(incident))
	if m == nil {
		return
	}
	i := slices.IndexFunc(m.Below, func(old Handling) bool { return SiteOf(old.By) == SiteOf(h.By) })
	if i < 0 && len(m.Below) < maxFarUsers {
		m.Below = append(m.Below, h)
	} else if i >= 0 && h.Stamp >= m.Below[i].Stamp {
		m.Below[i] = h
	}
	m.noteNames(names)
}

// noteStamp reports whether a site's word is its latest. After a lost quorum the site tells each step again, and we skip
// those that we had: a step that we never had would otherwise undo them.
func (m *Matter) noteStamp(from fusion.Site, stamp uint64) bool {
	if stamp < m.Stamps[from] {
		return false
	}
	m.Stamps = maps.Collect(maps.All(m.Stamps)) // other readers share the map of a decoded record
	m.Stamps[from] = stamp
	return true
}

// SiteOf names the site of another site's user, as state.SiteName does.
func SiteOf(user string) string {
	_, site, _ := strings.Cut(user, "@")
	return site
}

// Close stores the matters that have changed, and returns them. If the book has fallen behind, it first catches up as
// far as the command has room.
func (b *Book) Close() (changed []Change) {
	if b.behind || IsBehind(b.store) {
		b.catchUp()
	}
	for i := 0; i < len(b.changes); i++ { // settling may open a matter
		c := b.changes[i]
		b.settle(&c.After)
		if !reflect.DeepEqual(c.Before, c.After) {
			c.Gone = c.After.State == Ended && len(c.After.Results) == 0 && !slices.ContainsFunc(c.After.Parts, Part.risksLife)
			save(b.store, *c)
			changed = append(changed, *c)
		}
	}
	b.loaded, b.changes = nil, nil
	return changed
}

// settle gives an open matter the kind and the state that follow from its parts.
func (b *Book) settle(m *Matter) {
	if m.State == Ended {
		return
	}
	hadDanger := slices.ContainsFunc(m.Parts, Part.risksLife)
	dangerIsOwed := slices.ContainsFunc(m.Parts, func(p Part) bool { return p.risksLife() && p.IsOwed() })
	awaitsReader := hadDanger && m.awaitsReader()
	if hadDanger && !dangerIsOwed && !awaitsReader {
		b.splitOff(m)
	} else if !hadDanger && slices.ContainsFunc(m.Parts, Part.IsOwed) { // such a matter keeps only what is still owed
		for i := len(m.Parts) - 1; i >= 0; i-- {
			if !m.Parts[i].IsOwed() {
				b.remove(m, i)
			}
		}
	}
	m.Kind = cmp.Or(m.Lead().Kind, m.Kind)
	if m.EndedBy = ""; m.Kind.RisksLife() && m.isSettled() && !slices.ContainsFunc(m.Parts, Part.Sounds) {
		m.EndedBy = m.Results[len(m.Results)-1].By
	}
	switch {
	case !awaitsReader && !slices.ContainsFunc(m.Parts, Part.IsOwed):
		m.State, m.Ended = Ended, b.now
	case m.TakenBy == "" || slices.ContainsFunc(m.Parts, Part.Sounds):
		m.State = Waiting
	default:
		m.State = Taken
	}
}

// splitOff moves the texts and calls that are still owed out of a matter whose danger is over, so that it can end.
func (b *Book) splitOff(m *Matter) {
	if i := slices.IndexFunc(m.Parts, Part.IsOwed); i >= 0 {
		rest := Matter{About: m.About, Unit: m.Unit, Incident: m.Incident, Exercise: m.Exercise, Opened: m.Parts[i].Since}
		b.move(m, b.open(rest, m.Parts[i].ID), Part.IsOwed)
	}
}

// move moves some parts into another matter, which it returns.
func (b *Book) move(from, to *Matter, goes func(Part) bool) *Matter {
	for _, p := range from.Parts {
		if goes(p) {
			b.add(to, p)
		}
	}
	from.Parts = slices.DeleteFunc(from.Parts, goes)
	return to
}
