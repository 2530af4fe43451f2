package api

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"

	"github.com/guantong-net/guantong/clients/dutyroom"
	"github.com/guantong-net/guantong/clients/roster"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
)

// recipientStates are the values of the query's state.
var recipientStates = map[string]func(state.Recipient) bool{
	"":            func(state.Recipient) bool { return true },
	"unreached":   func(r state.Recipient) bool { return !r.Reached() },
	"unreachable": func(r state.Recipient) bool { return r.Unreachable != "" },
	// Covered is when a deputy confirmed in the person's place.
	"answered":    func(r state.Recipient) bool { return r.Confirmed.At != 0 || r.Covered != 0 },
	"reached":     state.Recipient.Reached,
	"unconfirmed": func(r state.Recipient) bool { return r.MustConfirm && !r.Settled() },
	"confirmed":   func(r state.Recipient) bool { return r.Confirmed.At != 0 },
	"to_call":     state.Recipient.OnCallList,
	"calling":     func(r state.Recipient) bool { return r.Tally().Calling > 0 },
	"overdue":     state.Recipient.Late,
	"at_post":     func(r state.Recipient) bool { return r.Answers.AtPost.Yes() },
	"away":        func(r state.Recipient) bool { return r.Answers.AtPost.Given() && !r.Answers.AtPost.Yes() },
	"moved":       func(r state.Recipient) bool { return r.Answers.Moved.Given() },
	"help":        func(r state.Recipient) bool { return r.Answers.Help.Yes() },
}

func readRecipientQuery(r *http.Request) (x dutyroom.RecipientQuery, err error) {
	q := query{r: r}
	x = dutyroom.RecipientQuery{Site: fusion.Site(q.integer("site")), State: recipientStates[q.text("state")],
		Text: input.Visible(q.text("q")), Limit: q.limit()}
	if x.State == nil {
		failChoice(&q, "state", slices.Sorted(maps.Keys(recipientStates)))
	}
	x.From.Site = x.Site
	if c := q.text("cursor"); c != "" {
		if _, err := fmt.Sscanf(c, "%d/%d", &x.From.Site, &x.From.Unit); err != nil {
			q.fail("cursor")
		}
	}
	if q.err != nil {
		return x, q.err
	}
	x.Division, err = roster.ReadDivision(q.text("division"))
	return x, err
}

func (s *noticeRoutes) listRecipients(r *http.Request, id fusion.ID) (page[state.Recipient], error) {
	if err := actorOf(r).NeedSeesAll(); err != nil {
		return page[state.Recipient]{}, err
	}
	q, err := readRecipientQuery(r)
	if err != nil {
		return page[state.Recipient]{}, err
	}
	list, next, err := s.evidence.Recipients(actorOf(r), id, q)
	out := pageOf(list)
	if next != nil {
		out.Next = fmt.Sprintf("%d/%d", next.Site, next.Unit)
	}
	return out, err
}

func (s *noticeRoutes) listNoticePlaces(r *http.Request, id fusion.ID) (page[state.PlaceTally], error) {
	if err := actorOf(r).NeedSeesAll(); err != nil {
		return page[state.PlaceTally]{}, err
	}
	q := query{r: r}
	within, err := roster.ReadDivision(q.text("division"))
	if err != nil {
		return page[state.PlaceTally]{}, err
	}
	level := warning.Township
	// Cycle through the levels until one has this name, or the cycle is back at its start.
	for name := q.text("level"); name != "" && level.String() != name; {
		level = (level + 1) % (warning.Village + 1)
		if level == warning.Township {
			return page[state.PlaceTally]{}, bad("bad_query", "level is province, city, county, township or village")
		}
	}
	places, err := s.evidence.Places(actorOf(r), id, level, within)
	return pageOf(places), err
}

// recipientInPath names the recipient of a notice that a request is about.
func recipientInPath(r *http.Request, notice fusion.ID) (dutyroom.Listed, error) {
	unit, err := pathNumber(r, "unit")
	return dutyroom.Listed{Notice: notice, Unit: unit}, err
}

// onRecipient serves a function that acts on the recipient in the path.
func onRecipient(
	s hasBase, f func(context.Context, *dispatch.Actor, fusion.ID, dutyroom.Listed) (state.Recipient, error),
) handler {
	act := asRequest1(s, f)
	return withID(func(r *http.Request, notice fusion.ID) (state.Recipient, error) {
		who, err := recipientInPath(r, notice)
		if err != nil {
			return state.Recipient{}, err
		}
		return act(r, who)
	})
}

func (s *noticeRoutes) confirmByVoice(r *http.Request, notice fusion.ID, q wire.NoticeNote) (state.Recipient, error) {
	who, err := recipientInPath(r, notice)
	if err != nil {
		return state.Recipient{}, err
	}
	return asRequest2(s, s.evidence.ConfirmByVoice)(r, who, q.Note)
}
