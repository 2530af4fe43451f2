package adapter

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	lru "github.com/hashicorp/golang-lru/v2"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/notify/handset"
	"github.com/guantong-net/guantong/fusion/quota"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/adapter/protocol"
)

const (
	defaultCharacters = 70 // of a warning
	// refusedPause spares a handset that is out of coverage, and a metered network, an attempt in each round.
	refusedPause = 10 * time.Second
	maxAwaited   = 30_000 // sent texts whose receipt is still taken
)

// desk stores what handsets send; handset.Desk implements it. Each method returns nil only if that is stored.
type desk interface {
	TakeText(ctx context.Context, from, text, id string, at time.Time) error
	TakePlace(ctx context.Context, from string, lat, lon, accuracy float64, at time.Time) error
	TakeHelp(ctx context.Context, from, text, id string, lat, lon *float64) error
}

// handsets is the role that exchanges texts with people. As a notify.Texter it sends them warnings.
type handsets struct {
	desk       desk // must be set before the adapter runs
	settings   Settings
	health     *health
	sender     *sender
	intake     *intake
	receipts   *lru.Cache[protocol.Word, func(bool)] // handset.Text.Delivered, by the text's ID
	refusals   *quota.Rate                           // by handset
	characters atomic.Int64
}

func newHandsets(s Settings, log *slog.Logger) (*Adapter, *handsets) {
	a := newAdapter(s, log)
	h := &handsets{settings: s, health: a.health, sender: newSender(a.health),
		refusals: quota.NewRate(1/refusedPause.Seconds(), 1, time.Now)}
	h.intake = newIntake(s.carriers(), a.health, h.store)
	h.receipts, _ = lru.New[protocol.Word, func(bool)](maxAwaited) // fails only for a size below 1
	a.role = h
	return a, h
}

func (h *handsets) run(ctx context.Context) {
	var running sync.WaitGroup
	defer running.Wait()
	running.Go(func() { h.intake.run(ctx) })
	h.sender.run(ctx)
}

func (h *handsets) attach(s *session) {
	h.characters.Store(int64(s.hello.Characters))
	h.sender.attach(s)
}

func (h *handsets) detach()                           { h.sender.detach() }
func (h *handsets) describe(*transports.GatewayState) {}

func (h *handsets) hear(s *session, m protocol.Message) {
	switch {
	case m.Type == protocol.Receipt:
		if delivered, found := h.receipts.Peek(m.Of); found && h.receipts.Remove(m.Of) {
			delivered(*m.Arrived)
		}
		s.reply(m.ID, nil)
	case m.Type == protocol.Place && h.intake.carriers.of(m.From) == 0:
		h.health.count("unknown_handset")
		s.reply(m.ID, refusal{why: "the configuration doesn't list this handset", final: true})
	default:
		h.intake.take(s, m)
	}
}

func (h *handsets) store(ctx context.Context, m protocol.Message) error {
	from, id, at := string(m.From), string(m.ID), m.At(time.Now())
	switch m.Type {
	case protocol.Place:
		return h.desk.TakePlace(ctx, from, *m.Lat, *m.Lon, m.Accuracy, at)
	case protocol.SOS:
		return h.desk.TakeHelp(ctx, from, m.Text, id, m.Lat, m.Lon)
	}
	return h.desk.TakeText(ctx, from, m.Text, id, at)
}

// texter is made anew each time, since the program tells how long a warning may be.
func (h *handsets) texter() handset.Texter {
	return handset.Texter{Gateway: h.settings.Name, People: h.settings.Handsets.People, Up: h.sender.isUp,
		Offer: h.offer, Characters: cmp.Or(int(h.characters.Load()), defaultCharacters)}
}

// Name implements notify.Texter.
func (h *handsets) Name() string { return h.settings.Name }

// Address implements notify.Texter.
func (h *handsets) Address(p notify.Person, text string) (number string, characters int) {
	return h.texter().Address(p, text)
}

// Send implements notify.Texter.
func (h *handsets) Send(ctx context.Context, x notify.Text) error { return h.texter().Send(ctx, x) }

func (h *handsets) offer(x handset.Text) (withdraw func(), err error) {
	if h.refusals.Spent(x.To) {
		return nil, fusion.E(fusion.Busy, "text_not_sent", "the adapter has just failed to reach this handset")
	}
	m := protocol.Message{Type: protocol.Text, ID: newID(), To: protocol.Word(x.To), Text: x.Text}
	if x.Delivered != nil {
		h.receipts.Add(m.ID, x.Delivered)
	}
	done := func(err error) {
		if r, refused := errors.AsType[refusal](err); refused && !r.final {
			h.refusals.Allow(x.To)
		}
		x.Done(faultOf(err))
	}
	return h.sender.add(&outgoing{message: m, level: x.Level, expires: x.Expires, outlasts: true, done: done})
}

// faultOf tells the inbox whether to offer a refused text again.
func faultOf(err error) error {
	r, refused := errors.AsType[refusal](err)
	switch {
	case !refused:
		return err
	case r.final:
		return fusion.E(fusion.BadRequest, "text_refused", "the adapter refuses the text: %s", r.why)
	}
	return fusion.E(fusion.Busy, "text_not_sent", "the adapter couldn't send the text: %s", r.why)
}
