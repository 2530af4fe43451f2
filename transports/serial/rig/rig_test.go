package rig

import (
	"bufio"
	"errors"
	"fmt"
	"net"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/testbed/check/needs"
	"github.com/guantong-net/guantong/testbed/peer"
)

func TestRigControlsTheDummyRadio(t *testing.T) {
	needs.Programs(t, "rigctld")
	r := New(peer.Rigctld(t, "-P", "RIG"))
	ctx := t.Context()
	for _, on := range []bool{true, false} {
		if err := r.Transmit(ctx, on); err != nil {
			t.Fatal(err)
		}
		if is, err := r.Transmits(ctx); err != nil || is != on {
			t.Errorf("transmits: %v, %v", is, err)
		}
	}
	if err := errors.Join(r.Tune(ctx, 7_050_000), r.Mode(ctx, "USB", 2400), r.Close()); err != nil {
		t.Fatal(err)
	}
	if hz, err := r.Frequency(ctx); err != nil || hz != 7_050_000 {
		t.Errorf("%d Hz, %v", hz, err)
	}
	if info, err := r.Info(ctx); err != nil || !strings.Contains(info, "dummy") {
		t.Errorf("%q, %v", info, err)
	}
	if _, err := r.Strength(ctx); err != nil {
		t.Error(err)
	}
	if _, err := r.Open(ctx); err != nil {
		t.Error(err)
	}
}

func TestRadioWithoutAKeyRefuses(t *testing.T) {
	needs.Programs(t, "rigctld")
	r := New(peer.Rigctld(t))
	var refused Refusal
	if err := r.Transmit(t.Context(), true); !errors.As(err, &refused) {
		t.Errorf("transmits: %v", err)
	}
	if _, err := r.Frequency(t.Context()); err != nil {
		t.Errorf("the next command: %v", err)
	}
}

// TestCommandSurvivesClosedConnections closes the first connections before they are answered.
func TestCommandSurvivesClosedConnections(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	served := make(chan error, 1)
	go func() {
		for range tries - 1 {
			c, err := l.Accept()
			if err != nil {
				served <- err
				return
			}
			_ = c.Close()
		}
		c, err := l.Accept()
		if err == nil {
			t.Cleanup(func() { _ = c.Close() })
			_, err = c.Write([]byte("set_ptt: 1\nRPRT 0\n"))
		}
		served <- errors.Join(err, l.Close())
	}()
	r := New(l.Addr().String())
	if err := errors.Join(r.Transmit(t.Context(), true), <-served, r.Close()); err != nil {
		t.Error(err)
	}
}

// TestTransmitPrefersTheDataInput has radios that accept that, never can, or reject it each time.
func TestTransmitPrefersTheDataInput(t *testing.T) {
	// The key is rigctld's answer to "set_ptt 3". want lists the values sent: 3 data, 1 microphone, 0 receive.
	for refusal, want := range map[string]string{"0": "3 0 3", "-1": "3 1 0 1", "-9": "3 1 0 3 1"} {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		received := make(chan []string)
		go func() {
			var all []string
			defer func() { received <- all }()
			c, err := l.Accept()
			if err != nil {
				return
			}
			for r := bufio.NewScanner(c); r.Scan(); {
				v := strings.TrimPrefix(r.Text(), "+\\set_ptt ")
				all = append(all, v)
				code := "0"
				if v == "3" {
					code = refusal
				}
				_, _ = fmt.Fprintf(c, "set_ptt: %s\nRPRT %s\n", v, code)
			}
		}()
		r := New(l.Addr().String())
		for _, on := range []bool{true, false, true} {
			if err := r.Transmit(t.Context(), on); err != nil {
				t.Error(err)
			}
		}
		if err := errors.Join(r.Close(), l.Close()); err != nil {
			t.Error(err)
		}
		if got := strings.Join(<-received, " "); got != want {
			t.Errorf("refusal %s: told %s, want %s", refusal, got, want)
		}
	}
}

func FuzzAnswer(f *testing.F) {
	for _, s := range []string{"get_ptt:\nPTT: 0\nRPRT 0\n", "get_ptt: 1\nRPRT -11\n", "get_ptt:\nRPRT 7\n", "RPRT 0\n", "get_ptt:\n" + strings.Repeat("x\n", 100), strings.Repeat("y", 2000)} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, s string) {
		lines, err := readAnswer(bufio.NewReaderSize(strings.NewReader(s), maxLine), "get_ptt")
		if err == nil && (len(lines) > maxLines || !strings.Contains(s, "RPRT")) {
			t.Errorf("%q is taken for an answer", s)
		}
	})
}
