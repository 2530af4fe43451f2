package queue

import (
	"cmp"
	"maps"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
)

// A thin link has five lanes in place of the five precedences. A letter overtakes those of later lanes at each packet.
// See "The budget" in fusion/relay/THIN.md.
const (
	helpLane  = fusion.FlashOverride
	flashLane = fusion.Flash
	plainLane = fusion.Priority // priority and routine words
	lastLane  = fusion.Routine
)

const (
	longLetter = 600 // octets from which a letter would hold up its lane for many packets
	senderCost = 4   // a letter puts off its sender's next turn by this multiple of its air time
	helpBurst  = 3   // calls for help of one sender that go before flash, until all are acknowledged
	callMemory = 24 * time.Hour
	sumMemory  = time.Hour
	lead       = 24 * time.Hour // op.Claim.Leads moves a letter's turn this far ahead
)

// rank is a letter's place on thin links.
type rank struct {
	class      op.Class
	precedence fusion.Precedence
	lane       fusion.Precedence
	turn       time.Time // the earlier goes first among equals
	anyBearer  bool      // it ignores Profile.Lowest
	// lift is how many precedences a dispatcher has moved it up. Its timers stay, since the receiver doesn't know.
	lift int
}

func (r rank) standing() int { return int(r.precedence) - r.lift }

// newRank chooses a letter's lane. A long call for help or a long routine text takes the next lane, so that short ones
// can overtake it.
func newRank(class op.Class, x Letter, turn time.Time) rank {
	r := rank{class: class, precedence: x.Precedence, lane: lastLane, turn: turn, anyBearer: class == op.Help}
	switch long := x.Size >= longLetter; {
	case class == op.Help && long:
		r.lane, r.precedence = flashLane, fusion.Flash
	case class == op.Help:
		r.lane, r.precedence = helpLane, fusion.Flash
	case x.Kind == op.AckLetter && x.Precedence == fusion.FlashOverride: // it acknowledges a call for help
		r.lane = helpLane
	case class == op.Words && !(long && x.Precedence == fusion.Routine):
		r.lane = min(max(x.Precedence, flashLane), plainLane)
	}
	return r
}

func (r rank) compare(s rank) int {
	return cmp.Or(cmp.Compare(r.lane, s.lane), cmp.Compare(r.class, s.class),
		cmp.Compare(r.standing(), s.standing()), r.turn.Compare(s.turn))
}

func compareRanks(a, b *queuedLetter) int {
	return cmp.Or(a.rank.compare(b.rank), cmp.Compare(a.order, b.order))
}

// topic is a claim's Subject (one call for help, or one sum) or a definition, on the way to one site.
type topic struct {
	dest fusion.Site
	name string
}

type shareKey struct {
	dest   fusion.Site
	sender fusion.Number
	lane   fusion.Precedence
}

// share is a sender's use of a lane. It ends with the sender's last letter, so a fast link leaves no debt.
type share struct {
	waiting, used int
	nextTurn      time.Time
}

// sumPace spaces the values of a changing count.
type sumPace struct {
	next  time.Time // when it may go again
	pause time.Duration
}

// sumLeft doubles a sum's pause, from a quarter of the longest. Most people confirm in the first minutes, just after
// the first count has left.
func (b *budget) sumLeft(t topic, now time.Time, longest time.Duration) {
	pause := min(max(2*b.sums[t].pause, longest/4), longest)
	b.sums[t] = sumPace{now.Add(pause), pause}
}

// budget ranks the letters that may go by thin links.
type budget struct {
	shares map[shareKey]*share
	calls  map[topic]*queuedLetter // the first letter of each call for help
	sums   map[topic]sumPace
	moves  Moves
}

func newBudget() budget {
	return budget{shares: map[shareKey]*share{}, calls: map[topic]*queuedLetter{}, sums: map[topic]sumPace{}}
}

// trial returns a copy for previews, so that ranking a message that isn't sent yet uses up nobody's turn.
func (b *budget) trial() *budget {
	c := newBudget()
	for k, s := range b.shares {
		c.shares[k] = new(*s)
	}
	return &c
}

// admit ranks a letter by its claim (what its op asks of thin links), and charges its sender. l is a thin link on its
// way.
func (b *budget) admit(e *queuedLetter, l *link, now time.Time) {
	c, class := e.claim, e.claim.Class
	if class == op.Help && !b.isNewCall(e) { // only the first letter about a call for help goes as help
		class = op.Words
	}
	if class == op.News && c.Subject != "" && !b.hasCrossed(e) { // to this neighbour it is the call itself
		class = op.Words
	}
	// A definition (such as a unit's name) normally waits for an op that needs it. If it is older than the link, that
	// op may have crossed unnoticed and would never be shown, so the definition goes anyway.
	if class == op.Later && c.Written != 0 && c.Written <= l.since.UnixMilli() {
		class = op.State
	}
	letter := e.Letter
	if c.Vital {
		letter.Precedence = min(letter.Precedence, fusion.Flash)
	}
	e.rank = newRank(class, letter, now)
	// One caller mustn't hold up an order or a red warning, so calls after its first few take turns with those.
	if class == op.Help && c.Sender != 0 && b.shareOf(e).used >= helpBurst {
		if !c.Chat {
			letter.Precedence = min(letter.Precedence, fusion.Flash)
		}
		e.rank = newRank(op.Words, letter, now)
	}
	e.rank.anyBearer = c.Class == op.Help || c.Vital
	if c.Sender != 0 {
		e.share = b.shareOf(e)
		e.rank.turn = e.share.take(now, senderCost*l.profile.airTime(l.size(e)))
	}
	if c.Chat && e.rank.class == op.Help {
		e.rank.class, e.rank.lane = op.Words, flashLane
	}
	if c.Leads {
		e.rank.turn = e.rank.turn.Add(-lead)
	}
}

// isNewCall reports whether e is the first letter about its call for help, or the first was given up. If so, it notes
// e.
func (b *budget) isNewCall(e *queuedLetter) bool {
	t := topic{e.Dest, e.claim.Subject}
	if first := b.calls[t]; first != nil && !first.givenUp {
		return false
	}
	b.calls[t] = e
	return true
}

// hasCrossed reports whether the destination has acknowledged the call for help that e brings news of.
func (b *budget) hasCrossed(e *queuedLetter) bool {
	first := b.calls[topic{e.Dest, e.claim.Subject}]
	return first != nil && first.withdrawn && !first.givenUp
}

func (b *budget) shareOf(e *queuedLetter) *share {
	k := shareKey{e.Dest, e.claim.Sender, e.rank.lane}
	if s := b.shares[k]; s == nil || s.waiting == 0 {
		b.shares[k] = &share{}
	}
	return b.shares[k]
}

// take returns a letter's turn, and puts off the sender's next one by cost, so that a busy sender yields to others.
// This is Zhang's VirtualClock algorithm.
func (s *share) take(now time.Time, cost time.Duration) (turn time.Time) {
	if turn = s.nextTurn; turn.Before(now) {
		turn = now
	}
	s.waiting, s.used, s.nextTurn = s.waiting+1, s.used+1, turn.Add(cost)
	return turn
}

// forget drops what no later letter can need.
func (b *budget) forget(now time.Time) {
	maps.DeleteFunc(b.shares, func(_ shareKey, s *share) bool { return s.waiting == 0 })
	maps.DeleteFunc(b.sums, func(_ topic, p sumPace) bool { return now.Sub(p.next) > sumMemory })
	maps.DeleteFunc(b.calls, func(_ topic, e *queuedLetter) bool {
		return e.withdrawn && now.Sub(e.rank.turn) > callMemory
	})
}
