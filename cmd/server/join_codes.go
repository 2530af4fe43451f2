package server

import (
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/guantong-net/guantong/cluster/member"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// joinCodes makes the console's codes, and tells a fresh server what its code is for. It implements api.JoinCodes.
type joinCodes struct {
	*core
	enrolment *siteEnrolment
}

// Make implements api.JoinCodes.
func (s joinCodes) Make(township bool, random io.Reader) (hash []byte, code string, _ error) {
	port := s.enrolment.nodes.port
	if port == nil {
		return nil, "", fusion.E(fusion.Conflict, "no_node_port", "%v", errNoPort)
	}
	t, err := member.NewToken(s.cfg.Site.Number, s.data.Authority.Root(), random)
	return t.Hash(), member.Code{Token: t, Township: township, Address: port.announce}.String(), err
}

// File implements api.JoinCodes.
func (s joinCodes) File(code string, x state.SiteInvitation, people []state.BookEntry) (string, error) {
	card, err := s.enrolment.ownCard()
	if err != nil {
		return "", err
	}
	return member.Carried{Code: code, Card: card, Expires: x.Expires,
		Founding: member.Founding{Site: x.Site, Township: *x.Township, People: people}}.Write()
}

// ReadReply implements api.JoinCodes.
func (joinCodes) ReadReply(text string) (state.SiteEnrolling, error) { return member.ReadReply(text) }

func (s joinCodes) founding(hash []byte) (f member.Founding, _ error) {
	if _, err := s.awaitKnown(func(v *state.View) (bool, error) { return v.InvitationKnown(hash) }); err != nil {
		return f, err
	}
	x, _ := state.Find(s.node, (*state.View).SiteInvitation, hash)
	if err := x.Refusal(state.MillisOf(time.Now())); err != nil {
		return f, err
	}
	if x.Township == nil {
		return f, member.ErrBadCode
	}
	people, err := state.Look(s.node, func(v *state.View) ([]state.BookEntry, error) { return v.PeopleOf(*x.Township) })
	return member.Founding{Site: x.Site, Township: *x.Township, People: people}, err
}

// nodeSettings also gives the first name that no node has, so a replacement gets that of the removed node.
func (s joinCodes) nodeSettings(hash []byte) (settings []byte, name string, _ error) {
	if _, err := s.awaitKnown(func(v *state.View) (bool, error) { return v.TokenKnown(hash) }); err != nil {
		return nil, "", err
	}
	t, _ := state.Find(s.node, (*state.View).JoinToken, hash)
	if err := t.Refusal(state.MillisOf(time.Now())); err != nil {
		return nil, "", err
	}
	nodes, err := state.Look(s.node, (*state.View).Nodes)
	if err != nil {
		return nil, "", err
	}
	hasName := func(n state.Node) bool { return n.ID == name && n.Role != state.NodeRemoved }
	for i := 1; name == "" || name == s.cfg.Node || slices.ContainsFunc(nodes, hasName); i++ {
		name = fmt.Sprint("node-", i)
	}
	settings, err = s.cfg.Shared().Encode()
	return settings, name, err
}
