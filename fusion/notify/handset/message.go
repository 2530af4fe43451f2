package handset

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
)

// This error makes the gateway keep the text and offer it again.
var (
	errNoDispatcher = fusion.E(fusion.Busy, "no_position", "the site has no position or dispatcher yet to read the text")
)

// message writes the message for a text. units are those that have the sender's number.
func (o *Desk) message(
	v *state.View, x incoming, units []fusion.Number, verdict state.TextVerdict,
) (m state.Message, err error) {
	site, err1 := v.Site()
	to, err2 := o.recipients(v)
	if err := cmp.Or(err1, err2); err != nil {
		return m, err
	}
	from, names := sender(v, units)
	label := x.from
	// Name the number's owners if the message's sender doesn't tell who wrote.
	sharedNumber := len(names) > 1
	ownerRevoked := len(names) == 1 && from == 0
	if sharedNumber || ownerRevoked {
		label += " " + notify.Label(strings.Join(names, "、"))
	}
	if from == 0 { // a stranger writes as the gateway's unit, if it has one
		from, _ = sender(v, []fusion.Number{o.cfg.Unit})
	}
	m = state.Message{From: from, To: to, Precedence: fusion.Immediate,
		Text: fmt.Sprintf("【%s %s 未鉴权】%s", o.cfg.By, label, x.text)} // "not authenticated"
	if verdict == state.VerdictUnderstood {
		m.Precedence = fusion.Routine
	}
	m.Verdict = verdict
	// A gateway that takes no part in the exercise brings real texts.
	if site.Exercise != "" && o.deps.Admits(o.cfg.Name, site.Exercise) {
		m.CameInExercise(site.Exercise)
	}
	m.Outside = &state.Outside{Number: x.from, Name: notify.Label(strings.Join(names, "、"))}
	return m, nil
}

// sender returns the first of the units that isn't revoked, or 0, and the names of all that exist.
func sender(v *state.View, units []fusion.Number) (from fusion.Number, names []string) {
	for _, n := range units {
		u, err := v.Unit(n)
		if err != nil {
			continue
		}
		if !slices.Contains(names, u.Label()) {
			names = append(names, u.Label())
		}
		if from == 0 && !u.Revoked {
			from = n
		}
	}
	return from, names
}

// recipients returns the inbox for texts. If that doesn't exist, they go to the dispatchers themselves.
func (o *Desk) recipients(v *state.View) (to []fusion.Number, err error) {
	defaultInbox, _ := o.deps.Inbox()
	for _, n := range []fusion.Number{o.cfg.Inbox, defaultInbox} {
		if kind, err := v.KindOf(n); kind != "" || err != nil {
			return []fusion.Number{n}, err
		}
	}
	users, err := v.Users()
	for _, u := range users {
		if !u.Disabled && u.Unit != 0 && slices.Contains(u.Roles, fusion.Dispatcher) {
			to = append(to, u.Unit)
		}
	}
	if len(to) > state.MaxRecipients {
		o.deps.Log.Warn("a text names only some dispatchers, and the others see it at the console: set up a position",
			"gateway", o.cfg.Name, "dispatchers", len(to), "named", state.MaxRecipients)
		to = to[:state.MaxRecipients]
	}
	if err == nil && len(to) == 0 {
		err = errNoDispatcher
	}
	return to, err
}
