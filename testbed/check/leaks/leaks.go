package leaks

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"runtime/pprof"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// Server is a server under test. The test fails if it leaves goroutines behind.
type Server struct {
	t        testing.TB
	label    string      // of every goroutine that it starts
	returned atomic.Bool // Run has returned
}

// New returns a Server. Its Log and its Run belong to the same server under test.
func New(t testing.TB) *Server {
	s := &Server{t: t}
	s.label = fmt.Sprintf("%s %p", t.Name(), s)
	return s
}

// Log returns a logger for the server. A line that is logged after Run has returned fails the test.
func (s *Server) Log() *slog.Logger {
	return slog.New(slog.NewTextHandler(logWriter{s}, &slog.HandlerOptions{Level: slog.LevelDebug}))
}

type logWriter struct{ s *Server }

func (l logWriter) Write(line []byte) (int, error) {
	if l.s.returned.Load() {
		l.s.t.Errorf("logged after Run has returned: %s", line)
	}
	return l.s.t.Output().Write(line)
}

// Run runs the server until the test ends or stop is called. Stop waits for the server. An error of run fails
// the test.
func (s *Server) Run(run func(context.Context) error) (stop func()) {
	s.t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	s.returned.Store(false)
	go pprof.Do(ctx, pprof.Labels("server", s.label), func(ctx context.Context) {
		err := run(ctx)
		s.returned.Store(true)
		ended <- err
	})
	stop = sync.OnceFunc(func() {
		cancel()
		if err := <-ended; err != nil {
			s.t.Errorf("Run: %v", err)
		}
		s.check()
	})
	s.t.Cleanup(stop)
	return stop
}

// exitTimeout is how long goroutines that have done their work may take to end.
const exitTimeout = time.Minute

func (s *Server) check() {
	for start := time.Now(); ; time.Sleep(5 * time.Millisecond) {
		left := s.remainingStacks()
		if left == "" {
			return
		}
		if time.Since(start) > exitTimeout {
			s.t.Errorf("still there after Run has returned:\n%s", left)
			return
		}
	}
}

// remainingStacks returns the stacks of the server's goroutines. A goroutine inherits the labels of the one
// that started it.
func (s *Server) remainingStacks() string {
	var all bytes.Buffer
	const textWithLabels = 1
	if err := pprof.Lookup("goroutine").WriteTo(&all, textWithLabels); err != nil {
		return err.Error()
	}
	var left []string
	for stack := range strings.SplitSeq(all.String(), "\n\n") {
		if strings.Contains(stack, s.label) {
			left = append(left, stack)
		}
	}
	return strings.Join(left, "\n\n")
}
