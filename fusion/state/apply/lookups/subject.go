package lookups

import (
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// Subject declares the search for people at the sites below: see "Lookups" in DESIGN.md.
func Subject() apply.Subject {
	return apply.Subject{
		Commands: apply.Commands{
			command.LookupBegin: apply.OnCommand[state.LookupText]{
				Run: beginLookup, Audit: "contact.lookup", Reserve: apply.UseReserveShare,
			},
			command.LookupAdopt: apply.OnCommand[state.LookupUnit]{
				Run: adoptFound, Audit: "unit.adopt", Reserve: apply.UseReserveShare,
			},
		},
		Ops: apply.Ops{
			op.LookupAsked:    apply.OnOp[lookupQuestion]{Thin: op.Words, FromSite: takeLookupQuestion},
			op.LookupAnswered: apply.OnOp[state.LookupAnswer]{Thin: op.Words, FromSite: takeLookupAnswer},
		},
		Lifetimes: apply.RetainBy(apply.CurrentTime, forgetLookups, endedLookups),
		Hooks: func(on *apply.Hooks) {
			on.TreeAdopted.Do(rerouteLookups)
			on.Idle.Do(tellDueLookups)
		},
	}
}
