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
	maxRecent = 256
	maxSound  = 4 << 20
)

// Publish returns references: the IDs of the messages that may be playing. They come back as Earlier with the
// warning's next message. cancelPrefix marks the reference of a cancellation, which is kept only so that the
// platform's verdict (its final answer, sent later) can be matched to the publication.
const cancelPrefix = "cancel "

// outgoingPacket is one packet of a publication. It is kept so that another attempt sends the same IDs, and
// a platform whose answer was lost doesn't play the warning twice.
type outgoingPacket struct {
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
func (p *Platform) Publish(ctx context.Context, pub notify.Publication) (playing []string, err error) {
	pub.Earlier = slices.DeleteFunc(slices.Clone(pub.Earlier), func(r string) bool { return strings.HasPrefix(r, cancelPrefix) })
	for i, part := range pub.Warning.Parts {
		// Play nothing for the end of a warning, or for a colour below the configured lowest one.
		if pub.Warning.Lifts() || pub.Warning.OnlyEnds() || part.AllClear || !p.Severe(part) {
			continue
		}
		id, sendErr := p.send(ctx, pub.ID.Derive("play "+strconv.Itoa(i)), func(e Envelope) (warning.Warning, Envelope) {
			w := pub.Warning
			w.Parts = []warning.Part{p.withDefaults(part, e.Now)}
			if e.Layout == Standard {
				w.Parts[0] = notify.WithSpokenHeading(w, w.Parts[0])
			}
			if len(pub.Warning.Parts) == 1 {
				e.Sound = p.sound(ctx, pub.Recording)
			}
			return w, e
		})
		if id != "" {
			playing = append(playing, id)
		}
		err = preferRetryable(err, sendErr)
	}
	if err != nil {
		return append(playing, pub.Earlier...), err
	}
	if len(playing)+len(pub.Earlier) == 0 {
		return nil, refuse(notify.NothingSent, "there is nothing to play, and no known broadcast to stop")
	}
	for _, earlier := range pub.Earlier {
		id, sendErr := p.send(ctx, pub.ID.Derive("cancel "+earlier), func(e Envelope) (warning.Warning, Envelope) {
			w := pub.Warning
			w.Kind, w.Scope, e.Cancels = warning.Cancel, warning.Public, earlier
			return w, e
		})
		if sendErr != nil {
			playing = append(playing, earlier)
		} else {
			playing = append(playing, cancelPrefix+id)
		}
		err = preferRetryable(err, sendErr)
	}
	return playing, err
}

// preferRetryable returns a temporary error (httpgate.Passing), which causes a retry, or else the first one.
func preferRetryable(first, second error) error {
	if httpgate.Passing(second) && !httpgate.Passing(first) {
		return second
	}
	return cmp.Or(first, second)
}

// withDefaults adds what a broadcast needs and a warning may lack.
func (p *Platform) withDefaults(part warning.Part, now time.Time) warning.Part {
	for _, t := range part.Texts {
		part.Hazard = cmp.Or(part.Hazard, warning.HazardNamed(t.Event))
	}
	if part.Period.Effective.IsZero() {
		part.Period.Effective = now
	}
	if part.Period.End().IsZero() { // it is played while it is in force: its lifting or expiry cancels it
		start := slices.MaxFunc([]time.Time{now, part.Period.Effective}, time.Time.Compare)
		part.Period.Expires = start.Add(notify.LongestLife)
	}
	// If the area's division codes are missing or were partly unreadable, add the configured divisions.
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
	s := p.packetFor(id)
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
		packets, _, err := Write(describe(p.envelopeAt(ctx, now, number)))
		if errors.Is(err, errSigner) {
			p.Sent(ctx, err) // marks the gateway as down
			return "", err
		}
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
		const verifySignature = true
		err = p.checkAnswer(answer, s.packet, verifySignature)
	}
	p.Sent(ctx, err)
	s.taken = err == nil
	if s.taken {
		s.packet.Data = nil
	}
	if errors.Is(err, errRefused) {
		return "", err
	}
	return s.packet.MessageID, err
}

// packetFor returns the remembered packet with this ID, or adds an empty one. At most maxRecent are kept.
func (p *Platform) packetFor(id fusion.ID) *outgoingPacket {
	p.mu.Lock()
	defer p.mu.Unlock()
	if i := slices.IndexFunc(p.recent, func(s *outgoingPacket) bool { return s.id == id }); i >= 0 {
		return p.recent[i]
	}
	s := &outgoingPacket{id: id}
	p.recent = append(slices.Delete(p.recent, 0, max(0, len(p.recent)+1-maxRecent)), s)
	return s
}
