package api

import (
	"net/http"
	"slices"

	"github.com/guantong-net/guantong/clients/dutyroom"
	"github.com/guantong-net/guantong/fusion/duty/checkup"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
)

// PrepareCheckup returns the payload that begins a checkup, or why none may begin now.
type PrepareCheckup func() (state.CheckupStart, error)

// checkupRoutes serves checkups.
type checkupRoutes struct {
	base
	checkups *dutyroom.Checkups
}

func (s *checkupRoutes) subject() subject {
	const rights = " It needs the right dial_out or admin_objects too."
	return subject{routes: []route{
		{pattern: "GET /checkups", handler: answer(s.listCheckups), right: identity.SeeStatus, canWait: true,
			summary: "The last 60 tests before the season (汛前检查), the newest first, without their rows."},
		{pattern: "GET /checkups/{id}",
			handler: withID(asActor1(s.checkups.Sheet)),
			right:   identity.SeeStatus, canWait: true,
			summary: "The sheet of a checkup."},
		{pattern: "POST /checkups",
			handler: answer(asRequest0(s, s.checkups.Begin)),
			right:   identity.SeeStatus,
			summary: "Begin a checkup. It is refused during an emergency or an exercise." + rights},
		{pattern: "POST /checkups/{id}/stop",
			handler: withID(asRequest1(s, noReply2(s.checkups.Stop))),
			right:   identity.SeeStatus,
			summary: "Stop a checkup." + rights},
		{pattern: "POST /checkups/{id}/confirm",
			handler: withIDBody(asRequest2(s, noReply3(s.checkups.Confirm))),
			right:   identity.SeeStatus,
			limit:   4 << 10,
			summary: "Pass an unproved line of the last checkup, because its other end has confirmed it." + rights},
	}}
}

func (s *checkupRoutes) listCheckups(*http.Request) (page[checkup.CheckupSheet], error) {
	all, err := view(s, (*state.View).Checkups)
	var sheets []checkup.CheckupSheet
	for _, x := range slices.Backward(all) {
		sheets = append(sheets, checkup.SummaryOf(x))
	}
	return pageOf(sheets), err
}
