package server

import (
	"context"
	"crypto/ed25519"
	"path/filepath"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/transports/courier"
)

func (s *siteLinks) stick() courier.Stick {
	return courier.Stick{Relay: s.relay, Record: s.node}
}

// courier returns this site's reader and writer of courier files.
func (s *siteLinks) courier() courier.Party {
	p := s.stick().Party(s.cfg.Site.Number, s.data.Authority, func(from fusion.Site) (ed25519.PublicKey, error) {
		peer, ok := s.enrolled(from)
		if !ok {
			return nil, fusion.E(fusion.NotAllowed, "site_unknown",
				"the file is of site %d, which is not enrolled here, or was cut out", from)
		}
		return peer.Key, nil
	})
	p.Dated = s.clock.board.HearFile
	return p
}

// enrolled returns another site. It reports false if the site isn't enrolled here or was cut out.
func (s *siteLinks) enrolled(n fusion.Site) (state.Peer, bool) {
	peer, ok := state.Find(s.node, (*state.View).Peer, n)
	return peer, ok && peer.Cut == 0
}

func (s *siteLinks) auditCourier(ctx context.Context, action, path, result, detail string) {
	err := s.data.WriteAsOperator(ctx, command.AuditAdd,
		state.Audit{By: "operator", Action: action, Target: filepath.Base(path), Result: result, Detail: detail})
	if err != nil {
		s.log.ErrorContext(ctx, "a courier file was not audited", "error", err)
	}
}
