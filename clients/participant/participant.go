package participant

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/voice"
)

// MaxTalks is the number of conversations that one client may join.
const MaxTalks = 64

// Deps is what the participants of a server need.
type Deps struct {
	Talks interface { // the conversations
		Join(ctx context.Context, t fusion.Talk, leg talk.Leg, opt talk.JoinOptions) (talk.Seat, error)
	}
	Media Media
	NewID func() fusion.ID
	Go    func(func()) bool // runs a function in the background; the server waits for it when it stops
	Stray func()            // counts a packet of speech that goes nowhere
}

// Client is told what happens. Its methods must not block.
type Client interface {
	Floor(talk.Indication)
	Media(connected bool)            // whether the client can hear and talk
	Slot(slot int, info *voice.Info) // the stream that a receive slot plays; nil: none
}

// Rights give what the client may do in a conversation, or the reason why it may not join. duplex is true if it
// speaks there without pressing a key.
type Rights func(t fusion.Talk, monitor bool) (opt talk.JoinOptions, duplex bool, err error)

// Participant holds the conversations that one client is in, and its media.
//
// Lock order: never join or leave a conversation with mu held, since talk calls a leg with its own locks
// held.
type Participant struct {
	OneLine bool // as a phone, the client mutes its groups during a call. Set it before the first Join

	deps   *Deps
	client Client
	unit   fusion.Number

	changeMu sync.Mutex // serialises joins, leaves and media changes
	keyMu    sync.Mutex // makes presses and releases wait while a seat is replaced

	endOnce  sync.Once
	openings atomic.Int64 // counts how often the microphone was turned on for a full-duplex conversation

	mu      sync.Mutex
	legs    map[fusion.Talk]*leg
	media   *media
	ended   bool
	legList atomic.Pointer[[]*leg] // a copy of legs, which media.Packet reads without a lock
}

// New makes the participant of a client that acts as a unit.
func New(d *Deps, client Client, unit fusion.Number) *Participant {
	p := &Participant{deps: d, client: client, unit: unit, legs: make(map[fusion.Talk]*leg)}
	p.publish()
	return p
}

// publish updates legList. p.mu is held.
func (p *Participant) publish() {
	list := slices.Collect(maps.Values(p.legs))
	p.legList.Store(&list)
}

func (p *Participant) find(t fusion.Talk) *leg {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.legs[t]
}

// In reports whether the client is in a conversation.
func (p *Participant) In(t fusion.Talk) bool { return p.find(t) != nil }

// Busy reports whether the client is in any conversation.
func (p *Participant) Busy() bool { return len(*p.legList.Load()) > 0 }

var errEnded = fusion.E(fusion.NotAllowed, "login", "log in first")

// Join takes part in a conversation. fresh is false if the client was there already.
func (p *Participant) Join(ctx context.Context, t fusion.Talk, opt talk.JoinOptions, duplex bool) (fresh bool, err error) {
	p.changeMu.Lock()
	defer p.changeMu.Unlock()
	old := p.find(t)
	if n := len(*p.legList.Load()); n >= MaxTalks && old == nil {
		return false, fusion.E(fusion.Busy, "too_many_talks", "you are in %d conversations already", n)
	}
	if old != nil && old.opt.Monitor == opt.Monitor {
		return false, nil
	}
	if old != nil {
		p.drop(old)
	}
	l := &leg{talk: t, duplex: duplex}
	l.openedAs.Store(p.openings.Add(1))
	return true, p.takeSeat(ctx, l, opt)
}

// takeSeat joins the conversation and adds the leg to the list. p.changeMu is held.
func (p *Participant) takeSeat(ctx context.Context, l *leg, opt talk.JoinOptions) error {
	p.mu.Lock()
	media, ended := p.media, p.ended
	p.mu.Unlock()
	if ended {
		return errEnded
	}
	l.attach(p, opt, media)
	seat, err := p.deps.Talks.Join(ctx, l.talk, l, opt)
	if err != nil {
		return err
	}
	l.seat = seat
	p.mu.Lock()
	ended = p.ended // End may have run during the join
	if !ended {
		p.legs[l.talk] = l
		p.publish()
	}
	p.mu.Unlock()
	if ended {
		seat.Leave()
		return errEnded
	}
	l.noticeLine()
	return nil
}

// drop leaves a conversation.
func (p *Participant) drop(l *leg) {
	p.mu.Lock()
	if p.legs[l.talk] == l {
		delete(p.legs, l.talk)
		p.publish()
	}
	p.mu.Unlock()
	l.talkUntil.Store(0)
	if l.seat != nil {
		l.seat.Leave()
	}
	l.noticeLine()
}

// Leave leaves a conversation, if the client is in it.
func (p *Participant) Leave(t fusion.Talk) {
	p.changeMu.Lock()
	defer p.changeMu.Unlock()
	if l := p.find(t); l != nil {
		p.drop(l)
	}
}

// End leaves all conversations for good, because the connection has ended or lost its rights. If another call
// is doing so, it waits for that.
func (p *Participant) End() { p.endOnce.Do(p.end) }

func (p *Participant) end() {
	p.mu.Lock()
	p.ended = true
	media := p.media
	p.media = nil
	p.mu.Unlock()
	for _, l := range *p.legList.Load() {
		p.drop(l)
	}
	if media != nil {
		media.close()
	}
}

// Check leaves conversations that the client may no longer be in, and joins again where its rights have
// changed. If it has no rights at all any more, it leaves everything and gives the error.
func (p *Participant) Check(currentRights func() (Rights, error)) error {
	p.changeMu.Lock()
	defer p.changeMu.Unlock()
	rights, err := currentRights()
	if err != nil {
		p.End()
		return err
	}
	for _, l := range *p.legList.Load() {
		opt, _, err := rights(l.talk, l.opt.Monitor)
		switch {
		case err != nil:
			p.expel(l, err)
		case opt != l.opt:
			p.rejoin(l, opt)
		}
	}
	return nil
}

// expel leaves a conversation and tells the client why.
func (p *Participant) expel(l *leg, why error) {
	p.drop(l)
	l.Indicate(talk.Indication{Talk: l.talk, Kind: talk.Ended, Cause: fusion.ReasonOf(why)})
}

// rejoin joins a conversation again with other rights or other media. It leaves the old seat only after the
// new one has asked for the floor, so that a burst continues and nobody else gets the floor in between.
// p.changeMu is held.
func (p *Participant) rejoin(old *leg, opt talk.JoinOptions) {
	p.keyMu.Lock()
	defer p.keyMu.Unlock()
	fresh := &leg{talk: old.talk, duplex: old.duplex}
	fresh.muted.Store(old.muted.Load())
	fresh.openedAs.Store(old.openedAs.Load())
	if err := p.takeSeat(context.Background(), fresh, opt); err != nil {
		p.expel(old, err)
		return
	}
	if q, press, pending := old.handOver(); pending {
		q.ID = p.deps.NewID()
		fresh.requestFloor(q, press)
	}
	p.drop(old)
}

// Mic turns the microphone on or off for a full-duplex conversation. It is on at first. Of several such
// conversations, only the one where it was turned on last gets the speech.
func (p *Participant) Mic(t fusion.Talk, on bool) error {
	p.changeMu.Lock()
	defer p.changeMu.Unlock()
	l := p.find(t)
	if l == nil || !l.duplex {
		return fusion.E(fusion.Conflict, "not_joined", "you are in no conversation %s that is heard without a key", t)
	}
	l.muted.Store(!on)
	l.talkUntil.Store(0)
	if on {
		l.openedAs.Store(p.openings.Add(1))
		l.talkUntil.Store(forever) // speech goes to the seat without a time limit
	}
	return nil
}

// Press asks for the floor in one conversation or in several at once (多选). newRequest makes the request for
// each. A conversation that can't be asked is answered with Denied, and doesn't block the others. If none can
// be asked, Press only returns the first reason.
func (p *Participant) Press(press fusion.ID, talks []fusion.Talk, newRequest func(fusion.Talk) (talk.Request, error)) error {
	p.keyMu.Lock()
	defer p.keyMu.Unlock()
	var firstErr error
	var denials []talk.Indication
	for _, t := range talks {
		if err := p.requestFloor(t, press, newRequest); err != nil {
			firstErr = cmp.Or(firstErr, err)
			denials = append(denials, talk.Indication{Talk: t, Kind: talk.Denied, Request: press, Cause: fusion.ReasonOf(err)})
		}
	}
	if len(denials) == len(talks) {
		return firstErr
	}
	for _, i := range denials {
		p.client.Floor(i)
	}
	return nil
}

// requestFloor asks for the floor in one conversation. p.keyMu is held.
func (p *Participant) requestFloor(t fusion.Talk, press fusion.ID, newRequest func(fusion.Talk) (talk.Request, error)) error {
	l := p.find(t)
	if l == nil {
		return fusion.E(fusion.Conflict, "not_joined", "join %s first", t)
	}
	q, err := newRequest(t)
	if err == nil {
		l.requestFloor(q, press)
	}
	return err
}

// Pressing reports whether the client has the floor, or waits for it, in any conversation.
func (p *Participant) Pressing() bool { return slices.ContainsFunc(*p.legList.Load(), (*leg).pressing) }

// Release releases the floor in the given conversations, or in all if there are none.
func (p *Participant) Release(talks []fusion.Talk) {
	p.keyMu.Lock()
	defer p.keyMu.Unlock()
	if len(talks) == 0 {
		for _, l := range *p.legList.Load() {
			l.release()
		}
	}
	for _, t := range talks {
		if l := p.find(t); l != nil {
			l.release()
		}
	}
}
