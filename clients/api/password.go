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

func (s *loginRoutes) changePassword(r *http.Request, request fusion.ID, q changeBody) (empty, error) {
	return empty{}, s.credentials.ChangePassword(r.Context(), actorOf(r), request, callerOf(r).session, q.Old,
		q.New)
}

func (s *loginRoutes) beginTOTPByBody(r *http.Request, request fusion.ID, q passwordBody) (account.TOTPReply, error) {
	return s.credentials.BeginTOTP(r.Context(), actorOf(r), request, q.Password)
}

func (s *loginRoutes) confirmTOTPByBody(r *http.Request, request fusion.ID, q codeBody) (empty, error) {
	return empty{}, s.credentials.ConfirmTOTP(r.Context(), actorOf(r), request, q.Code)
}

func (s *loginRoutes) endTOTPByBody(r *http.Request, request fusion.ID, q passwordBody) (empty, error) {
	return empty{}, s.credentials.EndTOTP(r.Context(), actorOf(r), request, q.Password)
}
