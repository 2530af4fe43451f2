package radios

import (
	"context"
	"encoding/binary"
	"errors"
	"flag"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/sys/unix"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	forms "github.com/guantong-net/guantong/fusion/relay/compact/report"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/check/delivery"
	"github.com/guantong-net/guantong/testbed/check/hearing"
	"github.com/guantong-net/guantong/testbed/check/speech"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/fault/link"
	"github.com/guantong-net/guantong/testbed/fault/thin"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/federation"
	"github.com/guantong-net/guantong/testbed/rig/site"
	"github.com/guantong-net/guantong/transports/internet"
)

// The village has a field terminal with a Beidou card that sends 628 bits a minute, and a satellite phone
// that calls the county.
const (
	villageCard   = 242286
	villagePhone  = "17401234567"
	linkTimeout   = 20 * time.Second // QUIC has noticed a cut link by then
	maxToCounty   = 90               // delay of the first report in s, in the worst case
	maxToProvince = 120
	followUpSize  = 2000 // in octets
	maxToGroup    = 10   // s from answering the satellite phone until the group hears it
	callerPause   = 1.5  // s between two sentences
)

// A card sends one message a minute, and the Beidou centre takes 5 to 60 s for it.
const (
	beidouMinDelay = 5 * time.Second
	beidouMaxDelay = 60 * time.Second
	shortPeriod    = time.Second // shortened period of the cards, for what would take hours
)

// Values of peer.BeidouSent.Reason.
const (
	beidouAccepted = 0
	beidouTooEarly = 1
)

// village is one run of RunVillage.
type village struct {
	period            time.Duration           // between two messages of a card
	maxDelay          time.Duration           // longest delay of the Beidou centre
	*harness.SitePair                         // the province and the county
	sky               *peer.BeidouSky         // the simulated Beidou centre
	cards             [2]*peer.BeidouTerminal // the village's and the county's
	phone             *peer.ATModem           // the county's satellite modem
	field             *harness.Terminal
	villageLink       *link.Link // the wire to the village
	pluggedInAt       time.Time  // when the village's terminal started with its card
	group             fusion.Number
	callerAudio       *os.File      // the voice of the satellite phone's caller
	scaledAt          time.Time     // when the cards' period was set to shortPeriod
	vehicle           *vehicleDrill // the county and the satellite vehicle
}

// The indexes of village.Sites. All.Sites goes by site number: province 1, county 2, vehicle 3.
const atProvince, atCounty = 0, 1

// satelliteTie is the name of the vehicle's satellite link to the county.
const satelliteTie = "mast"

// RunVillage plays one day of four sites. A village loses everything except a Beidou card. Then a satellite
// vehicle arrives, and the fibre returns. At the end, all ops must be acknowledged.
func RunVillage(d *harness.Drill, fs *flag.FlagSet) harness.Run {
	seconds := fs.Int("seconds", 60, "that a Beidou card waits between two messages, for the first report")
	return func(ctx context.Context) error {
		v, err := startVillage(ctx, d, *seconds)
		if err != nil {
			return err
		}
		x, err := d.NewTwoSiteTalk(ctx,
			&harness.SitePair{All: v.All, Sites: [2]*site.Site{v.Sites[atCounty], v.All.Sites[3]},
				Numbers: [2]fusion.Site{2, 3}, Wire: v.All.Links[satelliteTie], Group: v.group},
			harness.SiteLink{Name: "satellite"})
		if err != nil {
			return err
		}
		v.vehicle = &vehicleDrill{x}
		if err := v.vehicle.depart(ctx); err != nil {
			return err
		}
		d.Say("the village knows what there is; its wire is cut")
		v.villageLink.Cut()
		if err := errors.Join(harness.Pause(ctx, linkTimeout), v.awaitIdleCard(ctx)); err != nil {
			return err
		}
		vehicleArrives := func(ctx context.Context, _ *harness.Drill) error { return v.vehicle.lockCarrier(ctx) }
		if err := harness.InTurnWith(ctx, d, v.firstReport, v.followUp, v.call, v.checkCardPeriods, vehicleArrives,
			v.restoreLinks); err != nil {
			return fmt.Errorf("%w\n%s\n%s", err, v.field.Process.Log().Tail(3000),
				v.Sites[atCounty].Nodes[0].Log().Tail(3000))
		}
		return nil
	}
}

// awaitIdleCard waits until the village's card may send at once. Data that was unacknowledged when the wire
// was cut may have used up the card's turn.
func (v *village) awaitIdleCard(ctx context.Context) error {
	for {
		last := v.pluggedInAt // a newly inserted card counts as having just sent
		for _, x := range v.sky.Log() {
			if x.From == villageCard && x.At.After(last) {
				last = x.At
			}
		}
		rest := time.Until(last.Add(v.period + 5*time.Second))
		if rest <= 0 {
			return nil
		}
		if err := harness.Pause(ctx, rest); err != nil {
			return err
		}
	}
}

// startVillage starts the province, the county and the vehicle, and the village's terminal, which gets its
// configuration over the wire.
func startVillage(ctx context.Context, d *harness.Drill, seconds int) (*village, error) {
	v := &village{period: time.Duration(seconds) * time.Second, group: fusion.NewNumber(2, 1), phone: peer.NewATModem(peer.ATQuirks{})}
	// The centre's delays shrink with the cards' period, whose real value is 60 s.
	v.maxDelay = time.Duration(seconds) * beidouMaxDelay / 60
	v.sky = peer.NewBeidouSky(peer.BeidouSkyConfig{DelayMin: v.maxDelay / (beidouMaxDelay / beidouMinDelay), DelayMax: v.maxDelay,
		Seed: d.Seed})
	var err error
	if v.field, err = d.NewTerminal(ctx, "field", fusion.NewNumber(2, 812)); err != nil {
		return nil, err
	}
	devices, err := v.plugIn(d)
	if err != nil {
		return v, err
	}
	satellite := harness.SiteLinks()[1]
	c := federation.Config{Places: []federation.Place{
		{Number: 1, Name: "省", Nodes: 1},
		{Number: 2, Name: "永嘉县", Nodes: 1, More: devices, Up: satellite.Up.Rate, Down: satellite.Down.Rate},
		{Number: 3, Name: "卫星通信车", Nodes: 1, Up: satellite.Down.Rate, Down: satellite.Up.Rate},
	}, Ties: append(vehicleTies(3, 2, satelliteTie),
		federation.Tie{Name: harness.TieName, From: 1, To: 2, Bearer: internet.Name})}
	if v.SitePair, err = d.StartSites(ctx, "sites", c); err != nil {
		return v, err
	}
	if v.villageLink, err = link.New(link.Config{To: v.Sites[atCounty].Leader().Port(), Seed: d.Seed}); err != nil {
		return v, err
	}
	d.CloseAtEnd(v.villageLink)
	if err := v.All.Share(ctx, v.group, []fusion.Site{1, 3}); err != nil {
		return v, err
	}
	return v, v.enrol(ctx)
}

// plugIn connects the devices to serial ports, and returns the county's configuration for them.
func (v *village) plugIn(d *harness.Drill) (string, error) {
	v.cards[0] = v.sky.Terminal(peer.BeidouCard{Number: villageCard, Generation: 2, Period: v.period, Level: 3, Bits: 628})
	v.cards[1] = v.sky.Terminal(peer.BeidouCard{Number: harness.CountyCard, Generation: 3, Period: v.period, Level: 5,
		Bits: 14000})
	var ports [3]string
	for i, serve := range []func(context.Context) (string, error){v.cards[0].ServePTY, v.cards[1].ServePTY, v.phone.ServePTY} {
		var err error
		if ports[i], err = serve(d.Life); err != nil {
			return "", err
		}
	}
	v.field.More = fmt.Sprintf("beidou:\n  port: %s\n  home: %d\n", ports[0], harness.CountyCard)
	pipe := filepath.Join(d.Dir, "said.pipe")
	err := unix.Mkfifo(pipe, 0o600)
	if err == nil {
		v.callerAudio, err = os.OpenFile(pipe, os.O_RDWR, 0)
		d.CloseAtEnd(v.callerAudio)
	}
	return fmt.Sprintf("beidou:\n  - name: beidou\n    port: %s\n    peers: [{unit: %d, card: %d}]\nsatphones:\n  - name: sat\n    port: %s\n    record: [cat, %q]\n    play: [sh, -c, 'cat > %s']\n",
		ports[1], uint32(v.field.Unit), villageCard, ports[2], pipe, filepath.Join(d.Dir, "heard.raw")), err
}

// enrol adds the village's unit to the county's group, and enrols its terminal over the wire.
func (v *village) enrol(ctx context.Context) error {
	county := v.Sites[atCounty]
	admin := county.Nodes[0].Admin()
	if _, err := harness.AddUser(ctx, county.Nodes[0].Server, admin, "shanzao", v.field.Unit,
		fusion.UnitRole); err != nil {
		return err
	}
	if err := harness.AddMember(ctx, admin, v.group, v.field.Unit); err != nil {
		return err
	}
	if err := v.field.Enrol(ctx, county, v.villageLink.Address()); err != nil {
		return err
	}
	v.pluggedInAt = time.Now()
	if err := v.field.Up(ctx); err != nil {
		return err
	}
	if err := v.field.Send(ctx, sdk.NewID(), v.group, "一切正常", fusion.Routine); err != nil {
		return err
	}
	return v.Sites[atProvince].Await(ctx, "a word from the village by wire", func() bool {
		n, err := v.countText(ctx, atProvince, "一切正常")
		return err == nil && n == 1
	})
}

// countText returns how often a site has a text in the group.
func (v *village) countText(ctx context.Context, i int, text string) (n int, err error) {
	messages, err := harness.FirstPage[state.Message](ctx, v.Sites[i].Nodes[0].Admin(),
		fmt.Sprintf("/messages?to=%s&limit=100", v.group))
	for _, m := range messages {
		if m.Text == text {
			n++
		}
	}
	return n, err
}

// awaitText waits until a site has a text.
func (v *village) awaitText(ctx context.Context, i int, text string, limit time.Duration) (time.Time, error) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	if err := harness.Poll(ctx, 100*time.Millisecond, func() (bool, error) {
		n, _ := v.countText(ctx, i, text) // 0 after an error
		return n > 0, nil
	}); err != nil {
		return time.Time{}, fmt.Errorf("it is not at site %d after %s: %w", i+1, limit, err)
	}
	return time.Now(), nil
}

// firstReport sends a coded report from an idle card, in real time.
func (v *village) firstReport(ctx context.Context, d *harness.Drill) error {
	f := forms.New(forms.First, 330324, "11A01")    // the county's division, and the hazard
	f.Located, f.Lat, f.Lon = true, 283512, 1206043 // in 1/10000 degree
	f.Counts[forms.Trapped], f.Counts[forms.Missing], f.Counts[forms.Injured], f.Counts[forms.Collapsed] = 120, 9, 14, 25
	f.Supplies[forms.Communication], f.Supplies[forms.Power], f.Supplies[forms.Road] = forms.Cut, forms.Cut, forms.Cut
	f.Remark = "山早村堰塞湖溃决，速派冲锋舟，楼顶有人待救"
	if err := f.Check(); err != nil {
		return err
	}
	before, began := len(v.sky.Log()), time.Now()
	if err := v.field.Send(ctx, sdk.NewID(), v.group, f.Text(), fusion.Flash); err != nil {
		return err
	}
	d.Say("the village writes: %s", f.Text())
	countyAt, err := v.awaitText(ctx, atCounty, f.Text(), 3*time.Minute)
	if err != nil {
		return err
	}
	provinceAt, err := v.awaitText(ctx, atProvince, f.Text(), time.Minute)
	if err != nil {
		return err
	}
	var used []peer.BeidouSent
	for _, x := range v.sky.Log()[before:] {
		if x.From == villageCard && x.At.Before(countyAt) {
			used = append(used, x)
		}
	}
	if len(used) == 0 {
		return errors.New("the report did not go by Beidou")
	}
	d.Check("the first report goes in one message of the card, its frame included", "1 of at most 78 octets",
		fmt.Sprintf("%d of %d", len(used), used[0].Bits/8), len(used) == 1 && used[0].Bits <= 628)
	d.Figure("report_octets", float64(used[0].Bits/8))
	extra := (v.maxDelay - used[0].Delay).Seconds() // as if the centre had taken its longest
	d.Figure("report_at_county_s", countyAt.Sub(began).Seconds())
	d.AtMost("report_at_county_s_worst", countyAt.Sub(began).Seconds()+extra, maxToCounty)
	d.AtMost("report_at_province_s_worst", provinceAt.Sub(began).Seconds()+extra, maxToProvince)
	return nil
}

// followUp sends 2 kB with the cards' period shortened. It restarts the terminal first, by kill -9.
func (v *village) followUp(ctx context.Context, d *harness.Drill) error {
	v.scaledAt = time.Now()
	for _, c := range v.cards {
		c.Change(func(c *peer.BeidouCard) { c.Period = shortPeriod })
	}
	v.sky.Change(func(c *peer.BeidouSkyConfig) {
		const speedUp = time.Minute / shortPeriod
		c.DelayMin, c.DelayMax = beidouMinDelay/speedUp, beidouMaxDelay/speedUp
		c.Loss = 0.004
	})
	v.field.Kill()
	if err := v.field.Up(ctx); err != nil {
		return err
	}
	d.Say("the first report is there; 2 kB follow with cards that send once in %s", shortPeriod)
	text := "续报"
	for _, m := range thin.Messages() { // sample texts
		if len(text)+len(m) < followUpSize {
			text += " " + m
		}
	}
	before, began := len(v.sky.Log()), time.Now()
	if err := v.field.Send(ctx, sdk.NewID(), v.group, text, fusion.Priority); err != nil {
		return err
	}
	at, err := v.awaitText(ctx, atCounty, text, 4*time.Minute)
	if err != nil {
		return err
	}
	messages := 0
	for _, x := range v.sky.Log()[before:] {
		if x.From == villageCard && x.Reason == beidouAccepted && x.At.Before(at) {
			messages++
		}
	}
	d.Figure("follow_up_octets", float64(len(text)))
	d.Figure("follow_up_messages", float64(messages))
	d.Figure("follow_up_s_scaled", at.Sub(began).Seconds())
	harness.Sleep(ctx, 5*time.Second)
	n, err := v.countText(ctx, atCounty, text)
	d.Check("the follow-up is there once", "1", fmt.Sprint(n), n == 1)
	return err
}

// call has the satellite phone call the county. The call is answered and admitted to the group, where a
// console must hear the caller.
func (v *village) call(ctx context.Context, d *harness.Drill) error {
	admin := v.Sites[atCounty].Nodes[0].Admin()
	d.Say("the satellite phone calls")
	call := v.phone.Ring(villagePhone)
	waiting, err := harness.AwaitItem(ctx, admin, "/calls", func(c wire.CallInfo) bool {
		return c.Digits == villagePhone
	})
	if err != nil {
		return err
	}
	if err := admin.Call(ctx, http.MethodPost, "/calls/"+waiting.ID.String()+"/answer", map[string]any{}, nil); err != nil {
		return err
	}
	answered := time.Now()
	if err := admin.Call(ctx, http.MethodPost, "/calls/"+waiting.ID.String()+"/admit", map[string]any{"group": v.group}, nil); err != nil {
		return err
	}
	sentence, err := speech.Load("pilot")
	if err != nil {
		return err
	}
	ear := v.vehicle.Ear[0] // the listening console at the county
	ear.Record()
	speaking, stop := context.WithCancel(ctx)
	defer stop()
	go v.speak(speaking, sentence)
	if err := v.Sites[atCounty].Await(ctx, "the caller to be heard in the group", func() bool {
		return ear.Count() > 0
	}); err != nil {
		return err
	}
	took := time.Since(answered)
	// Listen for two sentences, since the start of the first may have been missed.
	harness.Sleep(ctx, time.Duration(2*(sentence.Seconds()+callerPause)*float64(time.Second)))
	got, err := ear.Sound()
	if err != nil {
		return err
	}
	heard := hearing.ComparePatiently(sentence, got, hearing.Telephone())
	d.Check("the county's group hears what the caller says", "the sentence", heard.String(), heard.Heard())
	select {
	case <-call.Up:
	default:
		return errors.New("the call was not answered at the phone")
	}
	d.AtMost("call_spoken_in_group_s", took.Seconds(), maxToGroup)
	stop()
	call.HangUp()
	return harness.Pause(ctx, 2*time.Second) // so that later speech isn't mixed with the caller's
}

// checkCardPeriods checks that no card was asked to send before its period was over.
func (v *village) checkCardPeriods(_ context.Context, d *harness.Drill) error {
	last, sentEarly, refused := make(map[uint32]time.Time), 0, 0
	for _, x := range v.sky.Log() {
		if x.Reason == beidouTooEarly {
			refused++
		}
		period := shortPeriod
		if x.At.Before(v.scaledAt) {
			period = v.period
		}
		if x.Reason == beidouAccepted && !last[x.From].IsZero() && x.At.Sub(last[x.From]) < period {
			sentEarly++
		}
		if x.Reason == beidouAccepted {
			last[x.From] = x.At
		}
	}
	d.Check("no card was asked to send before its period was over", "0", fmt.Sprint(refused+sentEarly),
		refused+sentEarly == 0)
	return nil
}

// restoreLinks restores all wires. In the end the village's terminal, the province and the county must have
// the same messages, each once, and all must be acknowledged.
func (v *village) restoreLinks(ctx context.Context, d *harness.Drill) error {
	v.villageLink.Heal()
	if err := v.vehicle.fibreReturns(ctx); err != nil {
		return err
	}
	const anyRecipient = 0
	counts := [3]int{}
	err := v.Sites[atProvince].Await(ctx, "the same messages at the province and in the village", func() bool {
		county, countyTwice, err1 := delivery.Received(ctx, v.Sites[atCounty].Nodes[0].Admin(), anyRecipient)
		province, provinceTwice, err2 := delivery.Received(ctx, v.Sites[atProvince].Nodes[0].Admin(), anyRecipient)
		village, villageTwice, err3 := v.field.All(ctx)
		owes, err4 := v.field.Waiting(ctx)
		counts = [3]int{len(province), len(county), len(village)}
		duplicates := len(countyTwice) + len(provinceTwice) + villageTwice
		sameCount := len(province) == len(county) && len(village) == len(county)
		return errors.Join(err1, err2, err3, err4) == nil && owes == 0 && duplicates == 0 && sameCount
	})
	d.Check("the province, the county and the village have the same messages, each once, and nobody owes any",
		"the same number", fmt.Sprint(counts), err == nil)
	return nil
}

// speak writes the caller's sentence at the pace of speech, again and again with silence between.
func (v *village) speak(ctx context.Context, sentence speech.Sound) {
	frames := sentence.Resample(16000).Loop(callerPause, 60).Frames(16000)
	// The error is ignored: writing stops when the call ends.
	_ = harness.Paced(ctx, frames, func(_ int, f []int16) error { return binary.Write(v.callerAudio, binary.LittleEndian, f) })
}
