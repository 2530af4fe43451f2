package queue_test

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/duty/queue"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/renumber"
	"github.com/guantong-net/guantong/testbed/rig/virtual"
)

func (d *desk) renumber(to fusion.Site) {
	change, changed := must(renumber.New(d.State(), d.Number, to)), kv.NewMemory()
	err := d.Record.Scan(nil, nil, kv.Ascending, func(k, v []byte) (bool, error) {
		k, v, err := change.Record(k, v)
		if err == nil && v != nil {
			err = changed.Set(k, v)
		}
		return true, err
	})
	if err != nil {
		d.t.Fatal(err)
	}
	*d.Record, d.Number = *changed, to
}

func TestOpenMattersGoOnWhenTheirSiteIsRenumbered(t *testing.T) {
	c := &county{Network: virtual.New(), t: t}
	c.above, c.below = c.newDesk(1, "松阳县"), c.newDesk(2, "古市镇")
	d := c.below
	gateway := fusion.NewNumber(2, 700)
	d.Do(command.UnitSet, state.Unit{Number: gateway, Name: "电台", Kind: state.GatewayUnit})
	radio := d.Do(command.AlertRaise, state.Alert{Unit: gateway, Device: "radio 7"})
	d.write(d.addPerson(1), "救命")
	d.Do(command.PersonStatusSet, state.PersonStatus{Unit: d.addPerson(2), Activity: state.NeedsSupport})
	c.run(45 * time.Second) // so that two carriers are open

	d.renumber(42)
	d.Do(command.AlertEscalate, state.AlertChange{ID: radio, Stage: 3})
	d.Do(command.AlertRaise, state.Alert{Unit: fusion.NewNumber(42, 2001)})
	d.Do(command.PersonStatusSet, state.PersonStatus{Unit: fusion.NewNumber(42, 2002), Activity: state.NeedsSupport})
	c.run(time.Minute)
	items := c.items(d)
	if len(items) != 3 || items[1].Counts[queue.Plea] != 1 || items[2].Counts[queue.Support] != 1 {
		t.Errorf("the queue has %d items: %+v", len(items), items)
	}
	d.wantUntaken(4)
}
