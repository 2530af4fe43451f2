package camera

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/transports"
)

const (
	endingLasts = 5 * time.Minute // an app that tries again renews the fault
	maxEndings  = 200
)

// Endings keeps why senders' streams have ended, since their sources leave the switch with them. Its zero value is
// ready, and it is safe for concurrent use.
type Endings struct {
	mu     sync.Mutex
	faulty []ending // the oldest first
}

type ending struct {
	source  video.Info
	trouble *Trouble
	at      time.Time
}

// LogEnd logs why a stream has ended.
func LogEnd(log *slog.Logger, source string, from net.Addr, why error) {
	level := slog.LevelInfo
	if t, ok := errors.AsType[*Trouble](why); ok && t.Fault != "" {
		level = slog.LevelWarn
	}
	cmp.Or(log, slog.New(slog.DiscardHandler)).LogAttrs(context.Background(), level, "a video stream has ended",
		slog.String("source", source), slog.Any("from", from), slog.Any("why", why))
}

// Note takes the end of a stream. source is its last description. The end is a fault if why is a Trouble with one,
// or if nothing could be shown.
func (e *Endings) Note(source video.Info, why error) {
	trouble, _ := errors.AsType[*Trouble](why)
	if trouble == nil || trouble.Fault == "" {
		if !source.Flaw.Fatal() {
			return
		}
		trouble = TroubleOf(source.Flaw)
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	e.faulty = slices.DeleteFunc(e.faulty, func(x ending) bool { return x.source.ID == source.ID })
	e.faulty = append(e.faulty[max(0, len(e.faulty)+1-maxEndings):], ending{source, trouble, time.Now()})
}

// Show gives a gateway the fault of the sources that send now, or else that of the last stream that has ended
// badly. That ends once its source works again.
func (e *Endings) Show(st *transports.GatewayState, sending ...*video.Source) {
	working := make(map[fusion.ID]bool)
	for _, s := range sending {
		working[s.Info().ID] = s.Works()
	}
	ShowFlaws(st, sending...)
	e.mu.Lock()
	defer e.mu.Unlock()
	e.faulty = slices.DeleteFunc(e.faulty, func(x ending) bool {
		return working[x.source.ID] || time.Since(x.at) > endingLasts
	})
	isMild := st.Fault == "" || st.Fault == transports.FaultBFrames || st.Fault == transports.FaultNoIDR
	if n := len(e.faulty); n > 0 && st.Up && isMild {
		st.Facts = slices.DeleteFunc(st.Facts, func(f transports.Fact) bool { return f.Name == "flawed" })
		showTrouble(st, e.faulty[n-1].trouble, e.faulty[n-1].source.Name)
	}
}
