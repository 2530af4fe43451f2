package review

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/drill/night"
)

// compare looks in the list for each action that a witness saw, and for each confirmation that its sender was shown.
func compare(d *harness.Drill, m night.Morning, rows []row) {
	var missing []string
	var found []placed
	used := make(map[int]bool)
	for _, a := range m.Log.Actions {
		if !slices.ContainsFunc(m.Log.Sightings, func(s night.Sighting) bool { return s.Tag == a.Tag }) {
			continue
		}
		if i := rowOf(a, rows, used); i < 0 {
			missing = append(missing, a.Tag+" "+a.What)
		} else {
			used[i], found = true, append(found, placed{a, rows[i]})
		}
	}
	confirmations := confirmationsOf(m.Log)
	for _, s := range confirmations {
		shows := func(r row) bool {
			return strings.Contains(r.Text, s.Tag) && strings.Contains(r.Text, s.Party) &&
				(strings.Contains(r.Text, "已确认") || strings.Contains(r.Text, "签收 ") || strings.Contains(r.Text, "任务反馈"))
		}
		if !slices.ContainsFunc(rows, shows) {
			missing = append(missing, s.Tag+" confirmed by "+s.Party)
		}
	}
	for _, talker := range []string{m.Speech.Talker, m.SharedTalker} {
		bursts := slices.DeleteFunc(slices.Clone(rows), func(r row) bool {
			return r.Kind != "speech" || !strings.Contains(r.Text, talker+" → ")
		})
		d.Check("the burst of "+talker+" stands once", "1", fmt.Sprint(len(bursts), bursts), len(bursts) == 1)
	}
	d.Figure("rows", float64(len(rows)))
	d.AtLeast("actions_found", float64(len(found)), 1)
	d.AtLeast("confirmations_compared", float64(len(confirmations)), 1)
	d.Check("the timeline has all that the witnesses saw", "nothing missing", harness.OrNone(missing), len(missing) == 0)
	d.AtMost("missing", float64(len(missing)), 0)
	wrong := outOfOrder(found, rows)
	d.Check("it is in order", "none out of order", harness.OrNone(wrong), len(wrong) == 0)
	d.AtMost("out_of_order", float64(len(wrong)), 0)
}

type placed struct {
	night.Action
	row row
}

// near is how far a row's time may be from when the drill noted its action. A call for help may take a while.
const near = state.Millis(15e3)

// rowOf finds an action's first row by its tag. Calls and emergency keys have no text, and are known by their people.
func rowOf(a night.Action, rows []row, used map[int]bool) int {
	hasTag := func(r row) bool { return r.Kind != "receipt" && strings.Contains(r.Text, a.Tag) }
	if i := slices.IndexFunc(rows, hasTag); i >= 0 {
		return i
	}
	who, _, _ := strings.Cut(a.What, " ")
	words := []string{who}
	switch {
	case strings.Contains(a.What, "roll"):
		words = append(words, "点名")
	case strings.Contains(a.What, " calls "):
		words = append(words, a.Meant[0].Name, "电话")
	case !a.IsHelp:
		return -1
	}
	for i, r := range rows {
		lacks := func(word string) bool { return !strings.Contains(r.Text, word) }
		isCall := r.Kind == "call" || r.Kind == "order" || r.Kind == "message" || strings.Contains(r.Text, "\n求救\n")
		if isCall && !used[i] && max(r.At-state.MillisOf(a.At), state.MillisOf(a.At)-r.At) < near &&
			!slices.ContainsFunc(words, lacks) {
			return i
		}
	}
	return -1
}

// confirmationsOf lists the confirmations of tagged things that a person gave and the sender's site showed.
func confirmationsOf(log night.Log) (list []night.Sighting) {
	for _, s := range log.Sightings {
		claims := func(l night.Look) bool {
			return l.Tag == s.Tag && slices.ContainsFunc(l.Claims, func(c night.Claim) bool {
				return c.Fact == night.Confirmed && c.Party == s.Party
			})
		}
		hasText := slices.ContainsFunc(log.Actions, func(a night.Action) bool {
			return a.Tag == s.Tag && !a.IsHelp && !strings.Contains(a.What, " calls ") && !strings.Contains(a.What, "report")
		})
		if s.Fact == night.Confirmed && hasText && slices.ContainsFunc(log.Looks, claims) {
			list = append(list, s)
		}
	}
	return list
}

// outOfOrder names rows that stand before earlier ones, or far from their action. The script sends one thing after the
// other, but calls for help, calls and a plan's steps go on beside it.
func outOfOrder(found []placed, rows []row) (wrong []string) {
	if !slices.IsSortedFunc(rows, func(a, b row) int { return cmp.Compare(a.At, b.At) }) {
		wrong = append(wrong, "the list's times go back")
	}
	var last placed
	for _, x := range found {
		off := x.row.At - state.MillisOf(x.At)
		inTurn := !x.IsHelp && x.row.Kind != "call" && !strings.Contains(x.What, "plan")
		if max(off, -off) > near || (inTurn && x.row.At < last.row.At) {
			wrong = append(wrong, fmt.Sprintf("%s %s (%v off)", x.Tag, x.What, time.Duration(off)*time.Millisecond))
		}
		if inTurn {
			last = x
		}
	}
	return wrong
}
