package server

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"slices"
	"time"

	"github.com/guantong-net/guantong/cluster/member"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/nodes/pki"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// linkWith makes an extra link with the member of our tree at an address. Nobody has to be at that site.
func (s *siteEnrolment) linkWith(ctx context.Context, address string) (string, error) {
	address = input.Compact(address)
	if _, _, err := net.SplitHostPort(address); err != nil {
		return "", fmt.Errorf("site link takes HOST:PORT of the other site's node port, usually 7400: %w", err)
	}
	theirs, err := s.exchangeCards(ctx, address)
	if err != nil {
		return "", err
	}
	if err := s.keepReached(ctx, theirs, address, true); err != nil {
		return "", err
	}
	return fmt.Sprintf("site %d %s and this one have enrolled each other; \"site list\" shows when the link is up",
		theirs.Site, theirs.Name), nil
}

// exchangeCards has the member of our tree at an address enrol this site, and returns its card.
func (s *siteEnrolment) exchangeCards(ctx context.Context, address string) (pki.Card, error) {
	card, key, err := s.card()
	if err != nil {
		return pki.Card{}, err
	}
	ours, err := card.Write(key)
	if err != nil {
		return pki.Card{}, err
	}
	return member.Link(ctx, address, ours, key, s.treeMember, time.Now())
}

func (s *siteEnrolment) treeMember(site fusion.Site) tree.Identity {
	id, _ := state.Find(s.node, (*state.View).TreeMember, site)
	return id
}

// admitMember enrols a site that has run "site link", or was found nearby, or a member's terminal. It doesn't
// change an administrator's enrolment.
func (s *siteEnrolment) admitMember(ctx context.Context, card pki.Card, from string) error {
	return changePeer(s.node, card.Site, func(old state.Peer) error {
		if old.CA != nil && !old.Uninvited && !card.Site.Terminal() {
			return nil
		}
		p := s.peerOf(card, old)
		p.Uninvited, p.Addresses = true, nil // it dials us, from wherever it is
		return s.node.WriteAs(ctx, command.PeerSet, fusion.ID{}, "system", from, p)
	})
}

// joinTree enrols this site with the one that invited it, and takes that as its parent. The words are the invitation
// and, optionally, the code of our division.
func (s *siteEnrolment) joinTree(ctx context.Context, words []string) (string, error) {
	token, _, err := member.ParseSiteInvitation(words[0])
	if err != nil {
		return "", err
	}
	place, err := state.Look(s.node, (*state.View).Place)
	if len(words) > 1 {
		place.Code = words[1]
	}
	if err := cmp.Or(err, state.CheckCode(place.Code)); err != nil { // before the token is used up
		return "", err
	}
	place.Parent = token.Site
	enrolled, err := s.enrolAt(ctx, words[0], &place)
	if err != nil {
		return "", err
	}
	placed, err := s.placeSite(ctx, []string{cmp.Or(place.Code, "none"), "under", fmt.Sprint(token.Site)})
	if err != nil {
		return "", fmt.Errorf("site %d is enrolled as an extra link, but isn't our parent (see \"site place\"): %w",
			token.Site, err)
	}
	return enrolled + "\n" + placed, nil
}

// adoptSite lets an enrolled site be our child.
func (s *siteEnrolment) adoptSite(ctx context.Context, number string) (string, error) {
	n, err := siteNumber(number)
	if err := cmp.Or(err, s.checkDepth()); err != nil {
		return "", err
	}
	if err := s.data.WriteAsOperator(ctx, command.SiteAdopt, state.PeerKey{Site: n}); err != nil {
		return "", err
	}
	return fmt.Sprintf("site %d is below this one while it names this one as its parent", n), nil
}

// applicantLine is for a neighbour that names this site as its parent, and isn't adopted.
func (s *siteEnrolment) applicantLine(n fusion.Site) string {
	if applicants, _ := state.Look(s.node, (*state.View).Applicants); !slices.Contains(applicants, n) {
		return ""
	}
	return fmt.Sprintf("\n  it asks for a place below this site. If it belongs there, run: guantong site adopt %d", n)
}

// adoptionLine is for a site whose parent doesn't list it yet.
func (s *siteEnrolment) adoptionLine() string {
	place, _ := state.Look(s.node, (*state.View).Place)
	t, err := state.Look(s.node, (*state.View).Tree)
	self := s.cfg.Site.Number
	if err != nil || place.Parent == 0 || t.Parents.Get(self) == place.Parent {
		return ""
	}
	return fmt.Sprintf("\n  that holds once site %d agrees, by an invitation or by: guantong site adopt %d",
		place.Parent, self)
}

// cutSite cuts a site out, and says how far that holds.
func (s *siteEnrolment) cutSite(ctx context.Context, n fusion.Site) (string, error) {
	t, err := state.Look(s.node, (*state.View).Tree)
	if err != nil {
		return "", err
	}
	text := fmt.Sprintf("site %d is cut out: nothing of it is taken any more, and nothing is kept for it", n)
	if t.Within(n, s.cfg.Site.Number) {
		text += "\nEach site of the tree does the same as soon as it hears of it."
		if below := t.Subtree(n, t.Listed).Minus(tree.SetOf(n)); !below.Empty() {
			text += fmt.Sprintf("\nwarning: the sites below it are out of the tree until they join another parent: %v",
				below.List())
		}
	} else if parent := t.Parents.Get(n); parent != 0 {
		text += fmt.Sprintf("\nwarning: that holds only here. To cut it out everywhere, do so at its parent, site %d, "+
			"unless a new server has its number by now.", parent)
	}
	return text, s.data.WriteAsOperator(ctx, command.PeerCut, state.PeerKey{Site: n})
}

// checkDepth refuses an invitation at the lowest level, where a child would stay outside the tree.
func (s *siteEnrolment) checkDepth() error {
	t, err := state.Look(s.node, (*state.View).Tree)
	if err == nil && len(t.Above(s.cfg.Site.Number)) >= tree.MaxDepth {
		return fusion.E(fusion.Conflict, "bad_parent",
			"a tree has at most %d levels below its top; invite the site further up", tree.MaxDepth)
	}
	return err
}
