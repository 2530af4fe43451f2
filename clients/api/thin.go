package api

import (
	"cmp"
	"context"
	"math"
	"net/http"
	"slices"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/notify/delivery"
	"github.com/guantong-net/guantong/fusion/notify/order"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/clock"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// ThinLinks asks the queues of all the site's nodes. Call it outside of a view.
type ThinLinks interface {
	Line(context.Context) wire.ThinLine // with an entry for each letter
	Preview(context.Context, state.Message) ([]wire.ThinWay, error)
	PreviewCommands(context.Context, []command.Command) ([]wire.ThinWay, error)
	Stages(context.Context) map[delivery.Letter]delivery.Stage
}

// thinRoutes serves the way and the wait on thin links.
type thinRoutes struct {
	base
	poster    *dispatch.Poster
	thinLinks ThinLinks
	carriages *carriages
}

func (s *thinRoutes) subject() subject {
	return subject{
		routes: []route{
			{pattern: "POST /ways", handler: withReader(s.previewWays), limit: messageBody, canWait: true,
				summary: "The thin links that a message would need if you sent it now, with its place in line and " +
					"its wait. It sends nothing. The list is empty on fast links."},
			{pattern: "POST /ways/order", handler: withBody(s.previewOrderWays), right: identity.TalkAnywhere,
				limit: 32 << 10, canWait: true,
				summary: "The thin links that an order would need if you gave it now, with its wait. It sends nothing."},
			{pattern: "POST /ways/warning", handler: withBody(s.previewWarningWays), right: identity.Warn,
				limit: draftBody, query: "updates", canWait: true,
				summary: "The thin links that a warning would need if you issued it now, with its wait. It sends " +
					"nothing. `updates=ID` words it as an update of that warning."},
			{pattern: "GET /ways/{id}", handler: withID(s.listWays), canWait: true,
				summary: "The thin links on which a message, an alert, a warning or a burst waits, or has had no " +
					"answer yet. An order's message stands for the whole order."},
			{pattern: "GET /thin-line", handler: answer(s.getThinLine), right: identity.TalkAnywhere,
				summary: "What waits for this site's thin links, or for an answer by them."},
			{pattern: "PUT /thin-line/{id}", handler: withIDBody(s.moveThinItem),
				right: identity.TalkAnywhere, limit: 1 << 10,
				summary: "Move a waiting item forward, leave it for a fast link, or undo that. Calls for help stay " +
					"first, and can't be moved."},
		},
	}
}

func (s *thinRoutes) previewWays(r *http.Request, read bodyReader[wire.WayRequest]) (none page[wire.ThinWay], _ error) {
	q, c := wire.WayRequest{Precedence: fusion.Routine}, actorOf(r)
	if err := read(&q); err != nil {
		return none, err
	}
	if len(q.To) > state.MaxRecipients {
		return none, bad("bad_recipients", "a message has at most %d recipients", state.MaxRecipients)
	}
	s.poster.FollowMerges(q.To)
	// A refusal would be audited at each pause in typing.
	q.To = slices.DeleteFunc(q.To, func(to fusion.Number) bool {
		return s.poster.MaySend(c, []fusion.Number{to}, nil) != nil
	})
	m := state.Message{ID: s.newID(), From: c.Unit.Number, By: c.User.Name, To: q.To, Text: q.Text,
		Precedence: q.Precedence, At: msOf(s.now())}
	if c.Position != nil {
		m.Position = c.Position.Number
	}
	ways, err := s.thinLinks.Preview(r.Context(), m)
	return waysPage(ways), err
}

func (s *thinRoutes) previewOrderWays(r *http.Request, q orderRequest) (none page[wire.ThinWay], _ error) {
	text, err := state.OrderText(q.Text)
	if err != nil {
		return none, err
	}
	x := state.RollCall{ID: s.newID(), Start: msOf(s.now()), Groups: q.allGroups(), Order: text}
	commands, err := view(s, func(v *state.View) ([]command.Command, error) {
		return order.Draft(v, actorOf(r).AtSwitchboard(), x, q.Also)
	})
	if err != nil {
		return none, err
	}
	ways, err := s.thinLinks.PreviewCommands(r.Context(), commands)
	return waysPage(ways), err
}

func (s *thinRoutes) previewWarningWays(r *http.Request, d notify.WarningDraft) (none page[wire.ThinWay], _ error) {
	add, err := view(s, func(v *state.View) (command.Command, error) {
		n, err := previewedNotice(&s.base, r, v, d)
		if err != nil {
			return command.Command{}, err
		}
		at := s.now().UnixMilli()
		return command.New(command.NoticeAdd, s.newID(), uint64(clock.At(at)), at, actorOf(r).User.Name, n)
	})
	if err != nil {
		return none, err
	}
	ways, err := s.thinLinks.PreviewCommands(r.Context(), []command.Command{add})
	return waysPage(ways), err
}

func (s *thinRoutes) listWays(r *http.Request, id fusion.ID) (none page[wire.ThinWay], _ error) {
	var m state.Message
	isAlert := false
	_, err := viewAs(s, actorOf(r), func(v *state.View, vis *visibility) (_ empty, err error) {
		a, alertErr := v.Alert(id)
		_, noticeErr := v.Notice(id)
		_, burstErr := visibleBurst(v, vis, id)
		isAlert = alertErr == nil && vis.SeesAlert(a)
		if isWarning := noticeErr == nil && vis.SeesAll(); !isAlert && !isWarning && burstErr != nil {
			m, err = vis.Message(v, id)
		}
		return empty{}, err
	})
	if err != nil {
		return none, err
	}
	var ways []wire.ThinWay
	if m.ID.IsZero() || !m.Order.IsZero() { // only a plain message's carriages tell all
		for _, x := range s.thinLinks.Line(r.Context()).Items {
			if x.Object == id {
				ways = append(ways, x.Way)
			}
		}
	}
	if !isAlert { // an alert has arrived with its first letter, and anything else with its last
		slices.SortStableFunc(ways, func(a, b wire.ThinWay) int { return cmp.Compare(lateness(b), lateness(a)) })
	}
	if m.ID.IsZero() {
		return waysPage(ways), nil
	}
	carriages, err := s.carriages.ofMessage(r, id)
	for _, c := range carriages.Items {
		if c.Thin != nil {
			ways = append(ways, *c.Thin)
		}
	}
	return waysPage(ways), err
}

// lateness is greater for a letter that will arrive later. One that hasn't left and has no wait may never arrive.
func lateness(w wire.ThinWay) int64 {
	if w.Left != 0 {
		return 0
	}
	return cmp.Or(w.Wait, math.MaxInt64)
}

// waysPage names each link once, however many sites lie behind it.
func waysPage(ways []wire.ThinWay) page[wire.ThinWay] {
	slices.SortStableFunc(ways, func(a, b wire.ThinWay) int { return cmp.Compare(a.Site, b.Site) })
	return pageOf(slices.CompactFunc(ways, func(a, b wire.ThinWay) bool { return a.Site == b.Site }))
}

// getThinLine leaves out the words that only pass through this site, since they aren't for its dispatchers.
func (s *thinRoutes) getThinLine(r *http.Request) (wire.ThinLine, error) {
	line := s.thinLinks.Line(r.Context())
	line.Items = foldLetters(line.Items)
	return viewAs(s, actorOf(r), func(v *state.View, vis *visibility) (wire.ThinLine, error) {
		for i, x := range line.Items {
			var err error
			switch x.Kind {
			case "message":
				_, err = vis.Message(v, x.Object)
			case "alert":
				_, err = v.Alert(x.Object)
			case "report":
				_, err = v.Report(x.Object)
			}
			if err != nil {
				line.Items[i].From, line.Items[i].Text = 0, ""
			}
		}
		return line, nil
	})
}

// moveThinItem moves all letters of an item, or a copy would still cross.
func (s *thinRoutes) moveThinItem(r *http.Request, id fusion.ID, q wire.ThinMoveRequest) (empty, error) {
	letters := lettersWith(s.thinLinks.Line(r.Context()).Items, id, q.Site)
	isHelp := slices.ContainsFunc(letters, func(x wire.ThinItem) bool { return x.Help })
	var moves []state.ThinMove
	for _, x := range letters {
		if x.Moved == q.To || slices.Contains(x.Moves, q.To) {
			moves = append(moves, state.ThinMove{Site: x.Site, Op: x.ID, To: q.To})
		}
	}
	switch {
	case q.To != state.MoveForward && q.To != state.MoveLater: // undoing is always safe; the record refuses the rest
		if len(moves) == 0 {
			moves = append(moves, state.ThinMove{Site: q.Site, Op: id, To: q.To})
		}
	case len(letters) == 0:
		return empty{}, fusion.E(fusion.NotFound, "not_waiting", "this no longer waits for a thin link")
	case isHelp:
		return empty{}, fusion.E(fusion.Conflict, "call_for_help", "a call for help goes first, and can't be moved")
	case len(moves) == 0:
		return empty{}, fusion.E(fusion.Conflict, "not_movable", "this move isn't possible now: read the line again")
	}
	if _, err := s.do(r, command.ThinMove, moves[0]); err != nil {
		return empty{}, err
	}
	for _, m := range moves[1:] {
		err := s.commit.Propose(r.Context(), actorOf(r), s.newID(), command.ThinMove, m)
		if err != nil && fusion.FaultOf(err) != fusion.NotFound { // else it has just been acknowledged
			return empty{}, err
		}
	}
	return empty{}, nil
}

// sameItem reports whether two letters bring copies or parts of one thing to one neighbour.
func sameItem(a, b wire.ThinItem) bool {
	return a.Kind == b.Kind && a.Object == b.Object && cmp.Or(a.Way.Site, a.Site) == cmp.Or(b.Way.Site, b.Site)
}

// foldLetters lists each item once, with the way of its first letter. Letters that have left come last, so an item
// isn't shown as sent while a part of it is held.
func foldLetters(letters []wire.ThinItem) []wire.ThinItem {
	items := []wire.ThinItem{}
	for _, x := range letters {
		i := slices.IndexFunc(items, func(y wire.ThinItem) bool { return sameItem(x, y) })
		if i < 0 {
			i, items = len(items), append(items, x)
		}
		item := &items[i]
		item.Help, item.Moved = item.Help || x.Help, cmp.Or(item.Moved, x.Moved)
		item.Sites, item.Moves = sortedUnion(item.Sites, x.Site), sortedUnion(item.Moves, x.Moves...)
		if item.Help {
			item.Moves = []string{}
		}
	}
	return items
}

func sortedUnion[T cmp.Ordered](list []T, more ...T) []T {
	all := append(slices.Clone(list), more...)
	slices.Sort(all)
	return slices.Compact(all)
}

// lettersWith returns the named letter and all others of its item.
func lettersWith(letters []wire.ThinItem, id fusion.ID, site fusion.Site) []wire.ThinItem {
	i := slices.IndexFunc(letters, func(x wire.ThinItem) bool { return x.ID == id && x.Site == site })
	if i < 0 {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(letters), func(x wire.ThinItem) bool { return !sameItem(x, letters[i]) })
}
