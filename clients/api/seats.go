package api

import (
	"cmp"
	"net/http"
	"strconv"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/talk"
)

// livePage limits the seats, or the units' presence, in one message to a client that asked for pages.
const livePage = 500

func seatlessState(st talk.State) wire.TalkState {
	st.Seats = nil
	return talkState(st)
}

func pagedState(st talk.State) wire.TalkState {
	more := max(0, len(st.Seats)-livePage)
	st.Seats = st.Seats[:len(st.Seats)-more]
	x := talkState(st)
	x.MoreSeats = more
	return x
}

func (s *groupRoutes) listSeats(r *http.Request, group fusion.Number) (page[wire.SeatInfo], error) {
	may, err := viewAs(s, actorOf(r), func(_ *state.View, vis *visibility) (bool, error) {
		return vis.MayJoin(group), nil
	})
	if !may {
		return page[wire.SeatInfo]{}, cmp.Or[error](err, fusion.E(fusion.NotFound, "group_unknown", "there is no such group"))
	}
	st, _ := s.talks.State(fusion.GroupTalk(group))
	devices := make(map[fusion.Number]int)
	return pageByQuery(r, talkState(st).Seats, func(x wire.SeatInfo) entry {
		devices[x.Unit]++
		e := numbered(x.Unit, x.Name)
		e.key += "." + strconv.Itoa(devices[x.Unit])
		return e
	})
}
