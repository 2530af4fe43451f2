package server

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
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
	if s.enrolment.nodes.port == nil {
		return nil, "", fusion.E(fusion.Conflict, "no_node_port", "%v", errNoPort)
	}
	const maxAddresses = 3 // people may have to type the code
	addresses := s.enrolment.nodeAddresses()
	t, err := member.NewToken(s.cfg.Site.Number, s.data.Authority.Root(), random)
	address := strings.Join(addresses[:min(len(addresses), maxAddresses)], ",")
	return t.Hash(), member.Code{Token: t, Township: township, Address: address}.String(), err
}

// File implements api.JoinCodes.
func (s joinCodes) File(code string, x state.SiteInvitation) (string, error) {
	card, err1 := s.enrolment.ownCard()
	f, err2 := s.foundingOf(x)
	if err := cmp.Or(err1, err2); err != nil {
		return "", err
	}
	return member.Carried{Code: code, Card: card, Expires: x.Expires, Founding: f}.Write()
}

func (s joinCodes) foundingOf(x state.SiteInvitation) (member.Founding, error) {
	return state.Look(s.node, func(v *state.View) (member.Founding, error) {
		people, err1 := v.PeopleOf(*x.Township)
		former, last, err2 := v.NumbersOf(x.Site)
		f := member.Founding{Site: x.Site, Township: *x.Township, People: people, LastNumber: last, Former: former}
		return f, cmp.Or(err1, err2)
	})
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
	return s.foundingOf(x)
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
