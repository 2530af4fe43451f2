package inbox

import (
	"hash/crc32"
	"slices"
	"sync"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/state"
)

// maxShown limits the texts that an inbox remembers. An older one may be shown again, and no word confirms it.
const maxShown = 4096

// Sent is something that a device was sent, and that the person may answer.
type Sent struct {
	ID        fusion.ID
	Kind      Kind
	Arrived   bool // the device has provably received it
	ForOthers bool // as in its Item
}

// Line is an item that a device is to show now.
type Line struct {
	Item
	Again bool // it was shown before, with other words
}

// shown is what a device was sent in one session.
type shown struct {
	mu       sync.Mutex
	versions map[fusion.ID][]version
	order    []fusion.ID // the keys of versions, the oldest first
	sent     []Sent
	newest   state.Millis
	flashes  []Later      // the newest orders and flash messages; the record lacks held or disclosed ones
	calledAt state.Millis // of the device's last call for help
}

type version struct {
	kind      Kind
	checksum  uint32
	forOthers bool
}

// Show returns the items that the device hasn't been shown yet with this wording, and remembers them. The caller sends
// them in this order, and before the result of the next call.
func (b *Inbox) Show(items ...Item) (lines []Line) {
	x := &b.shown
	x.mu.Lock()
	defer x.mu.Unlock()
	places := make(map[fusion.ID]int)
	for _, it := range items {
		// News that an earlier alert has ended would read as if the device's new call for help had ended.
		if outdated := it.pastEnd && it.At < x.calledAt; outdated {
			continue
		}
		if isNew, again := x.add(it); isNew {
			places[it.ID], lines = len(lines), append(lines, Line{x.place(it), again})
		}
	}
	for i, l := range lines { // a text that follows at once needn't be quoted
		lines[i].Later = dispatch.Filter(l.Later, func(later Later) bool { return places[later.ID] <= i })
	}
	return lines
}

func (x *shown) add(it Item) (isNew, again bool) {
	v, old := version{it.Kind, crc32.ChecksumIEEE([]byte(it.Text)), it.ForOthers}, x.versions[it.ID]
	if slices.Contains(old, v) {
		return false, false
	}
	if x.versions == nil {
		x.versions = make(map[fusion.ID][]version)
	}
	if old == nil {
		if x.order = append(x.order, it.ID); len(x.order) > maxShown {
			delete(x.versions, x.order[0])
			x.order = x.order[1:]
		}
	}
	x.versions[it.ID] = append(old, v)
	if i := indexOf(x.sent, it.ID); i >= 0 {
		x.sent[i].ForOthers = it.ForOthers
	} else if it.Confirm || it.Kind == RollCall {
		x.sent = append(x.sent[max(0, len(x.sent)+1-maxShown):], Sent{ID: it.ID, Kind: it.Kind, ForOthers: it.ForOthers})
	}
	return true, old != nil
}

// place fills in an item's Late and Later from the newer texts that the device was shown before it. It also remembers
// the item, for older ones that are still to come.
func (x *shown) place(it Item) Item {
	const crossing = state.Millis(3000) // texts that are out of order by less than this don't count as late
	if !it.canBeOvertaken() || it.ForOthers {
		return it
	}
	it = x.withFlashes(it)
	it.Late, x.newest = it.At+crossing < x.newest, max(x.newest, it.At)
	if it.canOvertake() {
		x.flashes, _ = withLater(x.flashes, laterOf(it))
	}
	return it
}

func (x *shown) withFlashes(it Item) Item {
	if !it.canBeOvertaken() {
		return it
	}
	var followers []state.Follower
	for _, l := range x.flashes {
		followers = append(followers, l.follower())
	}
	state.DateCallOffs(followers)
	for i := range it.overtakers(followers) {
		var cut bool
		it.Later, cut = withLater(it.Later, x.flashes[i])
		it.MoreLater = it.MoreLater || cut
	}
	return it
}

// quoteLater quotes the texts that followed an item, including those that only this session knows.
func (x *shown) quoteLater(it Item) string {
	x.mu.Lock()
	defer x.mu.Unlock()
	return quoteLater(x.withFlashes(it))
}

func (x *shown) hasOrder(message fusion.ID) bool {
	x.mu.Lock()
	defer x.mu.Unlock()
	return slices.ContainsFunc(x.versions[message], func(v version) bool { return v.kind == Order })
}

func (x *shown) noteCall(at state.Millis) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.calledAt = at
}

// Arrived notes that the device has provably received an item.
func (b *Inbox) Arrived(id fusion.ID) {
	b.shown.mu.Lock()
	defer b.shown.mu.Unlock()
	if i := indexOf(b.shown.sent, id); i >= 0 {
		b.shown.sent[i].Arrived = true
	}
}

// Sent lists what Show has returned and the person may answer, the oldest first. Call it when a text comes, and not
// when its turn has come: the person can't mean what has arrived in between.
func (b *Inbox) Sent() []Sent {
	b.shown.mu.Lock()
	defer b.shown.mu.Unlock()
	return slices.Clone(b.shown.sent)
}

func indexOf(sent []Sent, id fusion.ID) int {
	return slices.IndexFunc(sent, func(x Sent) bool { return x.ID == id })
}
