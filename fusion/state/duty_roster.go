package state

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// rosterSubject declares what decides who is called, and the tests of whether they can be.
func rosterSubject() subject {
	return subject{commands: commands{
		command.RosterSet:     onCommand[DutyRoster]{run: (*change).setRoster, audit: "roster.set"},
		command.RosterMove:    onCommand[RosterMove]{run: (*change).moveInRosters},
		command.AbsenceAdd:    onCommand[Absence]{run: (*change).addAbsence, audit: "roster.absent"},
		command.AbsenceDelete: onCommand[IDKey]{run: (*change).deleteAbsence, audit: "roster.back"},
		command.CallPolicySet: onCommand[CallPolicy]{run: (*change).setCallPolicy, audit: "notice.rules"},
		command.ReachAsk:      onCommand[ReachRequest]{run: (*change).askReach, audit: "reach.test"},
		command.ReachReport:   onCommand[ReachTest]{run: (*change).reportReach, class: Housekeeping},
		command.ReachStop:     onCommand[ReachStop]{run: (*change).stopReach, audit: "reach.stop"},
	}}
}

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

func rosterKey(name string) kv.Key { return tRoster.Named("r").Text(name) }
func rosterRevisionKey() kv.Key    { return tRoster.Named("v") }

// validPeriod accepts a period of up to a year.
func validPeriod(from, to Millis) bool {
	return from > 0 && to > from && to-from <= maxLifetime*1000 && validTimes(time.UnixMilli(int64(to)))
}

// Check returns the refusal that the record would give for the roster's own fields.
func (x DutyRoster) Check() error {
	posts := make(map[string]bool)
	for _, s := range x.Shifts {
		posts[s.Post] = true
		switch {
		case blank(x.Name) || blank(s.Post) || !printable(x.Name, maxPostName) || !printable(s.Post, maxPostName):
			return bad("roster_name", "a roster and each post have a name of at most %d octets", maxPostName)
		case !validPeriod(s.From, s.To):
			return bad("roster_period", "a shift ends after it begins, and within a year")
		case len(x.Shifts) > MaxShifts || len(posts) > maxPosts || len(s.Units) > MaxShiftPeople:
			return bad("roster_too_large", "a roster has at most %d posts, and %d shifts of %d people",
				maxPosts, MaxShifts, MaxShiftPeople)
		}
	}
	return checkName("roster's name", x.Name)
}

// Units lists everybody who has a shift, by number.
func (x DutyRoster) Units() (units []fusion.Number) {
	for _, s := range x.Shifts {
		units = append(units, s.Units...)
	}
	slices.Sort(units)
	return slices.Compact(units)
}

// setRoster makes or replaces a roster, or deletes it if it has no shifts.
func (c *change) setRoster(x DutyRoster) error {
	if err := x.Check(); err != nil {
		return err
	}
	c.target = x.Name
	old, there := kv.Get[DutyRoster](c, rosterKey(x.Name))
	before := old.Units() // they may have been deleted since
	added := slices.DeleteFunc(x.Units(), func(n fusion.Number) bool { return slices.Contains(before, n) })
	err := cmp.Or(c.checkRevision(there, old.Revision, x.Revision, "roster"), c.checkNamed(Audience{Units: added}))
	if err != nil {
		return err
	}
	if !there && len(kv.Keys(c, rosterKey(""), MaxRosters)) == MaxRosters {
		return bad("roster_too_large", "a site has at most %d rosters", MaxRosters)
	}
	c.detail = fmt.Sprintf("shifts: %d → %d", len(old.Shifts), len(x.Shifts))
	x.Revision = c.reviseRosters()
	slices.SortStableFunc(x.Shifts, func(a, b RosterShift) int { return cmp.Compare(a.From, b.From) })
	if len(x.Shifts) == 0 {
		c.Delete(rosterKey(x.Name))
	} else {
		c.Save(rosterKey(x.Name), x)
	}
	return nil
}

func (c *change) reviseRosters() uint64 {
	revision, _ := kv.Get[uint64](c, rosterRevisionKey())
	revision = max(revision+1, uint64(c.at())) // it also grows after a restore
	c.Save(rosterRevisionKey(), revision)
	return revision
}

func (c *change) moveInRosters(m RosterMove) error {
	revision := c.reviseRosters()
	move := func(n *fusion.Number) bool { return setIf(n, m.To, *n == m.From) }
	for _, x := range kv.List[DutyRoster](c, rosterKey("")) {
		for _, s := range x.Shifts {
			for i := range s.Units {
				setIf(&x.Revision, revision, move(&s.Units[i]))
			}
		}
		if x.Revision == revision {
			c.Save(rosterKey(x.Name), x)
		}
	}
	for _, a := range kv.List[Absence](c, absencesKey()) {
		if move(&a.Unit) || move(&a.StandIn) {
			c.Save(absencesKey().ID(a.ID), a)
		}
	}
	return nil
}

// RosterRevision changes with each roster and absence. It is 0 at a site that never had any.
func (v *View) RosterRevision() (uint64, error) {
	revision, _, err := kv.Find[uint64](v.r, rosterRevisionKey())
	return revision, err
}

// DutyRosters lists the rosters by name.
func (v *View) DutyRosters() ([]DutyRoster, error) { return all[DutyRoster](v, rosterKey("")) }

// DutyRoster returns a roster. If there is none of that name, it is empty and has revision 0.
func (v *View) DutyRoster(name string) (DutyRoster, error) {
	x, there, err := kv.Find[DutyRoster](v.r, rosterKey(name))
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

const (
	maxAbsences = 2000
	absenceKept = 31 * 24 * 3600 * 1000 // milliseconds after its end
)

func absencesKey() kv.Key { return tRoster.Named("a") }

func (c *change) addAbsence(x Absence) error {
	c.target, x.ID = x.Unit.String(), c.cmd.ID
	if !validPeriod(x.From, x.To) {
		return bad("roster_period", "an absence ends after it begins, and within a year")
	}
	if x.StandIn == x.Unit {
		return bad("own_deputy", "the stand-in must be another person")
	}
	if err := c.checkNamed(Audience{Units: []fusion.Number{x.Unit, cmp.Or(x.StandIn, x.Unit)}}); err != nil {
		return err
	}
	kept := 0
	for _, old := range kv.List[Absence](c, absencesKey()) {
		switch {
		case old.To+absenceKept < c.at():
			c.Delete(absencesKey().ID(old.ID))
		case old.Unit == x.Unit && old.From < x.To && x.From < old.To:
			return conflict("absence_overlaps", "this person has another absence at that time")
		default:
			kept++
		}
	}
	if kept >= maxAbsences {
		return conflict("too_many_absences", "a site has at most %d absences", maxAbsences)
	}
	c.detail = fmt.Sprintf("from %d to %d", x.From, x.To)
	c.Save(absencesKey().ID(x.ID), x)
	c.reviseRosters()
	return nil
}

func (c *change) deleteAbsence(k IDKey) error {
	x, there := kv.Get[Absence](c, absencesKey().ID(k.ID))
	if !there {
		return missing("absence_unknown", "there is no such absence")
	}
	c.target = x.Unit.String()
	c.Delete(absencesKey().ID(k.ID))
	c.reviseRosters()
	return nil
}

// Absences lists the absences by their beginning.
func (v *View) Absences() ([]Absence, error) {
	list, err := all[Absence](v, absencesKey())
	slices.SortStableFunc(list, func(a, b Absence) int { return cmp.Compare(a.From, b.From) })
	return list, err
}
