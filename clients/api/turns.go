package api

import (
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/clients/dutyroom"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// longestTurn is how long before a recording a talk burst may have begun and still be heard in it.
const longestTurn = time.Hour

// recordingTurns lists what was said during a recording, with times in the file that has the same from and
// to. That file begins with a key frame, and only this node knows which one.
func (s *recordingRoutes) recordingTurns(r *http.Request) (wire.VideoTurns, error) {
	info, from, to, err := s.requestedRecording(r)
	if err != nil {
		return wire.VideoTurns{}, err
	}
	groups, err := s.groupsIn(r)
	if err != nil {
		return wire.VideoTurns{}, err
	}
	if len(groups) == 0 {
		groups = info.Groups
	}
	if to.UnixMilli() == 0 { // the request names no end
		to = s.now().Add(time.Minute)
	}
	clip, err := s.recordings.Open(info.ID, from, to)
	if err != nil {
		return wire.VideoTurns{}, err
	}
	if err := clip.Close(); err != nil { // only the clip's times are needed
		return wire.VideoTurns{}, err
	}
	out := wire.VideoTurns{From: state.Millis(clip.From.UnixMilli()), To: state.Millis(clip.To.UnixMilli()), Items: []wire.VideoTurn{}}
	bursts, err := viewAs(s, actorOf(r), func(v *state.View, vis *visibility) ([]state.Burst, error) {
		f := state.BurstFilter{From: out.From - state.Millis(longestTurn.Milliseconds()), To: out.To}
		return dutyroom.AllMatching(v.AllBursts(f), func(b state.Burst) bool {
			return b.Start+state.Millis(b.Duration) > out.From && dutyroom.AnyChosen(groups, b.Groups) && vis.SeesBurst(b)
		})
	})
	if err != nil {
		return wire.VideoTurns{}, err
	}
	for _, b := range slices.Backward(bursts) {
		out.Items = append(out.Items, wire.VideoTurn{AtMS: int64(b.Start - out.From), Burst: b})
	}
	return out, nil
}

// groupsIn reads the groups in a query, if there are any.
func (b *base) groupsIn(r *http.Request) (list []fusion.Number, err error) {
	q := query{r: r}
	text := q.text("groups")
	if text == "" {
		return nil, q.err
	}
	site, err := view(b, (*state.View).Site)
	if err != nil {
		return nil, err
	}
	for _, g := range strings.FieldsFunc(text, func(r rune) bool { return r == ',' }) {
		n, err := fusion.ParseNumber(g, site.Number)
		if err != nil {
			return nil, bad("bad_query", "groups=%q cannot be read", text)
		}
		list = append(list, n)
	}
	return list, q.err
}
