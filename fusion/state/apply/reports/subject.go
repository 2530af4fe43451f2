package reports

import (
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// Subject declares incident reports. Retention deletes them with their incidents.
func Subject() apply.Subject {
	return apply.Subject{
		Commands: apply.Commands{
			command.ReportDraft: apply.OnCommand[state.ReportDrafting]{
				Run: draftReport, Audit: "report.draft",
				Files: func(x state.ReportDrafting) []string { return apply.HashesOf(x.Form.Photos) },
				Class: apply.Holdable,
			},
			command.ReportDiscard: apply.OnCommand[state.IDKey]{
				Run: discardReport, Audit: "report.discard", Class: apply.Holdable,
			},
			command.ReportSign: apply.OnCommand[state.ReportSigning]{
				Run: signReport, Audit: "report.sign", Class: apply.Holdable,
			},
			command.ReportGive: apply.OnCommand[state.FieldReport]{
				Run: takeFieldReport, Class: apply.Holdable,
				Reserve: apply.ShareIf(func(x state.FieldReport) bool { return apply.CallsForHelp(x.Form) }),
				Files:   func(x state.FieldReport) []string { return apply.HashesOf(x.Form.Photos) },
			},
			command.ReportAttach: apply.OnCommand[state.ReportPhotos]{
				Run: addReportPhotos, Class: apply.Holdable,
				Files: func(x state.ReportPhotos) []string { return apply.HashesOf(x.Photos) },
			},
			command.ReportReceive: apply.OnCommand[state.ReportReceiving]{
				Run: receiveReport, Audit: "report.receive", Reserve: apply.UseReserveShare,
				Class: apply.Holdable,
			},
			command.ReportPhone: apply.OnCommand[state.ReportNote]{
				Run: notePhonedReport, Audit: "report.phone", Class: apply.Holdable,
			},
			command.ReportWaive: apply.OnCommand[state.ReportNote]{
				Run: waiveReport, Audit: "report.waive", Class: apply.Holdable,
			},
			command.ReportMerge: apply.OnCommand[state.ReportMerging]{Run: mergeReports, Audit: "report.merge"},
			command.ReportTimes: apply.OnCommand[state.ReportTiming]{
				Run: SetReportTimes, Audit: "report.times", Class: apply.Holdable,
			},
			command.ReportRules: apply.OnCommand[state.ReportRules]{Run: setReportRules, Audit: "report.rules"},
			command.ReportClock: apply.OnCommand[state.ClockJump]{Run: jumpClock, Audit: "report.clock"},
		},
		Events: apply.Events{
			"report":       apply.EventOf[state.Report],
			"report_chain": apply.EventOf[state.ReportChain],
			"report_rules": apply.EventOf[state.ReportRules],
		},
		Ops: apply.Ops{
			op.ReportBriefed: apply.OnOp[state.BriefOp]{
				Thin: op.Words, FromSite: takeBrief, Brings: apply.RefByID(state.ReportRef),
			},
			op.ReportSent: apply.OnOp[state.ReportOp]{
				Thin:     op.Words,
				FromSite: takeReport,
				Brings:   apply.RefBy(func(x state.ReportOp) string { return state.ReportRef(x.Report) }),
				Files:    func(x state.ReportOp) []state.Attachment { return x.Form.Photos },
			},
			op.ReportAnswered: apply.OnOp[reportReceiptOp]{Claim: reportReceiptOp.claim, FromSite: takeReportReceipt},
		},
		Again: apply.Resenders{
			"report":   apply.Resend(state.ReportKey, reportAgain),
			"reported": reportReceiptAgain,
		},
		Holder: apply.Holds[state.Report]{Key: state.ReportKey, Files: reportFiles, Arrived: reportArrived},
		Hooks: func(on *apply.Hooks) {
			on.MessageSent.Do(takeCoded)
			on.MessageCame.Do(takeCodedFrom)
			on.IncidentChanged.Do(followIncident)
			on.ForgetIncident = forgetReports
			on.SiteMet.Do(redirectByStick)
			on.ServerReplaced.Do(recallReports)
			on.ParentSet.Do(redirectReports)
			on.RoutesChanged.Do(noteBypass)
			on.Rerouting.Do(continueRedirecting)
			on.SiteRestored.Do(renewDrafts)
		},
	}
}
