package inbox

import (
	"cmp"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/state"
)

// Outbox serves devices that have no session and send no receipts, such as handsets and radios. It sends each
// message once, also over a restart, unless the network gives it up. A gateway names each of its addressees by a word
// of its own choice.
type Outbox struct {
	sent func() *sentLog

	// Only Offer uses these.
	changes changes
	idle    map[string]idle // by addressee

	mu    sync.Mutex
	lanes map[string]*lanes // by addressee
}

// lanes has the texts that the gateway is sending to an addressee: at most one urgent and one other. So no queue
// overflows, a new order waits for one urgent text at most, and a text is worded only when its turn has come.
type lanes struct {
	urgent, other *leaving
	turn          int  // counts the changes of urgent and other
	saidLeftOut   bool // the last other text was the line that counts left-out messages
	answered      bool // since the last text, the addressee was told that a reply confirmed nothing
	question      *question
}

// leaving is a text that the gateway has.
type leaving struct {
	Item
	withdraw  func() // only Offer uses it
	withdrawn atomic.Bool
	givenUp   atomic.Bool // the network's report has overtaken the gateway's word that the text has left
}

// Send gives an item to a gateway. It calls done when the text has left or has failed, unless it returns an error.
// After the fault Busy or CutOff, the item is offered again. withdraw takes it out of the gateway's queue if that
// is still possible, and may be nil.
type Send func(it Item, done func(error)) (withdraw func(), err error)

// NewOutbox makes an Outbox. It reads the memory only at its first use, when the gateway that it replaces has stopped.
func NewOutbox(m Memory, log *slog.Logger) *Outbox {
	made := time.Now()
	load := func() *sentLog { return loadSentLog(m, log, made) }
	return &Outbox{sent: sync.OnceValue(load), idle: make(map[string]idle), lanes: make(map[string]*lanes)}
}

// Offer sends an addressee's next texts. One goroutine calls it, now and then, and only while the gateway is up.
// With an error it has sent what could be read.
func (o *Outbox) Offer(b *Inbox, to string, send Send) error {
	// Read the lanes first. Otherwise a text that leaves while the record is read would look unsent, and go twice.
	before := o.lanesOf(to)
	if err := b.service.record.View(o.changes.catchUp); err != nil {
		return err
	}
	if x, found := o.idle[to]; found && x.turn == before.turn && b.now() < x.until && o.changes.spare(x) {
		return nil
	}
	delete(o.idle, to)
	due, err := read(b, func(s *survey) ([]Item, error) {
		due, err := o.due(s, to)
		if err == nil { // if a text is sent below, the turn changes, which makes this note invalid
			o.idle[to] = idle{event: o.changes.last, turn: before.turn, until: o.sent().nextRetry(to, s.now),
				numbers: append(s.mailboxes, s.vis.Unit.Number)}
		}
		return due, err
	})
	if err == nil && before.urgent != nil {
		before.urgent.withdrawUnlessIn(due)
	}
	if it, found := nextUrgent(due, b.now()); found && before.urgent == nil {
		o.send(b, to, it, send)
	}
	if it, found := nextOther(due, before.saidLeftOut); found && before.other == nil {
		o.send(b, to, it, send)
	}
	return err
}

// Undelivered notes that the network has given a text up. No reply can mean it then, and it is offered again later.
func (o *Outbox) Undelivered(b *Inbox, to string, it Item) {
	l := o.lanesOf(to)
	for _, x := range []*leaving{l.urgent, l.other} {
		if x != nil && x.ID == it.ID {
			x.givenUp.Store(true)
		}
	}
	o.sent().giveUp(to, it, b.now())
	o.readAgain(to)
}

// Heard notes that an addressee is within reach again, so its given-up texts needn't wait long.
func (o *Outbox) Heard(to string) {
	if o.sent().hurry(to) {
		o.readAgain(to)
	}
}

// readAgain makes the next Offer read an addressee's inbox.
func (o *Outbox) readAgain(to string) { o.withLanes(to, func(l *lanes) { l.turn++ }) }

// Outcomes tells of an addressee's latest messages whether each has left, or was given up.
func (o *Outbox) Outcomes(to string, limit int) (left map[fusion.ID]bool) {
	left = make(map[fusion.ID]bool)
	for id, e := range o.Latest(to, limit) {
		left[id] = !e.Failed
	}
	return left
}

// Ending tells how the last attempt to send a message has ended. It is zero before the first.
func (o *Outbox) Ending(to string, message fusion.ID) Ending { return o.sent().get(to, message) }

// Latest returns an addressee's latest messages, for Adopt at another node.
func (o *Outbox) Latest(to string, limit int) Endings { return o.sent().latest(to, limit) }

// Adopt takes what has left through the same gateway at other nodes, by addressee.
func (o *Outbox) Adopt(elsewhere map[string][]Endings) {
	changed := false
	for to, list := range elsewhere {
		for _, endings := range list {
			if o.sent().adopt(to, endings) {
				changed = true
				o.readAgain(to)
			}
		}
	}
	if changed {
		o.sent().save()
	}
}

// withdrawUnlessIn takes a text out of the gateway's queue unless it is still due, so that an order doesn't leave after
// its call-off. A Beidou card's queue may take half an hour.
func (x *leaving) withdrawUnlessIn(due []Item) {
	isDue := slices.ContainsFunc(due, func(it Item) bool { return it.ID == x.ID })
	if !isDue && x.withdraw != nil && !x.withdrawn.Swap(true) {
		x.withdraw()
	}
}

// due lists the open messages that an addressee hasn't been sent.
func (o *Outbox) due(s *survey, to string) ([]Item, error) {
	s.had = func(m state.Message) bool { return m.Text == "" || o.sent().has(to, m.ID, s.now) }
	open := s.heededItems()
	if s.err == nil {
		o.sent().forget(to, s.v.Ago(UrgentLifetime+Lifetime, s.now), open)
	}
	return s.finish(dispatch.Filter(append(open, s.backlog()...), func(it Item) bool {
		isText := it.LeftOut > 0 || (it.IsMessage() && !s.isPast(it, o.sent().began))
		return it.Waits && isText && !o.sent().has(to, it.ID, s.now)
	}))
}

// isPast reports whether to skip a pressing message from well before the outbox began, since another node or an earlier
// release has probably sent it. Twice is better than not at all, so these are still sent: an order that is open or
// holds until its call-off, a message younger than Lifetime, and one that names the person, unless it is an old flash.
func (s *survey) isPast(it Item, began state.Millis) bool {
	const takeover = state.Millis(30 * 60e3)
	if !it.Pressing() || it.hereSince() >= began-takeover {
		return false
	}
	r, listed, err := s.v.RollCall(it.Order)
	if listed {
		return r.End != 0 && !r.UntilCalledOff
	}
	if it.Kind == Message && s.v.Age(it.hereSince(), s.now) < Lifetime {
		return false
	}
	isOldFlash := it.Kind == Message && it.Message != nil && !it.Confirm && it.Message.CallsOff.IsZero() && s.isOld(it)
	return s.ok(err) && (it.Message == nil || isOldFlash || !slices.ContainsFunc(it.Message.To, s.vis.IsOwn))
}

// nextUrgent picks the next urgent text: those of the last hour first, then older orders, then older messages.
func nextUrgent(oldestFirst []Item, now state.Millis) (_ Item, found bool) {
	const fresh = state.Millis(3600e3)
	rank := func(it Item) int {
		switch {
		case now-it.At < fresh:
			return 0
		case it.Kind == Order:
			return 1
		}
		return 2
	}
	list := dispatch.Filter(oldestFirst, func(it Item) bool { return it.Urgent })
	if len(list) == 0 {
		return Item{}, false
	}
	return slices.MinFunc(list, func(a, b Item) int { return cmp.Compare(rank(a), rank(b)) }), true
}

// nextOther picks the next text that isn't urgent, and prefers one that must be confirmed. It never picks the line that
// counts left-out messages twice in a row, or steady chatter would leave room for nothing else.
func nextOther(oldestFirst []Item, saidLeftOut bool) (_ Item, found bool) {
	list := dispatch.Filter(oldestFirst, func(it Item) bool { return !it.Urgent && (it.LeftOut == 0 || !saidLeftOut) })
	if len(list) == 0 {
		return Item{}, false
	}
	return list[max(0, slices.IndexFunc(list, Item.Pressing))], true
}

func (o *Outbox) send(b *Inbox, to string, it Item, send Send) {
	x := &leaving{Item: it}
	o.setLane(to, it, x)
	done := func(err error) {
		defer o.setLane(to, it, nil)
		fault := fusion.FaultOf(err)
		if mayGoLater := fault == fusion.Busy || fault == fusion.CutOff || x.withdrawn.Load(); err == nil || !mayGoLater {
			o.sent().add(to, it, b.now(), err)
		}
		if x.givenUp.Load() {
			o.sent().giveUp(to, it, b.now())
		}
	}
	var err error
	if x.withdraw, err = send(it, done); err != nil {
		done(err)
	}
}

func (o *Outbox) lanesOf(to string) (copied lanes) {
	o.withLanes(to, func(l *lanes) { copied = *l })
	return copied
}

func (o *Outbox) setLane(to string, it Item, x *leaving) {
	o.withLanes(to, func(l *lanes) {
		l.turn++
		if l.answered, l.question = false, nil; it.Urgent {
			l.urgent = x
		} else {
			l.other, l.saidLeftOut = x, it.LeftOut > 0
		}
	})
}

func (o *Outbox) withLanes(to string, use func(*lanes)) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.lanes[to] == nil {
		o.lanes[to] = &lanes{}
	}
	use(o.lanes[to])
}
