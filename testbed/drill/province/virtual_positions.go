package province

import (
	"cmp"
	"context"
	"math"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// packetOverhead estimates the octets of IP, UDP and QUIC for a frame and its acknowledgement.
const packetOverhead = 140

// virtualPositionsScene lets a full group's phones move. It has a tree of its own, no larger than the group.
func (d *drill) virtualPositionsScene(ctx context.Context) error {
	t := d.newVirtualTree(min(slices.Max(d.sizes), groupSites))
	if err := t.build(ctx); err != nil {
		return err
	}
	before := t.spent()
	phones, err := t.addPhones(ctx)
	t.reportCost("members", t.spent().since(before))
	if err := cmp.Or(err, t.move(phones)); err != nil { // first positions may cost more than later ones
		return err
	}
	octets := make(map[fusion.Site]int)
	t.Framed = func(from, to fusion.Site, size int) {
		octets[from] += size + packetOverhead
		octets[to] += size + packetOverhead
	}
	err = t.move(phones)
	busiest := 0
	for _, n := range t.townships {
		busiest = max(busiest, octets[n])
	}
	d.AtMost("township_kbit_s", float64(8*busiest)/1000/fixEvery.Seconds(), 2)
	err = cmp.Or(err, t.pass(ctx, time.Minute))
	located := 0
	for _, f := range phones {
		if known, err := t.Sites[centre].State().Fix(f.Unit); err == nil && math.Abs(known.Lat-f.Lat) < stride/2 {
			located++
		}
	}
	d.AtLeast("phones_located", float64(located), float64(len(phones)))
	return err
}

func (t *virtualTree) addPhones(ctx context.Context) ([]state.Fix, error) {
	phones := t.d.startingFixes(t.all)
	for i, f := range phones {
		s := t.Sites[f.Unit.Site()]
		s.Do(command.UnitSet, phoneUnit(i, f))
		s.Do(command.MemberSet, state.Member{Group: everybody, Unit: f.Unit, Talk: true})
	}
	err := t.pass(ctx, 2*time.Minute)
	fewest := len(phones)
	for _, s := range t.Sites {
		members, readErr := s.State().MemberNumbers(everybody)
		fewest, err = min(fewest, len(members)), cmp.Or(err, readErr)
	}
	t.d.AtLeast("members_known_everywhere", float64(fewest), float64(len(phones)))
	return phones, err
}

// move has each phone report one new position.
func (t *virtualTree) move(phones []state.Fix) (err error) {
	for i := 0; i < len(phones) && err == nil; i++ {
		t.d.step(&phones[i])
		t.Sites[phones[i].Unit.Site()].Do(command.FixSet, phones[i])
		err = t.Run(fixEvery / time.Duration(len(phones)))
	}
	return err
}
