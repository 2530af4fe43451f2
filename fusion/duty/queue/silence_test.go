package queue_test

import (
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/duty/queue"
	"github.com/guantong-net/guantong/fusion/notify/escalation"
	"github.com/guantong-net/guantong/fusion/relay/compact/text"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/rig/virtual"
)

func (c *county) pressSOS() state.Alert {
	a := state.Alert{Unit: c.below.addPerson(1), Text: "三人被困屋顶", Device: "phone", Lat: new(28.5), Lon: new(119.5)}
	a.ID = c.below.Do(command.AlertRaise, a)
	return a
}

func (c *county) wantCopies(n int) {
	c.t.Helper()
	if copies := must(c.above.State().QuietCopies()); len(copies) != n {
		c.t.Fatalf("the county keeps %d copies, want %d", len(copies), n)
	}
}

func (c *county) cut() {
	c.below.Disconnect(c.above.Site)
	c.link = queue.Link{}
}

func TestAQuietCopyEndsQuietlyWhenItsSiteTakesTheSOS(t *testing.T) {
	c := newCounty(t)
	sos := c.pressSOS()
	c.run(2 * time.Second)
	c.wantCopies(1)
	c.below.take(sos)
	c.run(2 * time.Second)
	c.wantCopies(0)
	c.cut()
	c.run(5 * time.Minute)
	if a, err := c.above.State().Alert(sos.ID); err == nil {
		t.Errorf("the county has %+v", a)
	}
}

func TestAQuietCopySoundsWithItsLatestWordsWhenItsSiteDies(t *testing.T) {
	c := newCounty(t)
	sos := c.pressSOS()
	c.below.Do(command.AlertRaise, state.Alert{Unit: sos.Unit, Device: "phone", Text: "水还在涨"})
	c.run(25 * time.Second)
	c.below.dead = true
	c.cut()
	c.run(30 * time.Second)
	c.above.wantUntaken(0)
	c.run(10 * time.Second)
	if a := c.above.wantUntaken(1); a.ID != sos.ID || a.Unit != sos.Unit || a.Text != "三人被困屋顶\n水还在涨" || a.Lat == nil {
		t.Errorf("the county has %+v", a)
	}
	c.wantCopies(0)
}

func TestAQuietCopyOfAnSOSWithoutAPlaceHasTheLastFix(t *testing.T) {
	c := newCounty(t)
	caller := c.below.addPerson(1)
	c.below.Do(command.FixSet, state.Fix{Unit: caller, Lat: 28.5, Lon: 119.5, At: state.MillisOf(c.Now)})
	c.below.Do(command.AlertRaise, state.Alert{Unit: caller})
	c.run(5 * time.Second)
	c.cut()
	c.run(time.Minute)
	if a := c.above.wantUntaken(1); a.Lat == nil || *a.Lat != 28.5 || !strings.Contains(a.Text, "最后定位") {
		t.Errorf("the county has %+v", a)
	}
}

func TestAQuietCopySoundsWhenItsSiteIsHeardButSaysNothingMore(t *testing.T) {
	c := newCounty(t)
	c.pressSOS()
	c.below.dead = true
	c.run(170 * time.Second)
	c.above.wantUntaken(0)
	c.run(15 * time.Second)
	c.above.wantUntaken(1)
}

func TestACopyThatSoundedDuringACutLearnsWhatBecameOfTheSOS(t *testing.T) {
	c := newCounty(t)
	sos := c.pressSOS()
	c.run(5 * time.Second)
	c.cut()
	c.below.take(sos)
	c.below.Do(command.AlertClear, state.AlertChange{ID: sos.ID})
	c.run(2 * time.Minute)
	c.above.wantUntaken(1)
	c.below.Connect(c.above.Site)
	c.run(time.Minute)
	if a := must(c.above.State().Alert(sos.ID)); a.State != state.AlertCleared || a.AckedBy != "zhiban@2" {
		t.Errorf("the county has %+v", a)
	}
}

func TestASiteAboveThatHasNotToldItsReleaseGetsACopy(t *testing.T) {
	c := &county{Network: virtual.New(), t: t, link: queue.Link{Up: true}}
	c.above, c.below = c.newDesk(1, "松阳县"), c.newDesk(2, "古市镇")
	c.below.Do(command.PeerSet, state.Peer{Site: 1, Name: "松阳县", CA: []byte{1}, Key: c.above.Key[32:]})
	c.below.Do(command.SitePlaceSet, state.SitePlace{Parent: 1})
	owed := func() (n int) {
		for _, s := range must(c.below.State().Streams(1)) {
			n += int(s.Count)
		}
		return n
	}
	c.run(5 * time.Second)
	before := owed()
	sos := c.pressSOS()
	asked := func() bool { return must(c.below.State().Alert(sos.ID)).Stage >= escalation.Parent }
	if c.run(50 * time.Second); owed() == before || asked() {
		t.Error("no copy went up before the site above was asked")
	}
	if c.run(15 * time.Second); !asked() {
		t.Error("the site above isn't asked")
	}
}

func TestOnAThinLinkTheWordsOfAnSOSCrossOnce(t *testing.T) {
	c := newCounty(t)
	card, _ := c.below.ConnectByCards(c.above.Site, text.NewCoder())
	c.below.Disconnect(c.above.Site)
	c.run(10 * time.Minute)
	c.link = queue.Link{Up: true, ThinRate: 10, Heard: state.MillisOf(c.Now)}
	sent, before := map[op.Type]int{}, card.Sent
	card.Sealed = func(o *op.Op, octets int) {
		sent[o.Inside().Type] = max(sent[o.Inside().Type], octets)
	}
	sos := c.pressSOS()
	for len(c.above.untaken()) == 0 && card.Sent-before < 5 {
		c.run(10 * time.Second)
	}
	t.Log(card.Sent-before, sent)
	if a := c.above.wantUntaken(1); a.Text != sos.Text || card.Sent-before > 3 {
		t.Errorf("after %d short messages the county has %+v", card.Sent-before, a)
	}
	if sent[op.AlertChanged] != 0 || sent[op.CopyCalled] == 0 {
		t.Errorf("the octets by type of op are %v", sent)
	}
}

func TestOnAThinLinkSilenceTakesAsLongAsAnAnswerWould(t *testing.T) {
	c := newCounty(t)
	c.pressSOS()
	c.run(2 * time.Second)
	c.below.dead = true
	c.link = queue.Link{Up: true, ThinRate: 10, Heard: state.MillisOf(c.Now)}
	c.run(7 * time.Minute)
	c.above.wantUntaken(0)
	c.run(time.Minute)
	c.above.wantUntaken(1)
}
