package api

import (
	"log/slog"
	"net/http"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// base is what all handlers need: to read the record, and to change it under a request's ID.
// A subject's type embeds it.
type base struct {
	record Record
	viewer *dispatch.Viewer
	commit *dispatch.Committer
	audit  *dispatch.Auditor
	newID  func() fusion.ID
	now    func() time.Time
	log    *slog.Logger
}

// hasBase is a type that embeds a base. Generic functions take it, since they can't be methods.
type hasBase interface{ shared() *base }

func (b *base) shared() *base { return b }

// requestID gives a request's Idempotency-Key, or a new ID.
func (b *base) requestID(r *http.Request) (fusion.ID, error) {
	key := r.Header.Get("Idempotency-Key")
	if key == "" {
		return b.newID(), nil
	}
	id, err := fusion.ParseID(strings.ReplaceAll(key, "-", "")) // a UUID has the same digits, with hyphens
	if err != nil || id.IsZero() {
		return id, bad("bad_key", "the Idempotency-Key must be a UUID or 32 hexadecimal digits")
	}
	return id, nil
}

// change commits a command under the request's ID.
func (b *base) change(r *http.Request, t command.Type, payload any) (fusion.ID, error) {
	id, err := b.requestID(r)
	if err != nil {
		return id, err
	}
	err = b.commit.Propose(r.Context(), actorOf(r), id, t, payload)
	return id, err
}

// view runs a query and returns its result.
func view[T any](s hasBase, f func(*state.View) (T, error)) (T, error) {
	return state.Look(s.shared().record, f)
}

// viewAs runs a query that needs to know what the caller may see.
func viewAs[T any](s hasBase, a *dispatch.Actor, f func(*state.View, *visibility) (T, error)) (T, error) {
	return dispatch.Look(s.shared().viewer, a, f)
}
