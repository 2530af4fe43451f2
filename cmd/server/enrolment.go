package server

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/cmd/internal/cmdline"
	"github.com/guantong-net/guantong/cmd/internal/devices"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/nodes/pki"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// siteEnrolment carries out operators' commands about other sites, field terminals and couriers, and enrols the sites that ask.
type siteEnrolment struct {
	*core
	nodes *siteNodes
	links *siteLinks
}

// answerSite carries out an operator's command about other sites.
func (s *siteEnrolment) answerSite(ctx context.Context, words []string) (string, error) {
	if len(words) >= 2 && words[0] == "place" { // a lone site needs its division too
		placed, err := s.placeSite(ctx, words[1:])
		return placed + s.adoptionLine(), err
	}
	if s.nodes.port == nil {
		return "", errNoPort
	}
	switch {
	case len(words) == 1 && words[0] == "card":
		return s.ownCard()
	case len(words) >= 2 && words[0] == "admit":
		return s.admitSite(ctx, words[1], words[2:])
	case len(words) == 2 && words[0] == "cut":
		n, err := siteNumber(words[1])
		if err != nil {
			return "", err
		}
		return s.cutSite(ctx, n)
	case (len(words) == 2 || len(words) == 3) && words[0] == "join":
		return s.joinTree(ctx, words[1:])
	case len(words) == 2 && words[0] == "adopt":
		return s.adoptSite(ctx, words[1])
	case len(words) == 2 && words[0] == "link":
		return s.linkWith(ctx, words[1])
	case len(words) == 3 && words[0] == "follow":
		return s.followIncarnation(ctx, words[1], words[2])
	case len(words) >= 2 && words[0] == "invite":
		return s.inviteSite(ctx, words[1:])
	case len(words) == 2 && words[0] == "enrol":
		return s.enrolAt(ctx, words[1], nil)
	case len(words) >= 2 && words[0] == "share":
		return s.shareGroup(ctx, words[1], words[2:])
	case len(words) == 1 && words[0] == "list":
		return s.listSites()
	case len(words) == 1 && words[0] == "tree":
		return s.printTree()
	}
	return "", fmt.Errorf("site %q: %w", words, cmdline.ErrUsage)
}

func siteNumber(text string) (fusion.Site, error) {
	n, err := strconv.ParseUint(text, 10, 16)
	if err != nil || n < 1 || n > uint64(fusion.MaxSite) {
		return 0, fmt.Errorf("%q is no number of a site", text)
	}
	return fusion.Site(n), nil
}

// ownCard returns the card by which another site enrols ours: our name, public keys and addresses, signed.
func (s *siteEnrolment) ownCard() (string, error) {
	card, key, err := s.card()
	if err != nil {
		return "", err
	}
	return card.Write(key)
}

// card describes this site, and returns the key that signs for it.
func (s *siteEnrolment) card() (pki.Card, ed25519.PrivateKey, error) {
	card, key, err := s.data.Card()
	if err != nil {
		return pki.Card{}, nil, err
	}
	place, _ := state.Look(s.node, (*state.View).Place)
	card.Code, card.Parent = place.Code, place.Parent
	isDialled := func(d devices.Spec) bool { return !d.LearnsPeers }
	card.Addresses = append(s.nodeAddresses(), s.links.equipment.present().Devices().Where(isDialled).Announced()...)
	return card, key, nil
}

// nodeAddresses lists where the site's nodes are reached, this one first.
func (s *siteEnrolment) nodeAddresses() []string {
	addresses := []string{s.nodes.port.announce}
	nodes, _ := state.Look(s.node, (*state.View).Nodes)
	for _, n := range nodes {
		if n.Role != state.NodeRemoved && n.Address != "" && !slices.Contains(addresses, n.Address) {
			addresses = append(addresses, n.Address)
		}
	}
	return addresses
}

// admitSite enrols another site by its card. Given addresses replace those on the card. With "wait" we don't
// dial, but wait for the site's call. "via=3,4" names sites that forward to it.
func (s *siteEnrolment) admitSite(ctx context.Context, text string, options []string) (string, error) {
	card, err := pki.ReadCard(text)
	if err != nil {
		return "", err
	}
	wait := false
	var addresses []string
	var forwarders []fusion.Site
	for _, word := range options {
		via, isVia := strings.CutPrefix(word, "via=")
		switch {
		case isVia:
			for v := range strings.SplitSeq(via, ",") {
				n, err := siteNumber(v)
				if err != nil {
					return "", err
				}
				forwarders = append(forwarders, n)
			}
		case word == "wait":
			wait = true
		default:
			addresses = append(addresses, word)
		}
	}
	if len(addresses) == 0 && !wait {
		addresses = card.Addresses
	}
	err = changePeer(s.node, card.Site, func(old state.Peer) error {
		p := s.peerOf(card, old)
		p.Addresses, p.Via = addresses, forwarders
		return s.data.WriteAsOperator(ctx, command.PeerSet, p)
	})
	if err != nil {
		return "", err
	}
	enrolled := fmt.Sprintf("site %d %s is enrolled; compare by telephone: %s", card.Site, card.Name, card.Fingerprint())
	return enrolled + s.applicantLine(card.Site), nil
}

// placeSite records the code of this site's division, or "none", and the site above it.
func (s *siteEnrolment) placeSite(ctx context.Context, words []string) (string, error) {
	p := state.SitePlace{Code: words[0]}
	if p.Code == "none" {
		p.Code = ""
	}
	if len(words) > 1 {
		n, err := siteNumber(words[len(words)-1])
		if err != nil || len(words) != 3 || words[1] != "under" {
			return "", errors.Join(fmt.Errorf("site place %q: %w", words, cmdline.ErrUsage), err)
		}
		p.Parent = n
	}
	if err := s.data.WriteAsOperator(ctx, command.SitePlaceSet, p); err != nil {
		return "", err
	}
	if p.Parent == 0 {
		return fmt.Sprintf("this site is at %s, with no site above it", cmp.Or(p.Code, "no division")), nil
	}
	return fmt.Sprintf("this site is at %s, under site %d", cmp.Or(p.Code, "no division"), p.Parent), nil
}
