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

// startVideo clicks the button for a console's camera or screen, and returns the source's ID as the other site
// knows it.
func (s *twoSiteConference) startVideo(ctx context.Context, talker int, kind video.Kind) (source fusion.ID, err error) {
	button := map[video.Kind]string{video.Console: "conference-camera", video.Screen: "conference-screen"}[kind]
	if err := s.consoles[talker].Page.Click(ctx, button); err != nil {
		return source, err
	}
	wait, cancel := context.WithTimeout(ctx, 15*time.Second)
	defer cancel()
	talkersSite := talker / 2 // each of the two sites has two consoles
	far := s.apis[1-talkersSite]
	x, err := harness.AwaitItem(wait, far, "/video/sources", func(x wire.VideoSource) bool {
		return x.Unit == s.consoles[talker].Unit && x.Kind == string(kind) && x.Online
	})
	if err != nil {
		return source, fmt.Errorf("the %s of %s is not known at the other site: %w", kind, s.consoles[talker].Name, err)
	}
	return x.ID, nil
}

// videoTile is how a console shows a source, with its text.
type videoTile struct {
	State string `json:"state"`
	Why   string `json:"why"`
	Large bool   `json:"large"`
	Says  string `json:"says"`
}

func (s *twoSiteConference) readTile(ctx context.Context, console int, source fusion.ID) (videoTile, error) {
	return peer.Eval[videoTile](ctx, s.consoles[console].Page, fmt.Sprintf(`(() => {
		const e = document.querySelector('[data-testid="conference-stage"] [data-testid="picture-%s"]')
		return e ? { state: e.dataset.state, why: e.dataset.why, large: !!e.closest('.large'), says: e.innerText.replace(/\s+/g, ' ') } : { state: 'absent', why: '', large: false, says: '' }
	})()`, source))
}

// awaitTile waits until a console shows a source as expected, and returns how long that took.
func (s *twoSiteConference) awaitTile(ctx context.Context, what string, limit time.Duration, console int, source fusion.ID, cond func(videoTile) bool) (seconds float64, err error) {
	var now videoTile
	took, ok, err := harness.PollFor(ctx, limit, 100*time.Millisecond, func() (_ bool, err error) {
		now, err = s.readTile(ctx, console, source)
		return err == nil && cond(now), err
	})
	s.drill.Check(what, fmt.Sprintf("within %v", limit),
		fmt.Sprintf("%s (%s) after %.1f s: %q", now.State, now.Why, took.Seconds(), now.Says), ok)
	return took.Seconds(), err
}

func isLive(x videoTile) bool { return x.State == "live" }

// pictures checks that a camera at each site is seen at the other one, and that a shared screen is shown
// large.
func (s *twoSiteConference) pictures(ctx context.Context) error {
	for _, x := range []struct {
		talker, near, far int // indexes of consoles: the sender, a viewer at its site, a viewer at the other
		kind              video.Kind
		figure            string
	}{
		{provinceFirst, provinceSecond, countyFirst, video.Console, "camera_at_the_county_s"},
		{countyFirst, countySecond, provinceFirst, video.Console, "camera_at_the_province_s"},
		{countyFirst, countySecond, provinceFirst, video.Screen, "screen_at_the_province_s"},
	} {
		who := s.consoles[x.talker]
		source, err := s.startVideo(ctx, x.talker, x.kind)
		if err != nil {
			return err
		}
		for _, console := range []int{x.far, x.near} {
			took, err := s.awaitTile(ctx, fmt.Sprintf("%s sees the %s of %s move", s.consoles[console].Name, x.kind, who.Name),
				15*time.Second, console, source,
				func(l videoTile) bool { return isLive(l) && (x.kind != video.Screen || l.Large) })
			if err != nil {
				return err
			}
			if console == x.far {
				s.drill.Figure(x.figure, took)
			}
		}
		s.drill.Screenshot(fmt.Sprintf("%s-of-%s", x.kind, who.Name), s.consoles[x.far].Page)
		if x.kind == video.Screen {
			err = who.Page.Click(ctx, "conference-screen") // stops sharing
		}
		if err != nil {
			return err
		}
	}
	// Switch the county's camera off. The province's stays on for checkRainFade.
	return s.consoles[countyFirst].Page.Click(ctx, "conference-camera")
}

// checkRainFade slows the satellite link to the rate that one speaker needs, and restores it. Pictures must
// stop and say why, speech must continue, and pictures must return by themselves.
func (s *twoSiteConference) checkRainFade(ctx context.Context, satellite harness.SiteLink) error {
	camera, _, err := harness.FindItem(ctx, s.apis[countySite], "/video/sources", func(x wire.VideoSource) bool {
		return x.Unit == s.consoles[provinceFirst].Unit
	})
	if err != nil {
		return err
	}
	source := camera.ID
	const fadedRate = 64_000
	// Each second of rain leaves the share RainFade of the rate.
	for rate := float64(harness.ClearSkyRate); rate > fadedRate && ctx.Err() == nil; rate *= harness.RainFade {
		s.setRate(satellite, max(int64(rate*harness.RainFade), fadedRate))
		harness.Sleep(ctx, time.Second)
	}
	explainsWhy := func(x videoTile) bool {
		return x.State != "live" && x.Why == "way_too_thin" && strings.Contains(x.Says, "带宽") // bandwidth
	}
	_, tileErr := s.awaitTile(ctx, "rain, 64 kbit/s: the county is told why the picture of province-1 does not move",
		20*time.Second, countyFirst, source, explainsWhy)
	s.drill.Screenshot("rain", s.consoles[countyFirst].Page)
	const minSTOI = 0.6 // the least intelligibility, from 0 to 1
	err = errors.Join(tileErr, s.say(ctx, "rain, 64 kbit/s", minSTOI, provinceFirst, countyFirst))
	s.pair.Wire.Reshape(satellite.Up, satellite.Down)
	took, tileErr := s.awaitTile(ctx, "the rain is over: the picture moves again by itself",
		60*time.Second, countyFirst, source, isLive)
	s.drill.Figure("picture_back_s", took)
	return errors.Join(err, tileErr, s.consoles[provinceFirst].Page.Click(ctx, "conference-camera"))
}

// setRate sets the link's rate both ways. The modem's queue holds half a second: rate/16 octets.
func (s *twoSiteConference) setRate(satellite harness.SiteLink, rate int64) {
	thin := func(r link.Shape) link.Shape { r.Rate, r.Queue = rate, int(rate/16); return r }
	s.pair.Wire.Reshape(thin(satellite.Up), thin(satellite.Down))
}
