package tie

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/binary"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/fusion/talk/intersite"
	"github.com/guantong-net/guantong/fusion/voice"
)

// Limits of the calls that a node takes from other sites. No other layer counts calls.
const (
	maxLines       = 512                // lines that have just ended count too
	maxCallsOfSite = 64                 // in either direction
	maxLinesOfSite = 2 * maxCallsOfSite // with those that have just ended, so that one site can't take all lines
)

// Network carries datagrams to other sites: an intersite.Bridge.
type Network interface {
	Reaches(fusion.Site) bool
	Route(intersite.Routed) bool
}

// Board is the switchboard: see switchboard.LineEvents.
type Board interface {
	switchboard.Incoming
	Answered(line switchboard.Line, early bool)
	Ended(switchboard.Line, switchboard.Cause)
	SetAway(switchboard.Line, switchboard.Away)
}

// Site is another member of the tree.
type Site struct {
	Name   string
	Secret []byte // only the two sites know it; nil if the other one has a release without tie lines
}

// Config configures Lines.
type Config struct {
	Self    fusion.Site
	Network Network
	Board   Board
	Member  func(fusion.Site) (Site, bool)
	// Name returns what a number is called here.
	Name     func(fusion.Number) string
	Reformat func(voice.Sink)
	NewID    func() fusion.ID
}

// Lines has the tie lines of a node. It implements switchboard.Ties and intersite.Calls, and is safe for concurrent
// use.
type Lines struct {
	cfg  Config
	wake chan struct{}

	mu     sync.Mutex
	own    map[uint64]*line
	theirs map[farEnd]*line
}

// farEnd identifies the other end of a line.
type farEnd struct {
	site fusion.Site
	line uint64
}

// New makes the tie lines. Run must run beside them.
func New(cfg Config) *Lines {
	return &Lines{cfg: cfg, wake: make(chan struct{}, 1), own: make(map[uint64]*line), theirs: make(map[farEnd]*line)}
}

// Run repeats what hasn't arrived, and ends lines that have fallen silent, until ctx ends.
func (t *Lines) Run(ctx context.Context) error {
	for {
		select {
		case <-t.wake:
		case <-ctx.Done():
			return nil
		}
		for t.tick(time.Now()) && jobs.Pause(ctx, tickEvery) {
		}
	}
}

// tick reports whether any line is left.
func (t *Lines) tick(now time.Time) bool {
	t.mu.Lock()
	all := slices.Collect(maps.Values(t.own))
	t.mu.Unlock()
	for _, l := range all {
		if forgotten := l.tick(now); forgotten {
			t.mu.Lock()
			delete(t.own, l.number)
			maps.DeleteFunc(t.theirs, func(_ farEnd, other *line) bool { return other == l })
			t.mu.Unlock()
		}
	}
	return len(all) > 0
}

// Has implements switchboard.Ties.
func (t *Lines) Has(s fusion.Site) bool {
	_, ok := t.cfg.Member(s)
	return ok && s != t.cfg.Self
}

// Check implements switchboard.Ties.
func (t *Lines) Check(s fusion.Site) error {
	switch site, _ := t.cfg.Member(s); {
	case site.Secret == nil:
		return fusion.E(fusion.CutOff, "site_takes_no_calls", "site %d must be upgraded before it can be called", s)
	case !t.cfg.Network.Reaches(s):
		return switchboard.ErrNoWay
	}
	return nil
}

// Dial implements switchboard.Ties.
func (t *Lines) Dial(to fusion.Number, from switchboard.Caller) (switchboard.Line, error) {
	if err := t.Check(to.Site()); err != nil {
		return nil, err
	}
	site, _ := t.cfg.Member(to.Site())
	name := t.cfg.Name(to)
	if to == fusion.NewNumber(to.Site(), 0) {
		name = "值班室"
	}
	l, err := t.newLine(to.Site(), site, switchboard.Caller{Unit: to, Name: nameAt(site, name)})
	if err != nil {
		return nil, err
	}
	l.outgoing = true
	l.ours.Setup = &setup{To: to, From: from.Unit, Name: fusion.Shorten(from.Name, maxLabel),
		Exercise: fusion.Shorten(from.Exercise, maxLabel)}
	if !from.Withheld {
		l.ours.Setup.Digits = fusion.Shorten(from.Digits, maxLabel)
	}
	t.add(l, 0)
	l.change(func(*status) {})
	return l, nil
}

// nameAt puts the site before a name, since every site has a 值班员.
func nameAt(site Site, name string) string {
	if strings.HasPrefix(name, site.Name) {
		return fusion.Label(name, maxLabel)
	}
	return fusion.Label(site.Name+" "+name, maxLabel)
}

func (t *Lines) newLine(s fusion.Site, site Site, far switchboard.Caller) (*line, error) {
	var random [8]byte
	_, _ = rand.Read(random[:]) // never fails
	far.Site = s
	l := &line{lines: t, id: t.cfg.NewID(), number: binary.BigEndian.Uint64(random[:]) | 1, far: far,
		heardAt: time.Now()}
	var err error
	l.out, err = newSeal(site.Secret, t.cfg.Self, s, l.number)
	return l, err
}

func (t *Lines) add(l *line, peer uint64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.own[l.number] = l; peer != 0 {
		t.theirs[farEnd{l.far.Site, peer}] = l
	}
	jobs.Poke(t.wake)
}

func (t *Lines) find(own uint64, far farEnd) *line {
	t.mu.Lock()
	defer t.mu.Unlock()
	if l := t.own[own]; l != nil && l.far.Site == far.site {
		return l
	}
	return t.theirs[far]
}

// Hear implements intersite.Calls.
func (t *Lines) Hear(r intersite.Routed) bool {
	if r.NoWay {
		l := t.find(r.Line, farEnd{site: r.From})
		if l != nil {
			l.noWay()
		}
		return l != nil
	}
	if l := t.find(0, farEnd{r.From, r.Line}); l != nil {
		l.hear(r)
		return true
	}
	return t.hearNewEnd(r)
}

// hearNewEnd handles the first datagram of an end: a call, or the answer to one of ours.
func (t *Lines) hearNewEnd(r intersite.Routed) bool {
	site, _ := t.cfg.Member(r.From)
	in, err := newSeal(site.Secret, r.From, t.cfg.Self, r.Line)
	if err != nil || site.Secret == nil {
		return false
	}
	var st status
	if kind, plain, ok := in.open(r.Body); !ok || kind != kindStatus || command.UnmarshalLoose(plain, &st) != nil {
		return false
	}
	if st.Setup != nil {
		t.ring(r, site, in, st)
		return true
	}
	l := t.find(st.Peer, farEnd{site: r.From})
	if l != nil && l.meet(r.Line, in) {
		t.add(l, r.Line)
		l.take(st)
	}
	return l != nil
}

// ring gives the switchboard a new call.
func (t *Lines) ring(r intersite.Routed, site Site, in *seal, st status) {
	x := st.Setup
	from := switchboard.Caller{Name: nameAt(site, x.Name), Exercise: fusion.Label(x.Exercise, maxLabel)}
	if x.From.Addressable() && x.From.Site() == r.From { // a site names only its own people
		from.Unit = x.From
	} else if x.From.Addressable() { // it was transferred
		from.Digits = x.From.String()
	} else {
		from.Digits = cmp.Or(fusion.Label(x.Digits, maxLabel), "anonymous")
	}
	l, err := t.newLine(r.From, site, from)
	if err != nil || st.Phase == ended {
		return
	}
	switch added, full := t.addIncoming(l, r.Line, in); {
	case added:
		l.take(st)
		t.cfg.Board.Incoming(l, x.To.String())
	case full: // this answer needs no line here and no room on a link, and lets the caller leave a message
		t.cfg.Network.Route(intersite.Routed{NoWay: true, From: t.cfg.Self, To: r.From, Line: r.Line})
	}
}

// addIncoming adds a line, unless there are too many or the call has just come by another link.
func (t *Lines) addIncoming(l *line, peer uint64, in *seal) (added, full bool) {
	l.meet(peer, in)
	t.mu.Lock()
	defer t.mu.Unlock()
	far := farEnd{l.far.Site, peer}
	if t.theirs[far] != nil {
		return false, false
	}
	lines, calls := 0, 0
	for end, other := range t.theirs {
		if end.site == far.site {
			if lines++; !other.over.Load() {
				calls++
			}
		}
	}
	if calls >= maxCallsOfSite || lines >= maxLinesOfSite || len(t.own) >= maxLines {
		return false, true
	}
	t.own[l.number], t.theirs[far] = l, l
	jobs.Poke(t.wake)
	return true, false
}
