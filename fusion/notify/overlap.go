package notify

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/warning"
)

// A township's people are often in its county's address book too. This file keeps them from being warned twice, and
// from being chased by one site after they have answered the other. DESIGN.md has the rules.

// overlapWait is how long a township waits to learn whom its county warns.
const overlapWait = 5 * time.Second

// neighbour is our county, or one of our townships, while a fast link reaches it.
type neighbour struct {
	state.Peer
	isCounty bool
}

func isTownship(code string) bool { return state.DivisionOf(code).Level() >= warning.Township }

// neighboursFor returns those that have a warning from us, or have given it to us.
func neighboursFor(v *state.View, n state.Notice) (list []neighbour, _ error) {
	upgraded, err := v.Upgraded()
	if !upgraded || n.Warning == nil {
		return nil, err
	}
	site, err1 := v.Site()
	place, err2 := v.Place()
	routes, err3 := v.Routes()
	if state.DivisionOf(place.Code).Level() == warning.Province { // it has a thousand sites, and no township of its own
		return nil, nil
	}
	for _, s := range slices.Concat(n.Above, n.Below) {
		if !routes.Fast.Has(s) {
			continue
		}
		p, _ := v.Peer(s) // a site that is gone is neither of the two
		x := neighbour{p, s == place.Parent && isTownship(place.Code)}
		release, _ := v.AssumedRelease(s)
		if (x.isCounty || (p.Parent == site.Number && isTownship(p.Code))) && release.Version > state.PreviousVersion {
			list = append(list, x)
		}
	}
	return list, cmp.Or(err1, err2, err3)
}

// fingerprint is the same for a person at both sites. Any difference in the numbers makes two people, who are both warned.
func (r resident) fingerprint() uint64 {
	numbers := make([]string, len(r.Mobiles))
	for i, m := range r.Mobiles {
		numbers[i] = numberKey(m)
	}
	name := cmp.Or(r.countysName, r.name)
	sum := sha256.Sum256([]byte(name + "\x00" + cmp.Or(strings.Join(numbers, " "), string(r.Division))))
	return binary.BigEndian.Uint64(sum[:])
}

// isKnownToCounty reports whether a twin is surely the same person. A name alone proves too little.
func (r resident) isKnownToCounty() bool { return len(r.Mobiles) > 0 || r.countysName != "" }

func (r resident) livesIn(township state.Peer) bool {
	if r.unplaced {
		r.Division = ""
	}
	return state.Township{Name: township.Name, Code: township.Code}.Has(r.Division, r.org)
}

func factsByFingerprint(x state.Overlap) map[uint64]state.TwinFacts {
	facts := make(map[uint64]state.TwinFacts, len(x.People))
	for _, twin := range x.People {
		facts[twin.Fingerprint] = twin.Facts
	}
	return facts
}

func (l *lister) resident(unit fusion.Number) resident {
	return byUnit(l.people, unit, func(r resident) fusion.Number { return r.Unit })
}

// waysTo tells how this site could reach a recipient. onlyHere says that it has a way which is no mobile number.
func (l *lister) waysTo(n state.Notice, p resident, r state.Recipient) (ways state.TwinFacts, onlyHere bool) {
	person := Person{Unit: p.Unit, Name: p.name, Mobiles: p.Mobiles}
	for _, t := range l.texters() {
		if number, _ := t.Address(person, n.Exercise); number != "" {
			ways, onlyHere = ways|state.TwinTexted, onlyHere || number != person.Mobile()
		}
	}
	means := l.deps.Means
	hasTrunk := l.cfg.Lines > 0 && means.Caller != nil && (means.NoTrunk == nil || !means.NoTrunk(n.Exercise))
	if hasTrunk && r.Rule != 0 && len(p.Mobiles) > 0 {
		ways |= state.TwinCalled
	}
	if r.MustConfirm {
		ways |= state.TwinMustConfirm
	}
	return ways, onlyHere
}

// countysWord is what a township goes by when it leaves people to its county. It lists again when that changes.
type countysWord struct {
	version uint64
	linked  bool
	awaited bool // the county hasn't told yet, but soon will
}

func (x *listing) readCountysWord(v *state.View) (countysWord, state.Overlap, error) {
	place, err1 := v.Place()
	told, err2 := v.Overlap(x.notice.ID, place.Parent)
	neighbours, err3 := neighboursFor(v, x.notice)
	w := countysWord{version: told.Version}
	w.linked = !told.Stopped && slices.ContainsFunc(neighbours, func(n neighbour) bool { return n.isCounty })
	w.awaited = w.linked && w.version == 0 && time.Since(x.firstSeen) < overlapWait
	return w, told, cmp.Or(err1, err2, err3)
}

// leaveToCounty removes the people for whom the county does all that this site could.
func (l *lister) leaveToCounty(v *state.View, entry *listing, unlisted []state.Recipient) ([]state.Recipient, error) {
	word, told, err := entry.readCountysWord(v)
	if entry.word, entry.leavesSome = word, false; err != nil || (word.version == 0 && !word.awaited) {
		return unlisted, err
	}
	above := factsByFingerprint(told)
	var kept []state.Recipient
	for _, r := range unlisted {
		p := l.resident(r.Unit)
		ways, onlyHere := l.waysTo(entry.notice, p, r)
		_, isListed := entry.duties[r.Unit]
		facts, isTwin := above[p.fingerprint()]
		switch {
		case isListed || onlyHere || p.guest || mayHaveDevice(v, r.Unit):
		case word.awaited || isSettled(facts, r.MustConfirm) || (word.linked && isTwin && facts.Has(ways)):
			entry.leavesSome = true
			continue
		case facts.Has(state.TwinSent): // this site only calls them, and shows who hasn't answered
			r.Sent.Means = state.BySite
		}
		kept = append(kept, r)
	}
	return kept, nil
}

// mayGiveBack reports whether a listed person can be left to the county after all, as after a cut.
func (l *lister) mayGiveBack(v *state.View, n state.Notice, r state.Recipient, facts state.TwinFacts) bool {
	ways, onlyHere := l.waysTo(n, l.resident(r.Unit), r)
	isCovered := isSettled(facts, r.MustConfirm) || facts.Has(ways)
	return isCovered && r.MayLeave() && !onlyHere && !mayHaveDevice(v, r.Unit)
}

// mayHaveDevice reports whether a unit has an account or an extension here. It is true in doubt.
func mayHaveDevice(v *state.View, unit fusion.Number) bool {
	if unit.InBook() {
		return false
	}
	users, err := v.UsersOf(unit)
	_, noExtension := v.Extension(unit)
	return len(users) > 0 || err != nil || noExtension == nil || fusion.FaultOf(noExtension) != fusion.NotFound
}

// comparison is what the lister has last exchanged with one neighbour about one notice.
type comparison struct {
	changes, version uint64    // of our list, and of the neighbour's overlap
	listedAt         time.Time // each listing may have read changed numbers
	told             []state.Twin
	hasTold          bool
}

// compareLists tells the neighbours what has changed on our lists, and takes over what they have achieved.
func (l *lister) compareLists(ctx context.Context) (err error) {
	for _, entry := range l.known {
		if !listComplete(entry.notice) || distributedBelow(entry.notice) || !entry.comparing.due() {
			continue
		}
		var x exchange
		viewErr := l.deps.Record.View(func(v *state.View) (err error) {
			x, err = l.compare(v, entry)
			return err
		})
		writeErr := l.commitFindings(ctx, x.found)
		for _, o := range x.tell {
			writeErr = cmp.Or(writeErr, l.write(ctx, command.OverlapTell, o))
		}
		for units := range slices.Chunk(x.leave, state.MaxListed) {
			writeErr = cmp.Or(writeErr, l.write(ctx, command.NoticeLeave, state.Leaving{Notice: entry.notice.ID, Units: units}))
			entry.duties, entry.leavesSome = nil, true
		}
		if viewErr != nil || writeErr != nil {
			entry.compared, err = nil, cmp.Or(viewErr, writeErr)
		}
	}
	return err
}

// exchange is what follows from a comparison.
type exchange struct {
	tell  []state.Overlap
	found []state.Finding
	leave []fusion.Number
}

func (l *lister) compare(v *state.View, entry *listing) (x exchange, _ error) {
	neighbours, err := neighboursFor(v, entry.notice)
	earlier := entry.compared
	entry.compared = make(map[fusion.Site]comparison) // a neighbour whose link returns is told anew
	if len(neighbours) == 0 || err != nil {
		return x, err
	}
	changes, err := v.ListChanges(entry.notice.ID)
	var rows []state.Recipient
	for _, other := range neighbours {
		theirs, theirsErr := v.Overlap(entry.notice.ID, other.Site)
		c := earlier[other.Site]
		isStale := c.changes != changes || c.version != theirs.Version || !c.listedAt.Equal(entry.listedAt)
		if err = cmp.Or(err, theirsErr); err == nil && isStale {
			if rows == nil {
				rows, err = l.ownRows(v, entry)
			}
			twins := l.twins(v, entry.notice, rows, other, theirs, &x)
			// A township waits for its county's first word, even if that names nobody.
			isNews := !slices.Equal(twins, c.told) || (!c.hasTold && (!other.isCounty || theirs.Version != 0))
			if isNews {
				x.tell = append(x.tell, state.Overlap{Notice: entry.notice.ID, Site: other.Site, People: twins})
			}
			c = comparison{changes, theirs.Version, entry.listedAt, twins, c.hasTold || isNews}
		}
		entry.compared[other.Site] = c
	}
	if err != nil {
		return exchange{}, err
	}
	return x, nil
}

func (l *lister) ownRows(v *state.View, entry *listing) ([]state.Recipient, error) {
	entry.comparing = pace{first: entry.firstSeen, last: time.Now()}
	site, err := v.Site()
	if err := cmp.Or(err, l.readPeople(v, entry)); err != nil {
		return nil, err
	}
	rows := []state.Recipient{} // not nil, so that they are read once
	err = v.EachRecipient(entry.notice.ID, site.Number, 0, func(r state.Recipient) bool {
		if r.Site == site.Number {
			rows = append(rows, r)
		}
		return r.Site == site.Number
	})
	return rows, err
}

// twins returns the people to name to a neighbour. It adds the neighbour's proofs to x, and whom to leave to it.
func (l *lister) twins(
	v *state.View, n state.Notice, rows []state.Recipient, other neighbour, theirs state.Overlap, x *exchange,
) (twins []state.Twin) {
	there, byID := factsByFingerprint(theirs), make(map[uint64][]state.Recipient)
	inItsBook, _ := v.ToldTo(other.Site) // also who has moved away; after an error they are warned twice
	for _, r := range rows {
		p := l.resident(r.Unit)
		if p.Unit == 0 || p.guest || (!other.isCounty && !p.livesIn(other.Peer) && !inItsBook[p.Unit]) {
			continue
		}
		id := p.fingerprint()
		if _, isTwin := there[id]; isTwin || !other.isCounty {
			byID[id] = append(byID[id], r)
		}
	}
	for _, id := range slices.Sorted(maps.Keys(byID)) {
		if len(byID[id]) > 1 || len(twins) == state.MaxTownshipPeople { // namesakes can't be told apart
			continue
		}
		r := byID[id][0]
		p := l.resident(r.Unit)
		switch {
		case other.isCounty && !theirs.Stopped && l.mayGiveBack(v, n, r, there[id]):
			x.leave = append(x.leave, r.Unit)
		case !other.isCounty || p.isKnownToCounty():
			facts := l.factsOf(n, p, r)
			if r.Township == other.Site {
				facts |= state.TwinCounted
			}
			twins = append(twins, state.Twin{Fingerprint: id, Facts: facts})
			if f := newProof(r, there[id], Label(other.Name)); f.What != "" {
				f.Notice, f.Unit, f.Means = n.ID, r.Unit, state.BySite
				x.found = append(x.found, f)
			}
		}
	}
	if other.isCounty && theirs.Version != 0 {
		x.found = append(x.found, l.recount(n, rows, there)...)
	}
	return twins
}

// factsOf leaves out the proofs that a neighbour has given, so that none returns to its source.
func (l *lister) factsOf(n state.Notice, p resident, r state.Recipient) state.TwinFacts {
	facts, _ := l.waysTo(n, p, r)
	if text := r.Last(state.ByText); text.Outcome == state.AttemptSent && !text.OldNumbers { // maybe at another node
		facts |= state.TwinTexted | state.TwinSent
	}
	if r.Unreachable != "" || r.Late() {
		facts &^= state.TwinTexted | state.TwinCalled | state.TwinSent
	}
	if r.Reached() && r.Delivered.Means != state.BySite {
		facts |= state.TwinReached
	}
	mayBeTakenBack := r.Confirmed.Means == state.ByText && r.Last(state.ByText).UnderWay()
	if r.Confirmed.At != 0 && r.Confirmed.Means != state.BySite && !mayBeTakenBack {
		facts |= state.TwinConfirmed
	}
	return facts
}

func newProof(r state.Recipient, there state.TwinFacts, site string) state.Finding {
	switch {
	case there.Has(state.TwinConfirmed) && r.Confirmed.At == 0:
		return state.Finding{What: state.FoundConfirmed, Via: site}
	case there.Has(state.TwinReached) && !r.Reached():
		return state.Finding{What: state.FoundDelivered, Via: site}
	case there.Has(state.TwinSent) && r.Sent.At == 0:
		return state.Finding{What: state.FoundSentThere, Via: site}
	case !there.Has(state.TwinSent) && r.IsOnlySentThere() && r.Sent.Via == site:
		return state.Finding{What: state.FoundSentThere}
	}
	return state.Finding{}
}

// WaitingAbove is one of our people whom only the county lists, and who hasn't got the warning or has to confirm it.
type WaitingAbove struct {
	Unit    fusion.Number `json:"unit"`
	Name    string        `json:"name"`
	Reached bool          `json:"reached,omitempty"` // they have got it, but not confirmed
	Stuck   bool          `json:"stuck,omitempty"`   // the county has no way to them, or they are overdue
}

// WaitingAtCounty lists them, the stuck ones first, so that the township can send somebody.
func WaitingAtCounty(v *state.View, n state.Notice) (list []WaitingAbove, _ error) {
	people, err1 := residents(v)
	rows, err2 := leftToCounty(v, n, people)
	for _, r := range rows {
		if !r.Answered() {
			list = append(list, WaitingAbove{Unit: r.Unit, Name: r.Name, Reached: r.Reached(), Stuck: r.Unreachable != ""})
		}
	}
	slices.SortStableFunc(list, func(a, b WaitingAbove) int { return firstIf(a.Stuck, b.Stuck) })
	return list, cmp.Or(err1, err2)
}

func isSettled(facts state.TwinFacts, mustConfirm bool) bool {
	return facts.Has(state.TwinConfirmed) || (facts.Has(state.TwinReached) && !mustConfirm)
}
