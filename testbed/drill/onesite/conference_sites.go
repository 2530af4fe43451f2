package onesite

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/testbed/check/hearing"
	"github.com/guantong-net/guantong/testbed/check/speech"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/transports/vsat"
)

// The indexes of the sites in twoSiteConference's pair, phones and apis.
const provinceSite, countySite = 0, 1

// The indexes of twoSiteConference.consoles. Console i is at site i/2.
const provinceFirst, provinceSecond, countyFirst, countySecond = 0, 1, 2, 3

// twoSiteConference is a conference of a province and a county over a satellite link. Each site has two
// consoles in Chromium and a baresip telephone.
type twoSiteConference struct {
	drill         *harness.Drill
	pair          *harness.SitePair
	consoles      []*harness.Station // two at the province, two at the county
	phones        [2]*harness.Beeper
	conf          state.Conference
	stoi          []float64 // intelligibility (STOI, 0 to 1) of the hearings outside the rain fade
	sentences     int       // said so far, including repetitions
	captured      []capturedSentence
	repeated      int          // sentences that were repeated
	hearings      int          // how often a participant listened to a sentence
	misheard      int          // how often not every syllable was understood
	badlyCaptured int          // sentences that the talker's microphone had not captured whole
	apis          [2]*peer.API // of the first console's user at each site
}

// capturedSentence is a sentence that the talker's microphone captured whole.
type capturedSentence struct {
	console  int
	from, to time.Time
}

// acrossSites holds a conference over a satellite link that fades, breaks and returns.
func acrossSites(ctx context.Context, d *harness.Drill) (err error) {
	s := &twoSiteConference{drill: d}
	satellite := harness.SiteLinks()[1]
	nodes := [2]int{1, 1} // at each site
	if s.pair, err = d.StartTwo(ctx, satellite.Up, satellite.Down, nodes, "summit", vsat.Name); err != nil {
		return err
	}
	if err := harness.InTurn(ctx, s.setUp, s.enter); err != nil {
		return err
	}
	for _, act := range []func(context.Context) error{
		s.everybodyIsHeard, s.checkChairControls, s.pictures,
		func(ctx context.Context) error { return s.checkRainFade(ctx, satellite) }, s.checkLinkCut, s.endAndCheck,
	} {
		if err := act(ctx); err != nil { // the acts after a failed one are still worth running
			d.Check("an act of the conference", "no error", err.Error(), false)
		}
	}
	d.Figure("said_again", float64(s.repeated))
	d.Figure("badly_captured", float64(s.badlyCaptured))
	d.AtMost("misheard_share", float64(s.misheard)/float64(s.hearings), maxMisheardShare)
	d.AtLeast("sites_stoi_min", hearing.Percentile(s.stoi, 0), harness.WantSTOI)
	return nil
}

func (s *twoSiteConference) setUp(ctx context.Context) error {
	// Each console's microphone plays another of the recorded sentences, which have these names.
	for i, sentence := range []string{"dispatcher", "commander", "brigade", "pilot"} {
		n := s.pair.Sites[i/2].Nodes[0]
		unit := fusion.NewNumber(fusion.Site(i/2+1), uint16(141+i%2))
		name := []string{"province-1", "province-2", "county-1", "county-2"}[i]
		a, err := harness.AddUser(ctx, n.Server, n.Admin(), name, unit, fusion.Dispatcher)
		if err != nil {
			return err
		}
		st, err := s.drill.NewConsole(ctx, n.Server, name, sentence, unit, a)
		if firstAtSite := i%2 == 0; err == nil && firstAtSite {
			s.apis[i/2], _, err = n.API().Login(ctx, a.User, a.Password)
		}
		if err != nil {
			return err
		}
		s.consoles = append(s.consoles, st)
	}
	for i := range s.phones {
		n := s.pair.Sites[i].Nodes[0]
		unit := fusion.NewNumber(fusion.Site(i+1), 821)
		a, err := harness.AddPhone(ctx, n.Admin(), "会商话机", unit)
		if err != nil {
			return err
		}
		if s.phones[i], err = s.drill.NewBeeper(ctx, n.Server, fmt.Sprint("summit-phone-", i+1), 3+i, unit, a); err != nil {
			return err
		}
	}
	return nil
}

// act has the first console's user at a site do something in the conference.
func (s *twoSiteConference) act(ctx context.Context, site int, q wire.ConferenceDeed) error {
	return s.apis[site].Call(ctx, http.MethodPost, "/conferences/"+s.conf.ID.String()+"/acts", q, nil)
}

// enter opens the conference for both sites and brings everybody in: consoles by their page, telephones by
// number.
func (s *twoSiteConference) enter(ctx context.Context) error {
	chief := s.apis[provinceSite]
	began := time.Now()
	chairs := []fusion.Number{s.consoles[provinceFirst].Unit, s.consoles[countyFirst].Unit} // in order of succession
	if err := chief.Call(ctx, http.MethodPost, "/conferences",
		wire.ConferenceRequest{Name: "省县联合会商", Line: chairs,
			Sites: []fusion.Site{2}}, &s.conf); err != nil {
		return err
	}
	for i, p := range s.consoles {
		wait, cancel := context.WithTimeout(ctx, 30*time.Second)
		err := harness.InTurnWith(wait, p.Page, harness.Click("nav-conference"), harness.Appears("conference-join"),
			harness.Click("conference-join"), harness.Appears("conference-stage"))
		cancel()
		if err != nil {
			s.drill.Screenshot(p.Name, p.Page)
			return fmt.Errorf("%s enters: %w", p.Name, err)
		}
		if i == countyFirst {
			s.drill.Figure("other_site_in_s", time.Since(began).Seconds())
		}
	}
	if err := errors.Join(s.introduce(ctx), s.callTelephones(ctx, s.phones[:]...)); err != nil {
		return err
	}
	if err := s.awaitBoth(ctx, "both sites know everybody", 30*time.Second, func(x wire.ConferenceInfo) bool {
		return allPresent(x, s.consoles[0].Unit, s.consoles[1].Unit, s.consoles[2].Unit, s.consoles[3].Unit, s.phones[0].Unit,
			s.phones[1].Unit) && x.Conference.Chair == s.consoles[provinceFirst].Unit
	}); err != nil {
		return err
	}
	// A telephone beeps until it is hushed. The pause lets each one hear its prompt.
	return errors.Join(s.phones[0].Hush(true), s.phones[1].Hush(true), harness.Pause(ctx, 7*time.Second))
}

// awaitBoth waits until the condition holds in the record of each site.
func (s *twoSiteConference) awaitBoth(ctx context.Context, what string, limit time.Duration, cond func(wire.ConferenceInfo) bool) error {
	return s.drill.Soon(ctx, what, limit, func() (bool, error) {
		for _, api := range s.apis {
			var x wire.ConferenceInfo
			if api.Call(ctx, http.MethodGet, "/conferences/"+s.conf.ID.String(), nil, &x) != nil || !cond(x) {
				return false, nil // the site may not know the conference yet
			}
		}
		return true, nil
	})
}

// say has one console say a sentence, which the others must understand. On a busy machine playback stalls at
// times, so a hearer who misses something hears it up to twice more; maxMisheardShare limits how often. A
// sentence that the talker's own microphone missed doesn't count, and is repeated.
func (s *twoSiteConference) say(ctx context.Context, what string, minSTOI float64, talker int, hearers ...int) error {
	for try, badCaptures := 0, 0; ; {
		last := try == 2
		failed, whole, err := s.sayOnce(ctx, what, minSTOI, last, talker, hearers)
		switch {
		case err != nil || len(failed) == 0:
			return err
		case !whole && badCaptures == maxBadCaptures:
			s.drill.Check(what+": the microphone of "+s.consoles[talker].Name+" captures the sentence",
				fmt.Sprintf("within %d times", maxBadCaptures+1), "never whole: nobody was judged", false)
			return nil
		case !whole:
			badCaptures++
			s.badlyCaptured++
			continue
		case last:
			return nil
		}
		hearers = failed
		s.repeated++
		try++
	}
}

// sayOnce returns the hearers who did not understand. If whole is false, the microphone itself missed a
// syllable, since a busy machine also has gaps in capturing. At the last try, a failure fails the drill.
func (s *twoSiteConference) sayOnce(ctx context.Context, what string, minSTOI float64, last bool, talker int, hearers []int) (failed []int, whole bool, err error) {
	who := s.consoles[talker]
	marks := make([]harness.Mark, len(hearers))
	for i, h := range hearers {
		marks[i] = s.consoles[h].Mark()
	}
	// The microphone repeats its sentence in a loop. at is when the next one begins, in ms.
	at, err := who.NextSentence(ctx)
	for try := 0; try < 3 && err != nil; try++ {
		s.drill.Say("%v", err)
		at, err = who.NextSentence(ctx)
	}
	if err != nil {
		return nil, false, err
	}
	end := at + who.Says.Seconds()*1000 + 200
	began := time.Now()
	harness.SleepUntil(ctx, at-harness.LeadTime)
	err = who.Page.Click(ctx, "conference-mic")
	harness.SleepUntil(ctx, end)
	if err := errors.Join(err, who.Page.Click(ctx, "conference-mic"), harness.Pause(ctx, 2*time.Second)); err != nil {
		return nil, false, err
	}
	s.sentences++
	mic, err := who.Page.Microphone(ctx, at-harness.LeadTime, end)
	if err != nil {
		return nil, false, err
	}
	s.drill.SaveSound(fmt.Sprintf("summit-%d-%s-says", s.sentences, who.Name), mic.Sound)
	if v := hearing.Compare(who.Says, mic.Sound, who.Band); len(v.Missing) > 0 || v.STOI < minMicrophoneSTOI {
		s.drill.Say("%s: the microphone of %s has captured it badly: %s", what, who.Name, v)
		return hearers, false, nil
	}
	s.captured = append(s.captured, capturedSentence{talker, began, time.Now()})
	for i, h := range hearers {
		settled, err := s.judgeHearer(ctx, what, minSTOI, last, who, s.consoles[h], marks[i])
		if err != nil {
			return nil, true, err
		}
		s.hearings++
		if !settled {
			s.misheard++
			failed = append(failed, h)
		}
	}
	return failed, true, nil
}

const (
	minMicrophoneSTOI = 0.9 // least STOI of a captured sentence that hearers are judged by
	maxBadCaptures    = 5   // recordings of one sentence that the microphone may spoil

	// maxMisheardShare is the share of hearings that may fail. There are 15 if no sentence is repeated: one
	// failure can come from the machine, two are the server's fault. None failed on two cores that were
	// overloaded tenfold.
	maxMisheardShare = 0.1
)

// judgeHearer judges what a console has heard. It returns false if the sentence must be repeated for it. At
// the last try it never does, and reports a failure as a failed check.
func (s *twoSiteConference) judgeHearer(ctx context.Context, what string, minSTOI float64, last bool, talker,
	hearer *harness.Station, since harness.Mark) (settled bool, err error) {
	slots, err := hearer.Slots(ctx, since)
	if err != nil {
		return false, err
	}
	// Speech after a pause within a sentence is a new burst, perhaps in another of the console's receive slots.
	got := peer.Together(slots...)
	s.drill.SaveSound(fmt.Sprintf("summit-%d-%s-to-%s", s.sentences, talker.Name, hearer.Name), got.Sound)
	v := hearing.ComparePatiently(talker.Says, got.Sound, hearer.Band)
	good := v.STOI >= minSTOI && len(v.Missing) == 0
	if !good && !last {
		s.drill.Say("%s: %s did not understand %s: %s; slots played %s", what, hearer.Name, talker.Name, v, loudness(slots))
		return false, nil
	}
	s.drill.Check(fmt.Sprintf("%s: %s hears %s", what, hearer.Name, talker.Name),
		fmt.Sprintf("every syllable, STOI ≥ %g", minSTOI), v.String(), good)
	if minSTOI == harness.WantSTOI { // the rain fade has a lower limit, and stays out of the figure
		s.stoi = append(s.stoi, v.STOI)
	}
	return true, nil
}

func (s *twoSiteConference) everybodyIsHeard(ctx context.Context) error {
	for i := range s.consoles {
		others := slices.Delete([]int{0, 1, 2, 3}, i, i+1)
		if err := s.say(ctx, "two sites", harness.WantSTOI, i, others...); err != nil {
			return err
		}
	}
	return s.phoneHeard(ctx, "a telephone of the province hears one of the county", "≥ 1500 ms of beeps", func(ms float64) bool { return ms >= 1500 })
}

// checkLinkCut cuts the link. Each site must continue under a chair of its own, and both must become one
// conference again when the link returns.
func (s *twoSiteConference) checkLinkCut(ctx context.Context) error {
	s.pair.Wire.Cut()
	// Away lists the sites that a site doesn't hear.
	alone := func(x wire.ConferenceInfo) bool { return len(x.Conference.Away) == 1 && x.Conference.Chair != 0 }
	if err := s.awaitBoth(ctx, "the link is cut: each site has a chair and says that it is alone", 20*time.Second, alone); err != nil {
		return err
	}
	if err := s.say(ctx, "cut off", harness.WantSTOI, countyFirst, countySecond); err != nil {
		return err
	}
	for i, text := range []string{"省：增派两支队伍", "县：先转移北岸"} {
		if err := s.act(ctx, i, wire.ConferenceDeed{Act: state.ActDecide, Text: text}); err != nil {
			return err
		}
	}
	s.pair.Wire.Heal()
	healed := time.Now()
	merged := func(x wire.ConferenceInfo) bool {
		decided := 0
		for _, m := range x.Minutes {
			if m.Kind == string(state.ActDecide) {
				decided++
			}
		}
		return len(x.Conference.Away) == 0 && x.Conference.Chair == s.consoles[provinceFirst].Unit && decided == 2
	}
	if err := s.awaitBoth(ctx, "the link is back: one conference, one chair, all decisions", 40*time.Second, merged); err != nil {
		return err
	}
	s.drill.Figure("conference_merge_s", time.Since(healed).Seconds())
	return s.say(ctx, "one again", harness.WantSTOI, provinceFirst, countyFirst)
}

// endAndCheck ends the conference, and checks that each site has the recording of every burst, including
// those that it did not hear live.
func (s *twoSiteConference) endAndCheck(ctx context.Context) error {
	err := s.act(ctx, provinceSite, wire.ConferenceDeed{Act: state.ActEnd})
	if err != nil {
		return err
	}
	s.pair.Group = s.conf.Group // the group that AllBursts reads
	// A burst that a site didn't hear live is Late, and its recording arrives afterwards.
	hasRecording := func(b state.Burst) bool { return !b.Late || b.Arrived > 0 }
	var have [2]map[fusion.ID]state.Burst
	took, same, err := harness.PollFor(ctx, time.Minute, time.Second, func() (same bool, err error) {
		have, err = s.pair.AllBursts(ctx)
		return len(have[0]) > 0 && maps.EqualFunc(have[0], have[1], func(a, b state.Burst) bool {
			return hasRecording(a) && hasRecording(b)
		}), err
	})
	if err != nil {
		return err
	}
	harness.Sleep(ctx, time.Second)
	s.drill.Figure("turns_at_both_sites", float64(len(have[0])))
	s.drill.Check("each site has the recording of every turn", fmt.Sprint("≥ ", s.sentences, ", the same at both"),
		fmt.Sprintf("%d and %d, after %v", len(have[0]), len(have[1]), took.Round(time.Second)),
		same && len(have[0]) >= s.sentences)
	return s.checkRecordings(ctx)
}

// checkRecordings compares each site's recordings with every sentence that a microphone captured whole.
func (s *twoSiteConference) checkRecordings(ctx context.Context) error {
	for i := range s.pair.Sites {
		bursts, err := s.pair.Bursts(ctx, i)
		if err != nil {
			return err
		}
		var wrong []string
		worst := 1.0
		for n, w := range s.captured {
			who := s.consoles[w.console]
			sound, err := s.recording(ctx, i, bursts, who.Unit, w)
			if err != nil {
				return err
			}
			s.drill.SaveSound(fmt.Sprintf("summit-kept-%d-%s-at-%d", n+1, who.Name, i+1), sound)
			v := hearing.ComparePatiently(who.Says, sound, who.Band)
			worst = min(worst, v.STOI)
			if len(v.Missing) > 0 || v.STOI < harness.WantSTOI {
				wrong = append(wrong, fmt.Sprintf("%d. %s: %s", n+1, who.Name, v))
			}
		}
		s.drill.Figure(fmt.Sprintf("recorded_stoi_min_site_%d", i+1), worst)
		s.drill.Check(fmt.Sprintf("site %d has recorded every syllable of %d sentences", i+1, len(s.captured)),
			fmt.Sprintf("all, STOI ≥ %g", harness.WantSTOI), harness.OrNone(wrong), len(wrong) == 0)
	}
	return nil
}

// recording joins a site's recorded bursts of a talker from the time of one sentence.
func (s *twoSiteConference) recording(ctx context.Context, site int, bursts map[fusion.ID]state.Burst, unit fusion.Number, sentence capturedSentence) (speech.Sound, error) {
	var turns []peer.Capture
	for id, b := range bursts {
		overlaps := int64(b.Start) <= sentence.to.UnixMilli() && int64(b.Start)+int64(b.Duration) >= sentence.from.UnixMilli()
		if b.Talker != unit || !overlaps {
			continue
		}
		sound, err := harness.BurstSound(ctx, s.pair.Sites[site].Nodes[0].Admin(), id, codec.PCMRate)
		if err != nil {
			return speech.Sound{}, err
		}
		turns = append(turns, peer.Capture{Begin: float64(b.Start), Sound: sound})
	}
	return peer.Together(turns...).Sound, nil
}

// loudness lists for how many ms each slot was not silent.
func loudness(slots []peer.Capture) string {
	var out []string
	for i, c := range slots {
		if c.Loud > 0 {
			out = append(out, fmt.Sprintf("%d: %.0f", i, c.Loud))
		}
	}
	return harness.OrNone(out)
}
