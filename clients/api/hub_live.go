package api

import (
	"context"
	"reflect"
	"sync"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/people/presence"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/talk"
)

// sharedTalk is a conversation's state with its messages, which are encoded once for all connections.
type sharedTalk struct {
	talk                      fusion.Talk
	full, firstPage, seatless func() []byte
	interval                  time.Duration // the least time since the state before it
}

func shareTalk(st talk.State) *sharedTalk {
	encode := func(form func(talk.State) wire.TalkState) func() []byte {
		return sync.OnceValue(func() []byte {
			data, _ := encodeFrame(talkFrame{"talk", form(st)}) // it has only plain values
			return data
		})
	}
	return &sharedTalk{talk: st.Talk, full: encode(talkState), firstPage: encode(pagedState),
		seatless: encode(seatlessState), interval: talkEvery}
}

// briefState leaves out what changes whenever somebody joins.
func briefState(st talk.State) talk.State {
	st.Seats, st.Deaf, st.Queue = nil, nil, nil
	if st.Talk.Group != 0 { // in a call it tells that the other party has gone
		st.Hearing = 0
	}
	return st
}

// sameBrief ignores the burst's start, which another node's state gives with a varying error.
func sameBrief(a, b talk.State) bool {
	a.Since = b.Since
	return reflect.DeepEqual(a, b)
}

// seatsPerInterval limits the list of seats that a client gets in each talkEvery while only that list changes.
const seatsPerInterval = 250

func (h *hub) publishTalk(st talk.State) {
	h.briefMu.Lock()
	defer h.briefMu.Unlock()
	full, brief := shareTalk(st), briefState(st)
	if sameBrief(brief, h.briefs[st.Talk]) {
		full.interval *= time.Duration(1 + len(st.Seats)/seatsPerInterval)
	} else {
		shared := shareTalk(brief)
		for _, c := range h.subscriptions.of(topic{talk: st.Talk}) {
			c.live.talk(shared)
		}
	}
	if h.briefs[st.Talk] = brief; len(st.Seats) == 0 {
		delete(h.briefs, st.Talk)
	}
	for _, c := range h.subscriptions.of(topic{class: fullClients}) {
		c.live.talk(full)
	}
}

// answerJoin sends a conversation's state. A brief one comes from memory, or each join would list all seats.
func (c *conn) answerJoin(re *int64, t fusion.Talk) {
	h := c.hub
	var st talk.State
	if c.events.ownOnly {
		h.briefMu.Lock()
		defer h.briefMu.Unlock()
		h.subscriptions.follow(c, topic{talk: t}, true)
		st = h.briefs[t]
	}
	if st.Talk.IsZero() {
		st, _ = c.hub.talks.State(t)
	}
	if c.events.ownOnly {
		st = briefState(st)
	}
	form := talkState
	if c.paged {
		form = pagedState
	}
	c.send(joinedFrame{T: "joined", Re: re, TalkState: form(st)})
}

func (c *conn) leave(_ context.Context, f clientFrame) error {
	c.speech.Leave(f.Talk)
	c.hub.subscriptions.follow(c, topic{talk: f.Talk}, false)
	return nil
}

func (h *hub) publishPresence(e presence.Entry) {
	for _, c := range h.subscriptions.of(topic{class: fullClients}) {
		c.live.presence(e)
	}
}

func (h *hub) publishCall(i wire.CallInfo) {
	for _, c := range h.subscriptions.ofParties(i.By, i.From, i.To) {
		c.live.call(i)
	}
}

func (h *hub) publishRefusal(m state.Message, reason string) {
	for _, c := range h.subscriptions.ofParties(m.By, append([]fusion.Number{m.From}, m.To...)...) {
		c.live.refusal(m, reason)
	}
}

// publishSources also lets each wall try again to show the sources that it has lost.
func (h *hub) publishSources() {
	h.each(func(c *conn) {
		if !c.events.ownOnly {
			c.live.cameras()
		}
		c.wall.Revive()
	})
}

// livePage limits the seats, or the units' presence, in one message to a client that asked for pages.
const livePage = 500

func seatlessState(st talk.State) wire.TalkState {
	st.Seats = nil
	return talkState(st)
}

func pagedState(st talk.State) wire.TalkState {
	more := max(0, len(st.Seats)-livePage)
	st.Seats = st.Seats[:len(st.Seats)-more]
	x := talkState(st)
	x.MoreSeats = more
	return x
}
