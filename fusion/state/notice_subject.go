package state

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// noticeSubject declares warnings and call lists.
func noticeSubject() subject {
	return subject{
		commands: commands{
			command.NoticeAdd: onCommand[Notice]{
				run: (*change).addNotice, since: 9, audit: "notice.add", reserve: wholeReserve,
				files:   func(x Notice) []string { return hashesOf(x.Files()) },
				version: Notice.version, class: Holdable,
			},
			command.NoticeEnd: onCommand[NoticeEnding]{
				run: (*change).endNotice, since: 9, audit: "notice.end", reserve: wholeReserve, class: Holdable,
			},
			command.NoticeList: onCommand[NoticeListing]{
				run: (*change).listRecipients, since: 9, class: FollowUp, reserve: wholeReserve,
			},
			command.NoticeFind: onCommand[Findings]{
				run: (*change).noteFindings, since: 9, class: Holdable, reserve: wholeReserve,
				version: func(x Findings) uint32 { return needs(ObstaclesSince, x.haveReasons()) },
			},
			command.NoticeAnswer: onCommand[Answering]{
				run: (*change).noteAnswers, since: 10, class: Holdable, reserve: alertReserveUse,
			},
			command.DivisionName: onCommand[DivisionNaming]{
				run: (*change).nameDivisions, since: 10, class: FollowUp,
			},
			command.NoticeClaim: onCommand[Claims]{
				run: (*change).claimAttempts, since: 9, class: FollowUp, reserve: wholeReserve,
			},
			command.NoticeOutlet: onCommand[OutletStep]{
				run: (*change).stepOutlet, since: 9, class: FollowUp, reserve: wholeReserve,
				version: func(x OutletStep) uint32 { return needs(ObstaclesSince, x.Attempt.Reason != "") },
			},
			command.NoticeReport: onCommand[IDKey]{
				run: (*change).reportEvidence, since: 9, class: FollowUp, reserve: wholeReserve,
			},
			command.TemplateSet: onCommand[WarningTemplate]{
				run: (*change).setTemplate, since: 9, audit: "template.set",
			},
		},
		events: events{
			"notice":           eventOf[Notice],
			"notice_progress":  eventOf[NoticeProgress],
			"notice_outlet":    eventOf[NoticeOutlet],
			"own_notice":       eventOf[Concerned],
			"warning_template": eventOf[WarningTemplate],
		},
		ops: ops{
			op.WarningsHeld: onOp[heldWarningsOp]{thin: op.State, fromSite: (*change).sendSuccessors, vital: true},
			op.NoticeSent: onOp[noticeOp]{
				thin:     op.Words,
				fromSite: (*change).takeNotice, vital: true,
				brings: refBy(func(x noticeOp) string { return noticeRef(x.noticeID()) }),
				files:  func(x noticeOp) []Attachment { return Notice{Recording: x.Recording}.Files() },
			},
			op.EvidenceReturned: onOp[returnedEvidenceOp]{
				thin: op.Later, fromSite: (*change).takeReturnedEvidence, vital: true,
			},
			op.EvidenceSent: onOp[evidenceOp]{
				claim: evidenceOp.claim, fromSite: (*change).takeEvidence, vital: true,
			},
		},
		again: resenders{
			"notice":   resend(noticeKey, (*change).noticeAgain),
			"flash":    resend(noticeKey, (*change).flashAgain),
			"evidence": resend(noticeKey, (*change).evidenceAgain),
		},
		holder:    holds[Notice]{key: noticeKey, files: Notice.files},
		retention: retainBy(messageAge, (*change).retainNotices, noticesBefore),
	}
}

func (n Notice) files() ([]string, FileWorth) {
	return hashesOf(n.Files()), FileWorth{Urgent: n.Level().Above(fusion.Immediate), Keep: n.Open(), At: n.At}
}

// version returns the cluster version that the notice's fields need.
func (n Notice) version() uint32 {
	return max(n.Intake.version(), needs(OrdersStandSince, !n.CallsOff.IsZero()))
}
