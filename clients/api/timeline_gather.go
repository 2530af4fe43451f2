package api

import (
	"cmp"
	"net/http"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func (s *timelineRoutes) enterClock(r *http.Request, id fusion.ID, q wire.ClockRequest) (empty, error) {
	return s.correctClock(r, state.ClockCorrection{Timeline: id, Ahead: q.Ahead})
}

func (s *timelineRoutes) dropEnteredClock(r *http.Request, id fusion.ID) (empty, error) {
	return s.correctClock(r, state.ClockCorrection{Timeline: id, Measured: true})
}

func (s *timelineRoutes) correctClock(r *http.Request, x state.ClockCorrection) (_ empty, err error) {
	x.Site, err = pathSite(r)
	if err = cmp.Or(err, s.timelines.MayChange(actorOf(r), x.Timeline)); err == nil {
		_, err = s.change(r, command.TimelineClockSet, x)
	}
	return empty{}, err
}
