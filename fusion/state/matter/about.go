package matter

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// What a matter is about has an ID that every site derives alike. An exercise's matters are apart from real ones.

// About derives such an ID from a kind of subject and its name.
func About(kind, name, exercise string) fusion.ID {
	return fusion.ID{}.Derive("matter\x00" + kind + "\x00" + name + "\x00" + exercise)
}

// AboutIncident is About for an incident.
func AboutIncident(incident fusion.ID) fusion.ID { return About("incident", incident.String(), "") }

// AboutUnread stands for all minor matters together.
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

// SupportID is the Part.ID of a unit's need for support.
func SupportID(unit fusion.Number) fusion.ID { return About(string(UnitObject), unit.String(), "") }

// aboutOctets is how much of an About finds its open matter. That much fits into a carrier's ID.
const aboutOctets = 8

func tail(id fusion.ID) []byte { return id[len(id)-aboutOctets:] }

// CarrierID turns a random ID into that of a carrier about a person. The ID then tells the sites above whom the alert
// is about, at no cost on a thin link, and they keep it with that person's own words.
func CarrierID(random, about fusion.ID) fusion.ID {
	copy(random[len(random)-aboutOctets:], tail(about))
	return random
}
