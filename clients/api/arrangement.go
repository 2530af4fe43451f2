package api

import (
	"net/http"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// arrangementRoutes keeps how each user has arranged the console.
type arrangementRoutes struct{ base }

func (s *arrangementRoutes) subject() subject {
	return subject{
		routes: []route{
			{pattern: "GET /me/arrangements/{name}", handler: answer(s.getArrangement),
				summary: "A console layout that you have saved, such as a video wall. It is empty if there is none."},
			{pattern: "PUT /me/arrangements/{name}", handler: withBody(s.putArrangement),
				limit:   2 * state.MaxArrangementSize,
				summary: "Save a console layout. An empty text deletes it."},
		},
	}
}

// getArrangement gives something that the caller has set up on the console, such as a video wall. Nobody sees
// the arrangements of others.
func (s *arrangementRoutes) getArrangement(r *http.Request) (state.Arrangement, error) {
	return view(s, func(v *state.View) (state.Arrangement, error) {
		return v.Arrangement(actorOf(r).User.Name, r.PathValue("name"))
	})
}

func (s *arrangementRoutes) putArrangement(r *http.Request, a state.Arrangement) (empty, error) {
	a.User = "" // the record fills in the user who gave the command
	a.Name = r.PathValue("name")
	return s.do(r, command.ArrangementSet, a)
}
