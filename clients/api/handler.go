package api

import (
	"context"
	"net/http"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
)

// The functions here make handlers of plain functions. Q is the type of the request's body, and A that of the
// reply. A handler reads its path first, then its body.

// handler serves a route. It keeps an example of its body and of each reply, for the API's description.
type handler struct {
	serve    serveFunc
	body     any // empty if there is none
	replies  []any
	onlyJSON bool // it needs no headers of its own, and both bodies are JSON
}

type serveFunc = func(http.ResponseWriter, *http.Request) error

// bodyReader decodes a request's body. Members that the body lacks keep their values.
type bodyReader[Q any] func(into *Q) error

// withWriter lets f set headers and cookies. All handlers with a JSON reply are made by it.
func withWriter[Q, A any](f func(http.ResponseWriter, *http.Request, bodyReader[Q]) (A, error)) handler {
	var body Q
	var example A
	return handler{body: body, replies: formsOf(example), serve: func(w http.ResponseWriter, r *http.Request) error {
		reply, err := f(w, r, func(into *Q) error { return decode(r, into) })
		if err == nil {
			writeReply(w, reply)
		}
		return err
	}}
}

// withReader lets f read the body itself, after its own checks or over its defaults.
func withReader[Q, A any](f func(*http.Request, bodyReader[Q]) (A, error)) handler {
	h := withWriter(func(_ http.ResponseWriter, r *http.Request, read bodyReader[Q]) (A, error) { return f(r, read) })
	h.onlyJSON = true
	return h
}

// answer serves a request that has no JSON body.
func answer[A any](f func(*http.Request) (A, error)) handler {
	return withReader(func(r *http.Request, _ bodyReader[empty]) (A, error) { return f(r) })
}

// withBody passes the request's body to f.
func withBody[Q, A any](f func(*http.Request, Q) (A, error)) handler {
	return withReader(func(r *http.Request, read bodyReader[Q]) (none A, _ error) {
		var q Q
		if err := read(&q); err != nil {
			return none, err
		}
		return f(r, q)
	})
}

// withKey passes the request's ID and its body to f.
func withKey[Q, A any](s hasBase, f func(*http.Request, fusion.ID, Q) (A, error)) handler {
	return withBody(func(r *http.Request, q Q) (none A, _ error) {
		id, err := s.shared().requestID(r)
		if err != nil {
			return none, err
		}
		return f(r, id, q)
	})
}

// withKeyAndID passes the request's ID, the ID in the path and the body to f.
func withKeyAndID[Q, A any](s hasBase, f func(r *http.Request, id, object fusion.ID, q Q) (A, error)) handler {
	return withIDBody(func(r *http.Request, object fusion.ID, q Q) (none A, _ error) {
		id, err := s.shared().requestID(r)
		if err != nil {
			return none, err
		}
		return f(r, id, object, q)
	})
}

// withID passes the ID in the path to f.
func withID[A any](f func(*http.Request, fusion.ID) (A, error)) handler {
	return withPath(pathID, "id", f)
}

// withIDBody passes the ID in the path and the body to f.
func withIDBody[Q, A any](f func(*http.Request, fusion.ID, Q) (A, error)) handler {
	return withPathBody(pathID, "id", f)
}

// withNumber passes the number in the path to f.
func withNumber[A any](f func(*http.Request, fusion.Number) (A, error)) handler {
	return withPath(pathNumber, "n", f)
}

// withNumberBody passes the number in the path and the body to f.
func withNumberBody[Q, A any](f func(*http.Request, fusion.Number, Q) (A, error)) handler {
	return withPathBody(pathNumber, "n", f)
}

// pathReader reads the part of a path that has a name.
type pathReader[K any] = func(r *http.Request, name string) (K, error)

func withPath[K, A any](path pathReader[K], name string, f func(*http.Request, K) (A, error)) handler {
	return answer(func(r *http.Request) (none A, _ error) {
		key, err := path(r, name)
		if err != nil {
			return none, err
		}
		return f(r, key)
	})
}

func withPathBody[K, Q, A any](path pathReader[K], name string, f func(*http.Request, K, Q) (A, error)) handler {
	return withReader(func(r *http.Request, read bodyReader[Q]) (none A, _ error) {
		key, err := path(r, name)
		if err != nil {
			return none, err
		}
		var q Q
		if err := read(&q); err != nil {
			return none, err
		}
		return f(r, key, q)
	})
}

// stream serves a route that writes its reply itself.
func stream(reply raw, serve serveFunc) handler {
	return handler{serve: serve, body: empty{}, replies: []any{reply}}
}

// download serves a file or a text of a media type.
func download(mediaType string, serve serveFunc) handler {
	return stream(raw{http.StatusOK, mediaType}, serve)
}

// upload declares that h reads a body of a media type.
func upload(mediaType string, h handler) handler {
	h.body, h.onlyJSON = raw{mediaType: mediaType}, false
	return h
}

// onlyByHTTP keeps a route off the WebSocket.
func (h handler) onlyByHTTP() handler {
	h.onlyJSON = false
	return h
}

// through puts a function in front of h, which decides whether h serves a request.
func (h handler) through(front func(http.ResponseWriter, *http.Request, serveFunc) error) handler {
	serve := h.serve
	h.onlyJSON = false
	h.serve = func(w http.ResponseWriter, r *http.Request) error { return front(w, r, serve) }
	return h
}

// The functions below let a route name a function that takes a context and an actor. The digit counts its further
// arguments, which come from the path and the body.

func asActor0[A any](
	f func(context.Context, *dispatch.Actor) (A, error),
) func(*http.Request) (A, error) {
	return func(r *http.Request) (A, error) { return f(r.Context(), actorOf(r)) }
}

// asRequest0 also passes the request's ID.
func asRequest0[A any](
	s hasBase, f func(context.Context, *dispatch.Actor, fusion.ID) (A, error),
) func(*http.Request) (A, error) {
	return func(r *http.Request) (none A, _ error) {
		id, err := s.shared().requestID(r)
		if err != nil {
			return none, err
		}
		return f(r.Context(), actorOf(r), id)
	}
}

// paged0 gives a whole list as one page.
func paged0[A any](
	f func(context.Context, *dispatch.Actor) ([]A, error),
) func(context.Context, *dispatch.Actor) (page[A], error) {
	return func(ctx context.Context, a *dispatch.Actor) (page[A], error) {
		list, err := f(ctx, a)
		return pageOf(list), err
	}
}

func paged1[X, A any](
	f func(context.Context, *dispatch.Actor, X) ([]A, error),
) func(context.Context, *dispatch.Actor, X) (page[A], error) {
	return func(ctx context.Context, a *dispatch.Actor, x X) (page[A], error) {
		list, err := f(ctx, a, x)
		return pageOf(list), err
	}
}

func asActor1[X, A any](
	f func(context.Context, *dispatch.Actor, X) (A, error),
) func(*http.Request, X) (A, error) {
	return func(r *http.Request, x X) (A, error) { return f(r.Context(), actorOf(r), x) }
}

// asRequest1 also passes the request's ID.
func asRequest1[X, A any](
	s hasBase, f func(context.Context, *dispatch.Actor, fusion.ID, X) (A, error),
) func(*http.Request, X) (A, error) {
	return func(r *http.Request, x X) (none A, _ error) {
		id, err := s.shared().requestID(r)
		if err != nil {
			return none, err
		}
		return f(r.Context(), actorOf(r), id, x)
	}
}

func noReply1[X any](
	f func(context.Context, *dispatch.Actor, X) error,
) func(context.Context, *dispatch.Actor, X) (empty, error) {
	return func(ctx context.Context, a *dispatch.Actor, x X) (empty, error) { return empty{}, f(ctx, a, x) }
}

func asActor2[X, Y, A any](
	f func(context.Context, *dispatch.Actor, X, Y) (A, error),
) func(*http.Request, X, Y) (A, error) {
	return func(r *http.Request, x X, y Y) (A, error) { return f(r.Context(), actorOf(r), x, y) }
}

// asRequest2 also passes the request's ID.
func asRequest2[X, Y, A any](
	s hasBase, f func(context.Context, *dispatch.Actor, fusion.ID, X, Y) (A, error),
) func(*http.Request, X, Y) (A, error) {
	return func(r *http.Request, x X, y Y) (none A, _ error) {
		id, err := s.shared().requestID(r)
		if err != nil {
			return none, err
		}
		return f(r.Context(), actorOf(r), id, x, y)
	}
}

func noReply2[X, Y any](
	f func(context.Context, *dispatch.Actor, X, Y) error,
) func(context.Context, *dispatch.Actor, X, Y) (empty, error) {
	return func(ctx context.Context, a *dispatch.Actor, x X, y Y) (empty, error) { return empty{}, f(ctx, a, x, y) }
}

func held2[X, Y, A any](
	f func(context.Context, *dispatch.Actor, X, Y) (dispatch.Added[A], error),
) func(context.Context, *dispatch.Actor, X, Y) (holdable[A], error) {
	return func(ctx context.Context, a *dispatch.Actor, x X, y Y) (holdable[A], error) {
		return mayBeHeld(f(ctx, a, x, y))
	}
}

func asActor3[X, Y, Z, A any](
	f func(context.Context, *dispatch.Actor, X, Y, Z) (A, error),
) func(*http.Request, X, Y, Z) (A, error) {
	return func(r *http.Request, x X, y Y, z Z) (A, error) { return f(r.Context(), actorOf(r), x, y, z) }
}

func noReply3[X, Y, Z any](
	f func(context.Context, *dispatch.Actor, X, Y, Z) error,
) func(context.Context, *dispatch.Actor, X, Y, Z) (empty, error) {
	return func(ctx context.Context, a *dispatch.Actor, x X, y Y, z Z) (empty, error) {
		return empty{}, f(ctx, a, x, y, z)
	}
}

func held3[X, Y, Z, A any](
	f func(context.Context, *dispatch.Actor, X, Y, Z) (dispatch.Added[A], error),
) func(context.Context, *dispatch.Actor, X, Y, Z) (holdable[A], error) {
	return func(ctx context.Context, a *dispatch.Actor, x X, y Y, z Z) (holdable[A], error) {
		return mayBeHeld(f(ctx, a, x, y, z))
	}
}
