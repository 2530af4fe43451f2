package api

import (
	"net/http"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/state"
)

// ownNoticeEvent rewrites e as a unit's own view of a notice. It reports false unless e concerns the unit.
func ownNoticeEvent(
	notices *dispatch.OwnNotices, v *state.View, e state.Event, unit fusion.Number,
) (state.Event, bool, error) {
	own, found, err := notices.OfEvent(v, e, unit)
	if found {
		e.Key, e.Data = own.ID.String(), wire.OwnNotice(own)
	}
	return e, found, err
}

func (s *noticeRoutes) listOwnNotices(r *http.Request) (page[wire.OwnNotice], error) {
	list, err := s.ownNotices.Open(actorOf(r).Unit.Number)
	return pageOf(convert(list, func(x dispatch.OwnNotice) wire.OwnNotice { return wire.OwnNotice(x) })), err
}

func (s *noticeRoutes) addNoticeReceipt(r *http.Request, id fusion.ID, q wire.NoticeReceipt) (empty, error) {
	return empty{}, s.receipts.ForNotice(r.Context(), actorOf(r), id, q.State, state.ByPage)
}
