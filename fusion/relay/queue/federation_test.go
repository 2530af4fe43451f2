package queue_test

import (
	"bytes"
	"crypto/ed25519"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/queue"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
	"github.com/guantong-net/guantong/testbed/rig/memstate"
)

// Octets of the frames that tests write by hand: see frame.go. A Hello is helloFrame, frameVersion, the site
// and its number of partial transfers. Other frames begin with their kind and the transfer's number.
const (
	helloFrame   = 1
	dataFrame    = 2
	takenFrame   = 3
	refusedFrame = 4

	frameVersion = 1
	noPartials   = 0
	firstPiece   = 1 // flag of a data frame
	tryLater     = 1 // flag of a refusal
)

func siteKey(s fusion.Site) op.Key {
	return op.Key(ed25519.NewKeyFromSeed(bytes.Repeat([]byte{byte(s)}, ed25519.SeedSize)))
}

// site is a site of the federation under test. Its record survives a crash, its letters don't.
type site struct {
	fed     *federation
	number  fusion.Site
	record  *kv.Memory
	machine *apply.Machine
	letters *queue.Letters
	ends    map[queue.LinkID]*linkEnd
	pending []*queue.Proposal // proposals without a result so far
	seq     uint64
}

// View implements queue.Record.
func (s *site) View(f func(*state.View) error) error { return f(rulebook.Current.View(s.record)) }

// linkEnd is one end of a link, with the frames that it was given to send, by level.
type linkEnd struct {
	site   *site
	id     queue.LinkID
	other  *linkEnd
	outbox [5][]queue.Send
	dead   bool
	thin   bool // every third transfer is lost silently
}

// federation is some sites with links between them, on a virtual clock.
type federation struct {
	t          testing.TB
	now        time.Time
	sites      []*site
	lastLink   queue.LinkID
	sentFrames []queue.Send // kept so that tests can replay them
}

// newFederation makes n sites that know one another. Site 1 shares its group with all others. via[a][b] lists
// the sites through which a reaches b.
func newFederation(t testing.TB, n int, via map[fusion.Site]map[fusion.Site][]fusion.Site) *federation {
	f := &federation{t: t, now: time.UnixMilli(1_800_000_000_000)}
	for i := range n {
		s := &site{fed: f, number: fusion.Site(i + 1), record: memstate.Memory(), machine: rulebook.Current}
		f.sites = append(f.sites, s)
		s.do(command.SiteSet, state.Site{Number: s.number, Name: "站", Realm: "guantong", Incarnation: 1<<32 | uint64(s.number)})
		s.do(command.UnitSet, state.Unit{Number: fusion.NewNumber(s.number, 1), Name: "终端", Kind: state.PersonUnit})
		s.do(command.GroupSet, state.Group{Number: fusion.NewNumber(s.number, 100), Name: "指挥", Kind: state.TalkGroup, Precedence: fusion.Routine})
		for j := range n {
			if o := fusion.Site(j + 1); o != s.number {
				s.do(command.PeerSet, state.Peer{Site: o, Name: "站", CA: []byte{1}, Key: ed25519.PrivateKey(siteKey(o)).Public().(ed25519.PublicKey), Via: via[s.number][o]})
			}
		}
	}
	var others []fusion.Site
	for _, s := range f.sites[1:] {
		others = append(others, s.number)
	}
	f.sites[0].do(command.GroupShare, state.GroupSharing{Group: 10100, Sites: others})
	for _, s := range f.sites {
		s.restart()
	}
	return f
}

func (s *site) command(t command.Type, payload any) command.Command {
	s.seq++
	s.fed.now = s.fed.now.Add(time.Millisecond)
	at := s.fed.now.UnixMilli()
	id := fusion.ID{byte(s.number), byte(s.seq >> 16), byte(s.seq >> 8), byte(s.seq), 1}
	cmd, err := command.New(t, id, uint64(at)<<16, at, "zhang", payload)
	if err != nil {
		s.fed.t.Fatal(err)
	}
	return cmd
}

func (s *site) do(t command.Type, payload any) fusion.ID {
	cmd := s.command(t, payload)
	res, _, err := s.machine.Apply(s.record, cmd, s.seq)
	if err = errors.Join(err, res.Err()); err != nil {
		s.fed.t.Fatalf("site %d, command %d: %v", s.number, t, err)
	}
	return cmd.ID
}

// restart is kill -9 and a new start: links, queues and everything outside the record are lost.
func (s *site) restart() {
	for _, e := range s.ends {
		e.cut()
	}
	s.ends, s.pending = make(map[queue.LinkID]*linkEnd), nil
	s.letters = queue.NewLetters(queue.LettersConfig{Self: s.number, Key: siteKey(s.number), Record: s})
	s.sync()
}

func (s *site) sync() {
	out, err := s.letters.Sync(s.fed.now)
	if err != nil {
		s.fed.t.Fatal(err)
	}
	s.execute(out)
}

func (s *site) handle(in queue.Input) { s.execute(s.letters.Handle(s.fed.now, in)) }

func (s *site) execute(out []queue.Output) {
	for _, x := range append([]queue.Output(nil), out...) {
		switch x := x.(type) {
		case queue.Send:
			if e := s.ends[x.Link]; e != nil {
				e.outbox[x.Level] = append(e.outbox[x.Level], x)
			}
		case queue.Break:
			if e := s.ends[x.Link]; e != nil {
				e.cut()
			}
		}
	}
}

func (e *linkEnd) cut() {
	if e.dead {
		return
	}
	e.dead, e.other.dead = true, true
	for _, x := range []*linkEnd{e, e.other} {
		delete(x.site.ends, x.id)
		x.site.handle(queue.LinkDown{Link: x.id})
	}
}

func wiredProfile() bearer.Profile {
	return bearer.Profile{Name: "wired", Rate: 1_000_000, Delay: 10 * time.Millisecond, Frame: 200, Lowest: fusion.Routine}
}

// connect links two sites.
func (f *federation) connect(a, b *site, p bearer.Profile) *linkEnd {
	f.lastLink++
	ea, eb := &linkEnd{site: a, id: f.lastLink, thin: p.Packet > 0}, &linkEnd{site: b, id: f.lastLink, thin: p.Packet > 0}
	ea.other, eb.other = eb, ea
	a.ends[ea.id], b.ends[eb.id] = ea, eb
	a.handle(queue.LinkUp{Link: ea.id, Neighbour: b.number, Profile: p})
	b.handle(queue.LinkUp{Link: eb.id, Neighbour: a.number, Profile: p})
	return ea
}

// step moves one frame of a level to the other end.
func (e *linkEnd) step(level int) bool {
	if e.dead || len(e.outbox[level]) == 0 {
		return false
	}
	x := e.outbox[level][0]
	e.outbox[level] = e.outbox[level][1:]
	f := e.site.fed
	if len(f.sentFrames) < 500 {
		f.sentFrames = append(f.sentFrames, x)
	}
	if e.thin {
		e.site.handle(queue.Left{Link: e.id, Transfer: x.Bundle.Transfer})
		if x.Bundle.Transfer%3 == 0 {
			return true
		}
	}
	e.other.site.handle(queue.Received{Link: e.other.id, Data: x.Data, Bundle: x.Bundle})
	return true
}

func (e *linkEnd) offerRoom() {
	if !e.dead {
		e.site.handle(queue.Room{Link: e.id})
	}
}

// The outcomes of a proposal.
const (
	commitSucceeds    = 0
	commitUnconfirmed = commitSucceeds + 1 // it is applied, but the proposer gets an error
	commitFails       = commitUnconfirmed + 1
)

// propose proposes the next command that is due, and reports whether there was one.
func (s *site) propose(outcome int) bool {
	p, _ := s.letters.Next(s.fed.now)
	if p == nil {
		return false
	}
	var failed error
	if outcome < commitFails {
		s.do(p.Type, p.Payload)
	}
	if outcome > commitSucceeds {
		failed = errors.New("no leader answers")
	}
	s.execute(s.letters.Settled(s.fed.now, p, failed))
	s.sync()
	return true
}

// runUntilSettled runs everything until nothing is left to do.
func (f *federation) runUntilSettled() {
	for range 20_000 {
		moved := false
		for _, s := range f.sites {
			moved = s.propose(commitSucceeds) || moved
			for id := queue.LinkID(1); id <= f.lastLink; id++ {
				if e := s.ends[id]; e != nil {
					e.offerRoom()
					for level := range e.outbox {
						moved = e.step(level) || moved
					}
				}
			}
		}
		if !moved && f.settled() {
			return
		}
		f.now = f.now.Add(50 * time.Millisecond)
		if !moved {
			f.now = f.now.Add(time.Minute)
			for _, s := range f.sites {
				s.handle(queue.Tick{})
			}
		}
	}
	f.t.Fatalf("the sites don't settle: %s", f.describeUnacknowledged())
}

// runFor runs everything for some time.
func (f *federation) runFor(d time.Duration) {
	for end := f.now.Add(d); f.now.Before(end); f.now = f.now.Add(time.Second) {
		for moved := true; moved; {
			moved = false
			for _, s := range f.sites {
				s.handle(queue.Tick{})
				moved = s.propose(commitSucceeds) || moved
				for _, e := range s.ends {
					e.offerRoom()
					for level := range e.outbox {
						moved = e.step(level) || moved
					}
				}
			}
		}
	}
}

// settled reports whether no site owes another one anything.
func (f *federation) settled() bool { return f.describeUnacknowledged() == "" }

func (f *federation) describeUnacknowledged() string {
	out := ""
	for _, s := range f.sites {
		for _, d := range f.sites {
			streams, err := rulebook.Current.View(s.record).Streams(d.number)
			if err != nil {
				f.t.Fatal(err)
			}
			for _, st := range streams {
				if st.Acked.Whole() != st.Last {
					for _, r := range op.Span(1, st.Last).Minus(st.Acked) {
						for seq := r.Low; seq <= r.High; seq++ {
							k := queue.Key{Dest: d.number, Kind: op.OpLetter, Author: s.number, Incarnation: st.Incarnation, Seq: seq}
							x, here := s.letters.Machine().Explain(k)
							out += fmt.Sprintf("%d: queued %v, %s; ", seq, here, x)
							for _, w := range f.sites {
								tr, _ := rulebook.Current.View(w.record).Transits(d.number, 100)
								in, _ := rulebook.Current.View(d.record).Inbox(s.number, st.Incarnation)
								out += fmt.Sprintf("transits at %d %+v, inbox %+v;", w.number, tr, in)
							}
						}
					}
					out += fmt.Sprintf("%d owes %d: last %d, acknowledged %v; ", s.number, d.number, st.Last, st.Acked)
				}
			}
		}
	}
	return out
}

func (s *site) messages() map[fusion.ID]string {
	list, err := rulebook.Current.View(s.record).Messages(state.MessageFilter{Limit: state.MaxLimit})
	if err != nil {
		s.fed.t.Fatal(err)
	}
	out := make(map[fusion.ID]string)
	for _, m := range list {
		if _, twice := out[m.ID]; twice {
			s.fed.t.Fatalf("message %s is there twice", m.ID)
		}
		out[m.ID] = m.Text
	}
	return out
}

func TestASiteThatWasRestoredFromABackupGetsAgainWhatItHadAcknowledged(t *testing.T) {
	for _, viaThirdSite := range []bool{false, true} {
		via := map[fusion.Site]map[fusion.Site][]fusion.Site{}
		if viaThirdSite {
			via = map[fusion.Site]map[fusion.Site][]fusion.Site{1: {3: {2}}, 3: {1: {2}}}
		}
		n := 2
		if viaThirdSite {
			n = 3
		}
		f := newFederation(t, n, via)
		a, b := f.sites[0], f.sites[n-1]
		connectAll := func() {
			for i := range n - 1 {
				f.connect(f.sites[i], f.sites[i+1], wiredProfile())
			}
			f.runUntilSettled()
		}
		write := func(count int) {
			for i := range count {
				a.do(command.MessagePost, groupMessage(fmt.Sprint("第", i), fusion.Precedence(i%5)))
			}
			a.sync()
			f.runUntilSettled()
		}
		connectAll()
		write(3)
		backup := b.record.Clone()
		write(5)
		if got := len(b.messages()); got != 8 {
			t.Fatalf("%d messages of 8", got)
		}
		for _, s := range f.sites {
			for _, e := range s.ends {
				e.cut()
			}
		}
		b.record = backup
		before := 1<<32 | uint64(b.number)
		b.do(command.SiteRecover, state.Recovery{Incarnation: state.NextIncarnation(before, 9), Before: before, Kind: state.Restored, Node: "node-1"})
		b.restart()
		connectAll()
		for range 4 { // the acknowledgements reach the record a second later, hop by hop
			f.now = f.now.Add(2 * time.Second)
			f.runUntilSettled()
		}
		if got := len(b.messages()); got != 8 {
			t.Errorf("via a third site %v: %d messages of 8", viaThirdSite, got)
		}
	}
}
