package onesite

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/peer"
)

// awaitHangUp waits until the server has ended the calls of these telephones. They hear the reason first,
// which takes 4 s.
func awaitHangUp(ctx context.Context, d *harness.Drill, what string, api *peer.API, units ...fusion.Number) error {
	const limit = 8 * time.Second
	return d.Soon(ctx, what, limit, func() (bool, error) {
		_, found, err := harness.FindItem(ctx, api, "/calls", func(c wire.CallInfo) bool {
			return slices.Contains(units, c.From) || slices.Contains(units, c.To)
		})
		return !found, err
	})
}

// awaitRefusedCall waits until the call log shows a refused call from this telephone. Without that, a
// telephone that never dialled would pass as kept out.
func awaitRefusedCall(ctx context.Context, d *harness.Drill, what string, api *peer.API, unit fusion.Number,
	since time.Time) error {
	return d.Soon(ctx, what, 15*time.Second, func() (bool, error) {
		log, err := peer.List[state.CallRecord](ctx, api, fmt.Sprintf("/calls/log?number=%d&from=%d", unit, since.UnixMilli()))
		return slices.ContainsFunc(log, func(c state.CallRecord) bool { return c.From == unit && c.Result == "refused" }), err
	})
}

// callTelephones has the chair at the province type the telephones' numbers. The province knows the county's
// telephone from a talk group that both sites share, and the county rings it.
func (s *twoSiteConference) callTelephones(ctx context.Context, phones ...*harness.Beeper) error {
	for _, p := range phones {
		p.Mute = false // a new call starts unmuted
		if err := s.act(ctx, provinceSite, wire.ConferenceDeed{Act: state.ActCall, Number: p.Unit.String()}); err != nil {
			return err
		}
	}
	return nil
}

// introduce adds the county's telephone to the talk group of both sites, and waits until the province knows
// it.
func (s *twoSiteConference) introduce(ctx context.Context) error {
	unit := s.phones[countySite].Unit
	if err := harness.AddMember(ctx, s.pair.Sites[countySite].Nodes[0].Admin(), s.pair.Group, unit); err != nil {
		return err
	}
	return s.drill.Soon(ctx, "the province knows a telephone of the county", 30*time.Second, func() (bool, error) {
		units, err := peer.List[state.Unit](ctx, s.pair.Sites[provinceSite].Nodes[0].Admin(), "/units")
		return slices.ContainsFunc(units, func(u state.Unit) bool { return u.Number == unit }), err
	})
}

// phoneHeard has the county's telephone beep, and checks for how long the province's telephone hears it.
// A telephone beeps, at a pitch of its own, whenever it isn't hushed.
func (s *twoSiteConference) phoneHeard(ctx context.Context, what, want string, accept func(ms float64) bool) error {
	near, far := s.phones[provinceSite], s.phones[countySite]
	near.Listen()
	err := errors.Join(far.Hush(false), harness.Pause(ctx, 4*time.Second), far.Hush(true),
		harness.Pause(ctx, 1500*time.Millisecond))
	ms, heardErr := near.HeardOf()
	s.drill.Check(what, want, fmt.Sprintf("%.0f ms", ms[far.Pitch]), accept(ms[far.Pitch]))
	return errors.Join(err, heardErr)
}

// checkChairControls has the province's chair mute the county's telephone, remove it, and call it again.
func (s *twoSiteConference) checkChairControls(ctx context.Context) error {
	far := s.phones[countySite]
	act := func(q wire.ConferenceDeed) error {
		q.Who = far.Unit.String()
		return s.act(ctx, provinceSite, q)
	}
	silent := func(ms float64) bool { return ms < 60 }
	loud := func(ms float64) bool { return ms >= 1500 }
	if err := errors.Join(act(wire.ConferenceDeed{Act: state.ActMute, On: true}),
		s.phoneHeard(ctx, "the province mutes somebody of the county", "< 60 ms of beeps", silent),
		act(wire.ConferenceDeed{Act: state.ActMute, On: false}), harness.Pause(ctx, 3*time.Second),
		s.phoneHeard(ctx, "it gives him the word", "≥ 1500 ms of beeps", loud)); err != nil {
		return err
	}
	in := func(x wire.ConferenceInfo) bool { return allPresent(x, far.Unit) }
	out := func(x wire.ConferenceInfo) bool { return !in(x) }
	if err := errors.Join(act(wire.ConferenceDeed{Act: state.ActRemove, On: true}),
		awaitHangUp(ctx, s.drill, "the province removes somebody of the county, whose telephone is hung up",
			s.apis[countySite], far.Unit),
		s.awaitBoth(ctx, "both sites know that he is gone", 10*time.Second, out), s.callTelephones(ctx, far),
		s.awaitBoth(ctx, "the province calls him again: he comes in", 20*time.Second, in)); err != nil {
		return err
	}
	return errors.Join(far.Hush(true), harness.Pause(ctx, 7*time.Second)) // the telephone hears a prompt first
}
