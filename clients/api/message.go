package api

import (
	"cmp"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/command"
	"github.com/guantong-net/guantong/fusion/delivery"
	"github.com/guantong-net/guantong/fusion/identity"
	"github.com/guantong-net/guantong/fusion/state"
)

// messageBody is the largest body of a message: its text, which some clients write entirely as \uXXXX, and
// sixteen attachments with their names.
const messageBody = 192 << 10

func (s *Server) postMessage(r *http.Request) (any, error) {
	q := wire.MessageRequest{Precedence: fusion.Routine}
	if err := decode(r, &q); err != nil {
		return nil, err
	}
	c := callerOf(r)
	if q.Precedence.Above(fusion.Immediate) && !c.may(identity.TalkAnywhere) {
		return nil, fusion.E(fusion.NotAllowed, "precedence", "only dispatchers send %s messages; raise an alert in an emergency", q.Precedence)
	}
	m := state.Message{From: c.unit.Number, To: q.To, Text: q.Text, Attachments: q.Attachments, Precedence: q.Precedence,
		Lifetime: q.Lifetime, Sign: q.Sign, Written: s.writtenAt(q.Age)}
	if m.DutyRoom = !c.session.Phone.IsZero() && s.siteHas(state.DutyRoomSince); m.DutyRoom {
		if len(m.To) == 0 {
			m.To = []fusion.Number{state.DutyRoom(m.From)}
		}
		q.To = nil // the state checks a phone's recipients, and lets the duty room stand in
	}
	if err := s.mayWriteTo(c, q); err != nil {
		return nil, err
	}
	if c.position != nil {
		m.Position = c.position.Number
	}
	id, err := s.requestID(r)
	if err == nil && q.Precedence.Above(fusion.Immediate) {
		err = s.flash.take(c.user.Name, id, s.d.Now())
	}
	if err != nil {
		return nil, err
	}
	held, err := s.keepAs(r, id, command.MessagePost, m)
	if err != nil {
		return nil, err
	}
	if held {
		return wire.Held{ID: id, Held: true}, nil
	}
	got, err := view(s, func(v *state.View) (state.Message, error) { return v.Message(id) })
	if err != nil {
		return nil, err
	}
	if got.By != c.user.Name {
		return nil, fusion.E(fusion.Conflict, "id_taken", "this request ID is somebody else's")
	}
	return got, nil
}

// writtenAt returns when something of this age was written. It is 0 without an age, or if the site can't store it.
func (s *Server) writtenAt(age int64) state.Millis {
	if age <= 0 || !s.siteHas(state.WrittenSince) {
		return 0
	}
	return msOf(s.d.Now()) - state.Millis(min(age, maxAge.Milliseconds()))
}

// siteHas reports whether the site is known to have reached a cluster version.
func (s *Server) siteHas(version uint32) bool {
	has, err := view(s, (*state.View).ClusterVersion)
	return err == nil && has >= version
}

// mayWriteTo checks that the caller may write to each group and may see each attached file. It runs for every
// message, so it reads only what the message names.
func (s *Server) mayWriteTo(c *caller, q wire.MessageRequest) error {
	return s.d.Record.View(func(v *state.View) error {
		for _, to := range q.To {
			if err := mayWrite(v, c, to); err != nil {
				return err
			}
		}
		if len(q.Attachments) == 0 {
			return nil
		}
		st, err := sightOf(v, c)
		if err != nil {
			return err
		}
		for _, a := range q.Attachments {
			if err := s.maySeeFile(v, st, a.Hash); err != nil {
				return err
			}
		}
		return nil
	})
}

// mayWrite checks one recipient. Everybody may write to units and positions. The state refuses missing
// numbers.
func mayWrite(v *state.View, c *caller, to fusion.Number) error {
	if c.may(identity.TalkAnywhere) {
		return nil
	}
	g, err := v.Group(to)
	if fusion.FaultOf(err) == fusion.NotFound && err != nil || err == nil && g.Open {
		return nil
	}
	if err == nil {
		_, err = v.Member(to, c.unit.Number)
	}
	if fusion.FaultOf(err) == fusion.NotFound && err != nil {
		return fusion.E(fusion.NotAllowed, "not_a_member", "you are no member of group %s", to)
	}
	return err
}

// mailCursor tells where the next page begins: "hlc.seq" of this page's last message.
func mailCursor(m state.Message) string {
	return strconv.FormatUint(m.HLC, 10) + "." + strconv.FormatUint(m.Seq, 10)
}

// before reads where a list continues: a cursor, a message's ID, an HLC, or a time in milliseconds.
func (q *query) before(v *state.View, f *state.MessageFilter) error {
	text := cmp.Or(q.text("cursor"), q.text("before"))
	if text == "" {
		return nil
	}
	if id, err := fusion.ParseID(text); len(text) == 32 && err == nil {
		m, err := v.Message(id)
		f.BeforeHLC, f.BeforeSeq = m.HLC, m.Seq
		return err
	}
	hlc, seq, both := strings.Cut(text, ".")
	n, err := strconv.ParseUint(hlc, 10, 64)
	if err != nil || n == 0 {
		return bad("bad_query", "before=%q cannot be read", text)
	}
	switch {
	case both:
		f.BeforeHLC = n
		if f.BeforeSeq, err = strconv.ParseUint(seq, 10, 64); err != nil {
			return bad("bad_query", "before=%q cannot be read", text)
		}
	case n >= 1<<48: // too large for milliseconds: it is an HLC
		f.BeforeHLC = n
	default:
		f.Before = state.Millis(n)
	}
	return nil
}

func (s *Server) listMessages(r *http.Request) (any, error) {
	q := query{r: r}
	limit, receipts := q.limit(), q.flag("receipts")
	with := q.number(s, "to")
	if q.err != nil {
		return nil, q.err
	}
	return see(s, callerOf(r), func(v *state.View, st *sight) (wire.MessagePage, error) {
		some, err := q.messages(v, st, with, limit)
		out := wire.MessagePage{Items: some.Items, Next: some.Next}
		if err == nil && receipts {
			out.Receipts, err = receiptsFor(v, st, some.Items)
		}
		if err == nil && receipts {
			out.Carriages, err = carriagesFor(v, some.Items)
		}
		return out, err
	})
}

// messages gives a page of search results or of a list.
func (q *query) messages(v *state.View, st *sight, with fusion.Number, limit int) (page[state.Message], error) {
	if text := q.text("q"); text != "" {
		return q.search(v, st, state.Query{Text: text, Limit: limit, Before: uint64(q.integer("cursor"))}, with)
	}
	if q.flag("unread_texts") {
		list, err := v.UnreadTexts(limit)
		return pageOf(slices.DeleteFunc(list, func(m state.Message) bool { return !st.message(m) })), err
	}
	f := state.MessageFilter{With: with, Limit: limit}
	if err := q.before(v, &f); err != nil {
		return page[state.Message]{}, err
	}
	return messages(v, st, f)
}

// maxReceipts limits the receipts in a list of messages. Clients ask for more message by message.
const maxReceipts = 2000

// receiptsFor gives the receipts that a console needs: the caller's own, and all for messages that the caller
// sent.
func receiptsFor(v *state.View, st *sight, list []state.Message) ([]state.Receipt, error) {
	var out []state.Receipt
	for _, m := range list {
		all, err := v.Receipts(m.ID)
		if err != nil {
			return nil, err
		}
		sent := st.own(m.From) || m.By == st.user.Name
		for _, r := range all {
			if len(out) == maxReceipts {
				return out, nil
			}
			if sent || st.own(r.Recipient) {
				out = append(out, r)
			}
		}
	}
	return out, nil
}

// carriagesFor tells how far messages have come on their way to other sites. No limit is needed, since a
// message goes to few sites.
func carriagesFor(v *state.View, list []state.Message) (out []state.Carriage, err error) {
	for _, m := range list {
		some, err := delivery.Carriages(v, m.ID, m.From, m.To, m.At)
		if err != nil {
			return nil, err
		}
		out = append(out, some...)
	}
	return out, nil
}

// messages lists what the caller may see, the newest first.
func messages(v *state.View, st *sight, f state.MessageFilter) (page[state.Message], error) {
	mailboxes := []fusion.Number{f.With}
	if f.With == 0 && !st.sees() {
		mailboxes = st.mailboxes()
	}
	var all []state.Message
	seen := make(map[fusion.ID]bool)
	for _, n := range mailboxes {
		f.With = n
		some, err := mailbox(v, st, f)
		if err != nil {
			return page[state.Message]{}, err
		}
		for _, m := range some {
			if !seen[m.ID] {
				seen[m.ID] = true
				all = append(all, m)
			}
		}
	}
	slices.SortFunc(all, func(a, b state.Message) int {
		return cmp.Or(cmp.Compare(b.HLC, a.HLC), cmp.Compare(b.Seq, a.Seq))
	})
	out := pageOf(all[:min(len(all), f.Limit)])
	if len(all) >= f.Limit {
		out.Next = mailCursor(out.Items[len(out.Items)-1])
	}
	return out, nil
}

// mailboxes gives the numbers whose messages the caller gets.
func (s *sight) mailboxes() []fusion.Number {
	out := []fusion.Number{s.unit.Number}
	if s.position != nil {
		out = append(out, s.position.Number)
	}
	for g := range s.groups {
		out = append(out, g)
	}
	return out
}

func mailbox(v *state.View, st *sight, f state.MessageFilter) ([]state.Message, error) {
	var out []state.Message
	for range maxPages {
		some, err := v.Messages(f)
		if err != nil {
			return nil, err
		}
		for _, m := range some {
			if st.message(m) && len(out) < f.Limit {
				out = append(out, m)
			}
		}
		if len(some) < f.Limit || len(out) == f.Limit {
			break
		}
		last := some[len(some)-1]
		f.BeforeHLC, f.BeforeSeq, f.Before = last.HLC, last.Seq, 0
	}
	return out, nil
}

// search finds messages that the caller may see. A page may be short or even empty and still have a next one.
func (q *query) search(v *state.View, st *sight, s state.Query, with fusion.Number) (page[state.Message], error) {
	if q.err != nil {
		return page[state.Message]{}, q.err
	}
	s.Keep = func(m state.Message) bool {
		return st.message(m) && (with == 0 || m.From == with || slices.Contains(m.To, with))
	}
	found, next, err := v.Search(s)
	out := pageOf(found)
	if next > 0 {
		out.Next = strconv.FormatUint(next, 10)
	}
	return out, err
}

// seenMessage gives a message that the caller may see. Any other one is reported as missing.
func seenMessage(v *state.View, st *sight, id fusion.ID) (state.Message, error) {
	m, err := v.Message(id)
	if err == nil && !st.message(m) {
		err = fusion.E(fusion.NotFound, "message_unknown", "there is no such message")
	}
	return m, err
}

func (s *Server) listReceipts(r *http.Request, id fusion.ID) (any, error) {
	receipts, err := see(s, callerOf(r), func(v *state.View, st *sight) ([]state.Receipt, error) {
		m, err := seenMessage(v, st, id)
		if err != nil {
			return nil, err
		}
		all, err := v.Receipts(id)
		return keep(all, func(x state.Receipt) bool { return st.receipt(m, x) }), err
	})
	return pageOf(receipts), err
}

func (s *Server) addReceipt(r *http.Request, id fusion.ID, q receiptBody) (any, error) {
	c := callerOf(r)
	q.Recipient = cmp.Or(q.Recipient, c.unit.Number)
	if q.State < state.Delivered || !q.State.Valid() {
		return nil, bad("bad_state", "a receipt says delivered, read or signed")
	}
	_, err := see(s, c, func(v *state.View, st *sight) (state.Message, error) {
		if !st.own(q.Recipient) {
			return state.Message{}, fusion.E(fusion.NotAllowed, "not_yours", "number %s is neither your unit nor your desk", q.Recipient)
		}
		return seenMessage(v, st, id)
	})
	if err != nil {
		return nil, err
	}
	_, held, err := s.keep(r, command.ReceiptAdd, state.ReceiptChange{Message: id, Recipient: q.Recipient, State: q.State})
	if err != nil {
		return nil, err
	}
	if held {
		return wire.Held{ID: id, Held: true}, nil
	}
	return view(s, func(v *state.View) (any, error) { return v.Receipt(id, q.Recipient) })
}

func (s *Server) keepObject(r *http.Request, id fusion.ID, q keepBody) (any, error) {
	return s.do(r, command.ObjectKeep, state.KeepChange{ID: id, Keep: q.Keep})
}

func (s *Server) listAlerts(w http.ResponseWriter, r *http.Request) error {
	q := query{r: r}
	if !q.flag("open") {
		return answer(s.listPastAlerts)(w, r)
	}
	var row func(state.Alert) entry
	if q.text("cursor") != "" { // released clients send a limit but expect the whole list
		row = alertRow
	}
	return listOf(s, (*state.View).OpenAlerts, (*sight).alert, row)(w, r)
}

func (s *Server) listPastAlerts(r *http.Request) (any, error) {
	q := query{r: r}
	before, limit := q.cursor(), q.limit()
	if q.err != nil {
		return nil, q.err
	}
	return see(s, callerOf(r), func(v *state.View, st *sight) (page[state.Alert], error) {
		read := func(before fusion.ID) ([]state.Alert, error) {
			return v.Alerts(state.AlertFilter{Before: before, Limit: limit})
		}
		return seenPage(read, alertID, before, limit, st.alert)
	})
}

func alertID(a state.Alert) fusion.ID { return a.ID }

// Sound shows and sounds an alert at all consoles of this node at once, while it isn't recorded yet. Repeat it
// to reach consoles that have connected since: the others don't get it again.
func (s *Server) Sound(a state.Alert) {
	a.State, a.Stage = state.AlertRaised, 1
	a.Raised = cmp.Or(a.Raised, state.Millis(s.d.Now().UnixMilli()))
	s.hub.each(func(c *conn) { c.soundEarly(a) })
}

func (s *Server) changeAlert(t command.Type) serveFunc {
	return withIDBody(func(r *http.Request, id fusion.ID, q wire.AlertDeed) (any, error) {
		c := callerOf(r)
		switch {
		case q.Position == 0 && c.position != nil:
			q.Position = c.position.Number
		case q.Position != 0 && (c.position == nil || c.position.Number != q.Position):
			return nil, fusion.E(fusion.NotAllowed, "not_yours", "you do not sit at position %s", q.Position)
		}
		version, err := view(s, (*state.View).ClusterVersion)
		if err != nil {
			return nil, err
		}
		// Older nodes don't know results, but the alert must still end.
		if t != command.AlertClear || version < state.DutyLogSince {
			q.Result = ""
		}
		return set(s, r, t, state.AlertChange{ID: id, Position: q.Position, Result: q.Result}, (*state.View).Alert, id)
	})
}
