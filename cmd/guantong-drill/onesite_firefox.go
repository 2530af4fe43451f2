package main

import (
	"context"
	"errors"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/testbed/peer"
)

// withFirefox adds a person at a console in Firefox, who must hear the others and be heard. It runs last and
// has its own figures, so that those of Chromium stay comparable between runs.
func (s *oneSiteDrill) withFirefox(ctx context.Context, d *drill) error {
	account, err := addUser(ctx, s.server, s.admin, "liaison", local(103), fusion.Dispatcher)
	if err != nil {
		return err
	}
	if s.liaison, err = d.logIn(ctx, s.server, "liaison", "pilot", local(103), account, d.firefox(peer.FirefoxConfig{})); err != nil {
		return err
	}
	err = errors.Join(s.liaison.tune(ctx, s.groups, s.one), s.chief.tune(ctx, s.groups, s.one), s.officer.tune(ctx, s.groups, s.one), s.brigade.dial(ctx, s.one), s.pilot.dial(ctx, s.one))
	if err != nil {
		return err
	}
	var t timing
	if err := d.sayTo(ctx, "with Firefox", s.liaison, s.all(), nil, &t); err != nil {
		return err
	}
	// The brigade's telephone is ringing because of the flood's alerts.
	for _, talker := range []*station{s.chief, s.pilot} {
		if err := d.sayTo(ctx, "with Firefox", talker, []*station{s.liaison}, nil, &t); err != nil {
			return err
		}
	}
	d.figure("firefox_access_ms_p50", p50(t.access))
	d.figure("firefox_mouth_to_ear_ms_p50", p50(t.mouth))
	d.figure("firefox_stoi_min", t.stoi)
	return nil
}
