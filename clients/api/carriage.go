package api

import (
	"context"
	"net/http"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify/delivery"
	"github.com/guantong-net/guantong/fusion/state"
)

// carriages tells how far a message or a burst has come on its way to other sites.
type carriages struct {
	base
	ways func(ctx context.Context, list []wire.CarriageInfo) error
}

// ofMessage tells how far a message has come on its way to each other site.
func (cs *carriages) ofMessage(r *http.Request, id fusion.ID) (page[wire.CarriageInfo], error) {
	return cs.list(r, delivery.FoldMessage, func(v *state.View, vis *visibility) ([]state.Carriage, error) {
		m, err := vis.Message(v, id)
		if err != nil {
			return nil, err
		}
		return delivery.Carriages(v, m.ID, m.From, m.To, m.At)
	})
}

// list calls read, and adds the sites' names and the routes. A carriage is the progress of a message
// or burst towards one other site.
func (cs *carriages) list(
	r *http.Request, fold func([]state.Carriage) []state.Carriage,
	read func(*state.View, *visibility) ([]state.Carriage, error),
) (page[wire.CarriageInfo], error) {
	var names map[fusion.Site]string
	found, err := viewAs(cs, actorOf(r), func(v *state.View, vis *visibility) ([]state.Carriage, error) {
		found, err := read(v, vis)
		if err != nil {
			return nil, err
		}
		if (&query{r: r}).flag("fold") {
			found = fold(found)
		}
		names, err = delivery.SiteNames(v, found)
		return found, err
	})
	if err != nil {
		return page[wire.CarriageInfo]{}, err
	}
	list := []wire.CarriageInfo{}
	waits := false
	for _, c := range found {
		list = append(list, wire.CarriageInfo{Message: c.Message, Site: c.Site, Name: names[c.Site], State: c.State,
			At: c.At, Reached: c.Reached, Of: c.Of})
		waits = waits || c.State == state.Waiting
	}
	if waits {
		err = cs.ways(r.Context(), list)
	}
	return pageOf(list), err
}

func seesCarriage(vis *visibility, v *state.View, c state.Carriage) (bool, error) {
	return vis.SeesMessageOrBurst(v, c.Message)
}
