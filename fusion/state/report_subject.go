package state

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// reportSubject declares incident reports. Retention deletes them with their incidents.
func reportSubject() subject {
	return subject{
		commands: commands{
			command.ReportDraft: onCommand[ReportDrafting]{
				run: (*change).draftReport, since: 9, audit: "report.draft",
				files: func(x ReportDrafting) []string { return hashesOf(x.Form.Photos) },
				class: Holdable,
			},
			command.ReportDiscard: onCommand[IDKey]{
				run: (*change).discardReport, since: 9, audit: "report.discard", class: Holdable,
			},
			command.ReportSign: onCommand[ReportSigning]{
				run: (*change).signReport, since: 9, audit: "report.sign", class: Holdable,
			},
			command.ReportGive: onCommand[FieldReport]{
				run: (*change).takeFieldReport, since: 9, class: Holdable,
				reserve: shareIf(func(x FieldReport) bool { return x.Form.callsForHelp() }),
				version: func(x FieldReport) uint32 { return needs(WrittenSince, x.Written != 0) },
				files:   func(x FieldReport) []string { return hashesOf(x.Form.Photos) },
			},
			command.ReportAttach: onCommand[ReportPhotos]{
				run: (*change).addReportPhotos, since: 9, class: Holdable,
				files: func(x ReportPhotos) []string { return hashesOf(x.Photos) },
			},
			command.ReportReceive: onCommand[ReportReceiving]{
				run: (*change).receiveReport, since: 9, audit: "report.receive", reserve: reserveShare,
				class: Holdable,
			},
			command.ReportPhone: onCommand[ReportNote]{
				run: (*change).notePhonedReport, since: 9, audit: "report.phone", class: Holdable,
			},
			command.ReportWaive: onCommand[ReportNote]{
				run: (*change).waiveReport, since: 9, audit: "report.waive", class: Holdable,
			},
			command.ReportMerge: onCommand[ReportMerging]{run: (*change).mergeReports, since: 9, audit: "report.merge"},
			command.ReportTimes: onCommand[ReportTiming]{
				run: (*change).setReportTimes, since: 9, audit: "report.times", class: Holdable,
			},
			command.ReportRules: onCommand[ReportRules]{run: (*change).setReportRules, since: 9, audit: "report.rules"},
			command.ReportClock: onCommand[ClockJump]{run: (*change).jumpClock, since: 9, audit: "report.clock"},
		},
		events: events{
			"report":       eventOf[Report],
			"report_chain": eventOf[ReportChain],
			"report_rules": eventOf[ReportRules],
		},
		ops: ops{
			op.ReportBriefed: onOp[briefOp]{thin: op.Words, fromSite: (*change).takeBrief},
			op.ReportSent: onOp[reportOp]{
				thin:     op.Words,
				fromSite: (*change).takeReport,
				files:    func(x reportOp) []Attachment { return x.Form.Photos },
			},
			op.ReportAnswered: onOp[reportReceiptOp]{thin: op.Words, fromSite: (*change).takeReportReceipt},
		},
		again: resenders{
			"report":   resend(reportKey, (*change).reportAgain),
			"reported": (*change).reportReceiptAgain,
		},
		holder: holds[Report]{key: reportKey, files: Report.files, arrived: (*change).reportArrived},
	}
}

func (r Report) files() ([]string, FileWorth) {
	return hashesOf(r.Form.Photos), FileWorth{Keep: true, At: r.At}
}

func (c *change) reportArrived(id fusion.ID) bool {
	r, there := kv.Get[Report](c, reportKey(id))
	if there {
		c.saveReport(r)
	}
	return there
}

func (c *change) reportAgain(r Report, _ fusion.Site) { c.sendReport(r) }
