package api

import (
	"context"
	"net/http"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
)

// The functions here let a route name a function that takes a context and an actor. The digit counts its further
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
