package sites

import (
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// ConditionSubject declares what sites tell those above them about their health. See clients/network/DESIGN.md.
func ConditionSubject() apply.Subject {
	return apply.Subject{
		Commands: apply.Commands{
			command.ConditionReport: apply.OnCommand[state.ConditionReport]{
				Run: reportCondition, Class: apply.Housekeeping, Reserve: apply.UseWholeReserve,
				UsesNew: func(x state.ConditionReport) bool { return x.Own != nil && isNew(*x.Own) },
			},
		},
		Ops: apply.Ops{
			op.ConditionsTold: apply.OnOp[conditionsOp]{Thin: op.Later, FromSite: takeConditions, Vital: true},
			op.CallsCounted:   apply.OnOp[state.OpenCalls]{Claim: callsClaim, FromSite: takeCalls, Vital: true},
		},
		Again: apply.Resenders{state.ConditionsRef: conditionsAgain, state.OpenCallsRef: callsAgain},
	}
}

// EnvelopeSubject declares the encrypted letters from sticks. The record has no key, so the relay opens them.
func EnvelopeSubject() apply.Subject {
	return apply.Subject{
		Commands: apply.Commands{
			command.EnvelopePass: apply.OnCommand[state.EnvelopePassing]{
				Run: passEnvelopes, IsNew: true, Class: apply.Holdable, Reserve: envelopeReserve,
			},
		},
		Ops: apply.Ops{
			op.EnvelopePassed: apply.OnOp[state.Envelope]{Claim: envelopeClaim, FromSite: takeEnvelope},
		},
		Retention: apply.RetainBy(apply.MessageAge, forgetEnvelopes, envelopesBefore),
	}
}

// KeyContactsSubject declares the telephone numbers that a parent keeps for the time when a site is cut off.
func KeyContactsSubject() apply.Subject {
	return apply.Subject{
		Commands: apply.Commands{
			command.KeyContactsSend: apply.OnCommand[state.KeyContacts]{
				Run: sendKeyContacts, Class: apply.Housekeeping, Reserve: apply.UseWholeReserve,
				UsesNew: func(x state.KeyContacts) bool { return x.MorePeople+x.MoreCallers != 0 },
			},
		},
		Events: apply.Events{"site_contacts": apply.EventOf[state.PeerKey]}, // it has no numbers, since events outlive an erasure
		Ops: apply.Ops{
			op.KeyContactsSent: apply.OnOp[state.KeyContacts]{Thin: op.Later, FromSite: takeKeyContacts, Vital: true},
		},
		Again: apply.Resenders{keyContactsRef: keyContactsAgain},
	}
}

// ThinMoveSubject declares a dispatcher's changes to the order in which ops wait for a thin link.
func ThinMoveSubject() apply.Subject {
	return apply.Subject{Commands: apply.Commands{
		command.ThinMove: apply.OnCommand[state.ThinMove]{
			Run: moveOnThinLink, Audit: "site.line", Class: apply.Passing,
		},
	}}
}

// NetKeySubject declares the keys of broadcasts on thin links.
func NetKeySubject() apply.Subject {
	return apply.Subject{
		Commands: apply.Commands{
			command.NetKeyAdd: apply.OnCommand[state.NetKey]{Run: addNetKey, IsNew: true, Class: apply.Housekeeping},
		},
		Ops:   apply.Ops{op.NetKeyTold: apply.OnOp[state.HeldNetKey]{Claim: netKeyClaim, FromSite: takeNetKey, Vital: true}},
		Again: apply.Resenders{state.NetKeyKind: netKeyAgain},
	}
}

// FileSketchSubject declares the small forms in which photos and voice notes cross thin links.
func FileSketchSubject() apply.Subject {
	return apply.Subject{
		Commands: apply.Commands{
			command.FileSketch:    apply.OnCommand[state.FileSketch]{Run: sendFileSketch, IsNew: true, Class: apply.FollowUp},
			command.FileSketchAsk: apply.OnCommand[state.ContentKey]{Run: askForFileSketch, IsNew: true, Class: apply.Passing},
		},
		Ops: apply.Ops{
			op.FileSketched:    apply.OnOp[state.FileSketch]{Claim: apply.SketchClaim[state.FileSketch], FromSite: takeFileSketch},
			op.FileSketchAsked: apply.OnOp[state.FilePart]{Thin: op.Words, FromSite: takeSketchWish},
		},
		Hooks: func(on *apply.Hooks) {
			on.MessageCarried.Do(oweSketches)
			on.MessageDropped.Do(forgetFileSketches)
		},
	}
}

// LostSubject declares the status "lost" (失联) of another site: a person has tried every means, and nobody there
// answered. The status ends as soon as the site is heard again.
func LostSubject() apply.Subject {
	return apply.Subject{
		Commands: apply.Commands{
			command.SiteLost:  apply.OnCommand[state.Lost]{Run: markSiteLost, Audit: "site.lost"},
			command.SiteFound: apply.OnCommand[state.PeerKey]{Run: markSiteFound, Audit: "site.found"},
		},
		Events: apply.Events{"lost": apply.EventOf[state.Lost]},
	}
}
