package field

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math"
	"net"
	"os/exec"
	"strconv"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
)

// LocatorConfig says where the terminal's location comes from, and how often it is reported.
type LocatorConfig struct {
	GPSD    string        // host:port of gpsd; if empty, Command is used
	Command []string      // a command that prints "latitude longitude [metres]" or gpsd's JSON report (TPV)
	Every   time.Duration // between two reports
	Moved   float64       // metres; a terminal that moved less reports only every tenth time
	Now     func() time.Time
	Log     *slog.Logger
}

// Locator reports the terminal's location.
type Locator struct {
	cfg           LocatorConfig
	set           func(context.Context, state.Fix) error
	last          state.Fix
	reportedAt    time.Time
	failureLogged bool
}

// NewLocator returns a Locator that passes fixes to set, one at a time.
func NewLocator(cfg LocatorConfig, set func(context.Context, state.Fix) error) *Locator {
	return &Locator{cfg: cfg, set: set}
}

const (
	locateRetryDelay    = 10 * time.Second // after the source failed
	locateTimeout       = 20 * time.Second // for a command
	maxReportLine       = 16 << 10
	stationaryIntervals = 10 // a terminal that doesn't move reports once in this many intervals
	gpsdMode2D          = 2  // the lowest TPV mode that has a fix
)

// Run reports until ctx ends. A source that fails is tried again.
func (l *Locator) Run(ctx context.Context) {
	for ctx.Err() == nil {
		var err error
		wait := l.cfg.Every
		if l.cfg.GPSD != "" {
			err = l.watch(ctx)
			wait = locateRetryDelay
		} else {
			err = l.command(ctx)
		}
		if err != nil && ctx.Err() == nil && !l.failureLogged {
			l.cfg.Log.WarnContext(ctx, "where the terminal is cannot be learnt", "error", err)
			l.failureLogged = true
		}
		jobs.Pause(ctx, wait)
	}
}

// watch reads the reports of gpsd (JSON protocol, class TPV).
func (l *Locator) watch(ctx context.Context) error {
	var d net.Dialer
	conn, err := d.DialContext(ctx, "tcp", l.cfg.GPSD)
	if err != nil {
		return fmt.Errorf("gpsd: %w", err)
	}
	stop := context.AfterFunc(ctx, func() { _ = conn.Close() })
	defer stop()
	defer func() { _ = conn.Close() }()
	if _, err := io.WriteString(conn, "?WATCH={\"enable\":true,\"json\":true};\n"); err != nil {
		return fmt.Errorf("gpsd: %w", err)
	}
	lines := bufio.NewScanner(conn)
	lines.Buffer(make([]byte, 0, 4096), maxReportLine)
	for lines.Scan() {
		if f, ok := parseTPV(lines.Bytes()); ok {
			if err := l.report(ctx, f); err != nil {
				return err
			}
		}
	}
	if err := lines.Err(); err != nil {
		return fmt.Errorf("gpsd: %w", err)
	}
	return errors.New("gpsd: it has ended")
}

func (l *Locator) command(ctx context.Context) error {
	limited, cancel := context.WithTimeout(ctx, locateTimeout)
	defer cancel()
	cmd := exec.CommandContext(limited, l.cfg.Command[0], l.cfg.Command[1:]...)
	var out bytes.Buffer
	cmd.Stdout = &limitedWriter{w: &out, left: maxReportLine}
	cmd.WaitDelay = time.Second
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("%s: %w", l.cfg.Command[0], err)
	}
	for line := range bytes.Lines(out.Bytes()) {
		if f, ok := parseReport(line); ok {
			return l.report(ctx, f)
		}
	}
	return fmt.Errorf("%s: it says no place", l.cfg.Command[0])
}

// limitedWriter writes what fits and drops the rest.
type limitedWriter struct {
	w    io.Writer
	left int
}

func (l *limitedWriter) Write(b []byte) (int, error) {
	n := min(len(b), l.left)
	l.left -= n
	if _, err := l.w.Write(b[:n]); err != nil {
		return 0, err
	}
	return len(b), nil
}

// report passes a fix on only when it is due, because each report costs room on a thin link.
func (l *Locator) report(ctx context.Context, f state.Fix) error {
	now := l.cfg.Now()
	l.failureLogged = false
	since := now.Sub(l.reportedAt)
	stationary := distance(l.last, f) < l.cfg.Moved
	tooSoon := since < l.cfg.Every || (stationary && since < stationaryIntervals*l.cfg.Every)
	if !l.reportedAt.IsZero() && tooSoon {
		return nil
	}
	f.At = state.Millis(now.UnixMilli())
	if err := l.set(ctx, f); err != nil {
		return err
	}
	l.last, l.reportedAt = f, now
	return nil
}

// distance returns the distance of two fixes in metres. Up to some hundred kilometres its error is a few
// per mille.
func distance(a, b state.Fix) float64 {
	const degree = 111_195 // metres
	x := (a.Lon - b.Lon) * math.Cos((a.Lat+b.Lat)/2*math.Pi/180)
	return degree * math.Hypot(x, a.Lat-b.Lat)
}

// parseTPV parses a time-position-velocity report of gpsd. It skips other classes, and reports without a fix.
func parseTPV(line []byte) (f state.Fix, ok bool) {
	var x struct {
		Class string   `json:"class"`
		Mode  int      `json:"mode"`
		Lat   *float64 `json:"lat"`
		Lon   *float64 `json:"lon"`
		Eph   float64  `json:"eph"` // estimated errors in metres: horizontal, longitude, latitude
		Epx   float64  `json:"epx"`
		Epy   float64  `json:"epy"`
	}
	if json.Unmarshal(line, &x) != nil || x.Class != "TPV" || x.Mode < gpsdMode2D || x.Lat == nil || x.Lon == nil {
		return f, false
	}
	f = state.Fix{Lat: *x.Lat, Lon: *x.Lon, Accuracy: x.Eph}
	f.Accuracy = cmp.Or(f.Accuracy, math.Hypot(x.Epx, x.Epy))
	return f, onEarth(f)
}

func onEarth(f state.Fix) bool {
	return math.Abs(f.Lat) <= 90 && math.Abs(f.Lon) <= 180 && f.Accuracy >= 0 && f.Accuracy < 1e7
}

// parseReport parses a line that a command printed.
func parseReport(line []byte) (f state.Fix, ok bool) {
	if f, ok := parseTPV(line); ok {
		return f, true
	}
	words := strings.FieldsFunc(string(line), func(r rune) bool { return strings.ContainsRune(" ,;\t\r\n", r) })
	if len(words) < 2 || len(words) > 3 {
		return f, false
	}
	for i, to := range []*float64{&f.Lat, &f.Lon, &f.Accuracy}[:len(words)] {
		v, err := strconv.ParseFloat(words[i], 64)
		if err != nil || math.IsNaN(v) || math.IsInf(v, 0) {
			return f, false
		}
		*to = v
	}
	return f, onEarth(f)
}
