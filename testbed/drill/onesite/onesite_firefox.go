package onesite

import (
	"context"
	"errors"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/peer"
)

// withFirefox adds a person at a console in Firefox, who must hear the others and be heard. It runs last and
// has its own figures, so that those of Chromium stay comparable between runs.
func (s *oneSiteDrill) withFirefox(ctx context.Context, d *harness.Drill) error {
	account, err := harness.AddUser(ctx, s.server, s.admin, "liaison", harness.Local(103), fusion.Dispatcher)
	if err != nil {
		return err
	}
	if s.liaison, err = d.LogIn(ctx, s.server, "liaison", "pilot", harness.Local(103), account,
		d.Firefox(peer.FirefoxConfig{})); err != nil {
		return err
	}
	err = errors.Join(s.liaison.Tune(ctx, s.groups, s.groupOne), s.chief.Tune(ctx, s.groups, s.groupOne),
		s.officer.Tune(ctx, s.groups, s.groupOne), s.brigade.Dial(ctx, s.groupOne), s.pilot.Dial(ctx, s.groupOne))
	if err != nil {
		return err
	}
	var t harness.Timing
	if err := d.SayTo(ctx, "with Firefox", s.liaison, s.all(), nil, &t); err != nil {
		return err
	}
	// The brigade's telephone doesn't talk: it is ringing for the emergency calls of the step underFlood.
	for _, talker := range []*harness.Station{s.chief, s.pilot} {
		if err := d.SayTo(ctx, "with Firefox", talker, []*harness.Station{s.liaison}, nil, &t); err != nil {
			return err
		}
	}
	d.Figure("firefox_access_ms_p50", harness.P50(t.Access))
	d.Figure("firefox_mouth_to_ear_ms_p50", harness.P50(t.Mouth))
	d.Figure("firefox_stoi_min", t.STOI)
	return nil
}
