package api

import (
	"github.com/guantong-net/guantong/clients/account"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
)

// An administrator who hands out a password, a code or a key could use it too. With security.separate_admins that
// takes a second person: the audit administrator approves, checks each hand-out afterwards, and can hand out nothing.

// approvalRoutes serves the approvals that an administrator needs from another.
type approvalRoutes struct {
	base
	approvals *account.Approvals
}

func (s *approvalRoutes) subject() subject {
	return subject{
		routes: []route{
			{pattern: "GET /approvals",
				handler: listOf(s, s.approvals.List, nil, nil),
				right:   identity.ReadAudit,
				summary: "The system and security administrators, and until when each may hand out access."},
			{pattern: "POST /approvals",
				handler: withBody(asRequest1(s, noReply2(s.approvals.Approve))),
				right:   identity.ReadAudit, limit: 1 << 10,
				summary: "Let another administrator hand out access for 30 minutes, or end that. It is needed with " +
					"`security.separate_admins`."},
			{pattern: "GET /approvals/handouts", handler: listOf(s, (*state.View).HandOuts, nil, nil),
				right:   identity.ReadAudit,
				summary: "The oldest 500 audit entries by which access was handed out, and which nobody has checked."},
			{pattern: "POST /approvals/handouts",
				handler: withBody(asRequest1(s, noReply2(s.approvals.CheckHandOuts))),
				right:   identity.ReadAudit,
				limit:   16 << 10, summary: "Say that up to 500 hand-outs have reached the right people."},
		},
	}
}
