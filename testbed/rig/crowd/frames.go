package crowd

import (
	"bytes"
	"encoding/json"
	"errors"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion/jobs"
)

const answerTime = 5 * time.Second

var errNoAnswer = errors.New("no answer")

// frame has the fields of the server's messages on which a phone acts.
type frame struct {
	T, Type, Key, SDP, Move string
	Kind, Request, Cause    string
	Re, Slot                int
	Seq, Next, MS, Spread   int64
	Connected, Requests     bool
	Status                  int
	RetryAfter              int `json:"retry_after"`
	Body                    json.RawMessage
	Stream                  *struct{}
	Events                  []frame
	Site                    struct{ Incarnation int64 }
	Error                   struct{ Reason string }
}

// onlyShown recognises the messages that a page only displays, so that they cost no decoding.
func onlyShown(message []byte) bool {
	kind, _, _ := bytes.Cut(bytes.TrimPrefix(message, []byte(`{"t":"`)), []byte(`"`))
	switch string(kind) {
	case "presence", "units", "talk", "status", "sources":
		return true
	}
	return false
}

// read handles messages until the socket fails or stays silent for too long.
func (l *link) read() error {
	var message bytes.Buffer
	for {
		l.locked(func() { l.heardAt = time.Now(); l.armDeadline() })
		_, r, err := l.socket.NextReader()
		if err != nil {
			return err
		}
		message.Reset()
		if _, err := message.ReadFrom(r); err != nil {
			return err
		}
		l.phone.Octets.Add(int64(message.Len()))
		if onlyShown(message.Bytes()) {
			continue
		}
		var f frame
		_ = json.Unmarshal(message.Bytes(), &f) // a field that has another type in this message is skipped
		if f.Error.Reason == "events_trimmed" || f.Error.Reason == "events_ahead" {
			l.phone.seq = -1
			l.phone.loaded.Store(l.phone.isConsole())
			return errors.New(f.Error.Reason)
		}
		l.handle(&f)
		if f.Move != "" && l.phone.Idle() {
			l.phone.node.Store(strings.TrimPrefix(f.Move, "https://"))
			return errors.New("moved")
		}
	}
}

func (l *link) handle(f *frame) {
	p := l.phone
	switch f.T {
	case "ping":
		l.takePing(f)
		p.spread = max(p.spread, time.Duration(f.Spread)*time.Millisecond)
	case "wait":
		l.locked(func() { l.wait(time.Duration(f.MS)*time.Millisecond, time.Now()) })
	case "welcome":
		p.spread = 0
		if p.incarnation = f.Site.Incarnation; p.seq < 0 {
			p.seq = f.Seq
		}
		l.locked(func() { l.welcomed = true })
		l.takesRequests.Store(f.Requests)
		l.setPace()
		p.work.Go(l.settle)
	case "event":
		p.takeEvent(f)
	case "events":
		for i := range f.Events {
			p.takeEvent(&f.Events[i])
		}
	case "media":
		if l.mediaUp.Swap(f.Connected) && !f.Connected {
			jobs.Poke(l.mediaLost)
		}
	case "slot":
		l.noteSpeech(f.Slot, f.Stream != nil)
	case "floor":
		l.locked(func() {
			if f.Request == l.press && (f.Kind == "granted" || f.Kind == "denied") {
				deliver(l.verdict, f)
			}
		})
	default:
		l.locked(func() { deliver(l.waiting[f.Re], f) })
	}
}

// deliver passes a message on if somebody waits for it.
func deliver(to chan *frame, f *frame) {
	select {
	case to <- f:
	default:
	}
}

// ask sends a request and waits for its answer, longer if the server has said "wait".
func (l *link) ask(message fields, limit time.Duration) (*frame, error) {
	id, answer := 0, make(chan *frame, 1)
	l.locked(func() { l.lastID++; id = l.lastID; l.waiting[id] = answer })
	defer l.locked(func() { delete(l.waiting, id) })
	message["id"] = id
	l.tell(message)
	for left := limit; left > 0; {
		select {
		case f := <-answer:
			if f.T == "error" {
				return nil, errors.New(f.Error.Reason)
			}
			return f, nil
		case <-l.ctx.Done():
			return nil, l.ctx.Err()
		case <-time.After(left):
			l.locked(func() { left = time.Until(l.waitUntil.Add(limit)) })
		}
	}
	return nil, errNoAnswer
}
