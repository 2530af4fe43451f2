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

// convert gives the items in another form. An empty list gives nil.
func convert[T, U any](items []T, form func(T) U) (out []U) {
	for _, x := range items {
		out = append(out, form(x))
	}
	return out
}

// readNumbered reads the object of a PUT whose path has its number. If the body has a number too, it must be
// the same.
func readNumbered[T any](
	r *http.Request, read bodyReader[T], v *T, number func(*T) *fusion.Number,
) (fusion.Number, error) {
	n, err := pathNumber(r, "n")
	if err != nil {
		return 0, err
	}
	if err := read(v); err != nil {
		return 0, err
	}
	p := number(v)
	if *p != 0 && *p != n {
		return 0, bad("key_mismatch", "the address says %s, the body %s", n, *p)
	}
	*p = n
	return n, nil
}

// deleteNumbered deletes an object by its number.
func (b *base) deleteNumbered(t command.Type) handler {
	return withNumber(func(r *http.Request, n fusion.Number) (empty, error) { return b.deleteNumber(r, t, n) })
}

func (b *base) deleteNumber(r *http.Request, t command.Type, n fusion.Number) (empty, error) {
	q := query{r: r}
	key := state.NumberKey{Number: n, Revision: uint64(q.integer("revision"))}
	if q.err != nil {
		return empty{}, q.err
	}
	return b.do(r, t, key)
}

// do commits a command under the request's ID.
func (b *base) do(r *http.Request, t command.Type, payload any) (empty, error) {
	_, err := b.change(r, t, payload)
	return empty{}, err
}

// finder reads an object by its key.
type finder[K, T any] = func(*state.View, K) (T, error)

// changeAndGet commits a command, and gives the object that it has changed.
func changeAndGet[K, T any](
	s hasBase, r *http.Request, t command.Type, payload any, find finder[K, T], key K,
) (T, error) {
	if _, err := s.shared().change(r, t, payload); err != nil {
		var none T
		return none, err
	}
	return getObject(s, find, key)
}

// getObject gives an object as it is now.
func getObject[K, T any](s hasBase, find finder[K, T], key K) (T, error) {
	return view(s, func(v *state.View) (T, error) { return find(v, key) })
}

// lister reads all objects of a kind.
type lister[T any] = func(*state.View) ([]T, error)

// visibleList gives the objects that pass visible, or all if that is nil. If row isn't nil, the request's
// query can search and page them.
func visibleList[T any](
	s hasBase, r *http.Request, read lister[T], visible func(*visibility, T) bool, row func(T) entry,
) (page[T], error) {
	items, err := viewAs(s, actorOf(r), func(v *state.View, vis *visibility) ([]T, error) {
		all, err := read(v)
		if visible == nil {
			return all, err
		}
		return dispatch.Filter(all, func(x T) bool { return visible(vis, x) }), err
	})
	if err != nil || row == nil {
		return pageOf(items), err
	}
	return pageByQuery(r, items, row)
}

// listOf serves a visibleList.
func listOf[T any](s hasBase, read lister[T], visible func(*visibility, T) bool, row func(T) entry) handler {
	return answer(func(r *http.Request) (page[T], error) { return visibleList(s, r, read, visible, row) })
}

// byID serves a command that needs only the ID in the path.
func (b *base) byID(t command.Type) handler {
	return withID(func(r *http.Request, id fusion.ID) (empty, error) { return b.do(r, t, state.IDKey{ID: id}) })
}

type keepBody struct {
	Keep bool `json:"keep"` // protects it from deletion by age
}

func (b *base) keepObject(r *http.Request, id fusion.ID, q keepBody) (empty, error) {
	return b.do(r, command.ObjectKeep, state.KeepChange{ID: id, Keep: q.Keep})
}
