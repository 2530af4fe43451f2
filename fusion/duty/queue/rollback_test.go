package queue_test

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/notify/escalation"
	"github.com/guantong-net/guantong/fusion/relay/compact/text"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/rig/virtual"
)

// pass lets time pass in which nothing escalates.
func (c *county) pass(d time.Duration) {
	c.t.Helper()
	if err := c.Run(d); err != nil {
		c.t.Fatal(err)
	}
}

// newUpgradedCounty has only Beidou to its township. goBack restores its backup from before the upgrade.
func newUpgradedCounty(t *testing.T) (c *county, goBack func()) {
	c = &county{Network: virtual.New(), t: t}
	c.Version = state.PreviousVersion
	c.above = &desk{Site: c.Add(1, "松阳县"), t: t}
	c.Version = state.ClusterVersion
	c.below = c.newDesk(2, "古市镇")
	c.above.Do(command.SitePlaceSet, state.SitePlace{Code: "331124"})
	c.below.Join(c.above.Site, "331124101")
	c.pass(time.Minute)
	restore := c.above.Backup()
	c.above.Do(command.VersionRaise, state.VersionChange{Version: state.ClusterVersion})
	c.above.Do(command.ReleaseSet, state.ReleaseName{Name: "new"})
	c.pass(time.Minute)
	c.below.ConnectByCards(c.above.Site, text.NewCoder())
	c.below.Disconnect(c.above.Site)
	c.pass(10 * time.Minute)
	return c, func() {
		restore()
		c.below.ConnectByCards(c.above.Site, text.NewCoder()) // the rig restores no card
	}
}

func TestAnSOSReachesAParentThatGoesBackARelease(t *testing.T) {
	for _, askedWhileDown := range []bool{true, false} {
		c, goBack := newUpgradedCounty(t)
		regain := c.above.LoseQuorum()
		sos := c.pressSOS()
		ask := func() { c.below.Do(command.AlertEscalate, state.AlertChange{ID: sos.ID, Stage: escalation.Parent}) }
		if askedWhileDown {
			ask()
		}
		goBack()
		regain()
		if c.pass(time.Hour); !askedWhileDown {
			c.above.wantUntaken(0)
			ask()
			c.pass(time.Hour)
		}
		if got := c.above.untaken(); len(got) != 1 || got[0].Text != sos.Text {
			t.Errorf("asked while it was down %t: the county has %+v", askedWhileDown, got)
		}
	}
}
