package adapter

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify/handset"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/adapter/protocol"
)

// slowDesk takes a second for each input.
type slowDesk struct {
	mu     sync.Mutex
	err    error
	stored []string
}

func (d *slowDesk) store(what string) error {
	time.Sleep(time.Second)
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.err == nil {
		d.stored = append(d.stored, what)
	}
	return d.err
}

func (d *slowDesk) fail(err error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.err = err
}

func (d *slowDesk) after(wait time.Duration) []string {
	time.Sleep(wait)
	synctest.Wait()
	d.mu.Lock()
	defer d.mu.Unlock()
	return slices.Clone(d.stored)
}

func (d *slowDesk) Reachable(string) {}

func (d *slowDesk) TakeCode(ctx context.Context, from, meaning, id string, at time.Time) error {
	return d.TakeText(ctx, from, meaning, id, at)
}

func (d *slowDesk) TakeText(_ context.Context, from, text, _ string, _ time.Time) error {
	return d.store(from + " " + text)
}

func (d *slowDesk) TakePlace(_ context.Context, from string, lat, _, _ float64, _ time.Time) error {
	return d.store(fmt.Sprint(from, " at ", lat))
}

func (d *slowDesk) TakeHelp(_ context.Context, from, _, _ string, _, _ *float64) error {
	return d.store(from + " calls")
}

func runHandsets(t *testing.T, script func(*fake, protocol.Message)) (*Adapter, *handsets, *slowDesk, *fakes) {
	people := handset.Config{People: []handset.Person{{Number: "07", Unit: 10821}, {Number: "8", Unit: 10822}}}
	a := newAdapter(Settings{Name: "pager", Role: protocol.Handsets, Command: []string{"fake"}, Handsets: people}, quiet())
	h := a.addHandsets(people.Owners(nil), a.addCommands(nil, people.Owners(nil)))
	d := &slowDesk{}
	h.desk = d
	runs := runFakes(t, a, `"role":"handsets"`, script)
	synctest.Wait()
	return a, h, d, runs
}

func TestAnInputIsAcknowledgedOnlyOnceStoredAndStoredOnce(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		const text = `{"type":"text","id":"1","from":"7","text":"水深"}`
		_, _, desk, runs := runHandsets(t, nil)
		f := runs.latest()
		desk.fail(fusion.E(fusion.Full, "disk_full", ""))
		f.say(text)
		desk.after(time.Second)
		if refusals := f.lines(protocol.Error); len(refusals) != 1 || refusals[0].Final {
			t.Errorf("a full disk gives %+v", refusals)
		}
		desk.fail(nil)
		f.say(text + "\n" + text)
		if answers := f.lines(protocol.OK); len(answers) != 0 {
			t.Errorf("before it is stored, it gets %+v", answers)
		}
		desk.after(time.Second)
		again := runs.kill()
		again.say(text)
		if stored := desk.after(time.Minute); len(stored) != 1 || len(f.lines(protocol.OK)) != 1 || len(again.lines(protocol.OK)) != 1 {
			t.Errorf("stored %q, with the answers %+v and %+v", stored, f.lines(protocol.OK), again.lines(protocol.OK))
		}
	})
}

func TestOnlyListedHandsetsHaveAPlace(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		_, _, desk, runs := runHandsets(t, nil)
		for _, from := range []string{"9", "007"} {
			runs.latest().say(`{"type":"place","id":"p","from":%q,"lat":28.5,"lon":119.5}`, from)
		}
		if stored := desk.after(time.Minute); !slices.Equal(stored, []string{"007 at 28.5"}) || !runs.latest().lines(protocol.Error)[0].Final {
			t.Errorf("stored %q", stored)
		}
	})
}

func TestNoFloodHidesACallForHelp(t *testing.T) {
	for name, line := range map[string]string{
		"nonsense":          "x%d" + strings.Repeat("x", 1000),
		"its texts":         `{"type":"text","id":"%d","from":"7","text":"水深"}`,
		"its places":        `{"type":"place","id":"%d","from":"7","lat":28.5,"lon":119.5}`,
		"another's SOS":     `{"type":"sos","id":"%d","from":"8"}`,
		"strangers' SOS":    `{"type":"sos","id":"1","from":"139%08d"}`,
		"strangers' texts":  `{"type":"text","id":"1","from":"139%08d","text":"救命"}`,
		"one line, endless": `%d` + strings.Repeat(" ", 1000) + "\r",
	} {
		t.Run(name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				a, _, desk, runs := runHandsets(t, nil)
				f := runs.latest()
				for i := range 2000 {
					if strings.HasSuffix(line, "\r") {
						fmt.Fprintf(f.out, line, i)
					} else {
						f.say(line, i)
					}
				}
				f.say("\n" + `{"type":"sos","id":"real","from":"7"}` + "\n" + `{"type":"text","id":"typed","from":"7","text":"SOS"}`)
				stored := desk.after(2 * time.Second)
				if !slices.Contains(stored, "7 calls") || !slices.Contains(stored, "7 SOS") || len(stored) > strangersAtOnce+2 {
					t.Errorf("stored %d inputs: %q", len(stored), stored)
				}
				if s := a.State(); !s.Up || s.Fault == "" || s.Bad["flood"] == 0 || runs.latest() != f {
					t.Errorf("its state is %+v", s)
				}
			})
		})
	}
}

// offer returns what becomes of a text.
func offer(t *testing.T, h *handsets, text string) <-chan error {
	t.Helper()
	done := make(chan error, 1)
	if _, err := h.offer(handset.Text{To: "07", Text: text, Done: func(err error) { done <- err }}); err != nil {
		t.Fatal(err)
	}
	synctest.Wait()
	return done
}

func TestATextThatAProgramDiesWithGoesToTheNextUnderItsIDAndTheOthersGoBack(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		_, h, _, runs := runHandsets(t, nil)
		leaving, waiting := offer(t, h, "撤离"), offer(t, h, "集合")
		first := runs.latest().lines(protocol.Text)
		f := runs.kill()
		if err := <-waiting; fusion.FaultOf(err) != fusion.CutOff {
			t.Errorf("the waiting text gives %v", err)
		}
		again := f.lines(protocol.Text)
		if len(first) != 1 || len(again) != 1 || again[0].ID != first[0].ID {
			t.Fatalf("the programs got %+v and %+v", first, again)
		}
		f.ok(again[0])
		if err := <-leaving; err != nil {
			t.Error(err)
		}
	})
}

func TestATextThatKillsEachProgramLetsOthersPass(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		_, h, _, _ := runHandsets(t, func(f *fake, m protocol.Message) {
			if m.Text == "poison" {
				_ = f.Stop()
			}
			f.ok(m)
		})
		offer(t, h, "poison")
		time.Sleep(5 * time.Second)
		if err := <-offer(t, h, "撤离"); err != nil {
			t.Error(err)
		}
	})
}

func TestARefusedTextIsOfferedAgainUnlessThatIsFinal(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		a, h, _, _ := runHandsets(t, func(f *fake, m protocol.Message) {
			f.say(`{"type":"error","id":%q,"why":"no credit","final":%v}`, m.ID, m.Text == "final")
		})
		later := <-offer(t, h, "later")
		if _, err := h.offer(handset.Text{To: "07", Text: "too soon"}); fusion.FaultOf(err) != fusion.Busy {
			t.Errorf("an attempt without a pause gives %v", err)
		}
		time.Sleep(refusedPause + time.Second)
		final := <-offer(t, h, "final")
		if fusion.FaultOf(later) != fusion.Busy || fusion.FaultOf(final) != fusion.BadRequest {
			t.Errorf("got %v", errors.Join(later, final))
		}
		wantFault(t, a, true, transports.FaultNotSent, "send to 07: no credit")
	})
}

func TestAReceiptIsReportedOnce(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		_, h, _, runs := runHandsets(t, (*fake).ok)
		reports := make(chan bool, 2)
		if _, err := h.offer(handset.Text{To: "07", Text: "撤离", Done: func(error) {}, Delivered: func(ok bool) { reports <- ok }}); err != nil {
			t.Fatal(err)
		}
		for range 2 {
			runs.latest().say(`{"type":"receipt","of":%q,"arrived":true}`, runs.latest().lines(protocol.Text)[0].ID)
		}
		if synctest.Wait(); len(reports) != 1 || !<-reports {
			t.Error("the receipt wasn't reported once, as arrived")
		}
	})
}
