package api

import (
	"cmp"
	"net/http"

	"github.com/guantong-net/guantong/clients/dutyroom"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// incidentRoutes serves incidents (警情) and the duty log. Callers who may see everything read them;
// dispatchers write.
type incidentRoutes struct {
	base
	incidents *dutyroom.Incidents
	dutyLog   *dutyroom.DutyLog
}

func (s *incidentRoutes) subject() subject {
	return subject{
		routes: []route{
			{pattern: "GET /incidents", handler: answer(s.listIncidents), query: "open from to limit cursor q",
				summary: "Incidents, the newest first. `open=1` gives the open ones, and `q` searches their titles " +
					"and places."},
			{pattern: "POST /incidents", handler: withBody(asRequest1(s, s.incidents.Open)),
				right: identity.TalkAnywhere, limit: 4 << 10,
				summary: "Open an incident. It may begin with a call, an alert or a message."},
			{pattern: "GET /incidents/items", handler: answer(s.listOpenItems), query: "limit cursor",
				summary: "The IDs of everything that is filed under open incidents."},
			{pattern: "GET /incidents/{id}", handler: withID(s.getIncident), query: "limit cursor",
				summary: "An incident with everything that is filed under it, the latest first. Use `limit` and " +
					"`cursor` for pages."},
			{pattern: "PATCH /incidents/{id}", handler: withIDBody(asRequest2(s, s.incidents.Change)),
				right: identity.TalkAnywhere, limit: entryBody,
				summary: "Change the given fields of an incident. The state `closed` needs a result, and `open` " +
					"reopens it."},
			{pattern: "GET /incidents/{id}/items", handler: withID(s.listItems),
				summary: "The IDs of everything that is filed under an incident."},
			{pattern: "POST /incidents/{id}/items",
				handler: withIDBody(asRequest2(s, noReply3(s.incidents.File))),
				right:   identity.TalkAnywhere, limit: 1 << 10,
				summary: "File something under an incident. `kind` is message, alert, call, order, entry, burst, " +
					"conference or unit. `key` is its ID, or a unit's number."},
			{pattern: "DELETE /incidents/{id}/items/{kind}/{key}", handler: withID(s.unfileItem),
				right:   identity.TalkAnywhere,
				summary: "Remove something that was filed by mistake."},
			{pattern: "PUT /positions/{n}/incident",
				handler: withNumberBody(asRequest2(s, s.incidents.SetAtDesk)),
				right:   identity.TalkAnywhere, limit: 1 << 10,
				summary: "Choose the incident that your position works on. Its new messages, orders, calls, patches " +
					"and conferences are filed there. An empty ID ends that."},
			{pattern: "GET /entries", handler: answer(s.listEntries), query: "from to limit cursor",
				summary: "Entries of the duty log, the newest first."},
			{pattern: "POST /entries",
				handler: withBody(asRequest1(s, held2(s.dutyLog.Add))),
				right:   identity.TalkAnywhere, limit: entryBody,
				summary: "Add an entry to the duty log. Entries can't be changed: `corrects` names an earlier one, " +
					"which is then struck through."},
		},
		events: eventRules{
			"incident":      seenBy[state.Incident]((*dispatch.Actor).SeesAll).deletionSeenBy((*dispatch.Actor).SeesAll),
			"incident_item": seenBy[state.IncidentItem]((*dispatch.Actor).SeesAll).deletionSeenBy((*dispatch.Actor).SeesAll),
			"entry":         seenBy[state.Entry]((*dispatch.Actor).SeesAll).deletionSeenBy((*dispatch.Actor).SeesAll),
		},
	}
}

// entryBody is the largest body with an entry or a result. Their text may contain many JSON escapes.
const entryBody = 64 << 10

func (s *incidentRoutes) listIncidents(r *http.Request) (page[state.Incident], error) {
	q := query{r: r}
	if !q.flag("open") {
		return listSpan(s, r, (*state.View).Incidents, incidentID)
	}
	if err := actorOf(r).NeedSeesAll(); err != nil {
		return page[state.Incident]{}, err
	}
	limit := int(min(q.integer("limit"), state.MaxLimit))
	if q.err != nil {
		return page[state.Incident]{}, q.err
	}
	open, err := view(s, (*state.View).OpenIncidents)
	return searchPage(open, readableBy(r, incidentRow), q.text("q"), q.text("cursor"),
		cmp.Or(limit, state.MaxLimit)), err
}

// listOpenItems lists what belongs to all open incidents. A page has only whole incidents.
func (s *incidentRoutes) listOpenItems(r *http.Request) (page[state.IncidentItem], error) {
	if err := actorOf(r).NeedSeesAll(); err != nil {
		return page[state.IncidentItem]{}, err
	}
	q := query{r: r}
	after, limit := q.cursor(), q.limit()
	if q.err != nil {
		return page[state.IncidentItem]{}, q.err
	}
	var last fusion.ID
	items, err := view(s, func(v *state.View) (items []state.IncidentItem, err error) {
		items, last, err = v.OpenIncidentItems(after, limit)
		return items, err
	})
	if err != nil {
		return page[state.IncidentItem]{}, err
	}
	out := pageOf(items)
	if !last.IsZero() {
		out.Next = last.String()
	}
	return out, nil
}

func (s *incidentRoutes) listEntries(r *http.Request) (page[state.Entry], error) {
	return listSpan(s, r, (*state.View).Entries, entryID)
}

func incidentID(x state.Incident) fusion.ID { return x.ID }

func entryID(e state.Entry) fusion.ID { return e.ID }

func (s *incidentRoutes) listItems(r *http.Request, id fusion.ID) (page[state.IncidentItem], error) {
	if err := actorOf(r).NeedSeesAll(); err != nil {
		return page[state.IncidentItem]{}, err
	}
	items, err := view(s, func(v *state.View) ([]state.IncidentItem, error) { return v.IncidentItems(id) })
	return pageOf(items), err
}

func (s *incidentRoutes) unfileItem(r *http.Request, id fusion.ID) (empty, error) {
	return s.do(r, command.IncidentUnfile, state.IncidentItem{Incident: id, Kind: state.ItemKind(r.PathValue("kind")), Key: r.PathValue("key")})
}

func (s *incidentRoutes) getIncident(r *http.Request, id fusion.ID) (wire.IncidentInfo, error) {
	if err := actorOf(r).NeedSeesAll(); err != nil {
		return wire.IncidentInfo{}, err
	}
	return view(s, func(v *state.View) (x wire.IncidentInfo, err error) {
		if x.Incident, err = v.Incident(id); err != nil {
			return x, err
		}
		items, err := v.IncidentItems(id)
		if err != nil {
			return x, err
		}
		chosen, err := pageByQuery(r, items, itemRow)
		x.Items, x.Next = chosen.Items, chosen.Next
		if err == nil {
			err = gatherItems(v, &x)
		}
		return x, err
	})
}

// gatherItems reads what belongs to an incident. It doesn't read units, since the items name them already.
func gatherItems(v *state.View, x *wire.IncidentInfo) error {
	read := map[state.ItemKind]func(fusion.ID) error{
		state.MessageItem:    func(id fusion.ID) error { return readMessage(v, id, x) },
		state.AlertItem:      reader(v.Alert, &x.Alerts),
		state.CallItem:       reader(v.Call, &x.Calls),
		state.EntryItem:      reader(v.Entry, &x.Entries),
		state.BurstItem:      reader(v.Burst, &x.Bursts),
		state.ConferenceItem: reader(v.Conference, &x.Conferences),
		state.OrderItem:      func(id fusion.ID) error { return readRollCall(v, id, x) },
	}
	// Empty lists must be [] in JSON, not null.
	x.Messages, x.Receipts, x.Alerts, x.Calls = []state.Message{}, []state.Receipt{}, []state.Alert{}, []state.CallRecord{}
	x.RollCalls, x.Entries, x.Bursts, x.Conferences = []state.RollCall{}, []state.Entry{}, []state.Burst{}, []state.Conference{}
	for _, i := range x.Items {
		f, is := read[i.Kind]
		if !is {
			continue
		}
		id, err := fusion.ParseID(i.Key)
		if err == nil {
			err = f(id)
		}
		if err != nil && fusion.FaultOf(err) != fusion.NotFound { // a running call is missing, as is an item deleted by age
			return err
		}
	}
	return nil
}

// reader makes a function that finds an object and adds it to a list.
func reader[T any](find func(fusion.ID) (T, error), to *[]T) func(fusion.ID) error {
	return func(id fusion.ID) error {
		found, err := find(id)
		if err == nil {
			*to = append(*to, found)
		}
		return err
	}
}

func readMessage(v *state.View, id fusion.ID, x *wire.IncidentInfo) error {
	m, err := v.Message(id)
	if err != nil {
		return err
	}
	x.Messages = append(x.Messages, m)
	if !m.Sign { // receipts are listed only for messages that must be signed for
		return nil
	}
	receipts, err := v.Receipts(id)
	x.Receipts = append(x.Receipts, receipts...)
	return err
}

func readRollCall(v *state.View, id fusion.ID, x *wire.IncidentInfo) error {
	r, there, err := v.RollCall(id)
	if there {
		x.RollCalls = append(x.RollCalls, r)
	}
	return err
}
