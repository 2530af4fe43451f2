package api

import (
	"net/http"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/command"
	"github.com/guantong-net/guantong/fusion/state"
)

// Most routes read something, do one thing, and answer with JSON. The functions here make such routes of plain
// functions. A route reads its path first, then its body.

type serveFunc = func(http.ResponseWriter, *http.Request) error

// answer serves what f gives as JSON. If that is nil, the answer is empty.
func answer(f func(*http.Request) (any, error)) serveFunc {
	return func(w http.ResponseWriter, r *http.Request) error {
		v, err := f(r)
		if err != nil {
			return err
		}
		switch x := v.(type) {
		case nil:
			return done(w)
		case wire.Held:
			writeJSON(w, http.StatusAccepted, v)
			return nil
		case wire.GivenOrder:
			if x.Unrecorded {
				writeJSON(w, http.StatusAccepted, v)
				return nil
			}
		}
		return ok(w, v)
	}
}

// withBody passes the request's body to f.
func withBody[Q any](f func(*http.Request, Q) (any, error)) serveFunc {
	return answer(func(r *http.Request) (any, error) { return take(r, f) })
}

func take[Q any](r *http.Request, f func(*http.Request, Q) (any, error)) (any, error) {
	var q Q
	if err := decode(r, &q); err != nil {
		return nil, err
	}
	return f(r, q)
}

// withKey passes the request's ID and its body to f.
func withKey[Q any](s *Server, f func(*http.Request, fusion.ID, Q) (any, error)) serveFunc {
	return withBody(func(r *http.Request, q Q) (any, error) {
		id, err := s.requestID(r)
		if err != nil {
			return nil, err
		}
		return f(r, id, q)
	})
}

// withID passes the ID in the path to f.
func withID(f func(*http.Request, fusion.ID) (any, error)) serveFunc {
	return answer(func(r *http.Request) (any, error) {
		id, err := pathID(r, "id")
		if err != nil {
			return nil, err
		}
		return f(r, id)
	})
}

func withIDBody[Q any](f func(*http.Request, fusion.ID, Q) (any, error)) serveFunc {
	return withID(func(r *http.Request, id fusion.ID) (any, error) {
		return take(r, func(r *http.Request, q Q) (any, error) { return f(r, id, q) })
	})
}

// withNumber passes the number in the path to f.
func withNumber(f func(*http.Request, fusion.Number) (any, error)) serveFunc {
	return answer(func(r *http.Request) (any, error) {
		n, err := pathNumber(r, "n")
		if err != nil {
			return nil, err
		}
		return f(r, n)
	})
}

func withNumberBody[Q any](f func(*http.Request, fusion.Number, Q) (any, error)) serveFunc {
	return withNumber(func(r *http.Request, n fusion.Number) (any, error) {
		return take(r, func(r *http.Request, q Q) (any, error) { return f(r, n, q) })
	})
}

// do commits a command under the request's ID. The answer is empty.
func (s *Server) do(r *http.Request, t command.Type, payload any) (any, error) {
	_, err := s.change(r, t, payload)
	return nil, err
}

// set commits a command, and gives the object that it has changed.
func set[K, T any](s *Server, r *http.Request, t command.Type, payload any, find func(*state.View, K) (T, error), key K) (any, error) {
	if _, err := s.change(r, t, payload); err != nil {
		return nil, err
	}
	return object(s, find, key)
}

// object gives an object as it is now.
func object[K, T any](s *Server, find func(*state.View, K) (T, error), key K) (any, error) {
	return view(s, func(v *state.View) (any, error) { return find(v, key) })
}

// added gives what a request has added under its ID, or says that only this node holds it yet.
func added[T any](s *Server, id fusion.ID, held bool, find func(*state.View, fusion.ID) (T, error)) (any, error) {
	if held {
		return wire.Held{ID: id, Held: true}, nil
	}
	return object(s, find, id)
}

// listOf serves the objects that the caller may see (seen nil: all), or the part of them that the query chooses
// (row nil: it can't).
func listOf[T any](s *Server, read func(*state.View) ([]T, error), seen func(*sight, T) bool, row func(T) entry) serveFunc {
	return answer(func(r *http.Request) (any, error) {
		items, err := see(s, callerOf(r), func(v *state.View, st *sight) ([]T, error) {
			all, err := read(v)
			if seen == nil {
				return all, err
			}
			return keep(all, func(x T) bool { return seen(st, x) }), err
		})
		if err != nil || row == nil {
			return pageOf(items), err
		}
		return choose(r, items, row)
	})
}

// byID serves a command that needs only the ID in the path.
func (s *Server) byID(t command.Type) serveFunc {
	return withID(func(r *http.Request, id fusion.ID) (any, error) { return s.do(r, t, state.IDKey{ID: id}) })
}
