package dutyroom

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/journal"
	"github.com/guantong-net/guantong/fusion/state"
)

// exportCovers reports whether an export includes any of the groups.
func exportCovers(set *journal.ExportSet, groups []fusion.Number) bool {
	return AnyChosen(set.Groups, groups)
}

// AnyChosen reports whether one of the groups is chosen. An empty choice stands for all.
func AnyChosen(chosen, groups []fusion.Number) bool {
	return len(chosen) == 0 ||
		slices.ContainsFunc(groups, func(n fusion.Number) bool { return slices.Contains(chosen, n) })
}

// GatherExport reads the objects of an export.
func GatherExport(v *state.View, set *journal.ExportSet) (err error) {
	chosen := func(groups []fusion.Number) bool { return exportCovers(set, groups) }
	if set.Names, err = sheetOf(v); err != nil {
		return err
	}
	bursts := v.AllBursts(state.BurstFilter{From: set.From, To: set.To})
	if set.Bursts, err = AllMatching(bursts, func(b state.Burst) bool { return chosen(b.Groups) }); err != nil {
		return err
	}
	set.Messages, err = AllMatching(v.AllMessages(state.MessageFilter{Since: set.From, Before: set.To}),
		func(m state.Message) bool { return chosen(m.To) })
	for _, m := range set.Messages {
		if err != nil {
			break
		}
		var receipts []state.Receipt
		receipts, err = v.Receipts(m.ID)
		set.Receipts = append(set.Receipts, receipts...)
	}
	if err != nil {
		return err
	}
	if err := gatherConferences(v, set, chosen); err != nil {
		return err
	}
	set.RollCalls, err = wholeRollCallsIn(v, set.From, set.To, func(r state.RollCall) bool { return chosen(r.To()) })
	if err != nil {
		return err
	}
	for i, r := range set.RollCalls {
		if set.RollCalls[i].Called, err = v.WithoutDoubles(r.Called); err != nil {
			return err
		}
	}
	set.Alerts, err = AllMatching(v.AlertsIn(set.From, set.To),
		func(a state.Alert) bool { return chosen([]fusion.Number{a.Group}) })
	// An export of chosen groups ends with the alerts, since the rest belongs to no group.
	if err != nil || len(set.Groups) > 0 {
		return err
	}
	if set.Incidents, err = AllMatching(v.IncidentsIn(set.From, set.To), matchAll); err != nil {
		return err
	}
	for _, x := range set.Incidents {
		reports, err := v.Reports(x.ID)
		if err != nil {
			return err
		}
		set.Reports = append(set.Reports, reports...)
	}
	if set.Entries, err = AllMatching(v.EntriesIn(set.From, set.To), matchAll); err != nil {
		return err
	}
	if set.Notices, err = AllMatching(v.NoticesIn(set.From, set.To), matchAll); err != nil {
		return err
	}
	if set.Responses, err = runsIn(v, set.From, set.To); err != nil {
		return err
	}
	set.Calls, err = AllMatching(v.AllCalls(state.CallFilter{From: set.From, To: set.To}), matchAll)
	return err
}

// gatherConferences reads the conferences that were held during a span of time. Each is complete, with
// decisions that were taken after the span.
func gatherConferences(v *state.View, set *journal.ExportSet, chosen func([]fusion.Number) bool) error {
	var err error
	set.Conferences, err = conferencesIn(v, set.From, set.To,
		func(x state.Conference) bool { return chosen([]fusion.Number{x.Group}) })
	if err != nil {
		return err
	}
	for _, x := range set.Conferences {
		people, err := v.Attendees(x.ID)
		if err != nil {
			return err
		}
		minutes, err := v.Minutes(x.ID)
		if err != nil {
			return err
		}
		set.Attendees, set.Minutes = append(set.Attendees, people...), append(set.Minutes, minutes...)
	}
	return nil
}

// GatherSound reads an export for people: only recordings, with names instead of numbers.
func GatherSound(v *state.View, set *journal.ExportSet, talker fusion.Number) (err error) {
	if set.Bursts, err = AllMatching(v.AllBursts(state.BurstFilter{From: set.From, To: set.To, Talker: talker}),
		func(b state.Burst) bool { return exportCovers(set, b.Groups) }); err != nil {
		return err
	}
	slices.Reverse(set.Bursts) // the oldest first
	set.Sheet, err = sheetOf(v)
	return err
}

// sheetOf gives the names of units, groups and users for the tables of an export.
func sheetOf(v *state.View) (*journal.Sheet, error) {
	names, userUnit := make(map[fusion.Number]string), make(map[string]fusion.Number)
	ended, endedErr := v.FormerNames()
	for _, g := range ended {
		names[g.Number] = g.Name
	}
	units, err := v.Units()
	for _, u := range units {
		names[u.Number] = u.Label()
	}
	groups, groupsErr := v.Groups()
	for _, g := range groups {
		names[g.Number] = g.Name
	}
	users, usersErr := v.Users()
	for _, u := range users {
		userUnit[u.Name] = u.Unit
	}
	past := make(map[fusion.Number]state.PastNames)
	renamed, pastErr := v.AllPastNames()
	for _, p := range renamed {
		past[p.Unit] = p
	}
	return &journal.Sheet{
		Zone:   fusion.Beijing(),
		Name:   func(n fusion.Number) string { return cmp.Or(names[n], n.String()) },
		Person: func(user string) string { return cmp.Or(names[userUnit[user]], user) },
		Past:   past, UserUnit: userUnit,
	}, cmp.Or(err, endedErr, groupsErr, usersErr, pastErr)
}
