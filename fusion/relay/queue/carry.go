package queue

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/relay/op"
)

func (in Room) happen(m *Machine) {
	if l := m.link(in.Link); l != nil {
		l.room, l.full = true, in.Full
	}
}

func (l *link) answer(f *frame) { l.answers = append(l.answers, f) }

// serve sends a link's next frame if the link has room: answers first, then the most urgent transfer.
func (m *Machine) serve(l *link) {
	if !l.room {
		return
	}
	if len(l.answers) > 0 {
		m.put(l, fusion.FlashOverride, l.answers[0])
		l.answers = l.answers[1:]
		return
	}
	if !l.ready {
		return
	}
	for level := range levels - min(l.full, levels) {
		t := l.current[level]
		if t == nil {
			t = m.begin(l, level)
		}
		p := fusion.Precedence(level)
		if t == nil {
			if s := m.servable(l, p); s != nil {
				if f := m.slice(l, s); f != nil {
					m.put(l, p, f)
					return
				}
			}
			continue
		}
		if t.e.gone {
			l.done(t)
			m.put(l, p, &frame{kind: dropFrame, transfer: t.number})
			return
		}
		m.put(l, p, l.piece(t))
		if t.offset == len(t.data) {
			m.whole(l, t)
		}
		return
	}
}

func (m *Machine) put(l *link, p fusion.Precedence, f *frame) {
	l.room = false
	if l.profile.Bundles {
		m.give(Send{Link: l.id, Level: p, Bundle: f.bundle()})
	} else {
		m.give(Send{Link: l.id, Level: p, Data: f.append(nil)})
	}
}

// begin starts the next transfer of a level.
func (m *Machine) begin(l *link, level int) *outgoing {
	urgent := fusion.Precedence(level).Above(fusion.Immediate)
	window := maxSent
	if bearer.IsForeign(l.neighbour) {
		window = min(window, foreignWindow)
	}
	for len(l.queue[level]) > 0 && (urgent || len(l.sent) < window) {
		s := l.queue[level][0]
		l.queue[level] = l.queue[level][1:]
		e := s.e
		if e.gone || s.round != e.round {
			continue
		}
		e.queued = without(e.queued, l)
		l.ahead[level] -= l.size(e)
		if !e.Ends.IsZero() && !m.now.Before(e.Ends) {
			m.withdraw(e)
			continue
		}
		data, err := m.cfg.Load(e.Key)
		if err != nil {
			m.unqueue(e)
			e.retry = m.now.Add(laterRetry)
			continue
		}
		if data == nil {
			m.withdraw(e)
			continue
		}
		l.next++
		t := &outgoing{number: l.next, e: e, data: data, digest: digestOf(data)}
		if have := l.holds[t.digest]; have < uint64(len(data)) {
			t.offset = int(have)
		}
		e.active = append(e.active, l)
		l.current[level] = t
		m.speaks(l, e)
		return t
	}
	return nil
}

// foreignWindow limits the unanswered bundles at a foreign node, except flash and above. Such nodes handle
// bundles one by one, and HDTN reads nothing meanwhile, so the next flash waits for all of them.
const foreignWindow = 16

func without(list []*link, l *link) []*link {
	return slices.DeleteFunc(list, func(x *link) bool { return x == l })
}

func digestOf(data []byte) Digest {
	sum := sha256.Sum256(data)
	return Digest(sum[:len(Digest{})])
}

// piece returns the next frame of a transfer.
func (l *link) piece(t *outgoing) *frame {
	f := &frame{kind: dataFrame, transfer: t.number, first: !t.began, digest: t.digest, total: uint64(len(t.data)),
		offset: uint64(t.offset)}
	n := len(t.data) - t.offset
	if !l.profile.Bundles {
		n = min(n, l.profile.Frame-frameHead)
	}
	f.data = t.data[t.offset : t.offset+n]
	t.offset += n
	t.began = true
	return f
}

// whole is called when a transfer was sent completely.
func (m *Machine) whole(l *link, t *outgoing) {
	l.current[t.e.Precedence] = nil
	if !l.profile.OneWay || l.profile.Packet > 0 {
		if len(l.sent) == 0 {
			l.moved = m.now
		}
		t.whole = m.now
		l.sent[t.number] = t
		return
	}
	t.e.active = without(t.e.active, l)
	m.unheard(l, t.e)
	if l.profile.blind() {
		m.leftBlind(l, t.e)
	}
}

// unheard handles a letter that was sent on a link where nobody confirms what arrives.
func (m *Machine) unheard(l *link, e *letter) {
	m.await(l, e)
	if !e.gone && (e.tries >= blindTries && (e.Kind == op.AckLetter || e.Author != m.cfg.Self) || e.Kind == op.AckLetter && l.profile.Packet > 0) {
		m.give(Handed{Key: e.Key, Neighbour: l.neighbour})
	}
}

// blindTries is how often such links repeat a letter that its author would repeat anyway. That takes about
// half an hour.
const blindTries = 6

// await lets a letter rest that was sent to a neighbour, until it is acknowledged end to end or due to be
// sent again.
func (m *Machine) await(l *link, e *letter) {
	if e.gone {
		return
	}
	if l.profile.Packet == 0 { // nobody confirms thin transfers, so other links may carry the letter too
		m.unqueue(e)
	}
	wait := max(m.retryAfter(l, e), l.profile.answer(e))
	e.retry, e.narrow = m.now.Add(wait), l.profile.Packet > 0
	if l.profile.Packet == 0 {
		e.handed, e.left, e.refusals = l.neighbour, Choice{}, 0
	} else {
		e.left = Choice{Neighbour: l.neighbour, Bearer: l.profile.Name, Link: l.id, Expected: l.profile.Delay}
	}
	e.tries++
}

// urgentRetry is the longest wait before flash is sent again, to a neighbour that said "later" or whose thin
// link worked within the last hour.
const urgentRetry = 4 * time.Minute

// calmRetry is the longest wait for other letters after a neighbour said "later". It can't tell us when it
// has room again.
const calmRetry = 15 * time.Minute

// retryAfter returns how long a letter waits before it is sent again. The wait doubles with each try.
func (m *Machine) retryAfter(l *link, e *letter) time.Duration {
	most := maxRetry
	if l.profile.Packet > 0 && e.Precedence.Above(fusion.Immediate) && m.now.Sub(l.heard) < proof {
		most = urgentRetry
	}
	return min(firstRetry<<min(e.tries, 20), most)
}

func (in Received) happen(m *Machine) {
	l := m.link(in.Link)
	if l == nil {
		return
	}
	f, ok := frameOf(in.Bundle), true
	if in.Data != nil {
		f, ok = parseFrame(in.Data)
	}
	if !ok {
		m.breakLink(l, "a frame that cannot be read")
		return
	}
	if len(l.answers) > maxAnswers {
		l.answers, l.ready = nil, false
		m.breakLink(l, "it asks and does not listen")
		return
	}
	m.heard(l.neighbour)
	l.heard, l.doubt = m.now, false
	if f.kind == takenFrame || f.kind == refusedFrame {
		delete(l.posts, f.transfer)
	}
	switch f.kind {
	case helloFrame:
		m.hello(l, f)
	case dataFrame:
		m.data(l, f)
	case takenFrame:
		if t := l.sent[f.transfer]; t != nil {
			l.done(t)
			m.await(l, t.e)
			t.e.sent = time.Time{}
			m.expects(t.e)
			if !t.e.gone { // else a newer one replaced it, which the neighbour doesn't have
				m.give(Handed{Key: t.e.Key, Neighbour: l.neighbour})
			}
		}
	case refusedFrame:
		m.refused(l, f)
	case dropFrame:
		delete(l.in, f.transfer)
	case askFrame:
		m.asked(l, f)
	case pieceFrame:
		m.piece(l, f)
	case lackFrame:
		m.lack(l, f)
	case stopFrame:
		if s := l.serving(f.transfer); s != nil {
			l.forget(s)
		}
	}
}

func (m *Machine) breakLink(l *link, reason string) {
	m.broken++
	m.give(Break{Link: l.id, Reason: reason})
}

func (m *Machine) hello(l *link, f frame) {
	if l.ready || f.site != l.neighbour {
		m.breakLink(l, fmt.Sprintf("a Hello of site %d", f.site))
		return
	}
	l.ready = true
	for _, h := range f.holds {
		l.holds[h.digest] = h.have
	}
	m.give(Met{Link: l.id, Neighbour: l.neighbour})
}

// refused lets a letter rest that a neighbour didn't take. The neighbour has dropped the letter's beginning
// too.
func (m *Machine) refused(l *link, f frame) {
	t := l.sent[f.transfer]
	for _, c := range l.current {
		if c != nil && c.number == f.transfer {
			t = c
		}
	}
	if t == nil {
		return
	}
	l.done(t)
	delete(l.holds, t.digest)
	if t.e.gone {
		return
	}
	// A thin link refuses what is too large for it, but others may carry it.
	if t.e.narrow = l.profile.Packet > 0; !t.e.narrow {
		m.unqueue(t.e)
		t.e.left = Choice{} // it is sent again before a thin link could bring an answer
	}
	wait := maxRetry
	if f.later {
		wait = m.again(t.e)
	}
	t.e.retry = m.now.Add(wait)
}

// again returns how long a letter rests after a neighbour said "later". The wait doubles each time, because
// what the neighbour lacks may come in a moment or in hours.
func (m *Machine) again(e *letter) time.Duration {
	most := calmRetry
	if e.Precedence.Above(fusion.Immediate) {
		most = min(most, urgentRetry)
	}
	e.refusals++
	return min(laterRetry<<min(e.refusals-1, 20), most)
}

// data handles a piece of a transfer.
func (m *Machine) data(l *link, f frame) {
	p := l.in[f.transfer]
	if f.first {
		if p != nil || l.begun() >= maxInbound || f.total > maxBundle || f.total == 0 || f.offset >= f.total {
			m.breakLink(l, "a transfer that is too large, or one too many")
			return
		}
		p = m.open(l, f)
		if p == nil {
			l.refuse(f.transfer)
			return
		}
		l.in[f.transfer] = p
	}
	switch {
	case p == nil:
		return // the transfer was dropped or refused while this was on its way
	case p.whole || f.offset != uint64(len(p.data)) || len(p.data)+len(f.data) > p.total:
		m.breakLink(l, "a piece that does not fit")
		return
	}
	p.data = append(p.data, f.data...)
	if len(p.data) < p.total {
		return
	}
	if digestOf(p.data) != p.digest {
		delete(l.in, f.transfer)
		l.refuse(f.transfer)
		return
	}
	p.whole = true
	m.give(Arrived{Link: l.id, Transfer: f.transfer, Neighbour: l.neighbour, Bundle: p.data})
	p.data = nil
}

// refuse tells the neighbour that a transfer failed, if the link carries answers.
func (l *link) refuse(transfer uint64) {
	if l.profile.tells() {
		l.answer(&frame{kind: refusedFrame, transfer: transfer, later: true})
	}
}

// begun counts the incomplete incoming transfers.
func (l *link) begun() int {
	n := 0
	for _, p := range l.in {
		if !p.whole {
			n++
		}
	}
	return n
}

// open begins an incoming transfer, or resumes one. It returns nil if we don't have the beginning that the
// sender relies on.
func (m *Machine) open(l *link, f frame) *incoming {
	if p := m.takePartial(l.neighbour, f.digest, int(f.offset)); p != nil && p.total == int(f.total) && f.offset > 0 {
		return p
	}
	if f.offset > 0 {
		return nil
	}
	return &incoming{digest: f.digest, total: int(f.total)}
}

func (in Taken) happen(m *Machine) {
	m.answerIn(in.Link, frame{kind: takenFrame, transfer: in.Transfer})
}

func (in Reject) happen(m *Machine) {
	m.answerIn(in.Link, frame{kind: refusedFrame, transfer: in.Transfer, later: in.Later})
}

func (m *Machine) answerIn(id LinkID, f frame) {
	l := m.link(id)
	if l == nil {
		return
	}
	if p := l.in[f.transfer]; p == nil || !p.whole {
		return
	}
	delete(l.in, f.transfer)
	if l.profile.tells() {
		l.answer(&f)
	}
}
