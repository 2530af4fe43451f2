package matter

import (
	"cmp"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// A matter is about a person, an incident or a single object. Matter.About is an ID for that, which every site derives
// alike, and by which a new part finds its open matter. It covers the exercise's name, to keep real matters apart.

// About derives such an ID from a kind of subject and its name.
func About(kind, name, exercise string) fusion.ID {
	return fusion.ID{}.Derive("matter\x00" + kind + "\x00" + name + "\x00" + exercise)
}

// AboutIncident is About for an incident.
func AboutIncident(incident fusion.ID) fusion.ID { return About("incident", incident.String(), "") }

// AboutUnread stands for all minor matters together: see Matter.IsMinor.
func AboutUnread(exercise string) fusion.ID { return About("unread", "", exercise) }

// AboutPerson is About for the sender of an object: a unit, or else a telephone number. Without either, the object is
// a matter by itself.
func AboutPerson(unit fusion.Number, number string, o Object, id fusion.ID, exercise string) fusion.ID {
	switch {
	case unit != 0 && unit != state.DutyRoom(unit):
		return About("person", unit.String(), exercise)
	case number != "":
		return About("number", number, exercise)
	}
	return About(string(o), id.String(), exercise)
}

// aboutRadio is About for the radio that has raised an alert behind a gateway's unit.
func aboutRadio(gateway fusion.Number, a state.Alert) fusion.ID {
	return About("device", gateway.String()+cmp.Or(a.Device, a.ID.String()), a.Exercise)
}

// SupportID is the Part.ID of a unit's need for support.
func SupportID(unit fusion.Number) fusion.ID { return About(string(UnitObject), unit.String(), "") }

// aboutOctets is how many octets at the end of an About find its open matter. That many fit into a carrier's ID.
const aboutOctets = 8

func aboutSuffix(id fusion.ID) []byte { return id[len(id)-aboutOctets:] }

// CarrierID turns a random ID into that of a carrier: an alert that the system raises for parts that no dispatcher came
// for. The ID tells the sites above whom the alert is about, at no cost on a thin link, so they file it in that
// person's matter.
func CarrierID(random, about fusion.ID) fusion.ID {
	copy(random[len(random)-aboutOctets:], aboutSuffix(about))
	return random
}
