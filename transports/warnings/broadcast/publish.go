package broadcast

import (
	"cmp"
	"context"
	"errors"
	"io"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/warning"
	"github.com/guantong-net/guantong/transports/httpgate"
)

const (
	withoutEnd = time.Hour // how long a warning is played that names no end
	maxMade    = 256
	maxSound   = 4 << 20
)

// cancelled marks the reference of a packet that cancels. It is kept only for the platform's verdict.
const cancelled = "cancel "

// step is one packet of a publication. It is kept so that another attempt sends the same IDs, and a platform
// whose answer was lost doesn't play the warning twice.
type step struct {
	id fusion.ID
	// Platform.mu guards these two, so a verdict never waits for the packet's own request.
	number    uint64
	messageID string

	mu     sync.Mutex
	packet Written // without its data once the platform has it
	taken  bool
}

// Publish implements notify.Outlet. Broadcasts have no updates, so it plays the new text and then cancels the
// old one. If the new one fails, the old one goes on.
func (p *Platform) Publish(ctx context.Context, x notify.Publication) (playing []string, err error) {
	x.Earlier = slices.DeleteFunc(slices.Clone(x.Earlier), func(r string) bool { return strings.HasPrefix(r, cancelled) })
	for i, part := range x.Warning.Parts {
		if x.Warning.Lifts() || part.AllClear || !p.Severe(part) {
			continue
		}
		id, failed := p.send(ctx, x.ID.Derive("play "+strconv.Itoa(i)), func(e Envelope) (warning.Warning, Envelope) {
			w := x.Warning
			w.Parts = []warning.Part{p.completed(part, e.Now)}
			if len(x.Warning.Parts) == 1 {
				e.Sound = p.sound(ctx, x.Recording)
			}
			return w, e
		})
		if id != "" {
			playing = append(playing, id)
		}
		err = worse(err, failed)
	}
	if err != nil {
		return append(playing, x.Earlier...), err
	}
	for _, earlier := range x.Earlier {
		id, failed := p.send(ctx, x.ID.Derive("cancel "+earlier), func(e Envelope) (warning.Warning, Envelope) {
			w := x.Warning
			w.Kind, w.Scope, e.Cancels = warning.Cancel, warning.Public, earlier
			return w, e
		})
		if failed != nil {
			playing = append(playing, earlier)
		} else {
			playing = append(playing, cancelled+id)
		}
		err = worse(err, failed)
	}
	return playing, err
}

// worse prefers the error after which the publication is tried again.
func worse(first, second error) error {
	if httpgate.Passing(second) && !httpgate.Passing(first) {
		return second
	}
	return cmp.Or(first, second)
}

// completed adds what a broadcast needs and a warning may lack.
func (p *Platform) completed(part warning.Part, now time.Time) warning.Part {
	for _, t := range part.Texts {
		part.Hazard = cmp.Or(part.Hazard, warning.HazardNamed(t.Event))
	}
	if part.Period.Effective.IsZero() {
		part.Period.Effective = now
	}
	if part.Period.End().IsZero() {
		part.Period.Expires = slices.MaxFunc([]time.Time{now, part.Period.Effective}, time.Time.Compare).Add(withoutEnd)
	}
	uncoded := func(z warning.Zone) bool { return len(z.Divisions) == 0 || z.LostDivisions }
	if len(p.divisions) > 0 && (len(part.Area) == 0 || slices.ContainsFunc(part.Area, uncoded)) {
		part.Area = warning.Area{{Divisions: slices.Concat(part.Area.Divisions(), p.divisions)}}
	}
	return part
}

// sound returns a recording if it is MP3. Otherwise the platform reads the text itself.
func (p *Platform) sound(ctx context.Context, hash string) []byte {
	if hash == "" {
		return nil
	}
	f, err := p.deps.Open(ctx, hash)
	if err != nil {
		p.deps.Log.WarnContext(ctx, "a broadcast leaves without its recording", "gateway", p.Name(), "error", err)
		return nil
	}
	defer func() { _ = f.Close() }()
	if data, err := io.ReadAll(io.LimitReader(f, maxSound+1)); err == nil && len(data) <= maxSound && isMP3(data) {
		return data
	}
	return nil
}

// send posts one packet unless the platform has it. It returns the message's ID if the platform has it or may
// have.
func (p *Platform) send(ctx context.Context, id fusion.ID, describe func(Envelope) (warning.Warning, Envelope)) (string, error) {
	s := p.step(id)
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.taken {
		return s.packet.MessageID, nil
	}
	if s.packet.Data == nil {
		now := time.Now()
		number, err := p.deps.Numbers.next(now)
		if err != nil {
			p.deps.Log.WarnContext(ctx, "a broadcast's number may be used again after a restart", "error", err)
		}
		packets, _, err := Write(describe(p.at(now, number)))
		if err != nil {
			p.Refused("a warning", err)
			return "", err
		}
		s.packet = packets[0]
		p.mu.Lock()
		s.number, s.messageID = number, s.packet.MessageID
		p.mu.Unlock()
	}
	answer, err := p.post(ctx, s.packet)
	if err == nil {
		err = p.accepted(answer, s.packet, true)
	}
	p.Sent(ctx, err)
	if s.taken = err == nil; s.taken {
		s.packet.Data = nil
	}
	if errors.Is(err, errRefused) {
		return "", err
	}
	return s.packet.MessageID, err
}

func (p *Platform) step(id fusion.ID) *step {
	p.mu.Lock()
	defer p.mu.Unlock()
	if i := slices.IndexFunc(p.made, func(s *step) bool { return s.id == id }); i >= 0 {
		return p.made[i]
	}
	s := &step{id: id}
	p.made = append(slices.Delete(p.made, 0, max(0, len(p.made)+1-maxMade)), s)
	return s
}
