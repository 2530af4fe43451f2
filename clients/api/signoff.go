package api

import (
	"net/http"

	"github.com/guantong-net/guantong/clients/dutyroom"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// signoffRoutes serves the second person's sign-off (签发). Signers need no right, since a phone has none.
type signoffRoutes struct {
	base
	signoffSheets *dutyroom.SignoffSheets
}

func (s *signoffRoutes) subject() subject {
	return subject{
		routes: []route{
			{pattern: "GET /signoffs", handler: answer(asActor0(s.signoffSheets.List)),
				summary: "The warnings and response levels that wait for a sign-off, or were rejected. The request " +
					"that made one was answered with 409 and `signoff_waits`."},
			{pattern: "POST /signoffs/{id}/sign", handler: s.decideSignoff(command.SignoffSign), limit: 4 << 10,
				summary: "Sign a request off, as one of its signers. It takes effect at once."},
			{pattern: "POST /signoffs/{id}/reject", handler: s.decideSignoff(command.SignoffReject), limit: 4 << 10,
				summary: "Reject a request, as one of its signers."},
			{pattern: "POST /signoffs/{id}/override", handler: s.decideSignoff(command.SignoffOverride),
				right: identity.Warn, limit: 4 << 10,
				summary: "Go ahead with a request that no signer has answered in time. That is recorded."},
			{pattern: "POST /signoffs/{id}/withdraw", handler: s.decideSignoff(command.SignoffWithdraw),
				right: identity.Warn, limit: 4 << 10,
				summary: "Withdraw a waiting request, or close a rejected one."},
		},
		events: eventRules{"signoff": seenIf((*visibility).SeesSignoff)},
	}
}

func (s *signoffRoutes) decideSignoff(t command.Type) handler {
	return withIDBody(func(r *http.Request, id fusion.ID, q noteBody) (empty, error) {
		if c := actorOf(r); c.Restraint != nil && !c.May(identity.Warn) {
			return empty{}, c.Restraint
		}
		return s.do(r, t, state.SignoffDecision{ID: id, Note: q.Note})
	})
}
