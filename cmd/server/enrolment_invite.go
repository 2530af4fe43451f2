package server

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/guantong-net/guantong/cluster/member"
	"github.com/guantong-net/guantong/cmd/internal/cmdline"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/nodes/pki"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// invitationLifetime is how long an invitation is valid by default.
const invitationLifetime = 24 * time.Hour

// maxPeerAddresses is how many addresses are kept for another site.
const maxPeerAddresses = 8

// inviteSite makes a token that enrols one other site once. The words are the site's number and, optionally,
// how long the token is valid, and that the site may not join below us: "7 2h neighbour".
func (s *siteEnrolment) inviteSite(ctx context.Context, words []string) (string, error) {
	site, err := siteNumber(words[0])
	asNeighbour := words[len(words)-1] == "neighbour"
	if asNeighbour {
		words = words[:len(words)-1]
	} else if err == nil {
		err = s.checkDepth()
	}
	if err != nil {
		return "", err
	}
	lifetime := invitationLifetime
	if len(words) > 1 {
		if lifetime, err = time.ParseDuration(words[1]); err != nil || len(words) > 2 || lifetime < time.Second {
			return "", errors.Join(fmt.Errorf("site invite %q: %w", words, cmdline.ErrUsage), err)
		}
	}
	t, err := member.NewToken(s.cfg.Site.Number, s.data.Authority.Root(), rand.Reader)
	if err != nil {
		return "", err
	}
	expires := time.Now().Add(lifetime)
	x := state.SiteInvitation{Hash: t.Hash(), Site: site, Expires: state.MillisOf(expires), AsNeighbour: asNeighbour}
	if err := s.data.WriteAsOperator(ctx, command.SiteInvite, x); err != nil {
		return "", err
	}
	return t.Invitation() + "@" + s.nodes.port.announce, nil
}

// enrolAt enrols this site at the site that issued the token, and that site here. The two exchange their
// cards, which hold a site's name, public keys and addresses.
// If place isn't nil, our card names that place instead of our present one.
func (s *siteEnrolment) enrolAt(ctx context.Context, invitation string, place *state.SitePlace) (string, error) {
	token, address, err := member.ParseSiteInvitation(invitation)
	if err != nil {
		return "", err
	}
	if token.Site == s.cfg.Site.Number {
		return "", errors.New("the invitation is of this very site; it is for another one. " +
			`If two sites have the same number, stop one and run "guantong setup" there`)
	}
	ourCard, key, err := s.card()
	if err != nil {
		return "", err
	}
	if place != nil {
		ourCard.Code, ourCard.Parent = place.Code, place.Parent
	}
	encodedCard, err := ourCard.Write(key)
	if err != nil {
		return "", err
	}
	theirCard, err := member.Enrol(ctx, token, address, encodedCard, time.Now)
	if err != nil {
		return "", err
	}
	if err := s.keepReached(ctx, theirCard, address, false); err != nil {
		return "", err
	}
	return fmt.Sprintf("site %d %s and this one have enrolled each other\n  its fingerprint  %s\n  ours             %s",
		theirCard.Site, theirCard.Name, theirCard.Fingerprint(), ourCard.Fingerprint()), nil
}

// keepReached enrols a site that has just enrolled this one, with the address at which it was reached.
func (s *siteEnrolment) keepReached(ctx context.Context, card pki.Card, address string, uninvited bool) error {
	err := changePeer(s.node, card.Site, func(old state.Peer) error {
		p := s.peerOf(card, old)
		p.Uninvited = uninvited
		if !slices.Contains(p.Addresses, address) {
			p.Addresses = append([]string{address}, p.Addresses[:min(len(p.Addresses), maxPeerAddresses-1)]...)
		}
		return s.data.WriteAsOperator(ctx, command.PeerSet, p)
	})
	if err != nil {
		return fmt.Errorf("site %d has enrolled this one, but is not enrolled here: %w", card.Site, err)
	}
	return nil
}

// serveEnrolments enrols other sites that present an invitation, or are members of our tree, and their terminals.
func (s *siteEnrolment) serveEnrolments(ctx context.Context) error {
	e := &member.Enroller{
		Self: s.cfg.Site.Number, Card: s.ownCard, Now: time.Now, Log: s.log, Member: s.treeMember, Admit: s.admitMember,
		Hear: s.links.relay.HearRefused, Found: joinCodes{s.core, s}.founding,
		Guest: func(terminal fusion.Site) tree.Identity {
			id, _ := state.Find(s.node, (*state.View).Guest, terminal)
			return id
		},
		Rolls: func() ([]tree.Statement, error) { return state.Look(s.node, (*state.View).RollsAbove) },
		Known: func(hash []byte) (bool, error) {
			return s.awaitKnown(func(v *state.View) (bool, error) { return v.InvitationKnown(hash) })
		},
		Use: func(ctx context.Context, x state.SiteEnrolling, from string) error {
			return s.node.WriteAs(ctx, command.SiteEnrol, fusion.ID{}, "system", from, x)
		},
		Note: func(ctx context.Context, site fusion.Site, from, reason string) {
			s.auditRefusal(ctx, state.Audit{
				By: "system", Action: "peer.enrol", Target: strconv.Itoa(int(site)), Result: reason, From: from,
			})
		},
	}
	return e.Serve(ctx, s.nodes.port.enrol)
}
