package api

import (
	"net/http"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/inbox"
	"github.com/guantong-net/guantong/fusion/state"
)

// pageBacklog limits the ordinary messages in a page's inbox. The page has them all in its threads.
const pageBacklog = 50

// inboxRoutes serves what is open for the caller.
type inboxRoutes struct {
	base
	inboxes *inbox.Service
}

func (s *inboxRoutes) subject() subject {
	return subject{routes: []route{
		{pattern: "GET /me/inbox", handler: answer(s.listInbox), query: "pressing",
			summary: "All that is open for you and your position, the oldest first: orders that stand, messages to " +
				"confirm, warnings, roll-calls and alerts, however old. Of undelivered ordinary messages, the newest 50. " +
				"`pressing=1` leaves those out."},
	}}
}

func (s *inboxRoutes) listInbox(r *http.Request) (page[wire.InboxItem], error) {
	q, device := query{r: r}, inbox.Device{Proof: inbox.ByButton, Backlog: pageBacklog}
	if q.flag("pressing") {
		device.Backlog = 0
	}
	list, err := viewAs(s, actorOf(r), func(v *state.View, vis *visibility) ([]inbox.Item, error) {
		return s.inboxes.Open(v, vis, device, msOf(s.now()))
	})
	return pageOf(convert(list, inboxItemOf)), err
}

func inboxItemOf(it inbox.Item) wire.InboxItem {
	x := wire.InboxItem{Kind: it.Kind.String(), ID: it.ID, Order: it.Order, Text: it.Text, Level: it.Level,
		Exercise: it.Exercise, At: it.At, From: it.From, Sender: it.Sender, Group: it.Group, Recipient: it.Recipient,
		Confirm: it.Confirm, Confirmed: it.Confirmed, Waits: it.Waits, HadOrder: it.HadOrder,
		MoreLater: it.MoreLater, LeftOut: it.LeftOut,
		Message: it.Message, Notice: (*wire.OwnNotice)(it.Notice), Alert: it.Alert}
	for _, l := range it.Later {
		x.Later = append(x.Later, wire.LaterText{ID: l.ID, Order: l.Order, At: l.At, Text: l.Text, Groups: l.Groups})
	}
	return x
}
