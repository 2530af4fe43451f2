package adapters

import (
	"context"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/peer"
)

const beeps = 4

// talk lets a radio beep on a route of the kit.
func (s *system) talk(ctx context.Context, route, radio string, pitch int) {
	s.talkFor(ctx, route, radio, pitch, beeps)
}

func (s *system) talkFor(ctx context.Context, route, radio string, pitch, beeps int) {
	s.kit.Say("PTT", route, radio)
	defer s.kit.Say("REL", route)
	_ = harness.Paced(ctx, harness.Beeps(pitch, beeps, exampleRate), func(_ int, frame []int16) error { // fails only with ctx
		pcm, err := binary.Append(nil, binary.LittleEndian, frame)
		s.kit.Say("PCM", route, hex.EncodeToString(pcm))
		return err
	})
}

// transmitted returns how long the kit has sent the desk's beeps on a route.
func (s *system) transmitted(route string) time.Duration {
	var ear harness.Ear
	for _, line := range s.kit.Got("PCM", route) {
		pcm, _ := hex.DecodeString(line[2]) // what isn't sound isn't heard
		ear.Take(harness.Samples(pcm), exampleRate)
	}
	return ear.Sounded()
}

func (s *system) checkTransmitted(ctx context.Context, what, route string) error {
	return s.Soon(ctx, what, 10*time.Second, func() (bool, error) {
		return s.transmitted(route) >= (2*beeps-1)*harness.BeepOn/2 && len(s.kit.Got("REL", route)) > 0, nil
	})
}

func (s *system) checkHeard(ctx context.Context, what string, pitch int, since time.Time) error {
	return s.Soon(ctx, what, 10*time.Second, func() (bool, error) {
		n, _ := s.ear.Count(pitch, since)
		return n == beeps, nil
	})
}

// talkInGroups lets radios talk in all groups at once, and the desk answer in one.
func (s *system) talkInGroups(ctx context.Context) error {
	harness.Sleep(ctx, 2*time.Second) // a channel looks for its group that often
	began, radios := time.Now(), [talkgroups]string{radioOf(0), radioOf(1), strangeRadio}
	var talking sync.WaitGroup
	for i, radio := range radios {
		talking.Go(func() { s.talk(ctx, "G"+talkgroupOf(i), radio, i) })
	}
	talking.Wait()
	names := [talkgroups]string{"巡查员0 " + radios[0], "巡查员1 " + radios[1], "· " + strangeRadio}
	err := errors.Join(s.checkHeard(ctx, "the desk hears its own group's radio", 1, began),
		s.Soon(ctx, "each burst is recorded in its group, with its owner's name", noticeWithin, func() (bool, error) {
			bursts, err := peer.List[state.Burst](ctx, s.asDesk(), "/bursts")
			for i, name := range names {
				if !slices.ContainsFunc(bursts, func(b state.Burst) bool {
					return strings.HasSuffix(b.Name, name) && slices.Contains(b.Groups, groupOf(i))
				}) {
					return false, err
				}
			}
			return len(bursts) == talkgroups, err
		}))
	err = errors.Join(err, s.desk.Say(deskPitch)(ctx, beeps, false),
		s.checkTransmitted(ctx, "the radios hear the desk", "G"+talkgroupOf(1)))
	s.AtMost("sent_to_other_talkgroups", float64(len(s.kit.Got("PTT", "G"+talkgroupOf(0)))+len(s.kit.Got("PTT", "G"+talkgroupOf(2)))), 0)
	return err
}

func (s *system) awaitCall(ctx context.Context, what string, has func(wire.CallInfo) bool) (call wire.CallInfo, _ error) {
	found := false
	err := s.Soon(ctx, what, 10*time.Second, func() (_ bool, err error) {
		call, found, err = harness.FindItem(ctx, s.asDesk(), "/calls", has)
		return found, err
	})
	if err == nil && !found {
		err = fmt.Errorf("no call: %s", what)
	}
	return call, err
}

// joinCall joins the desk to the answered call with a radio.
func (s *system) joinCall(ctx context.Context, radio string) (wire.CallInfo, error) {
	call, err := s.awaitCall(ctx, "the call with "+radio+" is answered", func(c wire.CallInfo) bool {
		return c.Digits == systemName+":"+radio && !c.Talk.IsZero()
	})
	if err == nil {
		_, err = s.desk.Session.Join(ctx, call.Talk, false)
	}
	return call, err
}

// callOut calls a person who has only a radio, from another node than the adapter's and with a talk key.
func (s *system) callOut(ctx context.Context) error {
	radio, group := radioOf(2), s.desk.Group
	defer func() { s.desk.Group = group }()
	if _, err := s.desk.Client.Place(ctx, wire.Placing{To: ownerOf(2)}); err != nil {
		return err
	}
	call, err := s.joinCall(ctx, radio)
	if err != nil {
		return err
	}
	s.desk.Group = call.Talk
	err = errors.Join(s.desk.Say(deskPitch)(ctx, beeps, false), s.checkTransmitted(ctx, "the called radio hears the desk", "I"+radio))
	began := time.Now()
	s.talk(ctx, "I"+radio, radio, 3)
	return errors.Join(err, s.checkHeard(ctx, "the desk hears the called radio", 3, began),
		s.desk.Client.CallDeed(ctx, call.ID, "hang"),
		s.Soon(ctx, "the desk's hanging up reaches the radio", 10*time.Second, func() (bool, error) {
			return len(s.kit.Got("DISC", radio)) == 1, nil
		}))
}

// callIn lets a radio call the duty room, which then talks by the key.
func (s *system) callIn(ctx context.Context) error {
	radio := radioOf(3)
	s.kit.Say("CALL", radio)
	call, err := s.awaitCall(ctx, "a radio's call waits, with its owner's name", func(c wire.CallInfo) bool {
		return c.State == "queued" && c.FromName == "巡查员3"
	})
	if err != nil {
		return err
	}
	s.AtMost("answered_before_the_desk", float64(len(s.kit.Got("CONN", radio))), 0)
	if err := s.desk.Client.CallDeed(ctx, call.ID, "pickup"); err != nil {
		return err
	}
	if call, err = s.joinCall(ctx, radio); err != nil {
		return err
	}
	defer func(group fusion.Talk) { s.desk.Group = group }(s.desk.Group)
	s.desk.Group = call.Talk
	err = errors.Join(s.desk.Say(deskPitch)(ctx, beeps, false), s.checkTransmitted(ctx, "the calling radio hears the desk's key", "I"+radio))
	began := time.Now()
	s.talk(ctx, "I"+radio, radio, 4)
	err = errors.Join(err, s.checkHeard(ctx, "the desk hears the calling radio", 4, began))
	s.kit.Say("DISC", radio)
	return errors.Join(err, s.Soon(ctx, "the radio's hanging up ends the call", 10*time.Second, func() (bool, error) {
		calls, err := s.desk.Client.Calls(ctx)
		return len(calls) == 0, err
	}))
}
