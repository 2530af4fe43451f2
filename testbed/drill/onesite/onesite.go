package onesite

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/peer"
)

// oneSiteDrill holds the server, the people and the groups of the drill one-site.
type oneSiteDrill struct {
	server                          *peer.Server
	admin                           *peer.API
	chief, officer                  *harness.Station // consoles: a dispatcher, and a unit without a dispatcher's rights
	liaison                         *harness.Station // a console in Firefox, added last
	brigade, pilot                  *harness.Station // telephones
	groupOne, groupTwo, closedGroup fusion.Number
	listenOnlyGroup                 fusion.Number // a closed group in which the officer may only listen
	groups                          []fusion.Number

	rounds, floodRate int
	timing            harness.Timing
}

func (s *oneSiteDrill) all() []*harness.Station {
	return []*harness.Station{s.chief, s.officer, s.brigade, s.pilot}
}

// RunOneSite runs the scenario one-site.
func RunOneSite(d *harness.Drill, fs *flag.FlagSet) harness.Run {
	s := &oneSiteDrill{}
	fs.IntVar(&s.rounds, "rounds", 5, "presses for each of the timing figures")
	fs.IntVar(&s.floodRate, "flood", 2000, "SIP requests per second while an emergency call is made")
	return func(ctx context.Context) error {
		if err := harness.InTurnWith(ctx, d, s.setUp, s.inOneGroup, s.inAPatch, s.withoutPermission, s.lateEntry,
			s.presses, s.underFlood, s.withFirefox); err != nil {
			return err
		}
		s.timing.Report(d)
		return nil
	}
}

// setUp starts the server and all devices.
func (s *oneSiteDrill) setUp(ctx context.Context, d *harness.Drill) error {
	s.groupOne, s.groupTwo = harness.Local(1), harness.Local(2)
	s.closedGroup, s.listenOnlyGroup = harness.Local(4), harness.Local(5)
	s.groups = []fusion.Number{s.groupOne, s.groupTwo, s.closedGroup, s.listenOnlyGroup}
	var err error
	if s.server, s.admin, err = d.StartServer(ctx, peer.ServerConfig{}); err != nil {
		return err
	}
	if len(s.server.Phones) < 2 {
		return fmt.Errorf("the first start printed %d telephones, want 2", len(s.server.Phones))
	}
	a, err1 := harness.AddUser(ctx, s.server, s.admin, "chief", harness.Local(101), fusion.Dispatcher)
	b, err2 := harness.AddUser(ctx, s.server, s.admin, "officer", harness.Local(102), fusion.UnitRole)
	if err := errors.Join(err1, err2, s.closedGroups(ctx)); err != nil {
		return err
	}
	// The second name of each station chooses the recorded sentence that it says.
	if s.chief, err = d.NewConsole(ctx, s.server, "chief", "dispatcher", harness.Local(101), a); err != nil {
		return err
	}
	if s.officer, err = d.NewConsole(ctx, s.server, "officer", "commander", harness.Local(102), b); err != nil {
		return err
	}
	// A console begins to speak this long after the press, when it must have the floor.
	s.chief.Lead, s.officer.Lead = harness.AccessLimit, harness.AccessLimit
	if s.brigade, err = d.NewPhone(ctx, s.server, "brigade", "brigade", harness.Local(801),
		s.server.Phones[0]); err != nil {
		return err
	}
	s.pilot, err = d.NewPhone(ctx, s.server, "pilot", "pilot", harness.Local(802), s.server.Phones[1])
	return err
}

func (s *oneSiteDrill) closedGroups(ctx context.Context) error {
	return errors.Join(
		harness.AddGroup(ctx, s.admin, s.closedGroup, "专项组"),
		harness.AddMember(ctx, s.admin, s.closedGroup, harness.Local(101)),
		harness.AddMember(ctx, s.admin, s.closedGroup, harness.Local(801)),
		harness.AddGroup(ctx, s.admin, s.listenOnlyGroup, "通报组"),
		harness.AddMember(ctx, s.admin, s.listenOnlyGroup, harness.Local(101)),
		harness.PutMember(ctx, s.admin, state.Member{Group: s.listenOnlyGroup, Unit: harness.Local(102), Talk: false}),
	)
}

// everybodyTalks has each participant talk while all others listen.
func (s *oneSiteDrill) everybodyTalks(ctx context.Context, d *harness.Drill, where string) error {
	for _, talker := range s.all() {
		hearers := slices.DeleteFunc(s.all(), func(h *harness.Station) bool { return h == talker })
		if err := d.SayTo(ctx, where, talker, hearers, nil, &s.timing); err != nil {
			return err
		}
	}
	return nil
}

func (s *oneSiteDrill) inOneGroup(ctx context.Context, d *harness.Drill) error {
	err := errors.Join(s.chief.Tune(ctx, s.groups, s.groupOne), s.officer.Tune(ctx, s.groups, s.groupOne),
		s.brigade.Dial(ctx, s.groupOne), s.pilot.Dial(ctx, s.groupOne))
	if err != nil {
		return err
	}
	return s.everybodyTalks(ctx, d, "one group")
}

// inAPatch puts a console and a telephone into each of two groups. They must hear each other only while the
// groups are patched.
func (s *oneSiteDrill) inAPatch(ctx context.Context, d *harness.Drill) error {
	if err := errors.Join(s.officer.Tune(ctx, s.groups, s.groupTwo), s.pilot.Dial(ctx, s.groupTwo)); err != nil {
		return err
	}
	// The first list must hear the talker, and the second must not.
	if err := d.SayTo(ctx, "two groups apart", s.chief, []*harness.Station{s.brigade},
		[]*harness.Station{s.officer, s.pilot}, &s.timing); err != nil {
		return err
	}
	var p state.Patch
	body := map[string]any{"name": "联合搜救", "groups": []fusion.Number{s.groupOne, s.groupTwo}}
	if err := s.admin.Call(ctx, http.MethodPost, "/patches", body, &p); err != nil {
		return err
	}
	harness.Sleep(ctx, 500*time.Millisecond)
	if err := s.everybodyTalks(ctx, d, "a patch of two groups"); err != nil {
		return err
	}
	if err := s.admin.Call(ctx, http.MethodDelete, "/patches/"+p.ID.String(), nil, nil); err != nil {
		return err
	}
	harness.Sleep(ctx, 500*time.Millisecond)
	return d.SayTo(ctx, "the patch is parted", s.officer, []*harness.Station{s.pilot},
		[]*harness.Station{s.chief, s.brigade}, &s.timing)
}
