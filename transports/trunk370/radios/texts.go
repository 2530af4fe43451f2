package radios

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/transports/trunk370"
)

// errNoWriter rejects a text on a slot without a unit that writes for the radios.
var errNoWriter = errors.New("its slot has no unit that writes for it")

// Texts carries messages between groups and the text messages of radios. A radio's text becomes a
// message of its slot's unit and names the radio, whose number is only a claim. An answer to that unit goes to
// the radio that wrote last.
type Texts struct {
	record   Record
	admits   func(gateway, mark string) bool
	log      *slog.Logger
	incoming chan trunk370.Text
	newest   uint64 // the Seq of the newest message seen; only follow uses it

	mu         sync.Mutex
	routes     []route
	lastAuthor map[fusion.Number]author // by the unit of a slot: the radio that wrote last
}

// gateway sends texts to radios. *trunk370.Gateway implements it.
type gateway interface {
	Name() string
	Write(slot byte, group fusion.Number, to uint32, from fusion.Number, body string) error
}

// route is a group whose radios take texts on a slot.
type route struct {
	gateway     gateway
	slot        byte
	unit, group fusion.Number
}

// author is a radio that has written, and the route by which an answer reaches it.
type author struct {
	route
	radio uint32
}

// NewTexts makes Texts. Call Add before Run. admits reports whether a message with an exercise's mark may leave
// through a gateway.
func NewTexts(r Record, admits func(gateway, mark string) bool, log *slog.Logger) *Texts {
	return &Texts{
		record: r, admits: admits, log: log,
		incoming: make(chan trunk370.Text, 64), lastAuthor: make(map[fusion.Number]author),
	}
}

// Add adds the groups of a system. A slot without a unit can't write, so it is left out.
func (r *Texts) Add(g *trunk370.Gateway, c trunk370.Config) {
	for _, slot := range c.Slots {
		for _, group := range slot.Routes {
			if slot.Unit != 0 {
				r.routes = append(r.routes, route{gateway: g, slot: slot.Number, unit: slot.Unit, group: group.Group})
			}
		}
	}
}

// Hear queues a text from a gateway, without waiting.
func (r *Texts) Hear(t trunk370.Text) {
	select {
	case r.incoming <- t:
	default:
		r.log.Warn("a radio's text is dropped: too many wait", "gateway", t.Gateway, "radio", t.Radio)
	}
}

// Run carries texts both ways until ctx ends.
func (r *Texts) Run(ctx context.Context) error {
	if len(r.routes) == 0 {
		return nil
	}
	var out sync.WaitGroup
	defer out.Wait()
	out.Go(func() { r.follow(ctx) })
	for {
		select {
		case t := <-r.incoming:
			if err := r.post(ctx, t); err != nil {
				r.log.Warn("a radio's text is not taken", "gateway", t.Gateway, "radio", t.Radio, "error", err)
			}
		case <-ctx.Done():
			return nil
		}
	}
}

// post turns a radio's text into a message to the group that it was sent to.
func (r *Texts) post(ctx context.Context, t trunk370.Text) error {
	rt, ok := r.routeOf(t)
	if !ok {
		return errNoWriter
	}
	r.mu.Lock()
	r.lastAuthor[rt.unit] = author{rt, t.Radio}
	r.mu.Unlock()
	text := fmt.Sprintf("电台 %d：%s", t.Radio, t.Body) // "Radio N: …"
	m := state.Message{From: rt.unit, To: []fusion.Number{rt.group}, Text: text, Precedence: fusion.Routine}
	// If the group or the unit is gone, the message goes to the dispatchers instead.
	m, err := state.Look(r.record, func(v *state.View) (state.Message, error) { return r.redirect(v, m, t) })
	if err != nil {
		return err
	}
	return r.record.WriteOrHold(ctx, command.MessagePost, fusion.ID{}, m)
}

// routeOf finds the group of a radio's text. A text to our own number goes to the first group of the slot.
func (r *Texts) routeOf(t trunk370.Text) (route, bool) {
	i := slices.IndexFunc(r.routes, func(rt route) bool {
		return rt.gateway.Name() == t.Gateway && rt.slot == t.Slot && (t.Group == 0 || rt.group == t.Group)
	})
	if i < 0 {
		return route{}, false
	}
	return r.routes[i], true
}

// follow sends new messages to radios.
func (r *Texts) follow(ctx context.Context) {
	for {
		err := r.record.Follow(ctx, func() error { return nil }, func(e state.Event) {
			if m, ok := e.Data.(state.Message); ok && r.isNew(m) {
				r.send(m)
			}
		})
		if fusion.FaultOf(err) != fusion.Conflict {
			return
		}
		// Conflict means that events were missed. Go on from now: old messages aren't worth air time.
	}
}

// isNew is false for a further event about a known message: it has expired, was flagged to be kept, was read
// or got its files. Sent again, it would look like a new instruction.
func (r *Texts) isNew(m state.Message) bool {
	fresh := m.Seq > r.newest && !m.Expired && !m.Keep && !m.ReadAtDesk()
	r.newest = max(r.newest, m.Seq)
	return fresh
}

// send sends a message to the radios of its groups. A message to a slot's unit goes to the radio that wrote
// last on that slot.
func (r *Texts) send(m state.Message) {
	if m.Text == "" {
		return
	}
	for _, rt := range r.routes {
		if m.From != rt.unit && slices.Contains(m.To, rt.group) {
			const allRadios = 0
			r.write(rt, allRadios, m)
		}
	}
	for _, to := range m.To {
		r.mu.Lock()
		rt, ok := r.lastAuthor[to]
		r.mu.Unlock()
		if ok && m.From != to && !slices.Contains(m.To, rt.group) { // a message to its group was sent above
			r.write(rt.route, rt.radio, m)
		}
	}
}

func (r *Texts) write(rt route, radio uint32, m state.Message) {
	if !r.admits(rt.gateway.Name(), m.Exercise) {
		return
	}
	if err := rt.gateway.Write(rt.slot, rt.group, radio, m.From, state.MarkedText(m.Exercise, m.Text)); err != nil {
		r.log.Warn("a message does not go to the radios", "gateway", rt.gateway.Name(), "message", m.ID, "error", err)
	}
}
