package network

import (
	"cmp"
	"reflect"
	"slices"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/duty/queue"
	"github.com/guantong-net/guantong/fusion/relay"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

const (
	// ReportEvery is how often the leading node asks its Reporter.
	ReportEvery = 5 * time.Second

	changePause = 15 * time.Second // between two changes of our own condition
	countsPause = time.Minute      // if only the numbers of waiting ops differ
	textsPause  = time.Hour        // if only the figures in problems' lines differ
	minBacklog  = 10               // fewer ops on a working link are just on their way
)

// DeskEmpty is a word among a condition's problems: no dispatcher has a console open. It is no fault of the site,
// but a new field would keep the condition from older sites.
const DeskEmpty = "desk_empty"

// Reporter decides when a site reports conditions upwards.
type Reporter struct {
	Self    fusion.Site
	changed time.Time
}

// Due returns the payload of a command.ConditionReport, and whether to write it. It adds the open calls for help.
func (r *Reporter) Due(now time.Time, v *state.View, own state.Condition) (state.ConditionReport, bool, error) {
	last, err := v.Condition(r.Self)
	owed, owedErr := v.ConditionsDue()
	calls, callsErr := kv.Ask(v.Reader(), func(s kv.Source) *state.OpenCalls { return queue.OwnCalls(s, r.Self) })
	if err := cmp.Or(err, owedErr, callsErr); err != nil {
		return state.ConditionReport{}, false, err
	}
	own.Calls = calls
	pause := changePause
	switch before, after := withoutTexts(last.Condition), withoutTexts(own); {
	case reflect.DeepEqual(before, after):
		pause = textsPause
	case reflect.DeepEqual(withoutCounts(before), withoutCounts(after)):
		pause = countsPause
	}
	if reflect.DeepEqual(last.Condition, own) || now.Sub(r.changed) < pause {
		return state.ConditionReport{}, owed, nil
	}
	r.changed = now
	return state.ConditionReport{Own: &own}, true, nil
}

// withoutCounts keeps of the counts only whether something urgent waits.
func withoutCounts(c state.Condition) state.Condition {
	c.Links = slices.Clone(c.Links)
	for i, l := range c.Links {
		c.Links[i].Waiting, c.Links[i].Urgent = 0, min(l.Urgent, 1)
	}
	return c
}

// ConditionOf describes this site. It has nothing that changes while all is quiet, such as rates.
func ConditionOf(status wire.Status, neighbours []wire.SiteState) state.Condition {
	problems := slices.DeleteFunc(slices.Concat(status.Degraded, status.Problems.Kinds), shownByLinks)
	return state.Condition{
		Release: status.Version, Problems: wordSet(problems, state.MaxProblems), Links: linkConditions(neighbours),
	}
}

func linkConditions(neighbours []wire.SiteState) (links []state.LinkCondition) {
	for _, x := range neighbours {
		if x.State != "expelled" {
			links = append(links, linkCondition(x))
		}
	}
	return links
}

func linkCondition(x wire.SiteState) state.LinkCondition {
	var up, down []string
	for _, l := range x.Links {
		if l.Down != 0 || (l.Trouble != "" && l.Trouble != relay.Unanswered) { // that is the site's fault
			down = append(down, l.Bearer)
		} else if l.Ready {
			up = append(up, l.Bearer)
		}
	}
	c := state.LinkCondition{Site: x.Site, State: x.State, Stalled: x.Stalled,
		Bearers: wordSet(up, state.MaxLinkBearers), Broken: wordSet(down, state.MaxLinkBearers)}
	if x.State == cutOff {
		c.Heard = x.Heard
	}
	isSlow := func(l wire.SiteLink) bool { return l.Drain > changePause.Milliseconds() }
	if x.State == cutOff || x.Stalled != 0 || x.Waiting >= minBacklog || slices.ContainsFunc(x.Links, isSlow) {
		c.Waiting = x.Waiting
		for _, q := range x.Queue[:min(len(x.Queue), int(fusion.Immediate))] { // the most urgent come first
			c.Urgent += q.Count
		}
		c.Waiting = max(c.Waiting, c.Urgent) // the queue also has the letters that we forward
	}
	return c
}

// wordSet sorts words and limits their number. An empty set is nil, as it is when read from the record.
func wordSet(words []string, limit int) []string {
	words = slices.Compact(slices.Sorted(slices.Values(words)))
	return words[:min(len(words), limit)]
}
