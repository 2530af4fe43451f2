package broadcast_test

import (
	"bytes"
	"context"
	"log/slog"
	"net/http/httptest"
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input/yamlfile"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/warning"
	"github.com/guantong-net/guantong/testbed/check/leaks"
	"github.com/guantong-net/guantong/testbed/fake/outside"
	"github.com/guantong-net/guantong/transports/warnings/broadcast"
)

func platform(t *testing.T) *outside.Platform {
	p, err := outside.NewPlatform(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(p.Close)
	return p
}

func gateway(t *testing.T, to *outside.Platform, change func(*broadcast.Settings)) (*broadcast.Platform, chan broadcast.Result) {
	var s broadcast.Settings
	if err := yamlfile.Decode([]byte(to.Settings("广播")), &s); err != nil {
		t.Fatal(err)
	}
	change(&s)
	results := make(chan broadcast.Result, 4)
	g, err := broadcast.NewPlatform(s, broadcast.Deps{
		Numbers: &broadcast.Numbers{
			Lane: func() (int, int) { return 0, 1 }, Load: func() (uint64, error) { return 0, nil }, Save: func(uint64) error { return nil },
		},
		Played: func(_ context.Context, _ string, r broadcast.Result) error { results <- r; return nil }, Log: slog.New(slog.DiscardHandler),
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(g.Client.Close)
	return g, results
}

func noChange(*broadcast.Settings) {}

func TestAnUpdatePlaysTheNewTextAndCancelsTheOld(t *testing.T) {
	p := platform(t)
	g, _ := gateway(t, p, noChange)
	first := outside.Rainstorm("a", time.Now())
	var playing []string
	for i, w := range []warning.Warning{first, outside.Following(first, warning.Update), outside.Following(first, warning.Cancel)} {
		var err error
		if playing, err = g.Publish(t.Context(), notify.Publication{ID: fusion.ID{byte(i)}, Warning: w, Earlier: playing}); err != nil {
			t.Fatal(err)
		}
	}
	got := p.Got()
	if len(got) != 4 || !slices.Equal(playing, []string{"cancel " + got[3].Warning.ID.Identifier}) {
		t.Fatalf("%d packets; still playing: %v", len(got), playing)
	}
	for i := range 2 {
		if play, cancel := got[i].Warning, got[i+2].Warning; play.Kind != warning.Alert || cancel.Kind != warning.Cancel || cancel.Refers[0].Identifier != play.ID.Identifier {
			t.Errorf("%+v does not cancel %+v", cancel, play)
		}
	}
}

func TestALostAnswerRepeatsTheSamePacket(t *testing.T) {
	p := platform(t)
	g, _ := gateway(t, p, noChange)
	x := notify.Publication{Warning: outside.Rainstorm("a", time.Now())}
	p.Lose.Store(1)
	maybePlaying, err := g.Publish(t.Context(), x)
	if fusion.FaultOf(err) != fusion.Busy || len(maybePlaying) != 1 || g.State().Up {
		t.Fatalf("%v, %v, %+v", maybePlaying, err, g.State())
	}
	for range 2 {
		if playing, err := g.Publish(t.Context(), x); err != nil || !slices.Equal(playing, maybePlaying) {
			t.Errorf("%v, %v", playing, err)
		}
	}
	if got := p.Got(); len(got) != 2 || got[0].ID != got[1].ID || !g.State().Up {
		t.Errorf("%d packets, %+v", len(got), g.State())
	}
}

func TestOnlyThePlatformsOwnConsentCounts(t *testing.T) {
	p, stranger := platform(t), platform(t)
	x := notify.Publication{Warning: outside.Following(outside.Rainstorm("a", time.Now()), warning.Update), Earlier: []string{"earlier"}}
	for reason, change := range map[string]func(*broadcast.Settings){
		"broadcast_refused":   func(s *broadcast.Settings) { s.KeyFile = stranger.KeyFile },
		"broadcast_uncertain": func(s *broadcast.Settings) { s.PlatformKeyFile = stranger.PlatformKeyFile },
	} {
		g, _ := gateway(t, p, change)
		if playing, err := g.Publish(t.Context(), x); fusion.ReasonOf(err) != reason || !slices.Contains(playing, "earlier") {
			t.Errorf("%s: %v, %v", reason, playing, err)
		}
	}
}

func TestADrawnAreaIsBroadcastInOurOwnDivisionOrTheConfiguredOnes(t *testing.T) {
	for want, configured := range map[warning.Division][]string{"331124000000": nil, "331124100000": {"331124100"}} {
		p, w := platform(t), outside.Rainstorm("a", time.Now())
		part := &w.Parts[0]
		part.Hazard, part.Period.Expires = "", time.Time{}
		part.Area = warning.Area{{Circles: []warning.Circle{{Metres: 500}}}}
		g, _ := gateway(t, p, func(s *broadcast.Settings) { s.Divisions = configured })
		if _, err := g.Publish(t.Context(), notify.Publication{Warning: w}); err != nil {
			t.Fatal(err)
		}
		got := p.Got()[0].Warning.Parts[0]
		if got.Hazard != "11B03" || got.Area.Divisions()[0] != want || got.Period.End().IsZero() {
			t.Errorf("%+v", got)
		}
	}
}

func TestOnlySignedResultsOfOurMessagesAreTaken(t *testing.T) {
	p, stranger := platform(t), platform(t)
	g, results := gateway(t, p, noChange)
	server := httptest.NewServer(g)
	defer server.Close()
	to := outside.Callback{Client: server.Client(), URL: server.URL}
	r := broadcast.Result{MessageID: string(outside.SenderID) + "202612010007", State: broadcast.Played, Coverage: 0.98}
	if code, _ := stranger.Report(t.Context(), to, r); code != broadcast.CodeBadSignature {
		t.Errorf("a stranger's result: code %d", code)
	}
	if code, err := p.Report(t.Context(), to, broadcast.Result{MessageID: "1"}); code != broadcast.CodeIncomplete || err != nil {
		t.Errorf("another sender's message: code %d, %v", code, err)
	}
	if code, err := p.Report(t.Context(), to, r); code != broadcast.CodeDone || err != nil || len(results) != 1 || <-results != r {
		t.Errorf("code %d, %v", code, err)
	}
}

func TestALateRefusalIsTakenAlsoByANodeThatDidNotSend(t *testing.T) {
	p := platform(t)
	sender, _ := gateway(t, p, noChange)
	playing, err := sender.Publish(t.Context(), notify.Publication{Warning: outside.Rainstorm("a", time.Now())})
	if err != nil {
		t.Fatal(err)
	}
	other, results := gateway(t, p, noChange)
	server := httptest.NewServer(other)
	defer server.Close()
	to := outside.Callback{Client: server.Client(), URL: server.URL}
	if code, _ := p.RefuseLater(t.Context(), to, "10123"); code != broadcast.CodeIncomplete {
		t.Errorf("another sender's packet: code %d", code)
	}
	if code, err := p.RefuseLater(t.Context(), to, p.Got()[0].ID); code != broadcast.CodeDone || err != nil {
		t.Fatalf("code %d, %v", code, err)
	}
	want := broadcast.Result{MessageID: playing[0], State: broadcast.Failed, Text: "签名验证失败 证书已过期"}
	if got := <-results; got != want || other.State().Up {
		t.Errorf("%+v, %+v", got, other.State())
	}
}

func TestHeartbeatsShowADeadPlatform(t *testing.T) {
	p := platform(t)
	g, _ := gateway(t, p, func(s *broadcast.Settings) { s.Heartbeat = time.Second })
	leaks.New(t).Run(g.Run)
	// Wait for the first heartbeat. Then close the platform, and wait until the gateway is down.
	for _, wanted := range []func() bool{func() bool { return p.Heartbeats.Load() > 0 }, func() bool { p.Close(); return !g.State().Up }} {
		for began := time.Now(); !wanted(); time.Sleep(10 * time.Millisecond) {
			if time.Since(began) > time.Minute {
				t.Fatalf("%d heartbeats, %+v", p.Heartbeats.Load(), g.State())
			}
		}
	}
}

func TestACancellationWithNothingToStopIsNotSent(t *testing.T) {
	g, _ := gateway(t, platform(t), noChange)
	w := outside.Following(outside.Rainstorm("a", time.Now()), warning.Cancel)
	if _, err := g.Publish(t.Context(), notify.Publication{Warning: w}); fusion.ReasonOf(err) != notify.NothingSent {
		t.Error(err)
	}
}

func TestTheSmallestConfigurationPlaysAnyHazardWhileItIsInForce(t *testing.T) {
	p := platform(t)
	g, _ := gateway(t, p, func(s *broadcast.Settings) { s.PlatformKeyFile = "" })
	w := outside.Rainstorm("a", time.Now())
	w.Parts[0].Hazard, w.Parts[0].Texts[0].Event, w.Parts[0].Period = "", "堤坝管涌", warning.Period{}
	playing, err := g.Publish(t.Context(), notify.Publication{ID: fusion.ID{1}, Warning: w})
	if err != nil {
		t.Fatal(err)
	}
	play := p.Got()[0].Warning
	hasInformationFile := bytes.Contains(play.Original.Data, []byte("EBDI_"))
	if left := time.Until(play.End()); left < notify.LongestLife-time.Minute || !hasInformationFile {
		t.Errorf("it plays for %v; in the layout of GD/J: %t", left, hasInformationFile)
	}

	ending := outside.Following(w, warning.Update)
	ending.Parts[0].Period.Expires = ending.ID.Sent
	if _, err := g.Publish(t.Context(), notify.Publication{ID: fusion.ID{2}, Warning: ending, Earlier: playing}); err != nil {
		t.Fatal(err)
	}
	if got := p.Got(); len(got) != 2 || got[1].Warning.Kind != warning.Cancel {
		t.Errorf("its expiry brings %d more packets, and no cancellation alone", len(got)-1)
	}
}

func TestASerialNumberThatFitsNoStandardPacketGetsTheSimpleLayout(t *testing.T) {
	p := platform(t)
	g, _ := gateway(t, p, func(s *broadcast.Settings) { s.Certificate = "0123456789abcdef" })
	if _, err := g.Publish(t.Context(), notify.Publication{Warning: outside.Rainstorm("a", time.Now())}); err != nil {
		t.Fatal(err)
	}
	if bytes.Contains(p.Got()[0].Warning.Original.Data, []byte("EBDI_")) {
		t.Error("it has the layout of GD/J")
	}
}
