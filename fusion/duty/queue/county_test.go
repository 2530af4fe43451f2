package queue_test

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/duty/queue"
	"github.com/guantong-net/guantong/fusion/notify/escalation"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/rig/virtual"
)

// county is a county with one township, in virtual time. Both escalate by the default times.
type county struct {
	*virtual.Network
	t            *testing.T
	above, below *desk
	link         queue.Link  // how the county reaches the township
	cutOff       fusion.Site // the queue is read as if no link led to this site
}

// desk is a site whose dispatcher does only what a test says.
type desk struct {
	*virtual.Site
	t     *testing.T
	watch *queue.Watch
	dead  bool
	calls []state.CallRecord // emergency calls that wait
}

func (d *desk) InCharge() bool { return !d.dead }

func (d *desk) Write(_ context.Context, t command.Type, id fusion.ID, payload any) error {
	_, err := d.TryAs("system", id, t, payload)
	return err
}

func newCounty(t *testing.T) *county {
	c := &county{Network: virtual.New(), t: t, link: queue.Link{Up: true}}
	c.above, c.below = c.newDesk(1, "松阳县"), c.newDesk(2, "古市镇")
	c.above.Do(command.SitePlaceSet, state.SitePlace{Code: "331124"})
	c.below.Join(c.above.Site, "331124101")
	c.run(10 * time.Second)
	return c
}

func (c *county) newDesk(n fusion.Site, name string) *desk {
	d := &desk{Site: c.Add(n, name), t: c.t}
	d.watch = queue.NewWatch(d, queue.Times{Plea: 40 * time.Second, Unread: 90 * time.Second, Parent: time.Minute},
		func() (map[fusion.Site]queue.Link, error) { return map[fusion.Site]queue.Link{2: c.link}, nil },
		func() []state.CallRecord { return d.calls })
	d.Do(command.UnitSet, state.Unit{Number: d.dispatcher(), Name: "值班员", Kind: state.PersonUnit})
	d.Do(command.UserSet, state.UserChange{ // the rig gives all commands in this name
		User:   state.User{Name: "zhiban", Unit: d.dispatcher(), Roles: []fusion.Role{fusion.Dispatcher}},
		Secret: &state.UserSecret{Name: "zhiban", Password: "$argon2id$1"}})
	d.Do(command.PositionSet, state.Position{Number: d.position(), Name: "值班席"})
	return d
}

func (c *county) run(d time.Duration) {
	c.t.Helper()
	ladder := escalation.Ladder{15 * time.Second, 30 * time.Second, time.Minute}
	for range d / time.Second {
		for _, s := range []*desk{c.below, c.above} {
			if err := s.watch.Check(c.t.Context(), c.Now); err != nil {
				c.t.Fatal(err)
			}
			due, _ := ladder.Step(c.Now, must(s.State().Climbs()))
			for _, x := range due {
				if !s.dead {
					s.Do(command.AlertEscalate, state.AlertChange{ID: x.Alert.ID, Stage: x.Stage})
				}
			}
		}
		if err := c.Run(time.Second); err != nil {
			c.t.Fatal(err)
		}
	}
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func (d *desk) dispatcher() fusion.Number { return fusion.NewNumber(d.Number, 101) }
func (d *desk) position() fusion.Number   { return fusion.NewNumber(d.Number, 901) }

func (d *desk) addPerson(i int) fusion.Number {
	n := fusion.NewNumber(d.Number, uint16(2000+i))
	d.Do(command.UnitSet, state.Unit{Number: n, Name: fmt.Sprint("村民", i), Kind: state.PersonUnit})
	return n
}

func (d *desk) write(from fusion.Number, text string) fusion.ID {
	return d.Do(command.MessagePost, state.Message{From: from, To: []fusion.Number{d.position()}, Text: text})
}

func (d *desk) read(message fusion.ID) {
	d.Do(command.ReceiptAdd, state.ReceiptChange{Message: message, Recipient: d.position(), State: state.Read})
}

func (d *desk) report(from fusion.Number, counts map[string]int) fusion.ID {
	return d.Do(command.ReportGive, state.FieldReport{Unit: from, Stage: state.FirstReport,
		Form: state.ReportForm{Kind: "11D01", Title: "后山村报告", Counts: counts}})
}

func (d *desk) take(a state.Alert) { d.Do(command.AlertAck, state.AlertChange{ID: a.ID}) }

func (d *desk) untaken() []state.Alert {
	return slices.DeleteFunc(must(d.State().OpenAlerts()), func(a state.Alert) bool { return a.State != state.AlertRaised })
}

// wantUntaken checks the number of untaken alerts, and returns the first.
func (d *desk) wantUntaken(n int) state.Alert {
	d.t.Helper()
	all := d.untaken()
	if len(all) != n {
		d.t.Fatalf("site %d has %d untaken alerts, want %d: %+v", d.Number, len(all), n, all)
	}
	return append(all, state.Alert{})[0]
}

func (c *county) items(d *desk, dark ...queue.Silence) []queue.QueueItem {
	live := queue.Live{Now: state.MillisOf(c.Now), Dark: dark}
	live.Reach.CutOff = map[fusion.Site]bool{c.cutOff: true}
	return must(queue.Items(d.State(), live))
}
