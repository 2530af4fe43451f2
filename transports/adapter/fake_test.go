package adapter

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/guantong-net/guantong/testbed/check/leaks"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/adapter/protocol"
)

func quiet() *slog.Logger { return slog.New(slog.DiscardHandler) }

// fake is a program within the test. It answers pings, and whatever its script answers.
type fake struct {
	*io.PipeReader
	*io.PipeWriter
	out *io.PipeWriter
	in  *io.PipeReader

	mu    sync.Mutex
	got   []protocol.Message // without pings
	hangs bool
}

func (f *fake) Stderr() io.Reader { return strings.NewReader("a line for the log\n") }
func (f *fake) Close()            {}

func (f *fake) Stop() error {
	_, _ = f.in.Close(), f.out.Close()
	return errors.New("signal: killed")
}

func (f *fake) say(format string, args ...any) { fmt.Fprintf(f.out, format+"\n", args...) }
func (f *fake) ok(m protocol.Message)          { f.say(`{"type":"ok","id":%q}`, m.ID) }

func (f *fake) hang() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.hangs = true
}

// lines returns what the server has written, once it is idle.
func (f *fake) lines(ofType string) []protocol.Message {
	synctest.Wait()
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(f.got), func(m protocol.Message) bool { return m.Type != ofType })
}

func (f *fake) serve(hello string, script func(*fake, protocol.Message)) {
	f.say(`{"type":"hello","version":1,%s}`, hello)
	for d := json.NewDecoder(f.in); ; {
		var m protocol.Message
		if d.Decode(&m) != nil {
			return
		}
		f.mu.Lock()
		hangs := f.hangs
		if m.Type != protocol.Ping {
			f.got = append(f.got, m)
		}
		f.mu.Unlock()
		switch {
		case hangs:
		case m.Type == protocol.Ping:
			go f.ok(m)
		case script != nil:
			script(f, m)
		}
	}
}

// fakes are the runs of an adapter's program.
type fakes struct {
	mu   sync.Mutex
	runs []*fake
}

func runFakes(t *testing.T, a *Adapter, hello string, script func(*fake, protocol.Message)) *fakes {
	all := &fakes{}
	a.start = func() (program, error) {
		f := &fake{}
		f.PipeReader, f.out = io.Pipe()
		f.in, f.PipeWriter = io.Pipe()
		go f.serve(hello, script)
		all.mu.Lock()
		defer all.mu.Unlock()
		all.runs = append(all.runs, f)
		return f, nil
	}
	leaks.New(t).Run(a.Run)
	return all
}

// latest returns the latest run, once the server is idle.
func (all *fakes) latest() *fake {
	synctest.Wait()
	all.mu.Lock()
	defer all.mu.Unlock()
	return all.runs[len(all.runs)-1]
}

// kill ends the latest run, and returns the next.
func (all *fakes) kill() *fake {
	_ = all.latest().Stop()
	time.Sleep(maxPause + time.Second)
	return all.latest()
}

func wantFault(t *testing.T, a *Adapter, up bool, fault, why string) {
	t.Helper()
	synctest.Wait()
	if s := a.State(); s.Up != up || s.Fault != fault || !strings.Contains(s.Why, why) {
		t.Errorf("up %v, fault %q: %s; want %v, %q: %s", s.Up, s.Fault, s.Why, up, fault, why)
	}
}

func newPackets(s Settings, log *slog.Logger) (*Adapter, transports.ThinBearer) {
	a := newAdapter(s, log)
	return a, a.addPackets()
}
