package virtual

import (
	"cmp"
	"container/heap"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/queue"
	"github.com/guantong-net/guantong/fusion/state"
)

// Network is some sites, their links and their clock.
type Network struct {
	Now   time.Time
	Sites map[fusion.Site]*Site
	// Version is the cluster version of the sites that are added next; 0: the latest. Only tests of an
	// upgrade set it, to state.PreviousVersion.
	Version uint32
	// Leisurely makes long nights cheap: while its links stay the same, a site reads the tree and its record's long
	// timers only every few minutes. The queues and the cards keep their pace.
	Leisurely bool
	// Taken is called for each letter that a site proposes to its record. It may be nil.
	Taken func(from, at fusion.Site, letter state.RelayLetter)
	// Framed is called for each frame that arrives. It may be nil.
	Framed func(from, to fusion.Site, octets int)

	agenda   agenda
	planned  uint64
	lastLink queue.LinkID
	err      error
}

// New makes a Network without sites.
func New() *Network {
	return &Network{Now: time.UnixMilli(1_800_000_000_000), Sites: make(map[fusion.Site]*Site)}
}

func (n *Network) fail(err error) { n.err = cmp.Or(n.err, err) }

// After plans something.
func (n *Network) After(d time.Duration, do func()) {
	n.planned++
	heap.Push(&n.agenda, event{n.Now.Add(d), n.planned, do})
}

// Run lets time pass. It returns the first error or refusal at any site.
func (n *Network) Run(d time.Duration) error {
	end := n.Now.Add(d)
	for n.err == nil && len(n.agenda) > 0 && !n.agenda[0].at.After(end) {
		e := heap.Pop(&n.agenda).(event)
		n.Now = e.at
		e.do()
	}
	n.Now = end
	return n.err
}

// Skip lets time pass in which all sites are switched off.
func (n *Network) Skip(d time.Duration) {
	n.Now = n.Now.Add(d)
	for i := range n.agenda {
		n.agenda[i].at = n.agenda[i].at.Add(d)
	}
}

type event struct {
	at    time.Time
	order uint64
	do    func()
}

// agenda implements heap.Interface.
type agenda []event

func (a agenda) Len() int      { return len(a) }
func (a agenda) Swap(i, j int) { a[i], a[j] = a[j], a[i] }
func (a *agenda) Push(x any)   { *a = append(*a, x.(event)) }

func (a agenda) Less(i, j int) bool {
	return cmp.Or(a[i].at.Compare(a[j].at), cmp.Compare(a[i].order, a[j].order)) < 0
}

func (a *agenda) Pop() any {
	last := (*a)[len(*a)-1]
	*a = (*a)[:len(*a)-1]
	return last
}
