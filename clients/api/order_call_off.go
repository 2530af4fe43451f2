package api

import (
	"net/http"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// callOffOrder calls an order off. It repeats the command while people remain to be told; should it be interrupted,
// the record's upkeep tells the rest.
func (s *rollCallRoutes) callOffOrder(r *http.Request, id fusion.ID) (state.RollCall, error) {
	order, err := getObject(s, findOrder, id)
	by := actorOf(r).AtSwitchboard()
	x := state.OrderCallOff{Order: id, From: by.Unit, Position: by.Position, Text: notify.CallOffText(order)}
	for unfinished := true; unfinished && err == nil; {
		if err = s.commit.Propose(r.Context(), actorOf(r), s.newID(), command.OrderCallOff, x); err == nil {
			unfinished, err = getObject(s, (*state.View).CallOffUnfinished, id)
		}
	}
	if err != nil {
		return state.RollCall{}, err
	}
	if err := s.markAreaCalledOff(r, order); err != nil {
		s.log.Warn("the area of an order that was called off still shows as evacuated", "order", id, "error", err)
	}
	return getObject(s, findOrder, id)
}

// markAreaCalledOff relabels the evacuated area, which is the annotation with the order's ID. It isn't deleted,
// since the review would lose it. Another site's order still stands there, so its area stays as it is.
func (s *rollCallRoutes) markAreaCalledOff(r *http.Request, order state.RollCall) error {
	const calledOff = "已解除："
	area, _ := state.Find(s.record, (*state.View).Annotation, order.ID) // an order to groups has none
	if area.ID.IsZero() || order.Site != 0 || strings.HasPrefix(area.Text, calledOff) {
		return nil
	}
	text := []rune(calledOff + area.Text)
	area.Text, area.Colour = string(text[:min(len(text), state.MaxAnnotationText)]), "blue" // not green: nobody has confirmed it
	x := state.AnnotationChange{ID: area.ID, Shape: area.AnnotationShape}
	return s.commit.Propose(r.Context(), actorOf(r), s.newID(), command.AnnotationSet, x)
}
