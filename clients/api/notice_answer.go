package api

import (
	"net/http"

	"github.com/guantong-net/guantong/clients/dutyroom"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
)

// answerRoutes serves what recipients say beyond "received".
type answerRoutes struct {
	base
	evidence *dutyroom.Evidence
	answers  *dispatch.Answers
}

func (s *answerRoutes) subject() subject {
	return subject{routes: []route{
		{pattern: "GET /notices/{id}/answers", handler: withID(asActor1(s.evidence.AnswerSums)),
			summary: "The answers to all messages of a warning, added up in all and for each division."},
		{pattern: "POST /notices/{id}/answers", handler: withKeyAndID(s, s.giveAnswers), limit: 1 << 10,
			summary: "Answer your own notice. `moved` is your total so far, up to 99999. `help` raises an alert, " +
				"even if the rest is invalid."},
		{pattern: "POST /notices/{id}/recipients/{unit}/answers", handler: withKeyAndID(s, s.enterAnswers),
			right: identity.Warn, limit: 1 << 10,
			summary: "Enter or correct the answers of a person of this site. `help` raises an alert."},
	}}
}

func (s *answerRoutes) giveAnswers(
	r *http.Request, id, notice fusion.ID, q wire.AnswerRequest,
) (holdable[state.Answers], error) {
	x := dispatch.Answer{Notice: notice, Said: q.Statement, Means: state.ByPage, Age: q.Age, Alerted: q.Alerted}
	return mayBeHeld(s.answers.Give(r.Context(), actorOf(r), id, x))
}

func (s *answerRoutes) enterAnswers(
	r *http.Request, id, notice fusion.ID, q state.Statement,
) (holdable[state.Answers], error) {
	unit, err := pathNumber(r, "unit")
	if err != nil {
		return holdable[state.Answers]{}, err
	}
	return mayBeHeld(s.answers.Enter(r.Context(), actorOf(r), id, notice, unit, q))
}
