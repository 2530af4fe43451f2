package dutyroom

import (
	"context"
	"slices"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify/delivery"
	"github.com/guantong-net/guantong/fusion/people/presence"
	"github.com/guantong-net/guantong/fusion/state"
)

// Reach tells which sites and people can be reached.
type Reach struct {
	Sites    func() ([]wire.SiteState, error)
	Now      func() time.Time
	Presence *presence.Board

	// These four fill the fields of delivery.Live, which explains them.
	Handsets func() []fusion.Number
	Texted   func(message fusion.ID, unit fusion.Number) (left, ended bool)
	Looks    func(partner fusion.ID) bool
	Thin     interface {
		Stages(context.Context) map[delivery.Letter]delivery.Stage
	}

	departures delivery.Departures // letters that have left by a thin link, so that none is shown as waiting again
}

// Live tells what can be reached now. Call it outside of a view, since the state of the links reads the record.
func (x *Reach) Live() (delivery.Live, error) {
	sites, err := x.Sites()
	return x.By(sites), err
}

// By is Live for a caller who has the state of the links.
func (x *Reach) By(sites []wire.SiteState) delivery.Live {
	live := delivery.Live{Now: state.MillisOf(x.Now()), CutOff: make(map[fusion.Site]bool), Presence: x.Presence.Of,
		Handsets: x.Handsets(), Texted: x.Texted, Looks: x.Looks, Thin: make(map[fusion.Site]bool)}
	for _, site := range sites {
		stoppedAcknowledging := site.Stalled != 0 // although a fast link is up
		live.CutOff[site.Site] = site.IsCutOff() || stoppedAcknowledging
		live.Thin[site.Site] = thinOnly(site.Links) && len(site.Via) == 0 // a way by another site may be fast
	}
	queued := x.Thin.Stages(context.Background()) // it has its own time limit
	live.Stages, live.HasLeft = x.departures.Forward(queued), x.departures.HasLeft
	return live
}

// thinOnly reports whether links are up, and all of them are thin.
func thinOnly(links []wire.SiteLink) bool {
	return slices.ContainsFunc(links, func(l wire.SiteLink) bool { return l.Down == 0 }) &&
		!slices.ContainsFunc(links, func(l wire.SiteLink) bool { return l.Down == 0 && !l.Thin })
}
