package api

import (
	"cmp"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/clients/dutyroom"
	"github.com/guantong-net/guantong/clients/partnerlink"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

const partnersPath, screenPartnersPath = "/partners", "/situation/partners"

// partnerRoutes serves the desk's side of partners. It needs the right of those who join groups, who also see all that
// can be disclosed.
type partnerRoutes struct {
	base
	partners        *dutyroom.Partners
	guards          *guards
	disclosures     *dutyroom.Disclosures
	partnerLinks    *partnerlink.Links
	others          Others
	forwarder       *forwarder
	partnerPresence *dutyroom.PartnerPresence
	secret          dispatch.Secret
	nodes           *siteNodes
}

func (s *partnerRoutes) subject() subject {
	const right = identity.Patch
	return subject{
		routes: []route{
			{pattern: "GET /partners", handler: answer(s.listPartners).through(s.atLinks), right: right,
				summary: "The partners, with their links and what they were refused."},
			{pattern: "POST /partners", handler: withKey(s, s.addPartner), right: right, limit: 8 << 10,
				summary: "Add a partner, who sees nothing yet. The reply shows its secret or invitation once."},
			{pattern: "DELETE /partners/{id}", handler: s.byID(command.PartnerRemove), right: right,
				summary: "Remove a partner. Its disclosures and its link end."},
			{pattern: "GET /partners/{id}/preview",
				handler: withID(asActor1(s.partners.Preview)),
				right:   right, canWait: true,
				summary: "Exactly what a partner sees now."},
			{pattern: "GET /partners/{id}/received",
				handler: withID(asActor1(s.partners.Received)).through(s.atLinks),
				right:   right,
				canWait: true, summary: "What a partner's site shows us now. Nothing is kept without a link."},
			{pattern: "GET /partners/places", handler: answer(s.listPartnerPlaces).through(s.atLinks), right: right,
				canWait: true, summary: "The locations, alerts, drawings and orders that all partners' sites show us now."},
			{pattern: "GET " + screenPartnersPath, guard: screenLink,
				handler: answer(s.listScreensPartners).through(s.atLinks).through(s.guards.withPlaces),
				summary: "The same for a situation screen's map. The screen's link must allow `places`."},
			{pattern: "GET /disclosures", handler: answer(asActor0(s.disclosures.List)), right: right,
				summary: "The disclosures that wait or are in force, and some that have ended."},
			{pattern: "POST /disclosures",
				handler: withKey(s, asActor2(s.disclosures.Ask)),
				right:   right, limit: 64 << 10,
				summary: "Ask for a disclosure. It has no effect before it is approved."},
			{pattern: "POST /disclosures/{id}/approve", handler: withIDBody(s.approveDisclosure), right: right,
				limit: 4 << 10,
				summary: "Approve another dispatcher's disclosure. Its author may if the site has no other " +
					"dispatcher, or after 2 minutes with a `note`."},
			{pattern: "DELETE /disclosures/{id}", handler: s.byID(command.DisclosureWithdraw), right: right,
				summary: "Withdraw a disclosure, or reject one that waits."},
		},
	}
}

// PartnerInfo is a partner with its link.
type PartnerInfo struct {
	state.Partner
	Invited bool                     `json:"invited,omitempty"` // a site that hasn't taken our invitation yet
	Link    *partnerlink.PartnerLink `json:"link,omitempty"`    // only sites have one
	Away    bool                     `json:"away,omitempty"`    // an account without an open page or a connected TAK app
	Devices []fusion.Number          `json:"devices,omitempty"` // the units of its TAK devices
	// Added lists the temporary groups that any of them is a member of.
	Added []fusion.Number `json:"added,omitempty"`
}

// atLinks serves a route at the node that has the links. If that doesn't answer, this node says that it has none.
func (s *partnerRoutes) atLinks(w http.ResponseWriter, r *http.Request, serve serveFunc) error {
	node, here := s.partnerLinks.Leader()
	if here || node == "" || s.others == nil || isForwarded(r) || s.forwarder.forward(w, r, node) != nil {
		return serve(w, r)
	}
	return nil
}

func (s *partnerRoutes) listPartners(*http.Request) (page[PartnerInfo], error) {
	partners, err := view(s, (*state.View).Partners)
	devices, devicesErr := view(s, (*state.View).TAKDevices)
	var list []PartnerInfo
	unserved := s.partners.CheckCurrent() != nil
	for _, p := range partners {
		info := PartnerInfo{Partner: p,
			Away: p.Kind == state.PartnerAccount && (unserved || s.partnerPresence.IsAway(p, devices))}
		if p.Kind == state.PartnerSite {
			info.Invited, info.Link = p.Dial == nil && p.KeyHash == nil, new(s.partnerLinks.State(p.ID))
		}
		s.addDevices(&info, devices)
		list = append(list, info)
	}
	return pageOf(list), cmp.Or(err, devicesErr)
}

func (s *partnerRoutes) addDevices(info *PartnerInfo, all []state.TAKDevice) {
	for _, d := range all {
		if d.Partner != info.ID {
			continue
		}
		info.Devices = append(info.Devices, d.Unit)
		memberships, _ := state.Find(s.record, (*state.View).MembershipsOf, d.Unit)
		for _, m := range memberships {
			info.Added = append(info.Added, m.Group)
		}
	}
	info.Added = slices.Compact(slices.Sorted(slices.Values(info.Added)))
}

// addPartner derives the secrets from the request's ID, so a repeated request gets the same ones.
func (s *partnerRoutes) addPartner(
	r *http.Request, id fusion.ID, q wire.PartnerRequest,
) (reply wire.PartnerReply, err error) {
	var raw [2 * sha256.Size]byte
	if _, err := io.ReadFull(s.secret.Rand(id, "partner of "+actorOf(r).User.Name), raw[:]); err != nil {
		return reply, fmt.Errorf("make a partner's secret: %w", err)
	}
	secret := partnerPrefix + base64.RawURLEncoding.EncodeToString(raw[:sha256.Size])
	hash := sha256.Sum256([]byte(secret))
	p := state.Partner{Name: strings.TrimSpace(q.Name), Kind: q.Kind, Salt: raw[sha256.Size:], Hash: hash[:]}
	switch {
	case q.Invitation != "":
		var i partnerlink.Invitation
		i, err = partnerlink.ParseInvitation(q.Invitation)
		p.Hash, p.Dial = nil, &state.PartnerDial{Addresses: i.Addresses, Pin: i.Pin, Secret: i.Secret, Key: secret}
	case q.Kind == state.PartnerSite:
		i := partnerlink.Invitation{Addresses: q.Addresses, Pin: s.partnerLinks.Pin(), Secret: secret}
		if len(i.Addresses) == 0 {
			i.Addresses = s.linkAddresses(r)
		}
		if reply.Invitation, reply.Addresses = i.String(), i.Addresses; i.Check() != nil {
			err = bad("bad_partner_address", "give 1 to %d addresses as host:port", partnerlink.MaxAddresses)
		}
	default:
		reply.Secret = secret
	}
	if err == nil {
		err = s.commit.Propose(r.Context(), actorOf(r), id, command.PartnerAdd, p)
	}
	if err != nil {
		return wire.PartnerReply{}, err
	}
	reply.Partner, err = getObject(s, (*state.View).Partner, id)
	return reply, err
}

// linkAddresses lists the address that the caller uses, and those of all nodes, since any may lead.
func (s *partnerRoutes) linkAddresses(r *http.Request) []string {
	list := []string{r.Host}
	for _, n := range s.nodes.list() {
		if address := strings.TrimPrefix(n.URL, "https://"); !slices.Contains(list, address) {
			list = append(list, address)
		}
	}
	return list[:min(len(list), partnerlink.MaxAddresses)]
}

func (s *partnerRoutes) listPartnerPlaces(*http.Request) (page[partnerlink.PartnerPlaces], error) {
	return pageOf(s.partnerLinks.Places()), nil
}

// listScreensPartners leaves out groups and flash messages, to which a screen's link gives no right.
func (s *partnerRoutes) listScreensPartners(*http.Request) (page[partnerlink.PartnerPlaces], error) {
	list := s.partnerLinks.Places()
	for i := range list {
		list[i].Flashes, list[i].Groups, list[i].Alerts = nil, nil, slices.Clone(list[i].Alerts)
		for j := range list[i].Alerts {
			list[i].Alerts[j].Text = ""
		}
	}
	return pageOf(list), nil
}

// approveDisclosure needs the right to export, which a locked or unattended desk has lost.
func (s *partnerRoutes) approveDisclosure(r *http.Request, id fusion.ID, q noteBody) (state.Disclosure, error) {
	if err := actorOf(r).Need(identity.Export); err != nil {
		return state.Disclosure{}, err
	}
	approval := state.DisclosureApproval{ID: id, Note: q.Note}
	return changeAndGet(s, r, command.DisclosureApprove, approval, (*state.View).Disclosure, id)
}
