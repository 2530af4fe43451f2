package conferences

import (
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// Subject declares conferences.
func Subject() apply.Subject {
	return apply.Subject{
		Commands: apply.Commands{
			command.ConferenceOpen: apply.OnCommand[state.ConferenceOpening]{
				Run: openConference, Audit: "conference.open",
			},
			command.ConferenceAct: apply.OnCommand[state.ConferenceActing]{
				Run: actInConference, Audit: "conference.act",
			},
			command.ConferenceAttend: apply.OnCommand[state.Attendance]{Run: attendConference},
		},
		Events: apply.Events{
			"conference": apply.EventOf[state.Conference],
			"attendee":   apply.EventOf[state.Attendee],
			"minute":     apply.EventOf[state.Minute],
		},
		Ops: apply.Ops{
			op.ConferenceOpened: apply.OnOp[conferenceOp]{
				Thin:     op.Later,
				FromSite: takeConference, Brings: apply.RefByID(conferenceRef),
			},
			op.ConferenceActed:    apply.OnOp[actOp]{Thin: op.Later, FromSite: takeAct},
			op.ConferenceAttended: apply.OnOp[attendOp]{Thin: op.Later, FromSite: takeAttendance},
		},
		Retention: apply.RetainBy(apply.MessageAge, retainConferences, conferencesBefore),
		Hooks: func(on *apply.Hooks) {
			on.GroupUnshared.Do(dropSiteFromConference)
			on.GroupEnded.Do(endConferenceOf)
			on.SiteCutOut.Do(dropSiteFromConferences)
		},
	}
}
