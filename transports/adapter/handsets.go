package adapter

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	lru "github.com/hashicorp/golang-lru/v2"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/notify/handset"
	"github.com/guantong-net/guantong/fusion/people/owners"
	"github.com/guantong-net/guantong/fusion/quota"
	"github.com/guantong-net/guantong/fusion/radio/fleet"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/adapter/protocol"
)

const (
	defaultCharacters = 70 // of a warning
	// refusedPause spares a handset that is out of coverage, and a metered network, an attempt in each round.
	refusedPause = 10 * time.Second
	maxAwaited   = 30_000 // sent texts whose receipt is still taken
)

// desk stores what handsets send; handset.Desk implements it. A method returns nil only if that is stored.
type desk interface {
	TakeText(ctx context.Context, from, text, id string, at time.Time) error
	TakeCode(ctx context.Context, from, meaning, id string, at time.Time) error
	TakePlace(ctx context.Context, from string, lat, lon, accuracy float64, at time.Time) error
	TakeHelp(ctx context.Context, from, text, id string, lat, lon *float64) error
	Reachable(number string)
}

// handsets is the role that exchanges texts with people. As a notify.Texter it sends them warnings.
type handsets struct {
	desk       desk // must be set before the adapter runs
	adapter    *Adapter
	people     owners.System
	commands   *commands
	intake     *intake
	receipts   *lru.Cache[protocol.Word, func(bool)] // handset.Text.Delivered, by the text's ID
	attempts   *lru.Cache[fusion.ID, int]            // how often each handset.Text.Key was refused
	refusals   *quota.Rate                           // by handset
	characters atomic.Int64
}

// addHandsets adds the role.
func (a *Adapter) addHandsets(people owners.System, c *commands) *handsets {
	h := &handsets{adapter: a, people: people, commands: c,
		refusals: quota.NewRate(1/refusedPause.Seconds(), 1, time.Now)}
	h.intake = newIntake(people, a.health, h.store)
	h.receipts, _ = lru.New[protocol.Word, func(bool)](maxAwaited) // fails only for a size below 1
	h.attempts, _ = lru.New[fusion.ID, int](maxAwaited)
	a.roles, c.registered = append(a.roles, h), func(number string) { h.desk.Reachable(number) }
	return h
}

func (h *handsets) run(ctx context.Context)           { h.intake.run(ctx) }
func (h *handsets) attach(s *session)                 { h.characters.Store(int64(s.hello.Characters)) }
func (h *handsets) detach()                           {}
func (h *handsets) describe(*transports.GatewayState) {}

func (h *handsets) hear(s *session, m protocol.Message) bool {
	switch m.Type {
	case protocol.Receipt:
		if delivered, found := h.receipts.Peek(m.Of); found && h.receipts.Remove(m.Of) {
			delivered(*m.Arrived)
		}
		s.reply(m.ID, nil)
	case protocol.Place:
		if from := string(m.From); h.commands.mayBeLost(from) { // its owner isn't there
			h.found(from, *m.Lat, *m.Lon, m.At(time.Now()))
			s.reply(m.ID, nil)
			break
		} else if h.people.Unit(from) != 0 {
			h.intake.take(s, m)
			break
		}
		h.adapter.health.count("unknown_handset")
		s.reply(m.ID, refusal{why: "this handset has no owner in the address book", final: true})
	case protocol.Code:
		// A code is its meaning as a text, so that 收到 confirms an order and 求救 raises an alert.
		m.Text = cmp.Or(h.adapter.settings.Codes[string(m.Code)], m.Text, "状态码 "+string(m.Code))
		fallthrough
	case protocol.Text, protocol.SOS:
		h.intake.take(s, m)
	default:
		return false
	}
	return true
}

func (h *handsets) found(number string, lat, lon float64, at time.Time) {
	if !input.NoFix(lat, lon) {
		h.commands.roll.Found(number, fleet.Place{Lat: lat, Lon: lon, At: state.MillisOf(at)})
		h.commands.located(number, at)
	}
}

func (h *handsets) store(ctx context.Context, m protocol.Message) error {
	from, id, at := string(m.From), string(m.ID), m.At(time.Now())
	switch m.Type {
	case protocol.Place:
		err := h.desk.TakePlace(ctx, from, *m.Lat, *m.Lon, m.Accuracy, at)
		if err == nil && !input.NoFix(*m.Lat, *m.Lon) {
			h.commands.located(from, at)
		}
		return err
	case protocol.SOS:
		return h.desk.TakeHelp(ctx, from, m.Text, id, m.Lat, m.Lon)
	case protocol.Code:
		return h.desk.TakeCode(ctx, from, m.Text, id, at)
	}
	return h.desk.TakeText(ctx, from, m.Text, id, at)
}

// texter is made anew each time, since the program tells how long a warning may be.
func (h *handsets) texter() handset.Texter {
	return handset.Texter{Gateway: h.Name(), Owners: h.people, Up: h.adapter.sender.isUp,
		Offer: h.offer, Characters: cmp.Or(int(h.characters.Load()), defaultCharacters)}
}

// Name implements notify.Texter.
func (h *handsets) Name() string { return h.adapter.Name() }

// Elsewhere implements notify.Standby.
func (h *handsets) Elsewhere() bool { return h.adapter.Elsewhere() }

// Address implements notify.Texter.
func (h *handsets) Address(p notify.Person, text string) (number string, characters int) {
	return h.texter().Address(p, text)
}

// Send implements notify.Texter.
func (h *handsets) Send(ctx context.Context, x notify.Text) error { return h.texter().Send(ctx, x) }

// bestRadio returns the first of its owner's radios that is most likely to get a text. A stranger has only this one.
func (h *handsets) bestRadio(number string) fleet.Radio {
	rank := func(r fleet.Radio) int {
		return slices.Index([]bool{r.MayBeLost(), r.IsOff(), !r.IsOn(), true}, true)
	}
	best := h.commands.roll.Of(number)
	for _, other := range h.people.NumbersOf(h.people.Unit(number)) {
		if r := h.commands.roll.Of(other); rank(r) > rank(best) {
			best = r
		}
	}
	return best
}

func (h *handsets) offer(x handset.Text) (withdraw func(), err error) {
	radio := h.bestRadio(x.To)
	if x.To = radio.Number; radio.MayBeLost() {
		return nil, errMayBeLost
	} else if radio.IsOff() { // some systems would take the text, and then give it up
		return nil, fusion.E(fusion.Busy, notify.OutOfReach, "the radio is off or out of range")
	}
	if h.refusals.Spent(x.To) {
		return nil, fusion.E(fusion.Busy, h.refusalReason(x.To), "the adapter has just failed to reach this handset")
	}
	m := protocol.Message{Type: protocol.Text, ID: newID(), To: protocol.Word(radio.Number), Text: x.Text}
	attempt, _ := h.attempts.Get(x.Key)
	if !x.Key.IsZero() { // the next node gives it the same ID, so the adapter can tell that it has sent it
		m.ID = protocol.Word(x.Key.Derive(strconv.Itoa(attempt) + " " + strings.TrimLeft(x.To, "0")).String())
	}
	if x.Delivered != nil {
		h.receipts.Add(m.ID, x.Delivered)
	}
	done := func(err error) {
		if r, refused := errors.AsType[refusal](err); refused && !r.final {
			h.refusals.Allow(x.To)
			if !x.Key.IsZero() {
				h.attempts.Add(x.Key, attempt+1)
			}
		}
		x.Done(faultOf(err, h.refusalReason(x.To)))
	}
	return h.adapter.sender.add(&outgoing{message: m, level: x.Level, expires: x.Expires, outlasts: true, done: done,
		retry: attempt > 0, mayBeOff: func() bool { return h.refusalReason(x.To) == notify.OutOfReach }})
}

// refusalReason blames the radio if its system hasn't said that it is on. Other networks don't tell.
func (h *handsets) refusalReason(number string) string {
	if r := h.commands.roll.Of(number); r.IsOff() || (!r.IsOn() && h.adapter.calls != nil) {
		return notify.OutOfReach
	}
	return "text_not_sent"
}

// faultOf tells the inbox whether to offer a refused text again.
func faultOf(err error, reason string) error {
	r, refused := errors.AsType[refusal](err)
	switch {
	case !refused:
		return err
	case r.final:
		return fusion.E(fusion.BadRequest, "text_refused", "the adapter refuses the text: %s", r.why)
	}
	return fusion.E(fusion.Busy, reason, "the adapter couldn't send the text: %s", r.why)
}
