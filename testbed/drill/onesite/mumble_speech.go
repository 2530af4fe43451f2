package onesite

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/testbed/drill/harness"
)

const mumblePause = 1500 * time.Millisecond // between talkers, for the radio's squelch and transmitter

// converse lets everybody talk, and measures each way that begins or ends at an app.
func (m *mumbleDrill) converse(ctx context.Context) error {
	apps := []*harness.Party{&m.debian.Party, &m.node.Party}
	all := append([]*harness.Party{m.console, m.phone, m.radio}, apps...)
	var clipped time.Duration
	var ofApps, ofRadio []float64 // delays in ms
	for _, talker := range slices.Repeat(all, m.rounds) {
		since := time.Now()
		talker.Began = since
		if err := errors.Join(talker.Say(ctx, harness.BeepsSaid, false), harness.Pause(ctx, mumblePause)); err != nil {
			return fmt.Errorf("%s talks: %w", talker.Name, err)
		}
		for _, listener := range all {
			if listener == talker {
				continue
			}
			lost, delays := m.measureWay(talker, listener, since)
			m.Say("%s to %s: %d beeps, %v clipped, %.0f ms", talker.Name, listener.Name, len(delays), lost, delays)
			if !slices.Contains(apps, talker) && !slices.Contains(apps, listener) {
				continue
			}
			clipped, ofApps = max(clipped, lost), append(ofApps, delays...)
			if talker == m.radio || listener == m.radio {
				ofRadio = append(ofRadio, delays...)
			}
		}
	}
	m.AtMost("clipped_ms_max", clipped.Seconds()*1000, 20)
	m.AtMost("mouth_to_ear_ms_p95", harness.P95(ofApps), 150)
	m.Figure("radio_mouth_to_ear_ms_p95", harness.P95(ofRadio))
	m.Figure("radio_mouth_to_ear_ms_max", slices.Max(append(ofRadio, 0))) // a first beep waits for the lead
	return m.checkRecorded(ctx)
}

// measureWay returns what a listener has missed at either end of a burst, and each beep's delay in ms.
func (m *mumbleDrill) measureWay(talker, listener *harness.Party, since time.Time) (lost time.Duration, ms []float64) {
	beeps := listener.Ear.Beeps(talker.Pitch, since)
	for i, beep := range beeps {
		delay := beep.At.Sub(talker.Began) - time.Duration(i)*(harness.BeepOn+harness.BeepOff)
		if listener != &m.debian.Party { // a sound card has played its frame by then, but the others only begin
			delay += harness.ListenFrame
		}
		ms = append(ms, delay.Seconds()*1000)
		if i == 0 || i == len(beeps)-1 {
			lost = max(lost, harness.BeepOn-beep.Length)
		}
	}
	return lost + time.Duration(max(0, harness.BeepsSaid-len(beeps)))*harness.BeepOn, ms
}

func (m *mumbleDrill) checkRecorded(ctx context.Context) error {
	byUDP, err1 := harness.Metric(ctx, m.admin, "mumble_sent_udp_total")
	byTLS, err2 := harness.Metric(ctx, m.admin, "mumble_sent_tls_total")
	m.AtLeast("packets_by_udp", byUDP, 1)
	m.AtLeast("packets_by_tls", byTLS, 1)
	for _, p := range []*mumbleParty{m.debian, m.node} {
		isOwn := func(b state.Burst) bool { return b.Talker == p.unit }
		b, err := harness.AwaitItem(ctx, m.dispatcher, "/bursts", isOwn)
		if err != nil {
			return err
		}
		sound, err := harness.BurstSound(ctx, m.dispatcher, b.ID, codec.PCMRate)
		if err != nil {
			return err
		}
		said := float64(harness.BeepsSaid * harness.BeepOn.Milliseconds())
		m.AtLeast(p.Name+"_recorded_ms", harness.InSound(sound)[p.Pitch], 0.9*said)
	}
	return errors.Join(err1, err2)
}

// talkOver lets both apps talk while the console holds the floor in silence. So all that they hear is the refusal.
func (m *mumbleDrill) talkOver(ctx context.Context) error {
	for _, p := range []*mumbleParty{m.debian, m.node} {
		since, before := time.Now(), p.Ear.Sounded()
		if _, err := m.desk.Press(ctx, sdk.Press{Talks: []fusion.Talk{m.desk.Group}}, talk.Denied); err != nil {
			return err
		}
		err := errors.Join(p.Say(ctx, 7, false), m.desk.Session.Release(ctx), harness.Pause(ctx, mumblePause))
		if err != nil {
			return err
		}
		leaked, _ := m.console.Ear.Count(p.Pitch, since)
		m.AtMost(p.Name+"_refused_beeps_heard", float64(leaked), 0)
		m.AtLeast(p.Name+"_refusal_tone_ms", float64((p.Ear.Sounded() - before).Milliseconds()), 300)
	}
	return m.nodeShows(ctx, "a text explains the refusal", "有人正在讲话")
}
