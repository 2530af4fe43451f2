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

//go:embed videoladder.js
var filmClient string

const (
	stepLimit = 5.0 // in s; a viewer must be on the right step by then
	coldAfter = 12 * time.Second
	fadeLimit = 1.3 // of what the fading link carries; the sender learns of it a second later, by its losses
)

// plateau is a period of constant weather, with what the pictures must reach in it.
type plateau struct {
	name  string
	rate  int64 // bit/s; 0: the link is cut
	hold  time.Duration
	step  string
	layer int // the smallest acceptable layer
	// It must be the camera's largest layer; how many a browser encodes depends on its processor.
	all   bool
	frame float64 // least pictures a second; 0: none may arrive
	kbit  float64 // least rate received, in kbit/s
	back  bool    // it must be as good as on the first plateau
}

func plateaus() []plateau {
	return []plateau{
		{name: "2 M", rate: harness.ClearSkyRate, hold: 14 * time.Second, step: "moving", layer: 1, all: true, frame: 6,
			kbit: 60},
		{name: "512 k", rate: 512_000, hold: 14 * time.Second, step: "moving", layer: 1, frame: 6, kbit: 60},
		{name: "128 k", rate: 128_000, hold: 16 * time.Second, step: "stills", frame: 0.05},
		{name: "0", hold: 8 * time.Second, step: "nothing"},
		{name: "2 M again", rate: harness.ClearSkyRate, hold: 16 * time.Second, step: "moving", layer: 1, all: true,
			frame: 6, kbit: 60, back: true},
	}
}

// videoDrill is a camera at one site, with viewers there and at the next site over a satellite.
type videoDrill struct {
	*harness.TwoSiteTalk
	rooms    [2]*peer.Chromium
	source   string
	rate     int64 // present rate of the satellite link
	first    [2][]float64
	alone    map[int64]*heard // speech without pictures, by the link's rate
	beside   map[int64]*heard
	turns    []turn     // changes of the weather
	linkLoad []linkLoad // one for each second of rain
	fine     fine       // on the first plateau
	rounds   int        // of first pictures
}

// fine is what a viewer receives in good weather.
type fine struct {
	layer int
	kbit  float64
}

// heard is the quality of speech at the next site.
type heard struct {
	late          []float64 // delay of packets, in ms
	said, missing int       // in packets
}

// RunVideoLadder shows a camera at the next site while rain weakens the satellite link and stops again.
func RunVideoLadder(d *harness.Drill, fs *flag.FlagSet) harness.Run {
	c := &videoDrill{alone: make(map[int64]*heard), beside: make(map[int64]*heard)}
	fs.IntVar(&c.rounds, "rounds", 4, "of first pictures at both sites")
	return func(ctx context.Context) error {
		u, err := c.startSites(ctx, d)
		if err != nil {
			return err
		}
		if c.TwoSiteTalk, err = d.NewTwoSiteTalk(ctx, u, harness.SiteLink{Name: "satellite"}); err != nil {
			return err
		}
		return harness.InTurn(ctx, c.AwaitLive, c.openRooms, c.firstPictures, c.speakAlone, c.rain, c.figures)
	}
}

// StartSites starts a province with the camera, a county, and the satellite link between them.
func (c *videoDrill) startSites(ctx context.Context, d *harness.Drill) (*harness.SitePair, error) {
	shape := c.sky(harness.ClearSkyRate)
	return d.StartSites(ctx, "sites", federation.Config{Places: []federation.Place{
		{Number: 1, Name: "省", Nodes: 1, Up: harness.ClearSkyRate, Down: harness.ClearSkyRate},
		{Number: 2, Name: "县", Nodes: 1, Up: harness.ClearSkyRate, Down: harness.ClearSkyRate},
	}, Ties: []federation.Tie{{Name: harness.TieName, From: 1, To: 2, Bearer: vsat.Name, Up: shape, Down: shape}}})
}

// sky returns a geostationary link that loses two datagrams in a thousand.
func (c *videoDrill) sky(rate int64) link.Shape {
	if rate != c.rate {
		c.turns = append(c.turns, turn{time.Now(), rate})
	}
	c.rate = rate
	return link.Shape{Rate: rate, Delay: 280 * time.Millisecond, Queue: int(rate / 16), Enter: 0.002 * 0.8, Leave: 0.8}
}

func (c *videoDrill) weather(rate int64) {
	shape := c.sky(rate)
	c.Pair.Wire.Reshape(shape, shape)
}

// eval runs a script in a site's browser, where the client is called x.
func eval[T any](ctx context.Context, c *videoDrill, i int, script string) (v T, err error) {
	text, err := peer.Eval[string](ctx, c.rooms[i], "(async () => { const x = window.client; "+script+" })()")
	if err != nil {
		return v, fmt.Errorf("site %d: %w", i+1, err)
	}
	return v, json.Unmarshal([]byte(text), &v)
}

// openRooms opens a viewer's browser at each site, and a camera at the first.
func (c *videoDrill) openRooms(ctx context.Context) error {
	for i, x := range c.Pair.Sites {
		n := x.Nodes[0]
		a, err := harness.AddUser(ctx, n.Server, n.Admin(), "viewer", fusion.NewNumber(fusion.Site(i+1), 141),
			fusion.Dispatcher)
		if err != nil {
			return err
		}
		c.rooms[i], err = peer.StartChromium(c.Drill.Life,
			peer.ChromiumConfig{Dir: filepath.Join(c.Drill.Dir, fmt.Sprint("room-", i+1)),
				Microphone: speech.Sound{Rate: 48000, Samples: make([]float64, 480)}, Trust: n.Trust})
		if err != nil {
			return err
		}
		c.Drill.AtEnd(c.rooms[i].Close)
		if err := harness.InTurnWith(ctx, c.rooms[i].Page, harness.Open("https://"+n.HTTP+"/"),
			harness.Evaluate(filmClient+";true")); err != nil {
			return err
		}
		script := fmt.Sprintf("document.body.replaceChildren(); window.client = new FilmClient(); await client.open(%q, %q, false); return '0'", a.User, a.Password)
		if i == 0 {
			script = fmt.Sprintf("document.body.replaceChildren(); window.client = new FilmClient(); await client.open(%q, %q, false); window.camera = new FilmClient(); await camera.open(%q, %q, true); "+
				"return JSON.stringify((await camera.film(%d)).source)", a.User, a.Password, a.User, a.Password,
				c.Pair.Group)
		}
		out, err := eval[any](ctx, c, i, script)
		if err != nil {
			return err
		}
		if i == 0 {
			c.source = fmt.Sprint(out)
		}
	}
	known, cancel := context.WithTimeout(ctx, 20*time.Second)
	defer cancel()
	return c.Pair.Sites[1].Await(known, "the camera to be known at the next site", func() bool {
		list, err := eval[[]string](known, c, 1, "return JSON.stringify(await x.sources())")
		return err == nil && slices.Contains(list, c.source)
	})
}

func (c *videoDrill) watch(ctx context.Context, i int) (float64, error) {
	return eval[float64](ctx, c, i, fmt.Sprintf("return JSON.stringify(await x.watch(%q, 8000))", c.source))
}

// firstPictures measures the time to the first picture, both for an idle camera and for one that is already
// being watched.
func (c *videoDrill) firstPictures(ctx context.Context) error {
	for round := range c.rounds {
		harness.Sleep(ctx, coldAfter)
		for _, i := range []int{round % 2, 1 - round%2} {
			took, err := c.watch(ctx, i)
			if err != nil {
				return err
			}
			c.Drill.Say("site %d sees the first picture after %.0f ms", i+1, took)
			if took < 0 {
				took = 8000
			}
			c.first[i] = append(c.first[i], took)
			harness.Sleep(ctx, time.Second)
		}
		for i := range c.rooms {
			if _, err := eval[int](ctx, c, i, "await x.unwatch(); return '0'"); err != nil {
				return err
			}
		}
	}
	return nil
}

// say talks for a while at the first site, and records delays and losses at the other one.
func (c *videoDrill) say(ctx context.Context, d time.Duration, rate int64, into map[int64]*heard) error {
	sent, err := c.Burst(ctx, 0, int(d/harness.FrameTime), 700*time.Millisecond)
	if err != nil {
		return err
	}
	if into[rate] == nil {
		into[rate] = &heard{}
	}
	h := into[rate]
	late, missing := c.Ear[1].Lateness(sent)
	h.late, h.said, h.missing = append(h.late, late...), h.said+len(sent), h.missing+missing
	return nil
}

// speakAlone measures speech without pictures, at each rate.
func (c *videoDrill) speakAlone(ctx context.Context) error {
	for _, p := range plateaus()[:3] {
		c.fadeTo(ctx, p.rate)
		if err := errors.Join(harness.Pause(ctx, 3*time.Second),
			c.say(ctx, 8*time.Second, p.rate, c.alone)); err != nil {
			return err
		}
	}
	c.weather(harness.ClearSkyRate)
	return harness.Pause(ctx, 8*time.Second)
}

// fadeTo reduces the link to a rate as fast as heavy rain does. An increase happens at once.
func (c *videoDrill) fadeTo(ctx context.Context, rate int64) {
	for now := float64(c.rate) * harness.RainFade; now > float64(rate) && rate > 0 &&
		ctx.Err() == nil; now *= harness.RainFade {
		c.weather(int64(now))
		harness.Sleep(ctx, time.Second)
	}
	if rate == 0 {
		c.Pair.Wire.Cut()
		return
	}
	c.Pair.Wire.Heal()
	c.weather(rate)
}

// rain changes the link from plateau to plateau while people watch and talk.
func (c *videoDrill) rain(ctx context.Context) error {
	for i := range c.rooms {
		if _, err := c.watch(ctx, i); err != nil {
			return err
		}
	}
	harness.Sleep(ctx, 6*time.Second)
	watching, stop := context.WithCancel(ctx)
	rooms, linkLoad := make(chan []string, 1), make(chan []linkLoad, 1)
	go func() { rooms <- c.sampleRoom(watching) }()
	go func() { linkLoad <- c.sampleLoad(watching) }()
	defer func() {
		stop()
		c.linkLoad = <-linkLoad
		c.Drill.Say("room for pictures each second, in kbit/s: %s", strings.Join(<-rooms, " "))
	}()
	for _, p := range plateaus() {
		began := time.Now()
		var talked error
		if p.rate > 0 && p.rate < c.rate { // also measured while the rain begins
			var talking errgroup.Group
			talking.Go(func() error { return c.say(ctx, 10*time.Second, p.rate, c.beside) })
			c.fadeTo(ctx, p.rate)
			talked = talking.Wait()
		} else {
			c.fadeTo(ctx, p.rate)
		}
		reached := time.Now()
		if p.rate > 0 {
			talked = errors.Join(talked, c.say(ctx, p.hold, p.rate, c.beside))
		} else {
			talked = errors.Join(talked, harness.Pause(ctx, p.hold))
		}
		if talked != nil {
			return fmt.Errorf("%s: %w", p.name, talked)
		}
		s, err := eval[seen](ctx, c, 1, "return JSON.stringify({ steps: x.steps, pictures: x.pictures, received: x.received })")
		if err != nil {
			return err
		}
		c.hold(p, s, float64(began.UnixMilli()), float64(reached.UnixMilli()), float64(time.Now().UnixMilli()))
	}
	return nil
}

// sampleRoom records each second how much of the link pictures may use.
func (c *videoDrill) sampleRoom(ctx context.Context) (list []string) {
	for harness.Pause(ctx, time.Second) == nil {
		room, err := c.metric(ctx, "far_room_bits")
		if err == nil {
			list = append(list, fmt.Sprintf("%.0f", room/1000))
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

// seen is what the far viewer's page was told and received. Times are in ms.
type seen struct {
	Steps    []step       `json:"steps"`
	Pictures [][2]float64 `json:"pictures"` // when each was shown, and its age then
	Received [][2]float64 `json:"received"` // octets of pictures until then
}

// hold checks that the far viewer was on the plateau's step in time, and received pictures to match. The
// change began at began, was complete at from, and the plateau ended at to.
func (c *videoDrill) hold(p plateau, s seen, began, from, to float64) {
	right, last, tale := -1.0, step{}, ""
	if p.back {
		p.layer, p.kbit = max(p.layer, c.fine.layer), max(p.kbit, c.fine.kbit/2)
	}
	fits := func(x step) bool {
		return x.Step == p.step && (p.step != "moving" || x.Layer >= p.layer) && (!p.all || x.Why == "")
	}
	for _, x := range s.Steps {
		if x.At >= began {
			tale += fmt.Sprintf(" %+.1f s %s %d %s", (x.At-from)/1000, x.Step, x.Layer, x.Why)
		}
		if fits(x) && !fits(last) {
			right = max(x.At-from, 0) / 1000
		}
		last = x
	}
	if !fits(last) {
		right = (to - from) / 1000
	}
	from += stepLimit * 1000
	shown, ages := 0, []float64{}
	for _, x := range s.Pictures {
		if x[0] >= from && x[0] <= to {
			shown++
			ages = append(ages, x[1])
		}
	}
	rate, kbit := float64(shown)/max((to-from)/1000, 1), received(s.Received, from, to)
	c.Drill.Say("%s: %s %d after %.1f s;%s; then %.1f pictures a second, %.0f kbit/s, %.0f ms old (median)", p.name,
		last.Step, last.Layer, right, tale, rate, kbit, harness.P50(append(ages, 0)))
	if c.fine.kbit == 0 {
		c.fine = fine{last.Layer, kbit}
	}
	want := p.step
	if p.step == "moving" {
		want += fmt.Sprintf(" of layer %d", p.layer)
	}
	c.Drill.Check(fmt.Sprintf("at %s the next site is on the step %s", p.name, want),
		fmt.Sprintf("within %g s", stepLimit), fmt.Sprintf("%s %d after %.1f s", last.Step, last.Layer, right),
		fits(last) && right <= stepLimit)
	if p.frame == 0 {
		c.Drill.Check(fmt.Sprintf("at %s no pictures come", p.name), "0", fmt.Sprint(shown), shown == 0)
		return
	}
	c.Drill.Check(fmt.Sprintf("at %s pictures come", p.name),
		fmt.Sprintf("≥ %g a second, ≥ %g kbit/s", p.frame, p.kbit), fmt.Sprintf("%.2f, %.0f kbit/s", rate, kbit),
		rate >= p.frame && kbit >= p.kbit)
}

// received returns the kbit/s between two moments, from samples of a counter.
func received(list [][2]float64, from, to float64) float64 {
	var first, last [2]float64
	for _, x := range list {
		if x[0] >= from && x[0] <= to {
			if last = x; first[0] == 0 {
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
	near, err := eval[[][2]float64](ctx, c, 0, "return JSON.stringify(x.pictures)")
	if err != nil {
		return err
	}
	var glass []float64
	for _, p := range near {
		glass = append(glass, p[1])
	}
	c.Drill.AtMost("same_site_first_picture_ms_p95", harness.P95(c.first[0]), 300)
	c.Drill.AtMost("first_picture_ms_p95", harness.P95(c.first[1]), 1000)
	c.Drill.AtMost("glass_to_glass_ms_p95", harness.P95(glass), 300)
	c.Drill.Figure("glass_to_glass_ms_p50", harness.P50(glass))
	c.speech()
	fullest, err := c.metric(ctx, "sites_budget_fullest")
	c.Drill.AtMost("budget_in_the_fullest_second", fullest, 1.02)
	c.Drill.AtMost("wire_in_the_fullest_second", fullestSecond(c.linkLoad, c.turns), 1.02)
	c.Drill.AtMost("wire_while_it_fades", fadingSeconds(c.linkLoad, c.turns), fadeLimit)
	return err
}

// speech compares speech beside pictures with speech without them, at each rate.
func (c *videoDrill) speech() {
	worst, missing := 0.0, 0.0
	for _, p := range plateaus()[:3] {
		alone, beside := c.alone[p.rate], c.beside[p.rate]
		if alone == nil || beside == nil || len(alone.late) == 0 || len(beside.late) == 0 {
			c.Drill.Check(fmt.Sprintf("at %s speech is heard", p.name), "with pictures and without", "nothing", false)
			continue
		}
		a, b, share := hearing.Percentile(alone.late, 99), hearing.Percentile(beside.late, 99), float64(beside.missing)/float64(beside.said)
		c.Drill.Say("at %s p99 of speech is %.0f ms late alone and %.0f ms beside pictures; %d of %d packets are "+
			"missing alone, %d of %d beside them", p.name, a, b, alone.missing, alone.said, beside.missing, beside.said)
		worst, missing = max(worst, b-a), max(missing, share)
	}
	c.Drill.AtMost("voice_extra_jitter_ms_p99", worst, 20)
	c.Drill.AtMost("voice_missing_share", missing, 0.02)
}

// metric returns a metric of the sending site.
func (c *videoDrill) metric(ctx context.Context, name string) (float64, error) {
	return harness.Metric(ctx, c.Pair.Sites[0].Nodes[0].Admin(), name)
}
