package state

import (
	"cmp"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// DutyRoster (值班表) says who holds the posts of one office or township at what time.
type DutyRoster struct {
	Name     string        `json:"name"`     // of the office or the township
	Shifts   []RosterShift `json:"shifts"`   // by their beginning
	Revision uint64        `json:"revision"` // rises with each change
}

// RosterShift is one turn at a post, such as 带班领导 or 值班员.
type RosterShift struct {
	Post  string          `json:"post"`            // the post's name
	From  Millis          `json:"from"`            // its beginning
	To    Millis          `json:"to"`              // its end
	Units []fusion.Number `json:"units,omitempty"` // the people who hold it
}

// RosterMove keeps a person's shifts and absences when they get another number.
type RosterMove struct {
	From fusion.Number `json:"from"`
	To   fusion.Number `json:"to"`
}

// The limits of rosters.
const (
	MaxRosters     = 100
	MaxShifts      = 4000 // of one roster
	MaxShiftPeople = 20
	maxPosts       = 20 // of one roster
	maxPostName    = 60 // octets; also of a roster's name
)

// ValidPeriod accepts a period of up to a year.
func ValidPeriod(from, to Millis) bool {
	return from > 0 && to > from && to-from <= MaxLifetime*1000 && validTimes(time.UnixMilli(int64(to)))
}

// Check returns the refusal that the record would give for the roster's own fields.
func (x DutyRoster) Check() error {
	posts := make(map[string]bool)
	for _, s := range x.Shifts {
		posts[s.Post] = true
		switch {
		case Blank(x.Name) || Blank(s.Post) || !Printable(x.Name, maxPostName) || !Printable(s.Post, maxPostName):
			return refuse.Bad("roster_name", "a roster and each post have a name of at most %d octets", maxPostName)
		case !ValidPeriod(s.From, s.To):
			return refuse.Bad("roster_period", "a shift ends after it begins, and within a year")
		case len(x.Shifts) > MaxShifts || len(posts) > maxPosts || len(s.Units) > MaxShiftPeople:
			return refuse.Bad("roster_too_large", "a roster has at most %d posts, and %d shifts of %d people",
				maxPosts, MaxShifts, MaxShiftPeople)
		}
	}
	return CheckName("roster's name", x.Name)
}

// Units lists everybody who has a shift, by number.
func (x DutyRoster) Units() (units []fusion.Number) {
	for _, s := range x.Shifts {
		units = append(units, s.Units...)
	}
	slices.Sort(units)
	return slices.Compact(units)
}

// RosterRevision changes with each roster and absence. It is 0 at a site that never had any.
func (v *View) RosterRevision() (uint64, error) {
	revision, _, err := kv.Find[uint64](v.r, RosterRevisionKey())
	return revision, err
}

// DutyRosters lists the rosters by name.
func (v *View) DutyRosters() ([]DutyRoster, error) { return all[DutyRoster](v, RosterKey("")) }

// DutyRoster returns a roster. If there is none of that name, it is empty and has revision 0.
func (v *View) DutyRoster(name string) (DutyRoster, error) {
	x, there, err := kv.Find[DutyRoster](v.r, RosterKey(name))
	if !there {
		x = DutyRoster{Name: name, Shifts: []RosterShift{}}
	}
	return x, err
}

// Absence (请假) is a time in which somebody else has a person's duties and shifts.
type Absence struct {
	ID      fusion.ID     `json:"id,omitzero"`        // set by Apply
	Unit    fusion.Number `json:"unit"`               // the person who is away
	From    Millis        `json:"from"`               // its beginning
	To      Millis        `json:"to"`                 // its end
	StandIn fusion.Number `json:"stand_in,omitempty"` // 0: the person's deputy
}

// Absences lists the absences by their beginning.
func (v *View) Absences() ([]Absence, error) {
	list, err := all[Absence](v, AbsencesKey())
	slices.SortStableFunc(list, func(a, b Absence) int { return cmp.Compare(a.From, b.From) })
	return list, err
}

func RosterKey(name string) kv.Key { return table.Roster.Named("r").Text(name) }
func RosterRevisionKey() kv.Key    { return table.Roster.Named("v") }

func AbsencesKey() kv.Key { return table.Roster.Named("a") }
