package api

import (
	"net/http"

	"github.com/guantong-net/guantong/clients/dutyroom"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

func (s *rollCallRoutes) listOrderSequels(r *http.Request, order fusion.ID) (wire.OrderSequels, error) {
	return viewAs(s, actorOf(r), func(v *state.View, vis *visibility) (wire.OrderSequels, error) {
		return dutyroom.OrderSequels(v, vis, &s.inboxes.Reader, order, msOf(s.now()))
	})
}
