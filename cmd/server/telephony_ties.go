package server

import (
	"crypto/ecdh"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/fusion/switchboard/tie"
	"github.com/guantong-net/guantong/fusion/talk/intersite"
)

// openTies makes the lines to the other sites of the tree.
func (s *telephony) openTies() {
	s.ties = tie.New(tie.Config{Self: s.cfg.Site.Number, Network: tieNetwork{s.bridge}, Board: tieBoard{s},
		Member: s.tieMember, Name: s.people.directory.Name, Reformat: s.speech.voice.Reformat, NewID: newID})
}

// tieMember describes another member of the tree.
func (s *telephony) tieMember(site fusion.Site) (tie.Site, bool) {
	if !s.people.directory.Map().InTree(site) {
		return tie.Site{}, false
	}
	entry, _ := state.Find(s.node, (*state.View).TreeEntry, site)
	member := tie.Site{Name: entry.Name}
	own, err := s.data.Authority.BoxKey()
	theirs, theirErr := ecdh.X25519().NewPublicKey(entry.Box[:])
	if err == nil && theirErr == nil {
		member.Secret, _ = own.ECDH(theirs) // it fails for the empty key of an older release
	}
	return member, true
}

// tieNetwork implements tie.Network. The bridge is made later, and only for a site with a node port.
type tieNetwork struct{ bridge func() *intersite.Bridge }

func (n tieNetwork) Reaches(s fusion.Site) bool    { return n.bridge() != nil && n.bridge().Reaches(s) }
func (n tieNetwork) Route(r intersite.Routed) bool { return n.bridge() != nil && n.bridge().Route(r) }

// tieBoard implements tie.Board. The switchboard is made after its lines.
type tieBoard struct{ telephony *telephony }

func (b tieBoard) Incoming(l switchboard.Line, digits string) {
	b.telephony.switchboard.Incoming(l, digits)
}
func (b tieBoard) Answered(l switchboard.Line, early bool) {
	b.telephony.switchboard.Answered(l, early)
}
func (b tieBoard) Ended(l switchboard.Line, c switchboard.Cause) { b.telephony.switchboard.Ended(l, c) }

func (b tieBoard) SetAway(l switchboard.Line, why switchboard.Away) {
	b.telephony.switchboard.SetAway(l, why)
}
