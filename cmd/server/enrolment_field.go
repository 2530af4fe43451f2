package server

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	"github.com/guantong-net/guantong/clients/network"
	"github.com/guantong-net/guantong/cmd/internal/cmdline"
	"github.com/guantong-net/guantong/cmd/internal/datadir"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/nodes/pki"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// answerField carries out an operator's command for field terminals at the server.
func (s *siteEnrolment) answerField(ctx context.Context, words []string) (string, error) {
	if s.nodes.port == nil {
		return "", errNoPort
	}
	switch {
	case len(words) >= 2 && words[0] == "enrol":
		return s.enrolTerminal(ctx, words[1], words[2:])
	case len(words) == 2 && words[0] == "cut":
		unit, err := fusion.ParseNumber(words[1], s.cfg.Site.Number)
		if err != nil {
			return "", err
		}
		return s.cutTerminal(ctx, unit)
	case len(words) == 1 && words[0] == "list":
		return s.listTerminals()
	}
	return "", fmt.Errorf("field %q: %w", words, cmdline.ErrUsage)
}

// enrolTerminal makes the credential of a unit's terminal. An earlier credential becomes invalid, and queued
// ops go to the new terminal. If addresses are given, they replace those of this site's nodes.
func (s *siteEnrolment) enrolTerminal(ctx context.Context, number string, addresses []string) (string, error) {
	n, err := fusion.ParseNumber(number, s.cfg.Site.Number)
	if err != nil {
		return "", err
	}
	unit, found := state.Find(s.node, (*state.View).Unit, n)
	if !found {
		return "", fmt.Errorf("no unit %s", n)
	}
	home, key, err := s.card() // this site's name, public keys and addresses
	if err != nil {
		return "", err
	}
	if len(addresses) > 0 {
		home.Addresses = addresses
	}
	var credential pki.Credential
	err = changePeer(s.node, n.Terminal(), func(old state.Peer) (err error) {
		// A terminal is enrolled like another site, and each enrolment is a new incarnation of it.
		enrolment := uint32(datadir.IncarnationCount(old.Incarnation)) + 1
		var card pki.Card
		if credential, card, err = pki.NewCredential(n, unit.Name, enrolment, home, key, time.Now()); err != nil {
			return err
		}
		if !state.Upgraded(s.node) { // the site may still go back
			credential.Format = pki.ClearCredentialFormat
		}
		return s.data.WriteAsOperator(ctx, command.PeerSet, state.Peer{Site: card.Site, Name: card.Name, CA: card.CA,
			Key: card.Key, Box: card.Box, Revision: old.Revision, Store: old.Store, ReadsRecords: credential.ReadsRecords()})
	})
	if err != nil {
		return "", err
	}
	data, err := json.Marshal(credential)
	return string(data), err
}

func (s *siteEnrolment) listTerminals() (string, error) {
	list, err := s.links.relay.Status()
	var out strings.Builder
	for _, peer := range list {
		if !peer.Site.Terminal() {
			continue
		}
		status := "out of reach"
		switch {
		case peer.Cut != 0:
			status = "cut out"
		case len(peer.Links) > 0 && peer.Links[0].Ready:
			status = peer.Links[0].Bearer
		}
		if home := peer.Site.Home(); home != s.cfg.Site.Number {
			status += fmt.Sprintf(" (a guest from site %d)", home)
		}
		fmt.Fprintf(&out, "terminal %s %s: %s, %d wait (%d octets), %d acknowledged, %d taken",
			peer.Site.Unit(), peer.Name, status, peer.Waiting, peer.Octets, peer.Acked, peer.Taken)
		if f, found := state.Find(s.node, (*state.View).Fix, peer.Site.Unit()); found {
			fmt.Fprintf(&out, ", at %.5f %.5f since %s", f.Lat, f.Lon,
				network.LocalTime(f.At))
		}
		out.WriteByte('\n')
	}
	if out.Len() == 0 {
		out.WriteString("no terminal is enrolled\n")
	}
	return strings.TrimSuffix(out.String(), "\n"), err
}

// cutTerminal revokes a terminal's keys, and disables its log-ins. A person's stay, since they are used elsewhere too.
func (s *siteEnrolment) cutTerminal(ctx context.Context, n fusion.Number) (string, error) {
	if err := s.data.WriteAsOperator(ctx, command.PeerCut, state.PeerKey{Site: n.Terminal()}); err != nil {
		return "", err
	}
	lines := []string{fmt.Sprintf("terminal %s is cut out: its messages are refused, and nothing is kept for it", n)}
	unit, _ := state.Find(s.node, (*state.View).Unit, n)
	users, _ := state.Find(s.node, (*state.View).UsersOf, n)
	for _, u := range users {
		if u.Disabled {
			continue
		}
		u.Disabled = true
		if unit.Kind == state.TerminalUnit &&
			s.data.WriteAsOperator(ctx, command.UserSet, state.UserChange{User: u}) == nil {
			lines = append(lines, fmt.Sprintf("its log-in is disabled; for a new terminal run guantong user reset %s", u.Name))
			continue
		}
		lines = append(lines, fmt.Sprintf("WARNING: it can still hear and talk if it has the log-in %q: "+
			"give that user a new password, or disable it", u.Name))
	}
	return strings.Join(lines, "\n"), nil
}
