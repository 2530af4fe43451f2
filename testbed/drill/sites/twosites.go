package sites

import (
	"context"
	"flag"
	"fmt"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/transports/internet"
)

// twoSiteFigures holds the measurements between two sites, in ms unless said otherwise.
type twoSiteFigures struct {
	wiredAccess, geoAccess  []float64 // from the press to the grant, over a wire and over a satellite
	wiredDelay, geoDelay    []float64 // from sending a packet at one site to receiving it at the other
	failover                []float64 // silence when one of two links was cut during speech
	alone                   []float64 // from the cut of the last link until the other site may talk
	merges                  []float64 // from the link's return until only one talker is left, in s
	linkNodeGap             []float64 // silence when the node with the link died
	lateEntry               []float64 // from joining, while the other site talks, to the first packet
	missing                 int       // packets that the other site did not hear
	packetsSent             int
	liveBursts, wholeBursts int // bursts that were heard live, and how many of them both sites recorded whole
	lost, doubled           int // messages
	phones                  int // telephones that heard the other site

	satelliteBearer string // the bearer over the satellite
	rounds, seconds int

	// Real consoles over the satellite: from microphone to loudspeaker, and from the press to the sign that
	// one may talk.
	mouthToEar, consoleAccess []float64
	// Bursts that the other site did not hear completely live, and how many of them arrived there later.
	unheard, delivered int
}

// twoSiteDrill is the part of two-sites that runs at one pair of sites.
// Index 0 is the province and 1 the county. Each has two consoles: s.Talker talks, s.Ear listens.
type twoSiteDrill struct{ *harness.TwoSiteTalk }

// RunTwoSites has people at a province and a county talk in one group.
func RunTwoSites(d *harness.Drill, fs *flag.FlagSet) harness.Run {
	var f twoSiteFigures
	fs.StringVar(&f.satelliteBearer, "bearer", "vsat", "vsat or internet: by what the sites are tied over the satellite")
	fs.IntVar(&f.rounds, "rounds", 6, "bursts at each site by each link")
	fs.IntVar(&f.seconds, "seconds", 20, "that the link is away")
	return func(ctx context.Context) error {
		for _, r := range harness.SiteLinks() {
			bearer := internet.Name
			if r.Name == "satellite" {
				bearer = f.satelliteBearer
			}
			if err := overLink(ctx, d, r, bearer, &f); err != nil {
				return fmt.Errorf("%s: %w", r.Name, err)
			}
		}
		if err := overBoth(ctx, d, &f); err != nil {
			return fmt.Errorf("wire and satellite: %w", err)
		}
		// The charts: press to grant, then mouth to ear; each by wire and by satellite, in ms.
		d.Spread("按键到准许发言，有线链路", "毫秒", f.wiredAccess, 50)
		d.Spread("按键到准许发言，卫星链路", "毫秒", f.geoAccess, 300)
		d.Spread("从口到耳，有线链路", "毫秒", f.wiredDelay, 0)
		d.Spread("从口到耳，卫星链路", "毫秒", f.geoDelay, 900)
		d.AtMost("local_access_ms_p95", harness.P95(f.wiredAccess), 50)
		d.AtMost("geo_access_ms_p95", harness.P95(f.geoAccess), 300)
		d.Figure("wired_mouth_to_ear_ms_p95", harness.P95(f.wiredDelay))
		d.AtMost("geo_mouth_to_ear_ms_p95", harness.P95(f.mouthToEar), 900)
		d.Figure("geo_mouth_to_ear_ms_p50", harness.P50(f.mouthToEar))
		d.Figure("geo_console_access_ms_p95", harness.P95(f.consoleAccess))
		d.Figure("geo_packets_ms_p95", harness.P95(f.geoDelay))
		d.AtMost("failover_voice_ms", slices.Max(f.failover), 2000)
		d.AtMost("alone_voice_ms", slices.Max(f.alone), 2000)
		d.AtMost("merge_s", slices.Max(f.merges), 30)
		d.AtMost("late_entry_ms_p95", harness.P95(f.lateEntry), 150)
		d.AtMost("gate_dies_voice_ms", slices.Max(f.linkNodeGap), 6000)
		d.Figure("packets_said", float64(f.packetsSent))
		d.AtMost("packets_missing_share", float64(f.missing)/float64(max(f.packetsSent, 1)), 0.02)
		d.AtLeast("recorded_whole_share", float64(f.wholeBursts)/float64(max(f.liveBursts, 1)), 0.9)
		// One telephone at each of the two sites, over each of the two links.
		d.Check("telephones hear the other site", "4", fmt.Sprint(f.phones), f.phones == 4)
		d.Figure("late_bursts_delivered", float64(f.delivered))
		d.Check("what was not heard live comes as a recording", fmt.Sprint(f.unheard), fmt.Sprint(f.delivered),
			f.delivered == f.unheard && f.unheard > 0)
		d.AtMost("lost", float64(f.lost), 0)
		d.AtMost("doubled", float64(f.doubled), 0)
		return nil
	}
}

func overLink(ctx context.Context, d *harness.Drill, r harness.SiteLink, bearer string, f *twoSiteFigures) error {
	defer d.Part()() // on return, stops all that this function has started
	u, err := d.StartTwo(ctx, r.Up, r.Down, [2]int{3, 1}, r.Name, bearer)
	if err != nil {
		return err
	}
	people, err := d.NewTwoSiteTalk(ctx, u, r)
	if err != nil {
		return err
	}
	s := &twoSiteDrill{people}
	if err := s.AwaitLive(ctx); err != nil {
		return err
	}
	return harness.InTurnWith(ctx, f, s.talkInTurns, s.realDevices, s.pressAtOnce, s.emergency, s.enterLate, s.killLinkNode,
		s.loseLink, s.awaitLateBursts, s.checkRecordings)
}

// talkInTurns has both sites talk in turn while everybody listens.
func (s *twoSiteDrill) talkInTurns(ctx context.Context, f *twoSiteFigures) error {
	n := int(harness.BurstTime * float64(time.Second) / float64(harness.FrameTime))
	var phonePackets [2]int
	for round := range 2 * f.rounds {
		i := round % 2
		s.Listen()
		before := s.Phones[1-i].Count().Packets
		granted, took, err := s.Ask(ctx, i, ordinaryPress, talk.Granted)
		if err != nil {
			return err
		}
		s.recordAccess(f, took)
		sent := s.Speak(i, n)
		if err := s.Talker[i].Roamer.Release(ctx); err != nil {
			return err
		}
		harness.Sleep(ctx, 1200*time.Millisecond)
		s.Bursts = append(s.Bursts, granted.Burst)
		phonePackets[1-i] += s.Phones[1-i].Count().Packets - before
		missing := s.Ear[1-i].Missing(n)
		f.packetsSent += n
		f.missing += missing
		delays := s.Ear[1-i].Ways(sent)
		if s.Link.Name == "wired" {
			f.wiredDelay = append(f.wiredDelay, delays...)
		} else {
			f.geoDelay = append(f.geoDelay, delays...)
		}
		s.Drill.Say("%s: site %d talks: granted after %.0f ms, heard at the other after %.0f ms (median), %d of %d "+
			"packets missing there, %d at its own", s.Link.Name, i+1,
			took.Seconds()*1000, harness.P50(delays), missing, n, s.Ear[i].Missing(n))
		own := s.Ear[i].Unheard(n)
		s.Drill.Check("its own site hears every packet", "0 missing",
			fmt.Sprintf("%d missing: %v", len(own), own[:min(len(own), 20)]), len(own) == 0)
	}
	for i := range phonePackets {
		if phonePackets[i] > f.rounds*n/2 { // more than half of what the other site said
			f.phones++
		}
	}
	return nil
}

func (s *twoSiteDrill) recordAccess(f *twoSiteFigures, took time.Duration) {
	if ms := took.Seconds() * 1000; s.Link.Name == "wired" {
		f.wiredAccess = append(f.wiredAccess, ms)
	} else {
		f.geoAccess = append(f.geoAccess, ms)
	}
}
