package adapters

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/testbed/check/delivery"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/rig/site"
)

// The kinds of a radio system's traffic.
const (
	toRadio   = "to_radio"
	fromRadio = "from_radio"
	radioSOS  = "radio_sos"
)

func (s *system) textsToRadios() string {
	var all strings.Builder
	for _, line := range s.kit.Got("SDS") {
		text, _ := hex.DecodeString(line[3]) // what can't be read is counted as lost
		all.Write(append(text, '\n'))
	}
	return all.String()
}

// exchange sends a text each way. Every tenth time, a radio's red key is pressed.
func (s *system) exchange(ctx context.Context) error {
	const untouched = 10 // the radios before it have been switched off or given away
	words, n := s.traffic.next(fromRadio)
	radio := untouched + n%(systemRadios-untouched)
	s.kit.Say("SDS", radioOf(radio), hex.EncodeToString([]byte(words)))
	if n%10 == 0 && n < systemRadios-untouched {
		s.traffic.add(radioSOS, radioOf(radio))
		s.kit.Say("RED", radioOf(radio))
	}
	words, _ = s.traffic.next(toRadio)
	_, err := delivery.Post(ctx, s.asDesk(), sdk.NewID(),
		wire.MessageRequest{To: []fusion.Number{ownerOf(radio)}, Text: words, Precedence: fusion.Immediate})
	return err
}

// loseNodes takes the adapter's node away under traffic: one that falls silent, and then one that is killed.
func (s *system) loseNodes(ctx context.Context) error {
	flowing, stop := context.WithCancel(ctx)
	flowed := make(chan error, 1)
	go func() {
		var err error
		for range jobs.Every(flowing, 200*time.Millisecond) {
			err = errors.Join(err, s.exchange(ctx))
		}
		flowed <- err
	}()
	first, second := s.site.Nodes[0], s.site.Nodes[1]
	frozen, err1 := s.loseNode(ctx, first, first.Freeze)
	first.Kill()
	err2 := first.Up(ctx)
	killed, err3 := s.loseNode(ctx, second, func() error { second.Kill(); return nil })
	harness.Sleep(ctx, 3*time.Second)
	stop()
	s.Say("the adapter is back %.1f s after its node fell silent, and %.1f s after it was killed", frozen, killed)
	s.AtMost("back_s", max(frozen, killed), 10)
	s.AtMost("kit_logins", float64(s.kit.Logins()), 1)
	return errors.Join(err1, err2, err3, <-flowed, s.count(ctx))
}

// loseNode returns the seconds until a radio answers the desk's check again.
func (s *system) loseNode(ctx context.Context, n *site.Node, fault func() error) (float64, error) {
	const pitch, talksFor, heardAgainAfter = 2, 16 * time.Second, 10 * time.Second
	harness.Sleep(ctx, 4*time.Second)
	var talking sync.WaitGroup
	talking.Go(func() {
		s.talkFor(ctx, "G"+talkgroupOf(1), radioOf(1), pitch, int(talksFor/(harness.BeepOn+harness.BeepOff)))
	})
	harness.Sleep(ctx, 2*time.Second)
	defer func(lost time.Time) {
		talking.Wait()
		heard, _ := s.ear.Count(pitch, lost.Add(heardAgainAfter))
		s.Check("a radio that talks on is heard again, without its node "+n.ID, "some beeps", fmt.Sprint(heard), heard > 0)
	}(time.Now())
	isAt := func(list []wire.GatewayState, here bool) bool {
		return slices.ContainsFunc(list, func(g wire.GatewayState) bool { return g.Up && (g.Node == n.ID) == here })
	}
	if list, err := s.gateways(ctx); err != nil || !isAt(list, true) {
		return 0, fmt.Errorf("the adapter isn't at %s: %+v, %v", n.ID, list, err)
	}
	if err := fault(); err != nil {
		return 0, err
	}
	took, _, err := harness.PollFor(ctx, noticeWithin, lookEvery, func() (bool, error) {
		list, _ := s.gateways(ctx) // it may fail while the site has no leader
		return isAt(list, false) && command(ctx, s.asDesk(), radioOf(4), "check") == nil, nil
	})
	return took.Seconds(), errors.Join(err, s.awaitProblem(ctx, "a dead node", func(p problem.Problem) bool {
		return strings.Contains(p.Subject+p.What.En, n.ID)
	}))
}

func (s *system) awaitProblem(ctx context.Context, fault string, tells func(problem.Problem) bool) error {
	took, noticed, err := harness.PollFor(ctx, 2*noticeWithin, lookEvery, func() (bool, error) {
		_, found, _ := harness.FindItem(ctx, s.admin(), "/problems", tells)
		return found, nil
	})
	if s.faults.Add(1); !noticed {
		s.unnoticed.Add(1)
	}
	s.Say("%s: on the list of problems: %t after %.1f s", fault, noticed, took.Seconds())
	return err
}

// count waits until nothing is missing, and then for what may come twice.
func (s *system) count(ctx context.Context) error {
	look := func() (bool, error) {
		messages, err1 := messagesAt(ctx, s.asDesk())
		alerts, err2 := presses(ctx, s.asDesk())
		s.systemCounts = s.traffic.count([][2]string{{toRadio, s.textsToRadios()}, {fromRadio, messages}, {radioSOS, alerts}})
		return !slices.ContainsFunc(s.systemCounts, func(c count) bool { return c.lost > 0 }), errors.Join(err1, err2)
	}
	_, _, err := harness.PollFor(ctx, time.Minute, time.Second, look)
	harness.Sleep(ctx, 6*time.Second)
	_, lastErr := look()
	return errors.Join(err, lastErr)
}

func (s *system) loseAdapter(ctx context.Context) error {
	s.adapter.Kill()
	return errors.Join(s.awaitProblem(ctx, "a dead adapter", func(p problem.Problem) bool { return p.Subject == systemName }),
		s.Soon(ctx, "nobody is present by a dead adapter", noticeWithin, func() (bool, error) {
			_, found, err := harness.FindItem(ctx, s.asDesk(), "/presence",
				func(p wire.Presence) bool { return p.Online && p.Via == "radio" })
			return !found, err
		}))
}
