package api

import (
	"net/http"

	"github.com/guantong-net/guantong/clients/dutyroom"
	"github.com/guantong-net/guantong/clients/partnerlink"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/partner"
	"github.com/guantong-net/guantong/fusion/state"
)

// partnerSideRoutes serves all that a partner can reach. Its secret is no session, so every other route refuses it.
type partnerSideRoutes struct {
	partnerGate     *partner.Gate
	partnerPresence *dutyroom.PartnerPresence
	partnerLinks    *partnerlink.Links
}

func (s *partnerSideRoutes) subject() subject {
	return subject{
		routes: []route{
			{pattern: "GET /partner/picture", handler: answer(s.getPartnerPicture), guard: partnerSecret,
				summary: "All that is disclosed to a partner's account. The bearer token is the account's secret."},
			{pattern: "POST /partner/messages", handler: withBody(s.postPartnerText), guard: partnerSecret,
				limit: 16 << 10, summary: "As a partner's account, write in a disclosed group that has `write`, " +
					"or without a group to the duty room."},
			{pattern: "GET /partner/link", guard: partnerSecret, timeout: noTimeout,
				handler: stream(raw{status: http.StatusSwitchingProtocols}, s.acceptPartnerLink),
				summary: "The WebSocket by which a partner's site connects."},
		},
	}
}

const (
	partnerPrefix = "gtp_"
	// partnerRate and partnerBurst limit the requests of one partner at a node. Each of its pages asks once a second.
	partnerRate, partnerBurst = 10, 40
)

type partnerKey struct{}

func partnerOf(r *http.Request) state.Partner { return r.Context().Value(partnerKey{}).(state.Partner) }

// accountSight refuses a site's secret, which counts only together with the key that its link shows.
func (s *partnerSideRoutes) accountSight(r *http.Request) (partner.Sight, error) {
	p := partnerOf(r)
	if p.Kind != state.PartnerAccount {
		return partner.Sight{}, s.partnerGate.Refuse(p.ID, partner.ErrNotDisclosed)
	}
	return s.partnerGate.See(p.ID)
}

func (s *partnerSideRoutes) getPartnerPicture(r *http.Request) (partner.Picture, error) {
	sight, err := s.accountSight(r)
	if err == nil {
		s.partnerPresence.NoteLooking(sight.Partner.ID)
	}
	return sight.Picture, err
}

func (s *partnerSideRoutes) postPartnerText(r *http.Request, t partner.Text) (empty, error) {
	sight, err := s.accountSight(r)
	if err != nil {
		return empty{}, err
	}
	// The record's own refusals name our numbers.
	if err := s.partnerGate.Refuse(sight.Partner.ID, s.partnerGate.Post(r.Context(), sight, t)); err != nil {
		return empty{}, fusion.E(fusion.FaultOf(err), fusion.ReasonOf(err), "the message was not accepted")
	}
	return empty{}, nil
}

func (s *partnerSideRoutes) acceptPartnerLink(w http.ResponseWriter, r *http.Request) error {
	p := partnerOf(r)
	return s.partnerGate.Refuse(p.ID, s.partnerLinks.Accept(w, r, p))
}
