package power

import (
	"bufio"
	"context"
	"errors"
	"github.com/guantong-net/guantong/testbed/check/leaks"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
	"io"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// monitor returns a Monitor whose connections to upsd are answered by serve.
func monitor(t *testing.T, serve func(net.Conn)) *Monitor {
	t.Helper()
	m, err := New(Config{UPS: "rack@[::1]:3493", Dial: func(_ context.Context, network, address string) (net.Conn, error) {
		if network != "tcp" || address != "[::1]:3493" {
			t.Errorf("dialled %s %s", network, address)
		}
		client, server := net.Pipe()
		go func() {
			serve(server)
			_ = server.Close()
		}()
		return client, nil
	}})
	if err != nil {
		t.Fatal(err)
	}
	return m
}

func run(t *testing.T, m *Monitor) {
	leaks.New(t).Run(m.Run)
}

// serveStatus answers each query with the given status.
func serveStatus(status func() string) func(net.Conn) {
	return func(c net.Conn) {
		for in := bufio.NewReader(c); ; {
			line, err := in.ReadString('\n')
			if err != nil || line != "LIST VAR rack\n" {
				return
			}
			answer := "BEGIN LIST VAR rack\nVAR rack battery.charge \"71.4\"\nVAR rack battery.runtime \"1800\"\nVAR rack device.mfr \"a \\\"b\\\" c\"\n" +
				"VAR rack ups.status \"" + status() + "\"\nEND LIST VAR rack\n"
			if _, err := io.WriteString(c, answer); err != nil {
				return
			}
		}
	}
}

func TestMonitorFollowsTheUPS(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		var status atomic.Value
		status.Store("OL CHRG")
		m := monitor(t, serveStatus(func() string { return status.Load().(string) }))
		if s := m.State(); s.Known || s.Fault == "" {
			t.Errorf("before it was asked: %+v", s)
		}
		run(t, m)
		synctest.Wait()
		if s := m.State(); !s.Known || s.OnBattery || s.Low || s.Charge != 71 || s.Runtime != 30*time.Minute || !s.Since.IsZero() || s.Status != "OL CHRG" {
			t.Errorf("%+v", s)
		}
		status.Store("OB DISCHRG")
		time.Sleep(3 * time.Second)
		mainsFailedAt := m.State().Since
		if s := m.State(); !s.OnBattery || s.Critical() || mainsFailedAt.IsZero() {
			t.Errorf("%+v", s)
		}
		status.Store("OB LB RB")
		time.Sleep(10 * time.Second)
		if s := m.State(); !s.Critical() || !s.Replace || s.Since != mainsFailedAt {
			t.Errorf("%+v", s)
		}
		status.Store("OL LB CHRG")
		time.Sleep(3 * time.Second)
		if s := m.State(); s.Critical() || !s.Low || !s.Since.IsZero() {
			t.Errorf("%+v", s)
		}
	})
}

func TestASelfTestOfTheUPSStopsNothing(t *testing.T) {
	for status, want := range map[string]Level{
		"OB CAL": Everything, "CAL OB LB": Everything, "OL CAL LB": Everything,
		"OB LB CAL FSD": Stopped, "OB": Stopped,
	} {
		bubble.Test(t, func(t *testing.T) {
			m := monitor(t, serveStatus(func() string { return status }))
			run(t, m)
			synctest.Wait()
			s := m.State()
			ladder := Ladder{Video: 90, Text: 80, Stop: 75} // all above the battery's charge
			got := ladder.Look(s, time.Now())
			if got.Level != want || got.Next != want || s.Critical() || s.Testing != strings.Contains(status, "CAL") {
				t.Errorf("%s: %+v at %+v, want %v", status, got, s, want)
			}
		})
	}
}

func TestFaultyAnswersAreLimitedAndReported(t *testing.T) {
	for name, serve := range map[string]func(net.Conn){
		"it hangs":         func(c net.Conn) { _, _ = io.Copy(io.Discard, c) },
		"it hangs up":      func(net.Conn) {},
		"a drop at a time": func(c net.Conn) { writeSlowly(c, "BEGIN LIST VAR rack\n") },
		"a long line":      func(c net.Conn) { readQuery(c); _, _ = io.WriteString(c, strings.Repeat("A", 1<<20)) },
		"lines for ever": func(c net.Conn) {
			readQuery(c)
			_, _ = io.WriteString(c, "BEGIN LIST VAR rack\n")
			for {
				if _, err := io.WriteString(c, "VAR rack x \"y\"\n"); err != nil {
					return
				}
			}
		},
		"another UPS": func(c net.Conn) { readQuery(c); _, _ = io.WriteString(c, "BEGIN LIST VAR other\n") },
		"no quotes": func(c net.Conn) {
			readQuery(c)
			_, _ = io.WriteString(c, "BEGIN LIST VAR rack\nVAR rack ups.status OB LB\n")
		},
		"no status":  func(c net.Conn) { readQuery(c); _, _ = io.WriteString(c, "BEGIN LIST VAR rack\nEND LIST VAR rack\n") },
		"it refuses": func(c net.Conn) { readQuery(c); _, _ = io.WriteString(c, "ERR DATA-STALE\n"); readQuery(c) },
		"escape at the end": func(c net.Conn) {
			readQuery(c)
			_, _ = io.WriteString(c, "BEGIN LIST VAR rack\nVAR rack ups.status \"OB\\\"\n")
		},
	} {
		t.Run(name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				m := monitor(t, serve)
				begun := time.Now()
				if c := m.poll(t.Context(), nil); c != nil {
					c.close()
				}
				if took := time.Since(begun); took > m.cfg.Limit {
					t.Errorf("it took %s", took)
				}
				if s := m.State(); s.Known || s.Critical() || s.Fault == "" || len(s.Fault) > maxFault {
					t.Errorf("%+v", s)
				}
				// In the bubble's time; goroutines that still write find the connection closed.
				time.Sleep(time.Minute)
			})
		})
	}
}

func readQuery(c net.Conn) { _, _ = bufio.NewReader(c).ReadString('\n') }

func writeSlowly(c net.Conn, text string) {
	readQuery(c)
	for _, b := range []byte(text) {
		time.Sleep(time.Second)
		if _, err := c.Write([]byte{b}); err != nil {
			return
		}
	}
}

func TestOldReadingsExpire(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		var gone atomic.Bool
		m := monitor(t, func(c net.Conn) {
			if !gone.Load() {
				serveStatus(func() string { return "OB LB" })(c)
			}
		})
		m.cfg.Dial = func(dial func(context.Context, string, string) (net.Conn, error)) func(context.Context, string, string) (net.Conn, error) {
			return func(ctx context.Context, network, address string) (net.Conn, error) {
				if gone.Load() {
					return nil, errors.New("connection refused")
				}
				return dial(ctx, network, address)
			}
		}(m.cfg.Dial)
		c := m.poll(t.Context(), nil)
		if !m.State().Critical() {
			t.Fatalf("%+v", m.State())
		}
		gone.Store(true)
		c.close()
		time.Sleep(10 * time.Second)
		c = m.poll(t.Context(), c)
		c = m.poll(t.Context(), c)
		if !m.State().Critical() {
			t.Errorf("the last reading should be valid until it is stale: %+v", m.State())
		}
		time.Sleep(6 * time.Second)
		if s := m.State(); s.Known || !strings.Contains(s.Fault, "refused") {
			t.Errorf("%+v", s)
		}
		gone.Store(false)
		if c = m.poll(t.Context(), c); !m.State().Known {
			t.Errorf("the state is still unknown after upsd came back: %+v", m.State())
		}
		c.close()
	})
}

func TestImpossibleNumbersAreUnknown(t *testing.T) {
	for _, v := range []string{"", "NaN", "-1", "101", "1e300", "much", "+Inf"} {
		s, err := stateFromVars(map[string]string{"ups.status": "OL", "battery.charge": v, "battery.runtime": "-" + v})
		if err != nil || s.Charge != -1 || s.Runtime != -1 {
			t.Errorf("%q: %+v, %v", v, s, err)
		}
	}
}

func TestParse(t *testing.T) {
	for text, want := range map[string]string{
		"rack@localhost": "rack localhost:3493", "rack@10.0.0.1:3500": "rack 10.0.0.1:3500", "rack@[::1]:3493": "rack [::1]:3493", "rack@::1": "rack [::1]:3493",
		"rack@[::1]": "rack [::1]:3493", "rack": "", "@host": "", "rack@": "", "ra ck@host": "", "rack@host:": "", "rack\n@host": "", "r\"@host": "",
	} {
		ups, host, err := Parse(text)
		if got := ups + " " + host; (err == nil) != (want != "") || err == nil && got != want {
			t.Errorf("%q: %q, %v", text, got, err)
		}
	}
}

func FuzzAnswer(f *testing.F) {
	for _, text := range []string{
		"BEGIN LIST VAR rack\nVAR rack ups.status \"OB LB\"\nEND LIST VAR rack\n", "ERR DATA-STALE\n", "BEGIN LIST VAR rack\nVAR rack a \"\\\"\n", "\n", "BEGIN LIST VAR rack\nVAR rack \n",
	} {
		f.Add([]byte(text))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		vars, err := readVars(bufio.NewReaderSize(strings.NewReader(string(data)), maxLine), "rack")
		if err != nil {
			return
		}
		s, err := stateFromVars(vars)
		if err == nil && (s.Charge < -1 || s.Charge > 100 || s.Runtime < -1 || s.Runtime > maxRuntime ||
			len(s.Status) > maxShown) {
			t.Errorf("%+v", s)
		}
	})
}
