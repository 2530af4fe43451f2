package notices

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// Subject declares warnings and call lists.
func Subject() apply.Subject {
	return apply.Subject{
		Commands: apply.Commands{
			command.NoticeAdd: apply.OnCommand[state.Notice]{
				Run: addNotice, Audit: "notice.add", Reserve: apply.UseWholeReserve,
				Files: func(x state.Notice) []string { return apply.HashesOf(x.Files()) },
				Class: apply.Holdable,
			},
			command.NoticeEnd: apply.OnCommand[state.NoticeEnding]{
				Run: endNotice, Audit: "notice.end", Reserve: apply.UseWholeReserve, Class: apply.Holdable,
			},
			command.NoticeList: apply.OnCommand[state.NoticeListing]{
				Run: listRecipients, UsesNew: listsTwins, Class: apply.FollowUp, Reserve: apply.UseWholeReserve,
			},
			command.NoticeFind: apply.OnCommand[state.Findings]{
				Run: noteFindings, Class: apply.Holdable, Reserve: apply.UseWholeReserve,
			},
			command.NoticeAnswer: apply.OnCommand[state.Answering]{
				Run: noteAnswers, Class: apply.Holdable, Reserve: apply.AlertReserveUse,
			},
			command.DivisionName: apply.OnCommand[state.DivisionNaming]{
				Run: nameDivisions, Class: apply.FollowUp,
			},
			command.NoticeClaim: apply.OnCommand[state.Claims]{
				Run: claimAttempts, Class: apply.FollowUp, Reserve: apply.UseWholeReserve,
			},
			command.NoticeOutlet: apply.OnCommand[state.OutletStep]{
				Run: stepOutlet, Class: apply.FollowUp, Reserve: apply.UseWholeReserve,
			},
			command.NoticeReport: apply.OnCommand[state.IDKey]{
				Run: reportEvidence, Class: apply.FollowUp, Reserve: apply.UseWholeReserve,
			},
			command.OverlapTell: apply.OnCommand[state.Overlap]{
				Run: tellOverlap, IsNew: true, Class: apply.FollowUp, Reserve: apply.UseWholeReserve,
			},
			command.NoticeLeave: apply.OnCommand[state.Leaving]{Run: leaveToCounty, IsNew: true, Class: apply.Housekeeping},
			command.TemplateSet: apply.OnCommand[state.WarningTemplate]{
				Run: setTemplate, Audit: "template.set",
			},
		},
		Events: apply.Events{
			"notice":           apply.EventOf[state.Notice],
			"notice_progress":  apply.EventOf[state.NoticeProgress],
			"notice_outlet":    apply.EventOf[state.NoticeOutlet],
			"own_notice":       apply.EventOf[state.Concerned],
			"warning_template": apply.EventOf[state.WarningTemplate],
		},
		Ops: apply.Ops{
			op.WarningsHeld: apply.OnOp[heldWarningsOp]{Thin: op.State, FromSite: sendSuccessors, Vital: true},
			op.NoticeSent: apply.OnOp[state.NoticeOp]{
				Claim:    noticeClaim,
				FromSite: takeNotice, Vital: true,
				Brings: apply.RefBy(func(x state.NoticeOp) string { return noticeRef(x.NoticeID()) }),
				Files:  func(x state.NoticeOp) []state.Attachment { return state.Notice{Recording: x.Recording}.Files() },
			},
			op.EvidenceReturned: apply.OnOp[returnedEvidenceOp]{
				Thin: op.Later, FromSite: takeReturnedEvidence, Vital: true,
			},
			op.OverlapTold: apply.OnOp[state.Overlap]{Thin: op.Later, FromSite: takeOverlap, Vital: true},
			op.EvidenceSent: apply.OnOp[evidenceOp]{
				Claim: evidenceOp.claim, FromSite: takeEvidence, Vital: true,
			},
		},
		Again: apply.Resenders{
			"notice":   apply.Resend(state.NoticeKey, noticeAgain),
			"flash":    apply.Resend(state.NoticeKey, flashAgain),
			"evidence": apply.Resend(state.NoticeKey, evidenceAgain),
		},
		Holder:    apply.Holds[state.Notice]{Key: state.NoticeKey, Files: noticeFiles},
		Retention: apply.RetainBy(apply.MessageAge, retainNotices, noticesBefore),
		Hooks:     hooks,
	}
}

func hooks(on *apply.Hooks) {
	on.AlertEnded.Do(endNeedForHelp)
	on.OrderCalledOff.Do(telephoneCallOff)
	on.CallOffGoesOn.Do(stopCallLists)
	on.ExerciseEnded.Do(stopNoticesOf)
	on.ExerciseCleanUp = append(on.ExerciseCleanUp, cancelWarningsOf)
	on.MobilesChanged.Do(retryNewNumbers)
	on.UnitsMerged.Do(mergeRecipients)
	on.SiteEnrolled.Do(warnEnrolled)
	on.SitesBelowChanged.Do(warnNewcomers)
	on.WayUpChanged.Do(askAfterAllWarnings)
	on.ReturnEvidence = returnEvidence
	on.Voiding.Do(dropFormerLists)
	on.Asking.Do(continueAsking)
}

// ArrivalSubject declares the received warnings that aren't distributed.
func ArrivalSubject() apply.Subject {
	return apply.Subject{
		Commands: apply.Commands{
			command.ArrivalAdd: apply.OnCommand[state.WarningArrival]{
				Run: addArrival, Reserve: apply.UseWholeReserve,
				Files: func(a state.WarningArrival) []string { return apply.HashesOf(a.Notice().Files()) },
				Class: apply.Holdable,
			},
			command.ArrivalRelease: apply.OnCommand[state.ArrivalRelease]{
				Run: releaseArrival, Audit: "notice.pass_on", Reserve: apply.UseWholeReserve,
				Class: apply.Holdable,
			},
			command.ArrivalClose: apply.OnCommand[state.ArrivalClosing]{
				Run: closeArrival, Audit: "notice.dismiss", Reserve: apply.UseWholeReserve,
				Class: apply.Holdable,
			},
		},
		Events:    apply.Events{"arrival": apply.EventOf[state.WarningArrival]},
		Holder:    apply.Holds[state.WarningArrival]{Key: state.ArrivalKey, Files: warningArrivalFiles},
		Retention: apply.Expiry{Run: retainArrivals, Due: arrivalsAreDue},
	}
}

// BulletinSubject declares what a site tells its parent of its own warnings and response levels. A bulletin
// isn't a notice, because a notice would bring its texts and every recipient's evidence over a thin link.
func BulletinSubject() apply.Subject {
	return apply.Subject{
		Commands: apply.Commands{
			command.BulletinSend: apply.OnCommand[state.Bulletin]{
				Run: sendBulletin, Class: apply.FollowUp, Reserve: apply.UseWholeReserve,
			},
		},
		Events: apply.Events{"bulletin": apply.EventOf[state.SiteBulletin]},
		Ops:    apply.Ops{op.BulletinSent: apply.OnOp[state.Bulletin]{Thin: op.State, FromSite: takeBulletin, Vital: true}},
		Again:  apply.Resenders{bulletinRef: bulletinAgain},
	}
}

// RosterSubject declares duty rosters, absences and the call policy, which decide who is called, and reach tests.
func RosterSubject() apply.Subject {
	return apply.Subject{
		Commands: apply.Commands{
			command.RosterSet:     apply.OnCommand[state.DutyRoster]{Run: setRoster, Audit: "roster.set"},
			command.RosterMove:    apply.OnCommand[state.RosterMove]{Run: moveInRosters},
			command.AbsenceAdd:    apply.OnCommand[state.Absence]{Run: addAbsence, Audit: "roster.absent"},
			command.AbsenceDelete: apply.OnCommand[state.IDKey]{Run: deleteAbsence, Audit: "roster.back"},
			command.CallPolicySet: apply.OnCommand[state.CallPolicy]{Run: setCallPolicy, Audit: "notice.rules"},
			command.ReachAsk:      apply.OnCommand[state.ReachRequest]{Run: askReach, Audit: "reach.test"},
			command.ReachReport:   apply.OnCommand[state.ReachTest]{Run: reportReach, Class: apply.Housekeeping},
			command.ReachStop:     apply.OnCommand[state.ReachStop]{Run: stopReach, Audit: "reach.stop"},
		},
		Hooks: func(on *apply.Hooks) {
			on.MobilesChanged.Do(func(c *apply.Change, unit fusion.Number, _ bool) { dropReachTests(c, unit) })
			on.UnitDeleted.Do(dropReachTests)
		},
	}
}
