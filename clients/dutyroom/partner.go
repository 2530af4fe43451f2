package dutyroom

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/guantong-net/guantong/clients/enrolment"
	"github.com/guantong-net/guantong/clients/partnerlink"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/nodes/gossip"
	"github.com/guantong-net/guantong/fusion/partner"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// Partners shows the duty room what partners see, and what they have sent.
type Partners struct {
	Gate  *partner.Gate
	Links *partnerlink.Links
	Away  func() bool // reports whether this node can't show new events
}

// Preview shows what a partner sees now.
func (p *Partners) Preview(_ context.Context, _ *dispatch.Actor, id fusion.ID) (partner.Preview, error) {
	if err := p.CheckCurrent(); err != nil {
		return partner.Preview{}, err
	}
	return p.Gate.Preview(id)
}

// Received returns what a partner's site shows us now.
func (p *Partners) Received(_ context.Context, _ *dispatch.Actor, id fusion.ID) (partner.Picture, error) {
	return p.Links.Received(id)
}

// CheckCurrent returns an error while this node can't show partners what is new.
func (p *Partners) CheckCurrent() error {
	if node, _ := p.Links.Leader(); node == "" || p.Away() {
		return fusion.E(fusion.CutOff, "behind", "this node cannot show what is new")
	}
	return nil
}

// pagePatience is how long an account counts as looking after it has read its picture. Its page asks each
// second.
const pagePatience = 10 * time.Second

// PartnerPresence tells which partners' accounts would see a message now.
type PartnerPresence struct {
	Connected *gossip.Phones
	Apps      *enrolment.Apps

	mu     sync.Mutex
	timers map[fusion.ID]*time.Timer // for each account that looks at its picture at this node
}

// NoteLooking shows an account as connected at all nodes, as a phone is.
func (ps *PartnerPresence) NoteLooking(id fusion.ID) {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	if t := ps.timers[id]; t != nil && t.Stop() {
		t.Reset(pagePatience)
		return
	}
	if ps.timers == nil {
		ps.timers = make(map[fusion.ID]*time.Timer)
	}
	ps.timers[id] = time.AfterFunc(pagePatience, ps.Connected.Enter(id))
}

// IsLooking reports whether a partner's account has its page open at any node.
func (ps *PartnerPresence) IsLooking(partner fusion.ID) bool {
	return ps.Connected.Of(partner).Connections > 0
}

// IsAway reports whether nobody of an account would see a message now: no page is open, and no TAK app
// connected.
func (ps *PartnerPresence) IsAway(p state.Partner, devices []state.TAKDevice) bool {
	return !ps.IsLooking(p.ID) &&
		!slices.ContainsFunc(devices, func(d state.TAKDevice) bool { return d.Partner == p.ID && ps.Apps.IsOnline(d) })
}

// Disclosures keeps the requests to show something to partners.
type Disclosures struct {
	Record state.Record
	Commit *dispatch.Committer
}

// List lists the disclosures, and tells whether the actor is the only dispatcher.
func (ds *Disclosures) List(_ context.Context, by *dispatch.Actor) (wire.DisclosureList, error) {
	return state.Look(ds.Record, func(v *state.View) (wire.DisclosureList, error) {
		list, listErr := v.Disclosures()
		alone, err := v.IsOnlyDispatcher(by.User.Name)
		return wire.DisclosureList{Items: dispatch.NotNil(list), Alone: alone,
			Wait: state.DisclosureWait}, cmp.Or(listErr, err)
	})
}

// Ask asks for a disclosure, which has the request's ID.
func (ds *Disclosures) Ask(
	ctx context.Context, by *dispatch.Actor, id fusion.ID, q state.DisclosureScope,
) (state.Disclosure, error) {
	d := state.Disclosure{DisclosureScope: q}
	if err := ds.Commit.Propose(ctx, by, id, command.DisclosureAsk, d); err != nil {
		return state.Disclosure{}, err
	}
	return dispatch.Read(ds.Record, (*state.View).Disclosure, id)
}
