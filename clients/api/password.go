package api

import (
	"net/http"

	"github.com/guantong-net/guantong/clients/account"
	"github.com/guantong-net/guantong/fusion"
)

type changeBody struct {
	Old string `json:"old"` // the present password
	New string `json:"new"` // the new password
}

type passwordBody struct {
	Password string `json:"password"` // the user's password
}

type codeBody struct {
	Code string `json:"code"` // a one-time code (TOTP)
}

func (s *Server) changePassword(r *http.Request, request fusion.ID, q changeBody) (empty, error) {
	return empty{}, s.domain.credentials.ChangePassword(r.Context(), actorOf(r), request, callerOf(r).session, q.Old,
		q.New)
}

func (s *Server) beginTOTPByBody(r *http.Request, request fusion.ID, q passwordBody) (account.TOTPReply, error) {
	return s.domain.credentials.BeginTOTP(r.Context(), actorOf(r), request, q.Password)
}

func (s *Server) confirmTOTPByBody(r *http.Request, request fusion.ID, q codeBody) (empty, error) {
	return empty{}, s.domain.credentials.ConfirmTOTP(r.Context(), actorOf(r), request, q.Code)
}

func (s *Server) endTOTPByBody(r *http.Request, request fusion.ID, q passwordBody) (empty, error) {
	return empty{}, s.domain.credentials.EndTOTP(r.Context(), actorOf(r), request, q.Password)
}
