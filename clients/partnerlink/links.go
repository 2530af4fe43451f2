package partnerlink

import (
	"cmp"
	"context"
	"crypto/tls"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/partner"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/talk"
)

// Talks are the conversations of this node.
type Talks interface {
	Join(ctx context.Context, t fusion.Talk, leg talk.Leg, opt talk.JoinOptions) (talk.Seat, error)
}

// Deps are what Links need.
type Deps struct {
	Record      partner.Record
	Gate        *partner.Gate
	Talks       Talks
	Leader      func() (node string, here bool) // or this node while it stands in; "" meanwhile
	StandsIn    func() bool                     // this node goes on without a quorum
	Certificate *tls.Certificate                // from NewCertificate
	Addresses   func() []string                 // host:port of this site's servers
	NewID       func() fusion.ID
	Now         func() time.Time
	Log         *slog.Logger
}

// PartnerLink is the state of a link.
type PartnerLink struct {
	Up    bool         `json:"up"`              // the link works
	Since state.Millis `json:"since,omitempty"` // when it went up or down; 0: this node has never had it
	// Fault says why there is no link: the partner has removed us, or we have dialled it and it is unreachable, has
	// the wrong_key or has refused.
	Fault  string          `json:"fault,omitempty"`
	Joined []fusion.Number `json:"joined,omitempty"` // our groups that both sides have joined
	Offers []string        `json:"offers,omitempty"` // the names of the partner's groups that wait to be joined
	Alerts int             `json:"alerts,omitempty"` // the real ones in its picture that none of its dispatchers has taken
}

// Links keeps this node's links to partners' sites.
type Links struct {
	deps Deps

	unheard atomic.Uint64

	mu     sync.Mutex
	open   map[fusion.ID]*link
	states map[fusion.ID]PartnerLink
}

// New makes Links. They take calls at once, and dial while Run is running.
func New(d Deps) *Links {
	return &Links{deps: d, open: map[fusion.ID]*link{}, states: map[fusion.ID]PartnerLink{}}
}

// Certificate implements tls.Config.GetCertificate. It returns nil for other clients than links.
func (l *Links) Certificate(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
	if hello.ServerName != ServerName {
		return nil, nil
	}
	return l.deps.Certificate, nil
}

// Pin returns the key that our invitations name.
func (l *Links) Pin() []byte { return PinOf(l.deps.Certificate) }

// Leader returns the node that has the links, and whether that is this one.
func (l *Links) Leader() (node string, here bool) { return l.deps.Leader() }

func (l *Links) leads() bool {
	_, here := l.deps.Leader()
	return here
}

// State returns the state of a partner's link at this node.
func (l *Links) State(id fusion.ID) PartnerLink {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.states[id]
}

// Received returns what a partner's site shows us now.
func (l *Links) Received(id fusion.ID) (partner.Picture, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if !l.states[id].Up {
		return partner.Picture{}, fusion.E(fusion.Conflict, "partner_link_down", "there is no link to this partner")
	}
	return *l.open[id].theirs.Load(), nil
}

// PartnerPlaces is what a partner's site shows us for the map and the desk's tasks.
type PartnerPlaces struct {
	Partner     fusion.ID                     `json:"partner"`            // the partner's ID
	Name        string                        `json:"name"`               // the partner's name
	Locations   []partner.DisclosedLocation   `json:"locations"`          // where its units were last
	Alerts      []partner.DisclosedAlert      `json:"alerts"`             // its open calls for help
	Annotations []partner.DisclosedAnnotation `json:"annotations"`        // its drawings
	Orders      []partner.DisclosedMessage    `json:"orders"`             // the latest ones, the oldest first
	Warnings    []partner.DisclosedWarning    `json:"warnings"`           // the same, if they are red or orange
	Flashes     []partner.DisclosedMessage    `json:"flashes,omitempty"`  // of both sides, since any may correct an order
	Groups      []partner.DisclosedGroup      `json:"groups,omitempty"`   // the groups that it shows us
	Replaced    []fusion.ID                   `json:"replaced,omitempty"` // the warnings that were lifted or changed
}

// Places lists the places in the pictures of all links, by the partners' names.
func (l *Links) Places() (list []PartnerPlaces) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for id, k := range l.open {
		if p := k.theirs.Load(); p != nil {
			list = append(list, PartnerPlaces{Partner: id, Name: k.partner.Name, Groups: p.Groups, Locations: p.Locations,
				Alerts: p.Alerts, Annotations: p.Annotations, Warnings: severeWarningsIn(p), Replaced: replacedIn(p),
				Orders:  latestIn(p, func(m partner.DisclosedMessage) bool { return m.Order && !m.Guest }),
				Flashes: flashesIn(p)})
		}
	}
	slices.SortFunc(list, func(a, b PartnerPlaces) int { return strings.Compare(a.Name, b.Name) })
	return list
}

func latestIn(p *partner.Picture, wanted func(partner.DisclosedMessage) bool) []partner.DisclosedMessage {
	const most = 20
	list := []partner.DisclosedMessage{}
	for _, m := range p.Messages {
		if wanted(m) {
			list = append(list, m)
		}
	}
	return list[max(0, len(list)-most):]
}

// flashesIn returns the latest flash messages, and before them the older call-offs: without its call-off an order
// would seem to stand.
func flashesIn(p *partner.Picture) []partner.DisclosedMessage {
	latest := latestIn(p, func(m partner.DisclosedMessage) bool { return m.Flash && !m.Order })
	older := slices.DeleteFunc(slices.Clone(p.Messages), func(m partner.DisclosedMessage) bool {
		isIt := func(x partner.DisclosedMessage) bool { return x.ID == m.ID }
		return m.CallsOff.IsZero() || slices.ContainsFunc(latest, isIt)
	})
	return append(older, latest...)
}

func severeWarningsIn(p *partner.Picture) []partner.DisclosedWarning {
	const most = 10
	list := slices.DeleteFunc(slices.Clone(p.Warnings), func(w partner.DisclosedWarning) bool {
		return w.Colour != "red" && w.Colour != "orange"
	})
	return list[max(0, len(list)-most):]
}

func replacedIn(p *partner.Picture) (list []fusion.ID) {
	for _, w := range p.Warnings {
		if !w.Replaces.IsZero() {
			list = append(list, w.Replaces)
		}
	}
	return list
}

// Count returns the number of links.
func (l *Links) Count() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return len(l.open)
}

// Unheard counts the bursts of joint groups that one side didn't hear whole.
func (l *Links) Unheard() uint64 { return l.unheard.Load() }

// Run dials the sites that have invited us, while this node leads, until ctx ends.
func (l *Links) Run(ctx context.Context) error {
	var dialling sync.Map // partners' IDs
	var all sync.WaitGroup
	defer all.Wait()
	for range jobs.NowAndEvery(ctx, interval) {
		if !l.leads() {
			continue
		}
		partners, err := state.Look(l.deps.Record, (*state.View).Partners)
		disclosures, listErr := state.Look(l.deps.Record, (*state.View).Disclosures)
		if err := cmp.Or(err, listErr); err != nil {
			l.deps.Log.Warn("the partners could not be read", "error", err)
		}
		for _, p := range partners {
			l.tellSharedGroups(ctx, p, disclosures)
			if l.tellEnds(ctx, p, disclosures); p.Dial == nil {
				continue
			}
			if _, busy := dialling.LoadOrStore(p.ID, true); !busy {
				all.Go(func() {
					defer dialling.Delete(p.ID)
					l.dial(ctx, p)
				})
			}
		}
	}
	return nil
}

// mayStandIn reports whether a partner's link is free for a node without a quorum. That node may not know that its site
// has removed us.
func (l *Links) mayStandIn(partner fusion.ID) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.open[partner] == nil && l.states[partner].Fault != faultRemoved
}

// add replaces an earlier link, since the partner may notice a cut before we do.
func (l *Links) add(k *link) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if old := l.open[k.partner.ID]; old != nil {
		old.stop(errReplaced)
		l.states[k.partner.ID] = PartnerLink{Since: l.now()}
	}
	l.open[k.partner.ID] = k
}

// report notes the state of a link, unless another has replaced it.
func (l *Links) report(k *link, s PartnerLink) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.open[k.partner.ID] != k {
		return
	}
	old := l.states[k.partner.ID]
	if s.Since = old.Since; s.Up != old.Up {
		s.Since = l.now()
	}
	l.states[k.partner.ID] = s
	if !s.Up {
		delete(l.open, k.partner.ID)
	}
}

func (l *Links) now() state.Millis { return state.MillisOf(l.deps.Now()) }
