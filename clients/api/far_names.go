package api

import (
	"context"
	"net/http"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// namesPatience limits the wait for far members' names. Those that come later are events.
const namesPatience = 2 * time.Second

// fetchNames asks far sites for the names of some groups' members. If that fails, people go by their numbers.
func fetchNames(b *base, r *http.Request, groups ...fusion.Number) {
	ctx, cancel := context.WithTimeout(r.Context(), namesPatience)
	defer cancel()
	namesOf := func(group fusion.Number) state.Names {
		names, _ := getObject(b, (*state.View).NamesOf, group)
		return names
	}
	var asked []fusion.Number
	for _, n := range groups {
		if namesOf(n).Ask &&
			b.commit.Propose(ctx, actorOf(r), b.newID(), command.NamesAsk, state.NumberKey{Number: n}) == nil {
			asked = append(asked, n)
		}
	}
	for slices.ContainsFunc(asked, func(n fusion.Number) bool { return namesOf(n).Lacking }) {
		if !jobs.Pause(ctx, namesPatience/20) {
			return
		}
	}
}

// fetchAllNames is fetchNames for a search among all people.
func fetchAllNames(b *base, r *http.Request) {
	groups, _ := view(b, (*state.View).GroupsLackingNames) // the search itself reports an unreadable record
	fetchNames(b, r, groups...)
}
