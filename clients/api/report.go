package api

import (
	"net/http"

	"github.com/guantong-net/guantong/clients/dutyroom"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/relay/compact/report"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// reportRoutes serves incident reports (信息报告). Rights are those of incidents, but every unit may report
// to its site and see what it has reported.
type reportRoutes struct {
	base
	reports      *dutyroom.Reports
	fieldReports *dutyroom.FieldReports
}

func (s *reportRoutes) subject() subject {
	return subject{
		routes: []route{
			{pattern: "GET /report-kinds", handler: answer(listReportKinds),
				summary: "The kinds of incident, with the fields of each one's form."},
			{pattern: "GET /report-rules", handler: answer(asActor0(s.reports.Rules)),
				summary: "The rules for reports: deadlines by level, who signs, and the wording of the print-out."},
			{pattern: "PUT /report-rules", handler: withBody(asRequest1(s, s.reports.SetRules)),
				right: identity.AdminObjects, limit: 32 << 10,
				summary: "Change the rules for reports. Running deadlines change with them."},
			{pattern: "GET /report-chains", handler: answer(s.listReportChains),
				summary: "The reports that are due or waiting, for each incident that is being reported."},
			{pattern: "GET /incidents/{id}/reports", handler: withID(asActor1(s.reports.OfIncident)),
				summary: "An incident's reports, the newest first, with its deadlines."},
			{pattern: "PUT /incidents/{id}/report-times",
				handler: withIDBody(asRequest2(s, s.reports.SetTimes)),
				right:   identity.TalkAnywhere, limit: 1 << 10,
				summary: "Schedule regular reports: at an interval in minutes, or at times of the day. An empty body " +
					"ends them."},
			{pattern: "POST /incidents/{id}/phoned", handler: s.noteOfChain(command.ReportPhone),
				right: identity.TalkAnywhere, limit: 1 << 10,
				summary: "Record who was told by telephone."},
			{pattern: "POST /incidents/{id}/waive", handler: s.noteOfChain(command.ReportWaive),
				right: identity.TalkAnywhere, limit: 1 << 10,
				summary: "Say why the incident needs no report. A higher level starts the deadline again."},
			{pattern: "POST /incidents/{id}/merge", handler: withIDBody(asRequest2(s, s.reports.Merge)),
				right: identity.TalkAnywhere, limit: 1 << 10,
				summary: "Close a duplicate incident, and move its reports to the other one. The reply is the other " +
					"one's chain."},
			{pattern: "POST /reports", handler: withBody(asRequest1(s, s.reports.Draft)),
				right: identity.TalkAnywhere, limit: reportBody,
				summary: "Begin a draft of this site's next report about an incident. Without an incident, it opens " +
					"one."},
			{pattern: "GET /reports/{id}", handler: withID(asActor1(s.reports.Get)),
				summary: "One report."},
			{pattern: "PUT /reports/{id}", handler: withIDBody(asRequest2(s, s.reports.Change)),
				right: identity.TalkAnywhere, limit: reportBody,
				summary: "Change a draft."},
			{pattern: "DELETE /reports/{id}", handler: s.byID(command.ReportDiscard), right: identity.TalkAnywhere,
				summary: "Discard a draft."},
			{pattern: "POST /reports/{id}/sign", handler: withIDBody(asRequest2(s, s.reports.Sign)),
				right: identity.TalkAnywhere, limit: 1 << 10,
				summary: "Sign a draft and send it to the site above. The rules may name the users who sign."},
			{pattern: "POST /reports/{id}/receipt", handler: withIDBody(asRequest2(s, s.reports.Receive)),
				right: identity.TalkAnywhere, limit: entryBody,
				summary: "Acknowledge an incoming report, or record who confirmed ours by telephone."},
			{pattern: "GET /field-reports", handler: answer(s.listFieldReports), query: "limit cursor",
				summary: "The reports that your unit has sent, the newest first."},
			{pattern: "POST /field-reports",
				handler: withBody(asRequest1(s, held2(s.fieldReports.Give))),
				limit:   reportBody,
				summary: "Send a report from your unit to the site."},
			{pattern: "POST /field-reports/{id}/photos",
				handler: withIDBody(asRequest2(s, held3(s.fieldReports.AddPhotos))),
				limit:   32 << 10,
				summary: "Add uploaded photos to one of your unit's reports."},
		},
		events: eventRules{
			"report":       seenIf((*visibility).SeesReport).deletionSeenBy((*dispatch.Actor).SeesAll),
			"report_chain": seenBy[state.ReportChain]((*dispatch.Actor).SeesAll).deletionSeenBy((*dispatch.Actor).SeesAll),
			"report_rules": seenBy[state.ReportRules](dutyroom.SeesReportRules),
		},
	}
}

// reportBody is the largest body with a report: four texts, which some clients write entirely as \uXXXX, and
// sixteen photos with their names.
const reportBody = 192 << 10

func listReportKinds(*http.Request) (page[report.Kind], error) { return pageOf(report.Kinds()), nil }

func (s *reportRoutes) listReportChains(r *http.Request) (page[state.ReportChain], error) {
	if err := actorOf(r).NeedSeesAll(); err != nil {
		return page[state.ReportChain]{}, err
	}
	chains, err := view(s, (*state.View).ReportChains)
	return pageOf(chains), err
}

func (s *reportRoutes) noteOfChain(t command.Type) handler {
	return withIDBody(func(r *http.Request, id fusion.ID, q wire.ReportNote) (state.ReportChain, error) {
		return changeAndGet(s, r, t, state.ReportNote{Incident: id, Text: q.Text}, (*state.View).ReportChain, id)
	})
}

func (s *reportRoutes) listFieldReports(r *http.Request) (page[state.Report], error) {
	q := query{r: r}
	limit, before := q.limit(), q.cursor()
	if q.err != nil {
		return page[state.Report]{}, q.err
	}
	found, err := view(s, func(v *state.View) ([]state.Report, error) {
		return v.ReportsFrom(actorOf(r).Unit.Number, before, limit)
	})
	out := pageOf(found)
	if len(found) == limit {
		out.Next = found[limit-1].ID.String()
	}
	return out, err
}
