package reviews

import (
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// Subject declares the timelines of reviews (复盘), their marks, and what sites below add to them.
func Subject() apply.Subject {
	return apply.Subject{
		Commands: apply.Commands{
			command.TimelineSet: apply.OnCommand[state.Timeline]{
				Run: setTimeline, Audit: "timeline.set",
			},
			command.TimelineDrop: apply.OnCommand[state.IDKey]{
				Run: dropTimeline, Audit: "timeline.drop",
			},
			command.TimelineMarkAdd: apply.OnCommand[state.TimelineMark]{
				Run: addTimelineMark, Audit: "timeline.mark",
			},
			command.TimelineMarkDrop: apply.OnCommand[state.TimelineMark]{
				Run: dropTimelineMark, Audit: "timeline.unmark",
			},
			command.TimelineGather: apply.OnCommand[state.GatherRequest]{
				Run: gatherTimeline, Audit: "timeline.gather",
			},
			command.TimelineClockSet: apply.OnCommand[state.ClockCorrection]{
				Run: correctClock, Audit: "timeline.clock",
			},
			command.TimelineAnswer: apply.OnCommand[state.TimelineAnswer]{
				Run:   answerTimeline,
				Files: func(x state.TimelineAnswer) []string { return apply.HashesOf(timelineAnswerFiles(x)) },
			},
		},
		Ops: apply.Ops{
			op.ClockAsked:    apply.OnOp[clockProbe]{Thin: op.Later, FromSite: takeClockQuestion},
			op.ClockTold:     apply.OnOp[clockProbe]{Thin: op.Later, FromSite: takeClockAnswer},
			op.TimelineAsked: apply.OnOp[state.TimelineQuestion]{Thin: op.Later, FromSite: takeTimelineQuestion},
			op.PersonErased:  apply.OnOp[state.ErasedPerson]{Thin: op.Later, FromSite: takeErasedPerson},
			op.TimelineSent: apply.OnOp[state.TimelineAnswer]{
				Thin: op.Later, FromSite: takeTimeline, Files: timelineAnswerFiles,
			},
		},
		Retention: apply.Expiry{Run: retainTimelines, Due: timelinesAreDue},
		Hooks: func(on *apply.Hooks) {
			on.PersonErased.Do(eraseFromTimelines)
		},
	}
}

// OutageSubject declares the history of a site's links and power, which a review reads.
func OutageSubject() apply.Subject {
	return apply.Subject{
		Commands: apply.Commands{
			command.OutageNote: apply.OnCommand[state.Condition]{
				Run: noteOutage, Class: apply.Housekeeping, Reserve: apply.UseWholeReserve,
			},
		},
		Retention: apply.RetainBy(apply.MessageAge, retainOutages, outagesBefore),
		Hooks: func(on *apply.Hooks) {
			on.ConditionReported.Do(noteOutage)
		},
	}
}

// DowntimeSubject declares the times in which a site's server was down, which a review reads.
func DowntimeSubject() apply.Subject {
	return apply.Subject{
		Commands: apply.Commands{
			command.DowntimeAdd: apply.OnCommand[state.Downtime]{
				Run: addDowntime, Class: apply.Housekeeping, Reserve: apply.UseWholeReserve,
			},
		},
		Retention: apply.RetainBy(apply.MessageAge, retainDowntimes, downtimesBefore),
	}
}
