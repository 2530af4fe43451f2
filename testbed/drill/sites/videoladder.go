package sites

import (
	"context"
	_ "embed"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/testbed/check/hearing"
	"github.com/guantong-net/guantong/testbed/check/speech"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/fault/link"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/federation"
	"github.com/guantong-net/guantong/transports/vsat"
)

// As a link gets slower, a viewer goes down the steps of a ladder: moving pictures in ever smaller layers
// (simulcast sizes), then stills, then nothing.

// The indexes of the two sites.
const cameraSite, farSite = 0, 1

//go:embed videoladder.js
var filmClient string

const (
	stepLimit = 5.0              // in s; a viewer must be on the right step by then
	coldAfter = 12 * time.Second // pause without viewers, so that the camera is idle
	// The highest load of a fading link, as a share of its capacity. The sender learns of a fade only a
	// second later, by its losses.
	fadeLimit = 1.3
)

// plateau is a period of constant weather, with what the pictures must reach in it.
type plateau struct {
	name     string
	rate     int64 // bit/s; 0: the link is cut
	hold     time.Duration
	step     string // the expected step of the video quality ladder
	minLayer int    // the smallest acceptable layer
	// The viewer must get the camera's largest layer, whose number depends on the browser's processor.
	topLayer bool
	minFPS   float64 // least pictures a second; 0: none may arrive
	minKbit  float64 // least rate received, in kbit/s
	recovers bool    // the pictures must be as good as on the first plateau
}

func plateaus() []plateau {
	return []plateau{
		{name: "2 M", rate: harness.ClearSkyRate, hold: 14 * time.Second, step: "moving", minLayer: 1, topLayer: true, minFPS: 6,
			minKbit: 60},
		{name: "512 k", rate: 512_000, hold: 14 * time.Second, step: "moving", minLayer: 1, minFPS: 6, minKbit: 60},
		{name: "128 k", rate: 128_000, hold: 16 * time.Second, step: "stills", minFPS: 0.05},
		{name: "0", hold: 8 * time.Second, step: "nothing"},
		{name: "2 M again", rate: harness.ClearSkyRate, hold: 16 * time.Second, step: "moving", minLayer: 1, topLayer: true,
			minFPS: 6, minKbit: 60, recovers: true},
	}
}

// videoDrill is a camera at one site, with viewers there and at the next site over a satellite.
type videoDrill struct {
	*harness.TwoSiteTalk
	browsers     [2]*peer.Chromium
	source       string                 // the camera's ID
	rate         int64                  // present rate of the satellite link
	firstPicture [2][]float64           // ms until the first picture, at each site
	alone        map[int64]*speechStats // speech without pictures, by the link's rate
	withVideo    map[int64]*speechStats
	rateChanges  []rateChange
	linkLoad     []linkLoad // one for each second of rain
	baseline     baseline   // on the first plateau
	rounds       int        // of first pictures
}

// baseline is what a viewer receives in good weather.
type baseline struct {
	layer int
	kbit  float64
}

// speechStats is the quality of speech at the next site.
type speechStats struct {
	delays        []float64 // delay of packets, in ms
	sent, missing int       // in packets
}

// RunVideoLadder shows a camera at the next site while rain weakens the satellite link and stops again.
func RunVideoLadder(d *harness.Drill, fs *flag.FlagSet) harness.Run {
	c := &videoDrill{alone: make(map[int64]*speechStats), withVideo: make(map[int64]*speechStats)}
	fs.IntVar(&c.rounds, "rounds", 4, "of first pictures at both sites")
	return func(ctx context.Context) error {
		u, err := c.startSites(ctx, d)
		if err != nil {
			return err
		}
		if c.TwoSiteTalk, err = d.NewTwoSiteTalk(ctx, u, harness.SiteLink{Name: "satellite"}); err != nil {
			return err
		}
		return harness.InTurn(ctx, c.AwaitLive, c.openBrowsers, c.firstPictures, c.speakAlone, c.rain, c.figures)
	}
}

// startSites starts a province with the camera, a county, and the satellite link between them.
func (c *videoDrill) startSites(ctx context.Context, d *harness.Drill) (*harness.SitePair, error) {
	shape := c.satelliteShape(harness.ClearSkyRate)
	return d.StartSites(ctx, "sites", federation.Config{Places: []federation.Place{
		{Number: 1, Name: "省", Nodes: 1, Up: harness.ClearSkyRate, Down: harness.ClearSkyRate},
		{Number: 2, Name: "县", Nodes: 1, Up: harness.ClearSkyRate, Down: harness.ClearSkyRate},
	}, Ties: []federation.Tie{{Name: harness.TieName, From: 1, To: 2, Bearer: vsat.Name, Up: shape, Down: shape}}})
}

// satelliteShape records a new rate, and returns a geostationary link of that rate, which loses two datagrams
// in a thousand.
func (c *videoDrill) satelliteShape(rate int64) link.Shape {
	if rate != c.rate {
		c.rateChanges = append(c.rateChanges, rateChange{time.Now(), rate})
	}
	c.rate = rate
	// The queue holds half a second. Enter and Leave are the chances that a burst of losses begins and ends.
	return link.Shape{Rate: rate, Delay: 280 * time.Millisecond, Queue: int(rate / 16), Enter: 0.002 * 0.8, Leave: 0.8}
}

func (c *videoDrill) setRate(rate int64) {
	shape := c.satelliteShape(rate)
	c.Pair.Wire.Reshape(shape, shape)
}

// eval runs a script in a site's browser, where the client is called x.
func eval[T any](ctx context.Context, c *videoDrill, i int, script string) (v T, err error) {
	text, err := peer.Eval[string](ctx, c.browsers[i], "(async () => { const x = window.client; "+script+" })()")
	if err != nil {
		return v, fmt.Errorf("site %d: %w", i+1, err)
	}
	return v, json.Unmarshal([]byte(text), &v)
}

// openBrowsers opens a viewer's browser at each site, and a camera at the first.
func (c *videoDrill) openBrowsers(ctx context.Context) error {
	for i, x := range c.Pair.Sites {
		n := x.Nodes[0]
		a, err := harness.AddUser(ctx, n.Server, n.Admin(), "viewer", fusion.NewNumber(fusion.Site(i+1), 141),
			fusion.Dispatcher)
		if err != nil {
			return err
		}
		c.browsers[i], err = peer.StartChromium(c.Drill.Life,
			peer.ChromiumConfig{Dir: filepath.Join(c.Drill.Dir, fmt.Sprint("room-", i+1)),
				Microphone: speech.Sound{Rate: 48000, Samples: make([]float64, 480)}, Trust: n.Trust})
		if err != nil {
			return err
		}
		c.Drill.AtEnd(c.browsers[i].Close)
		if err := harness.InTurnWith(ctx, c.browsers[i].Page, harness.Open("https://"+n.HTTP+"/"),
			harness.Evaluate(filmClient+";true")); err != nil {
			return err
		}
		script := fmt.Sprintf("document.body.replaceChildren(); window.client = new FilmClient(); await client.open(%q, %q, false); return '0'", a.User, a.Password)
		if i == cameraSite {
			script = fmt.Sprintf("document.body.replaceChildren(); window.client = new FilmClient(); await client.open(%q, %q, false); window.camera = new FilmClient(); await camera.open(%q, %q, true); "+
				"return JSON.stringify((await camera.film(%d)).source)", a.User, a.Password, a.User, a.Password,
				c.Pair.Group)
		}
		out, err := eval[any](ctx, c, i, script)
		if err != nil {
			return err
		}
		if i == cameraSite {
			c.source = fmt.Sprint(out)
		}
	}
	known, cancel := context.WithTimeout(ctx, 20*time.Second)
	defer cancel()
	return c.Pair.Sites[farSite].Await(known, "the camera to be known at the next site", func() bool {
		list, err := eval[[]string](known, c, farSite, "return JSON.stringify(await x.sources())")
		return err == nil && slices.Contains(list, c.source)
	})
}

// watch has a site's viewer watch the camera, and returns the ms until the first picture, negative if none.
func (c *videoDrill) watch(ctx context.Context, i int) (float64, error) {
	return eval[float64](ctx, c, i, fmt.Sprintf("return JSON.stringify(await x.watch(%q, 8000))", c.source))
}

// firstPictures measures the time to the first picture, both for an idle camera and for one that is already
// being watched.
func (c *videoDrill) firstPictures(ctx context.Context) error {
	for round := range c.rounds {
		harness.Sleep(ctx, coldAfter)
		for _, i := range []int{round % 2, 1 - round%2} { // the sites take turns at waking the idle camera
			took, err := c.watch(ctx, i)
			if err != nil {
				return err
			}
			c.Drill.Say("site %d sees the first picture after %.0f ms", i+1, took)
			if took < 0 { // no picture came before watch timed out
				took = 8000
			}
			c.firstPicture[i] = append(c.firstPicture[i], took)
			harness.Sleep(ctx, time.Second)
		}
		for i := range c.browsers {
			if _, err := eval[int](ctx, c, i, "await x.unwatch(); return '0'"); err != nil {
				return err
			}
		}
	}
	return nil
}

// say talks for a while at the first site, and records delays and losses at the other one.
func (c *videoDrill) say(ctx context.Context, d time.Duration, rate int64, into map[int64]*speechStats) error {
	sent, err := c.Burst(ctx, cameraSite, int(d/harness.FrameTime), 700*time.Millisecond)
	if err != nil {
		return err
	}
	if into[rate] == nil {
		into[rate] = &speechStats{}
	}
	stats := into[rate]
	delays, missing := c.Ear[farSite].Lateness(sent)
	stats.delays = append(stats.delays, delays...)
	stats.sent += len(sent)
	stats.missing += missing
	return nil
}

// speakAlone measures speech without pictures, at each rate.
func (c *videoDrill) speakAlone(ctx context.Context) error {
	for _, p := range plateaus()[:3] { // each rate above 0, once
		c.fadeTo(ctx, p.rate)
		if err := errors.Join(harness.Pause(ctx, 3*time.Second),
			c.say(ctx, 8*time.Second, p.rate, c.alone)); err != nil {
			return err
		}
	}
	c.setRate(harness.ClearSkyRate)
	return harness.Pause(ctx, 8*time.Second)
}

// fadeTo reduces the link to a rate as fast as heavy rain does. An increase happens at once.
func (c *videoDrill) fadeTo(ctx context.Context, rate int64) {
	next := float64(c.rate) * harness.RainFade // the factor by which the rate falls each second
	for rate > 0 && next > float64(rate) && ctx.Err() == nil {
		c.setRate(int64(next))
		harness.Sleep(ctx, time.Second)
		next *= harness.RainFade
	}
	if rate == 0 {
		c.Pair.Wire.Cut()
		return
	}
	c.Pair.Wire.Heal()
	c.setRate(rate)
}

// rain changes the link from plateau to plateau while people watch and talk.
func (c *videoDrill) rain(ctx context.Context) error {
	for i := range c.browsers {
		if _, err := c.watch(ctx, i); err != nil {
			return err
		}
	}
	harness.Sleep(ctx, 6*time.Second)
	watching, stop := context.WithCancel(ctx)
	budgets, linkLoad := make(chan []string, 1), make(chan []linkLoad, 1)
	go func() { budgets <- c.sampleVideoBudget(watching) }()
	go func() { linkLoad <- c.sampleLoad(watching) }()
	defer func() {
		stop()
		c.linkLoad = <-linkLoad
		c.Drill.Say("room for pictures each second, in kbit/s: %s", strings.Join(<-budgets, " "))
	}()
	for _, p := range plateaus() {
		began := time.Now()
		var talkErr error
		if p.rate > 0 && p.rate < c.rate { // speech is measured during the fade too
			var talking errgroup.Group
			talking.Go(func() error { return c.say(ctx, 10*time.Second, p.rate, c.withVideo) })
			c.fadeTo(ctx, p.rate)
			talkErr = talking.Wait()
		} else {
			c.fadeTo(ctx, p.rate)
		}
		reached := time.Now()
		if p.rate > 0 {
			talkErr = errors.Join(talkErr, c.say(ctx, p.hold, p.rate, c.withVideo))
		} else {
			talkErr = errors.Join(talkErr, harness.Pause(ctx, p.hold))
		}
		if talkErr != nil {
			return fmt.Errorf("%s: %w", p.name, talkErr)
		}
		s, err := eval[viewerLog](ctx, c, farSite,
			"return JSON.stringify({ steps: x.steps, pictures: x.pictures, received: x.received })")
		if err != nil {
			return err
		}
		c.checkPlateau(p, s, float64(began.UnixMilli()), float64(reached.UnixMilli()), float64(time.Now().UnixMilli()))
	}
	return nil
}

// sampleVideoBudget records each second how much of the link pictures may use.
func (c *videoDrill) sampleVideoBudget(ctx context.Context) (list []string) {
	for harness.Pause(ctx, time.Second) == nil {
		budget, err := c.metric(ctx, "far_room_bits")
		if err == nil {
			list = append(list, fmt.Sprintf("%.0f", budget/1000))
		}
	}
	return list
}

// step is a change that a viewer's page was told.
type step struct {
	At    float64 `json:"at"` // in ms
	Step  string  `json:"step"`
	Layer int     `json:"layer"`
	Every float64 `json:"every"`
	Why   string  `json:"why"`
}

// viewerLog is what the far viewer's page was told and received. Times are in ms.
type viewerLog struct {
	Steps    []step       `json:"steps"`
	Pictures [][2]float64 `json:"pictures"` // when each was shown, and its age then
	Received [][2]float64 `json:"received"` // octets of pictures until then
}

// checkPlateau checks that the far viewer was on the plateau's step in time, and received pictures to match.
// The three times are Unix ms: the start of the rate change, its completion, and the end of the plateau.
func (c *videoDrill) checkPlateau(p plateau, s viewerLog, began, from, to float64) {
	reachedAfter, last, history := -1.0, step{}, ""
	if p.recovers {
		p.minLayer, p.minKbit = max(p.minLayer, c.baseline.layer), max(p.minKbit, c.baseline.kbit/2)
	}
	fits := func(x step) bool {
		largeEnough := p.step != "moving" || x.Layer >= p.minLayer
		reduced := x.Why != "" // the page was told why it doesn't get the top layer
		return x.Step == p.step && largeEnough && !(p.topLayer && reduced)
	}
	for _, x := range s.Steps {
		if x.At >= began {
			history += fmt.Sprintf(" %+.1f s %s %d %s", (x.At-from)/1000, x.Step, x.Layer, x.Why)
		}
		if fits(x) && !fits(last) {
			reachedAfter = max(x.At-from, 0) / 1000
		}
		last = x
	}
	if !fits(last) {
		reachedAfter = (to - from) / 1000
	}
	from += stepLimit * 1000 // pictures count only after the time allowed to reach the step
	shown, ages := 0, []float64{}
	for _, x := range s.Pictures {
		if at, age := x[0], x[1]; at >= from && at <= to {
			shown++
			ages = append(ages, age)
		}
	}
	fps, kbit := float64(shown)/max((to-from)/1000, 1), receivedKbit(s.Received, from, to)
	c.Drill.Say("%s: %s %d after %.1f s;%s; then %.1f pictures a second, %.0f kbit/s, %.0f ms old (median)", p.name,
		last.Step, last.Layer, reachedAfter, history, fps, kbit, harness.P50(append(ages, 0)))
	if c.baseline.kbit == 0 { // the first plateau
		c.baseline = baseline{last.Layer, kbit}
	}
	want := p.step
	if p.step == "moving" {
		want += fmt.Sprintf(" of layer %d", p.minLayer)
	}
	c.Drill.Check(fmt.Sprintf("at %s the next site is on the step %s", p.name, want),
		fmt.Sprintf("within %g s", stepLimit), fmt.Sprintf("%s %d after %.1f s", last.Step, last.Layer, reachedAfter),
		fits(last) && reachedAfter <= stepLimit)
	if p.minFPS == 0 {
		c.Drill.Check(fmt.Sprintf("at %s no pictures come", p.name), "0", fmt.Sprint(shown), shown == 0)
		return
	}
	c.Drill.Check(fmt.Sprintf("at %s pictures come", p.name),
		fmt.Sprintf("≥ %g a second, ≥ %g kbit/s", p.minFPS, p.minKbit), fmt.Sprintf("%.2f, %.0f kbit/s", fps, kbit),
		fps >= p.minFPS && kbit >= p.minKbit)
}

// receivedKbit returns the kbit/s between two moments. Each sample is a time in ms and the octets so far.
func receivedKbit(list [][2]float64, from, to float64) float64 {
	var first, last [2]float64
	for _, x := range list {
		if x[0] >= from && x[0] <= to {
			last = x
			if first[0] == 0 {
				first = x
			}
		}
	}
	if last[0] <= first[0] {
		return 0
	}
	return (last[1] - first[1]) * 8 / (last[0] - first[0])
}

func (c *videoDrill) figures(ctx context.Context) error {
	near, err := eval[[][2]float64](ctx, c, cameraSite, "return JSON.stringify(x.pictures)")
	if err != nil {
		return err
	}
	var glassToGlass []float64
	for _, p := range near {
		glassToGlass = append(glassToGlass, p[1]) // the picture's age when it was shown
	}
	c.Drill.AtMost("same_site_first_picture_ms_p95", harness.P95(c.firstPicture[cameraSite]), 300)
	c.Drill.AtMost("first_picture_ms_p95", harness.P95(c.firstPicture[farSite]), 1000)
	c.Drill.AtMost("glass_to_glass_ms_p95", harness.P95(glassToGlass), 300)
	c.Drill.Figure("glass_to_glass_ms_p50", harness.P50(glassToGlass))
	c.checkSpeech()
	fullest, err := c.metric(ctx, "sites_budget_fullest")
	c.Drill.AtMost("budget_in_the_fullest_second", fullest, 1.02)
	c.Drill.AtMost("wire_in_the_fullest_second", peakLoad(c.linkLoad, c.rateChanges), 1.02)
	c.Drill.AtMost("wire_while_it_fades", peakLoadWhileFading(c.linkLoad, c.rateChanges), fadeLimit)
	return err
}

// checkSpeech compares speech beside pictures with speech without them, at each rate.
func (c *videoDrill) checkSpeech() {
	worst, missing := 0.0, 0.0
	for _, p := range plateaus()[:3] {
		alone, withVideo := c.alone[p.rate], c.withVideo[p.rate]
		if alone == nil || withVideo == nil || len(alone.delays) == 0 || len(withVideo.delays) == 0 {
			c.Drill.Check(fmt.Sprintf("at %s speech is heard", p.name), "with pictures and without", "nothing", false)
			continue
		}
		aloneP99, withVideoP99 := hearing.Percentile(alone.delays, 99), hearing.Percentile(withVideo.delays, 99)
		share := float64(withVideo.missing) / float64(withVideo.sent)
		c.Drill.Say("at %s p99 of speech is %.0f ms late alone and %.0f ms beside pictures; %d of %d packets are "+
			"missing alone, %d of %d beside them", p.name, aloneP99, withVideoP99,
			alone.missing, alone.sent, withVideo.missing, withVideo.sent)
		worst, missing = max(worst, withVideoP99-aloneP99), max(missing, share)
	}
	c.Drill.AtMost("voice_extra_jitter_ms_p99", worst, 20)
	c.Drill.AtMost("voice_missing_share", missing, 0.02)
}

// metric returns a metric of the sending site.
func (c *videoDrill) metric(ctx context.Context, name string) (float64, error) {
	return harness.Metric(ctx, c.Pair.Sites[cameraSite].Nodes[0].Admin(), name)
}
