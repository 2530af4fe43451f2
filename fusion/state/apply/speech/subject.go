package speech

import (
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// BurstSubject declares recorded bursts of speech.
func BurstSubject() apply.Subject {
	return apply.Subject{
		Commands: apply.Commands{
			command.BurstIndex: apply.OnCommand[state.Burst]{
				Run: indexBurst, Class: apply.Holdable,
				Files: func(x state.Burst) []string { return []string{x.File} },
			},
			// ObjectKeep spares a burst or a message from retention.
			command.ObjectKeep: apply.OnCommand[state.KeepChange]{Run: keepObject, Audit: "object.keep",
				Class: apply.Holdable},
			command.BurstSketch: apply.OnCommand[state.Sketch]{Run: sendSketch, Class: apply.FollowUp},
		},
		Events: apply.Events{"burst": apply.EventOf[state.Burst]},
		Ops: apply.Ops{
			op.BurstKept: apply.OnOp[apply.BurstOp]{
				Claim:    apply.BurstOp.Claim,
				FromSite: takeBurst,
				Brings:   apply.RefBy(func(x apply.BurstOp) string { return burstRef(x.Burst) }),
				Files: func(x apply.BurstOp) []state.Attachment {
					return []state.Attachment{{Hash: x.File, Size: x.Size}}
				},
			},
			op.BurstSketched: apply.OnOp[state.SketchOp]{Claim: apply.SketchClaim[state.SketchOp], FromSite: takeSketch},
			op.BurstHeard:    apply.OnOp[state.HeardOp]{Claim: apply.HeardOpClaim, FromSite: takeHeard},
		},
		Again: apply.Resenders{
			"burst": apply.Resend(table.Burst.OfID, burstAgain),
			"heard": apply.Resend(table.Burst.OfID, heardAgain),
		},
		Holder:    apply.Holds[state.Burst]{Key: table.Burst.OfID, Files: burstFiles, Arrived: recordingArrived},
		Retention: apply.RetainBy(apply.RecordingAge, retainBursts, burstsBefore),
		Hooks: func(on *apply.Hooks) {
			on.BurstHeard.Do(noteHeardBy)
			on.RecordingLost.Do(reportRecordingGone)
		},
	}
}

// CallSubject declares the log of telephone calls.
func CallSubject() apply.Subject {
	return apply.Subject{
		Commands: apply.Commands{
			command.CallLog: apply.OnCommand[state.CallRecord]{
				Run: logCall, Class: apply.Holdable, Reserve: apply.UseReserveShare, // a missed call may be a call for help
			},
		},
		Events:    apply.Events{"call": apply.EventOf[state.CallRecord]},
		Retention: apply.RetainBy(apply.MessageAge, retainCalls, callsBefore),
	}
}
