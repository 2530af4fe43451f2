package main

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"github.com/guantong-net/guantong/testbed/hearing"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/speech"
)

// timing collects the measurements of one-site.
type timing struct {
	access, mouth, late []float64 // in ms
	// Ms from the key until the talker may speak and the far end shows the talker.
	reach          []float64
	clipped        float64
	stoi, spectral float64 // the lowest values
	heard          int
}

// These are the limits for a listener's recording.
const (
	wantSpectral = 0.8
	// According to Taal's fit to listening tests, 0.75 means that more than 95 % of words in sentences are
	// understood.
	wantSTOI    = 0.75
	wantClipped = 20.0 // in ms
)

// leadTime is the usual time from the press to the first sound of a sentence.
const leadTime = 250.0 // in ms

// accessLimit is the time within which a site must grant the floor (access_ms_p95). A talker who starts this
// soon after the press must be heard from the first sound.
const accessLimit = 50.0 // in ms

// nextSentence returns when the console's microphone will next begin the sentence, a little more than
// leadTime from now or later.
func (s *station) nextSentence(ctx context.Context) (float64, error) {
	at, err := s.sentence(ctx)
	if err != nil {
		return 0, err
	}
	for at < peer.Monotonic()+leadTime+150 {
		at += s.period()
	}
	return at, nil
}

// sentence returns when the microphone last began the sentence. A browser on a busy machine sometimes drops
// sound from its file, so it tries several times.
func (s *station) sentence(ctx context.Context) (float64, error) {
	var v hearing.Verdict
	for range 4 {
		now := peer.Monotonic()
		mic, err := s.page.Microphone(ctx, now-2*s.period(), now)
		if err != nil {
			return 0, err
		}
		if v = hearing.Compare(s.says, mic.Sound, s.band); v.Heard() {
			return mic.At(v.Start), nil
		}
		sleepUntil(ctx, now+s.period())
	}
	return 0, fmt.Errorf("%s: the microphone does not hear the sentence: %v", s.name, v)
}

// sleepUntil sleeps until a time of the monotonic clock, in ms.
func sleepUntil(ctx context.Context, at float64) {
	sleep(ctx, time.Duration((at-peer.Monotonic())*float64(time.Millisecond)))
}

// talk presses the key, says one whole sentence, and releases the key.
func (s *station) talk(ctx context.Context) (from, to float64, err error) {
	if s.phone != nil {
		return s.talkPhone(ctx)
	}
	at, err := s.nextSentence(ctx)
	if err != nil {
		return 0, 0, err
	}
	sleepUntil(ctx, at-s.lead)
	from = peer.Monotonic()
	if err := s.page.MouseDown(ctx, "ptt"); err != nil {
		return 0, 0, err
	}
	sleepUntil(ctx, at+s.says.Seconds()*1000+120)
	to = peer.Monotonic()
	return from, to, s.page.MouseUp(ctx, "ptt")
}

// talkPhone starts to speak as soon as the key * has been sent.
func (s *station) talkPhone(ctx context.Context) (from, to float64, err error) {
	from = peer.Monotonic()
	if err := s.phone.Press("*", 120*time.Millisecond); err != nil {
		return 0, 0, err
	}
	if err := s.plays(phoneSays); err != nil {
		return 0, 0, err
	}
	hold := s.says.Seconds() + 0.3
	sleep(ctx, time.Duration(hold*float64(time.Second)))
	to = peer.Monotonic()
	return from, to, errors.Join(s.phone.Press("#", 120*time.Millisecond), s.plays(phoneRests))
}

// plays starts a file as the telephone's microphone.
func (s *station) plays(file string) error {
	return s.phone.Command("ausrc aufile," + filepath.Join(s.dir, file))
}

// sayTo has one station talk. It checks that the hearers understand it and that the others hear nothing.
func (d *drill) sayTo(ctx context.Context, where string, talker *station, hearers, others []*station, t *timing) error {
	marks := map[*station]mark{}
	for _, s := range append(append([]*station(nil), hearers...), others...) {
		marks[s] = s.mark()
	}
	from, to, err := talker.talk(ctx)
	if err != nil {
		return fmt.Errorf("%s talks: %w", talker.name, err)
	}
	sleep(ctx, 1200*time.Millisecond)
	var said utterance
	if talker.page != nil {
		if said.mic, err = talker.page.Microphone(ctx, from, to+50); err != nil {
			return err
		}
		pressed, err := d.access(ctx, talker, hearers, from, to, t)
		if err != nil {
			return err
		}
		said.as = hearing.Compare(talker.says, said.mic.Sound, hearing.Wide())
		if pressed > 0 && said.as.Heard() {
			said.early = max(0, pressed+min(talker.lead, accessLimit)-said.mic.At(said.as.Start))
		}
	}
	for _, s := range hearers {
		if err := d.judge(ctx, where, talker, s, marks[s], said, t); err != nil {
			return err
		}
	}
	for _, s := range others {
		if err := d.deaf(ctx, where, talker, s, marks[s]); err != nil {
			return err
		}
	}
	return nil
}

// utterance is a sentence as the talker's microphone captured it.
type utterance struct {
	mic peer.Capture
	as  hearing.Verdict
	// Ms of the sentence before accessLimit was over, because the browser was slow to press; listeners may
	// miss these.
	early float64
}

// judge compares a listener's recording with the spoken file.
func (d *drill) judge(ctx context.Context, where string, talker, s *station, m mark, said utterance, t *timing) error {
	got, err := s.heard(ctx, m)
	if err != nil {
		return fmt.Errorf("what %s heard: %w", s.name, err)
	}
	band := s.band
	if talker.phone != nil {
		band = hearing.Telephone()
	}
	d.saveSound(strings.ReplaceAll(fmt.Sprintf("%s-%s-to-%s", where, talker.name, s.name), " ", "_"), got.Sound)
	if len(got.Sound.Samples) == 0 && s.page != nil {
		d.say("%s heard nothing: %s", s.name, s.page.Describe(ctx))
	}
	v := hearing.Compare(talker.says, got.Sound, band)
	clipped := max(v.Head-said.early, v.Tail)
	ok := v.Spectral >= wantSpectral && v.STOI >= wantSTOI && len(v.Missing) == 0 && clipped <= wantClipped
	d.check(fmt.Sprintf("%s: %s hears %s", where, s.name, talker.name),
		fmt.Sprintf("spectral ≥ %g, STOI ≥ %g, every syllable, clipped ≤ %g ms of what is said from %s on", wantSpectral, wantSTOI, wantClipped, talker.begins()), v.String(), ok)
	if t.heard == 0 || v.STOI < t.stoi {
		t.stoi = v.STOI
	}
	if t.heard == 0 || v.Spectral < t.spectral {
		t.spectral = v.Spectral
	}
	t.heard++
	t.clipped = max(t.clipped, clipped)
	if talker.page != nil && s.page != nil {
		t.mouth = append(t.mouth, mouthToEar(said, got, v)...)
	}
	return nil
}

// mouthToEar returns a delay for each 320 ms of speech that is recognised in both recordings. It runs from
// the capture in the talker's page until the listener's page takes the sound from its decoder. The sound
// cards at both ends aren't included.
func mouthToEar(said utterance, ear peer.Capture, heard hearing.Verdict) []float64 {
	if !said.as.Heard() || !heard.Heard() {
		return nil
	}
	at := map[float64]float64{}
	for _, l := range said.as.Lags {
		at[l.At] = said.mic.At(l.At + l.Start)
	}
	var out []float64
	for _, l := range heard.Lags {
		if from, ok := at[l.At]; ok {
			out = append(out, ear.At(l.At+l.Start)-from)
		}
	}
	return out
}

// deaf checks that a station heard nothing.
func (d *drill) deaf(ctx context.Context, where string, talker, s *station, m mark) error {
	got, err := s.heard(ctx, m)
	if err != nil && s.phone == nil {
		return err
	}
	v := hearing.Compare(talker.says, got.Sound, hearing.Telephone())
	d.check(fmt.Sprintf("%s: %s does not hear %s", where, s.name, talker.name), "silence",
		fmt.Sprintf("%.0f ms of sound, spectral %.2f, STOI %.2f", got.Loud, v.Spectral, v.STOI), !v.Heard() && (s.phone != nil || got.Loud < 30))
	return nil
}

// begins describes when a talker's sentence begins.
func (s *station) begins() string {
	if s.phone != nil {
		return "the key's release"
	}
	return fmt.Sprintf("%g ms after the key", s.lead)
}

// access reads from the talker's page when the key went down and when the page showed the grant (MCPTT KPI
// 1). It reads from the others' pages when they showed the talker (KPI 2). It returns when the key went down,
// or 0 if the floor was not granted.
func (d *drill) access(ctx context.Context, s *station, others []*station, from, to float64, t *timing) (pressed float64, err error) {
	events, err := s.page.Events(ctx)
	if err != nil {
		return 0, err
	}
	for _, e := range events {
		if e.At < from-5 || e.At > to+5 {
			continue
		}
		// One element contains the other.
		if e.What == "pointerdown" && (e.ID == "ptt" || e.ID == "ptt-state") {
			pressed = e.At
		}
		if e.What == "data-state" && e.ID == "ptt-state" && e.Value == "granted" && pressed > 0 {
			t.access = append(t.access, e.At-pressed)
			return pressed, t.reached(ctx, s, others, pressed, e.At, to)
		}
	}
	d.check(s.name+" is granted the floor", "granted", "not shown within the press", false)
	return 0, nil
}

// reached reads from the other consoles when they showed the talker.
func (t *timing) reached(ctx context.Context, talker *station, others []*station, pressed, granted, to float64) error {
	for _, s := range others {
		if s.page == nil {
			continue
		}
		events, err := s.page.Events(ctx)
		if err != nil {
			return err
		}
		shown := to // if the page never shows the talker
		for _, e := range events {
			if e.What == "data-talker" && strings.HasPrefix(e.ID, "talker-") && e.Value == talker.unit.String() && e.At > pressed && e.At < shown {
				shown = e.At
			}
		}
		t.reach = append(t.reach, max(granted, shown)-pressed)
	}
	return nil
}

// saveSound saves a recording for debugging, if the run's folder is kept.
func (d *drill) saveSound(name string, s speech.Sound) {
	if d.keep != "" && len(s.Samples) > 0 {
		if err := speech.SaveWAV(filepath.Join(d.dir, name+".wav"), s); err != nil {
			d.say("%v", err)
		}
	}
}
