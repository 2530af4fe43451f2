package adapter

import (
	"cmp"
	"fmt"
	"log/slog"
	"maps"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/adapter/protocol"
)

// troubleLasts is how long a trouble stays a fault. A restart takes a second, and nobody would see it otherwise.
const troubleLasts = 10 * time.Minute

// health is what people are told about an adapter.
type health struct {
	log      *slog.Logger
	badLines *rate.Limiter // that are logged

	mu       sync.Mutex
	now      transports.GatewayState // without the troubles
	troubles []trouble               // the latest of each reason, the newest first
	restarts int
	can      string // from the last hello
}

// trouble is something that went wrong lately.
type trouble struct {
	reason, fault, why string
	at                 time.Time
}

func newHealth(log *slog.Logger) *health {
	const unknownBars, badLinesAtOnce = -1, 10
	return &health{log: log, badLines: rate.NewLimiter(rate.Every(time.Minute), badLinesAtOnce),
		now: transports.GatewayState{Bars: unknownBars, Bad: make(map[string]uint64),
			Fault: transports.FaultNoAnswer, Why: "the program hasn't said hello yet"}}
}

func (h *health) state() transports.GatewayState {
	h.mu.Lock()
	defer h.mu.Unlock()
	s := h.now
	s.Bad, s.Facts = maps.Clone(s.Bad), []transports.Fact{{Name: "restarts", Value: strconv.Itoa(h.restarts)}}
	if h.can != "" {
		s.Facts = append(s.Facts, transports.Fact{Name: "can", Value: h.can})
	}
	var whys []string
	if s.Why != "" {
		whys = append(whys, s.Why)
	}
	for _, t := range h.troubles {
		if time.Since(t.at) < troubleLasts && t.why != s.Why {
			s.Fault, whys = cmp.Or(s.Fault, t.fault), append(whys, t.why)
		}
	}
	s.Why = strings.Join(whys, "; ")
	return s
}

// set needs h.mu.
func (h *health) set(up bool, fault, why string) {
	if up != h.now.Up {
		h.now.Since = time.Now()
	}
	h.now.Up, h.now.Fault, h.now.Why = up, fault, why
}

func (h *health) greeted(device, can string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.now.Device, h.now.Signal, h.can = input.Excerpt(device), "", input.Excerpt(can)
	h.set(true, "", "")
}

// connected says that an adapter on another machine has connected.
func (h *health) connected(from string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.now.Port = from
	h.set(false, transports.FaultNoAnswer, "the program hasn't said hello yet")
}

// turnedAway counts a refused connection. Anybody can cause one, so it only explains why the adapter is missing.
func (h *health) turnedAway(reason, from string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	host, _, _ := net.SplitHostPort(from)
	if h.badLines.Allow() {
		h.log.Warn("an adapter's connection was refused", "from", host, "reason", reason)
	}
	if h.now.Bad[reason]++; !h.now.Up {
		h.set(false, transports.FaultRefused, "a connection from "+host+" was refused: "+reason)
	}
}

// reported takes a status line.
func (h *health) reported(m protocol.Message) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.now.Signal = input.Excerpt(m.Signal)
	known := []string{transports.FaultUnplugged, transports.FaultRefused,
		transports.FaultNoCard, transports.FaultNoSignal}
	switch {
	case *m.Up:
		h.set(true, "", "")
	case slices.Contains(known, m.Fault):
		h.set(false, m.Fault, input.Excerpt(m.Why))
	default:
		h.set(false, transports.FaultNoAnswer, input.Excerpt(m.Why))
	}
}

// down says that the program doesn't run.
func (h *health) down(fault, why string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if why != h.now.Why {
		h.log.Warn("an adapter doesn't run", "error", why)
	}
	h.set(false, fault, why)
}

func (h *health) stopped() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.set(false, "", "")
}

// failed says that the program is restarted.
func (h *health) failed(cause error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.restarts++
	why := fmt.Sprintf("restart %d: %v", h.restarts, cause)
	h.log.Warn("an adapter is restarted", "error", cause)
	h.set(false, transports.FaultRestarted, why)
	h.remember(trouble{"restart", transports.FaultRestarted, why, time.Now()})
}

// nonsense shows the line only in the log, since problems are also posted to chat groups.
func (h *health) nonsense(flaw error, line []byte) {
	h.note("bad_line", transports.FaultMisbehaves, "it breaks the protocol: "+flaw.Error())
	if h.badLines.Allow() {
		excerpt := input.Excerpt(string(line[:min(len(line), maxLogged)]))
		h.log.Warn("an adapter has written an invalid line", "error", flaw, "line", excerpt)
	}
}

func (h *health) flooded(why string) { h.note("flood", transports.FaultOverloaded, why) }

func (h *health) notStored(err error) {
	h.note("not_stored", transports.FaultOverloaded, "the server couldn't store its input: "+err.Error())
}

// notSent is the reason of a trouble that the next transmission ends.
const notSent = "not_sent"

// sent takes the program's answer to a request to transmit.
func (h *health) sent(fault, what string, err error) {
	if err != nil {
		h.note(notSent, fault, fmt.Sprintf("it couldn't %s: %v", what, err))
		return
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	h.troubles = slices.DeleteFunc(h.troubles, func(t trouble) bool { return t.reason == notSent })
}

// note counts a trouble, and logs it unless it is known.
func (h *health) note(reason, fault, why string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.now.Bad[reason]++
	if !h.remember(trouble{reason, fault, why, time.Now()}) {
		h.log.Warn("an adapter has a fault", "error", why)
	}
}

// remember reports whether the trouble's reason was a fault already. It needs h.mu.
func (h *health) remember(t trouble) (known bool) {
	h.troubles = slices.DeleteFunc(h.troubles, func(old trouble) bool {
		known = known || (old.reason == t.reason && t.at.Sub(old.at) < troubleLasts)
		return old.reason == t.reason
	})
	h.troubles = slices.Insert(h.troubles, 0, t)
	return known
}

// count counts something that is no fault.
func (h *health) count(reason string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.now.Bad[reason]++
}
