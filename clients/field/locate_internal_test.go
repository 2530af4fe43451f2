package field

import (
	"context"
	"io"
	"log/slog"
	"net"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// Reports as gpsd 3.22 writes them.
const (
	tpv   = `{"class":"TPV","device":"/dev/ttyACM0","mode":3,"time":"2026-05-12T06:28:04.000Z","ept":0.005,"lat":31.021000000,"lon":103.367000000,"altHAE":1400.1,"epx":4.5,"epy":6.0,"epv":20.0}`
	noFix = `{"class":"TPV","device":"/dev/ttyACM0","mode":1}`
	sky   = `{"class":"SKY","device":"/dev/ttyACM0","satellites":[]}`
)

func TestReportsAreRead(t *testing.T) {
	for line, want := range map[string]state.Fix{
		tpv:                     {Lat: 31.021, Lon: 103.367, Accuracy: 7.5},
		"31.021 103.367":        {Lat: 31.021, Lon: 103.367},
		"31.021, 103.367, 12\n": {Lat: 31.021, Lon: 103.367, Accuracy: 12},
	} {
		if got, ok := parseReport([]byte(line)); !ok || got != want {
			t.Errorf("%q: %+v, %v", line, got, ok)
		}
	}
	for _, line := range []string{"", noFix, sky, "31", "91 0", "NaN 3", "1 2 -3", "1 2 3 4", "no fix"} {
		if got, ok := parseReport([]byte(line)); ok {
			t.Errorf("%q: %+v", line, got)
		}
	}
}

func FuzzParseReport(f *testing.F) {
	for _, s := range []string{tpv, noFix, sky, "31.021 103.367 5"} {
		f.Add([]byte(s))
	}
	f.Fuzz(func(t *testing.T, line []byte) {
		if got, ok := parseReport(line); ok && !onEarth(got) {
			t.Fatalf("%+v", got)
		}
	})
}

func TestWhoMovesSaysSoAndWhoStandsStillSeldom(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		var reported []state.Fix
		l := NewLocator(LocatorConfig{Every: time.Minute, Moved: 50, Now: time.Now}, func(_ context.Context, f state.Fix) error {
			reported = append(reported, f)
			return nil
		})
		feed := func(lat float64) {
			if err := l.report(t.Context(), state.Fix{Lat: lat, Lon: 103}); err != nil {
				t.Fatal(err)
			}
		}
		for range 9 * 60 { // nine minutes of a receiver that reports each second and doesn't move
			feed(31)
			<-time.After(time.Second)
		}
		if len(reported) != 1 {
			t.Fatalf("%d reports while standing still, want 1", len(reported))
		}
		for i := range 3 * 60 {
			feed(31 + float64(i)/10_000) // 11 m/s
			<-time.After(time.Second)
		}
		if len(reported) != 4 {
			t.Fatalf("%d reports in three minutes of moving, want 3", len(reported)-1)
		}
	})
}

func TestGPSDIsWatched(t *testing.T) {
	server, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = server.Close() }()
	go func() {
		conn, err := server.Accept()
		if err != nil {
			return
		}
		defer func() { _ = conn.Close() }()
		request := make([]byte, 64)
		if n, err := conn.Read(request); err != nil || string(request[:7]) != "?WATCH=" {
			t.Errorf("%q, %v", request[:n], err)
		}
		_, _ = io.WriteString(conn, sky+"\n"+noFix+"\n"+tpv+"\n")
	}()
	ctx, cancel := context.WithCancel(t.Context())
	got := make(chan state.Fix, 1)
	l := NewLocator(LocatorConfig{GPSD: server.Addr().String(), Every: time.Minute, Now: time.Now, Log: slog.New(slog.DiscardHandler)}, func(_ context.Context, f state.Fix) error {
		got <- f
		return nil
	})
	done := make(chan struct{})
	go func() { defer close(done); l.Run(ctx) }()
	if f := <-got; f.Lat != 31.021 || f.At == 0 {
		t.Fatalf("%+v", f)
	}
	cancel()
	<-done
}

func TestACommandSaysWhereTheTerminalIs(t *testing.T) {
	got := make(chan state.Fix, 1)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	l := NewLocator(LocatorConfig{Command: []string{"echo", "31.5 103.5 9"}, Every: time.Minute, Now: time.Now, Log: slog.New(slog.DiscardHandler)}, func(_ context.Context, f state.Fix) error {
		got <- f
		return nil
	})
	go l.Run(ctx)
	if f := <-got; f.Lat != 31.5 || f.Accuracy != 9 {
		t.Fatalf("%+v", f)
	}
}
