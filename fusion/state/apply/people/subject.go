package people

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// ErasureSubject declares the erasure of a person's data.
func ErasureSubject() apply.Subject {
	return apply.Subject{
		Commands: apply.Commands{
			command.PersonErase: apply.OnCommand[state.NumberKey]{
				Run: erasePerson, Audit: "unit.erase",
			},
			command.EventsErase: apply.OnCommand[state.EventErasure]{Run: eraseEvents},
		},
	}
}

// ImportSubject declares imports of people.
func ImportSubject() apply.Subject {
	return apply.Subject{
		Commands: apply.Commands{
			command.PeopleImport: apply.OnCommand[state.ImportStep]{Run: stepImport},
			command.SheetsPrinted: apply.OnCommand[state.SheetsPrinted]{
				Run: clearPrinted, Audit: "import.printed",
			},
		},
	}
}

// PersonStatusSubject declares what people in the field say that they are doing.
func PersonStatusSubject() apply.Subject {
	return apply.Subject{
		Commands: apply.Commands{
			command.PersonStatusSet: apply.OnCommand[state.PersonStatus]{
				Run: setPersonStatus, Class: apply.Holdable,
			},
			command.SupportHandle: apply.OnCommand[state.SupportHandling]{
				Run: handleSupport, Class: apply.Holdable, Reserve: apply.AlertReserveUse,
			},
		},
		Events: apply.Events{"person_status": apply.EventOf[state.PersonStatus]},
		Hooks: func(on *apply.Hooks) {
			on.UnitsMerged.Do(func(c *apply.Change, from fusion.Number, into state.Unit) {
				movePersonStatus(c, from, into.Number)
			})
			on.UnitDeleted.Do(dropPersonStatus)
		},
	}
}
