package onesite

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/fault/link"
	"github.com/guantong-net/guantong/testbed/peer"
)

// filming clicks the button for a console's camera or screen, and returns the source's ID as the other site
// knows it.
func (s *twoSiteConference) filming(ctx context.Context, talker int, kind video.Kind) (source fusion.ID, err error) {
	button := map[video.Kind]string{video.Console: "conference-camera", video.Screen: "conference-screen"}[kind]
	if err := s.seats[talker].Page.Click(ctx, button); err != nil {
		return source, err
	}
	wait, cancel := context.WithTimeout(ctx, 15*time.Second)
	defer cancel()
	far := s.apis[1-talker/2]
	x, err := harness.AwaitItem(wait, far, "/video/sources", func(x wire.VideoSource) bool {
		return x.Unit == s.seats[talker].Unit && x.Kind == string(kind) && x.Online
	})
	if err != nil {
		return source, fmt.Errorf("the %s of %s is not known at the other site: %w", kind, s.seats[talker].Name, err)
	}
	return x.ID, nil
}

// look is how a console shows a source, with its text.
type look struct {
	State string `json:"state"`
	Why   string `json:"why"`
	Large bool   `json:"large"`
	Says  string `json:"says"`
}

func (s *twoSiteConference) look(ctx context.Context, seat int, source fusion.ID) (look, error) {
	return peer.Eval[look](ctx, s.seats[seat].Page, fmt.Sprintf(`(() => {
		const e = document.querySelector('[data-testid="conference-stage"] [data-testid="picture-%s"]')
		return e ? { state: e.dataset.state, why: e.dataset.why, large: !!e.closest('.large'), says: e.innerText.replace(/\s+/g, ' ') } : { state: 'absent', why: '', large: false, says: '' }
	})()`, source))
}

// shows waits until a console shows a source as expected, and returns how long that took.
func (s *twoSiteConference) shows(ctx context.Context, what string, limit time.Duration, seat int, source fusion.ID, is func(look) bool) (seconds float64, err error) {
	var now look
	took, ok, err := harness.PollFor(ctx, limit, 100*time.Millisecond, func() (_ bool, err error) {
		now, err = s.look(ctx, seat, source)
		return err == nil && is(now), err
	})
	s.d.Check(what, fmt.Sprintf("within %v", limit),
		fmt.Sprintf("%s (%s) after %.1f s: %q", now.State, now.Why, took.Seconds(), now.Says), ok)
	return took.Seconds(), err
}

func live(x look) bool { return x.State == "live" }

// pictures checks that a camera at each site is seen at the other one, and that a shared screen is shown
// large.
func (s *twoSiteConference) pictures(ctx context.Context) error {
	for _, x := range []struct {
		talker, near, far int
		kind              video.Kind
		figure            string
	}{{0, 1, 2, video.Console, "camera_at_the_county_s"}, {2, 3, 0, video.Console, "camera_at_the_province_s"}, {2, 3, 0, video.Screen, "screen_at_the_province_s"}} {
		who := s.seats[x.talker]
		source, err := s.filming(ctx, x.talker, x.kind)
		if err != nil {
			return err
		}
		for _, seat := range []int{x.far, x.near} {
			took, err := s.shows(ctx, fmt.Sprintf("%s sees the %s of %s move", s.seats[seat].Name, x.kind, who.Name),
				15*time.Second, seat, source,
				func(l look) bool { return live(l) && (x.kind != video.Screen || l.Large) })
			if err != nil {
				return err
			}
			if seat == x.far {
				s.d.Figure(x.figure, took)
			}
		}
		s.d.Screenshot(fmt.Sprintf("%s-of-%s", x.kind, who.Name), s.seats[x.far].Page)
		if x.kind == video.Screen {
			err = who.Page.Click(ctx, "conference-screen")
		}
		if err != nil {
			return err
		}
	}
	return s.seats[2].Page.Click(ctx, "conference-camera") // the province's camera stays on for the rain
}

// fades lets rain reduce the satellite link to the rate that one speaker needs, and restores it. Pictures
// must stop and say why, speech must continue, and pictures must return by themselves.
func (s *twoSiteConference) fades(ctx context.Context, sky harness.SiteLink) error {
	camera, _, err := harness.FindItem(ctx, s.apis[1], "/video/sources", func(x wire.VideoSource) bool {
		return x.Unit == s.seats[0].Unit
	})
	if err != nil {
		return err
	}
	source := camera.ID
	const left = 64_000
	for rate := float64(harness.ClearSkyRate); rate > left && ctx.Err() == nil; rate *= harness.RainFade {
		s.rains(sky, max(int64(rate*harness.RainFade), left))
		harness.Sleep(ctx, time.Second)
	}
	told := func(x look) bool {
		return x.State != "live" && x.Why == "way_too_thin" && strings.Contains(x.Says, "带宽")
	}
	_, bad := s.shows(ctx, "rain, 64 kbit/s: the county is told why the picture of province-1 does not move", 20*time.Second, 2, source, told)
	s.d.Screenshot("rain", s.seats[2].Page)
	err = errors.Join(bad, s.say(ctx, "rain, 64 kbit/s", 0.6, 0, 2))
	s.u.Wire.Reshape(sky.Up, sky.Down)
	took, bad := s.shows(ctx, "the rain is over: the picture moves again by itself", 60*time.Second, 2, source, live)
	s.d.Figure("picture_back_s", took)
	return errors.Join(err, bad, s.seats[0].Page.Click(ctx, "conference-camera"))
}

// rains sets the link's rate both ways. The modem's queue holds half a second.
func (s *twoSiteConference) rains(sky harness.SiteLink, rate int64) {
	thin := func(r link.Shape) link.Shape { r.Rate, r.Queue = rate, int(rate/16); return r }
	s.u.Wire.Reshape(thin(sky.Up), thin(sky.Down))
}
