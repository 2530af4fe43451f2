package api

import (
	"fmt"
	"math"
	"net/http"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/search"
)

// entry is an item's sort key, and the text that a search looks at.
type entry struct{ key, text string }

// numbered makes the entry of an item that has a number.
func numbered(n fusion.Number, words ...string) entry {
	return entry{fmt.Sprintf("%010d", n), n.String() + " " + strings.Join(words, " ")}
}

func groupRow(g state.Group) entry { return numbered(g.Number, g.Name) }

func unitRow(u state.Unit) entry { return numbered(u.Number, u.Name, u.Org) }

func extensionRow(e state.Extension) entry { return numbered(e.Unit, e.Username) }

func fixRow(f state.Fix) entry { return numbered(f.Unit) }

func userRow(u state.User) entry { return entry{u.Name, u.Name + " " + u.Unit.String()} }

func personRow(p wire.Person) entry { return entry{p.User, p.User + " " + p.Unit.String()} }

// newestFirst gives a sort key that puts newer objects first.
func newestFirst(at state.Millis, id fusion.ID) string {
	return fmt.Sprintf("%019d%s", math.MaxInt64-int64(at), id)
}

// alertRow sorts the newest alert first.
func alertRow(a state.Alert) entry {
	return entry{newestFirst(a.Raised, a.ID), a.Unit.String() + " " + a.Text}
}

// incidentRow sorts the latest opened incident first.
func incidentRow(x state.Incident) entry {
	return entry{newestFirst(x.Opened, x.ID), x.Title + " " + x.Place}
}

// itemRow sorts the latest filed item first.
func itemRow(i state.IncidentItem) entry {
	return entry{fmt.Sprintf("%019d%s/%s", math.MaxInt64-int64(i.At), i.Kind, i.Key), i.Key}
}

// pageByQuery applies the query parameters q, limit and cursor. Without a limit it gives all items, since
// released clients expect that.
func pageByQuery[T any](r *http.Request, items []T, entryOf func(T) entry) (page[T], error) {
	q := query{r: r}
	limit := int(min(q.integer("limit"), state.MaxLimit))
	if q.err != nil {
		return page[T]{}, q.err
	}
	if limit == 0 && q.text("q") == "" {
		return pageOf(items), nil
	}
	return searchPage(items, readableBy(r, entryOf), q.text("q"), q.text("cursor"), limit), nil
}

// readableBy lets a search look only at what the caller may read.
func readableBy[T any](r *http.Request, entryOf func(T) entry) func(T) entry {
	by := actorOf(r)
	return func(x T) entry {
		e := entryOf(x)
		return entry{e.key, by.Readable(e.text)}
	}
}

// searchPage gives the items that contain text. With a limit they are sorted, and begin after afterKey. A
// limit of 0 gives all.
func searchPage[T any](items []T, entryOf func(T) entry, text, afterKey string, limit int) page[T] {
	text = search.Fold(text)
	type row struct {
		entry
		item T
	}
	rows := make([]row, 0, len(items))
	for _, v := range items {
		e := entryOf(v)
		matches := text == "" || strings.Contains(search.Fold(e.text), text)
		afterCursor := limit == 0 || e.key > afterKey
		if matches && afterCursor {
			rows = append(rows, row{e, v})
		}
	}
	more := limit > 0 && len(rows) > limit
	if limit > 0 {
		slices.SortFunc(rows, func(a, b row) int { return strings.Compare(a.key, b.key) })
		rows = rows[:min(len(rows), limit)]
	}
	out := pageOf(make([]T, 0, len(rows)))
	for _, x := range rows {
		out.Items = append(out.Items, x.item)
	}
	if more {
		out.Next = rows[limit-1].key
	}
	return out
}

// maxPages limits how many pages one request reads while it looks for objects that the caller may see.
const maxPages = 20

// visiblePage gives the visible objects that are older than the one with the ID before, the newest first. It
// may give fewer than limit and still have a next page.
func visiblePage[T any](
	read func(before fusion.ID) ([]T, error), id func(T) fusion.ID, before fusion.ID, limit int, visible func(T) bool,
) (page[T], error) {
	out := pageOf[T](nil)
	for range maxPages {
		some, err := read(before)
		if err != nil {
			return out, err
		}
		for _, x := range some {
			if len(out.Items) == limit {
				out.Next = before.String()
				return out, nil
			}
			before = id(x)
			if visible(x) {
				out.Items = append(out.Items, x)
			}
		}
		if len(some) < limit {
			return out, nil
		}
	}
	out.Next = before.String()
	return out, nil
}

// sliceReader lets visiblePage read from a list that is already in memory.
func sliceReader[T any](all []T, id func(T) fusion.ID) func(fusion.ID) ([]T, error) {
	return func(before fusion.ID) ([]T, error) {
		last := slices.IndexFunc(all, func(x T) bool { return id(x) == before })
		if last < 0 && !before.IsZero() { // deleted meanwhile, as is everything older
			return nil, nil
		}
		return all[last+1:], nil
	}
}

// page is the answer that carries a list.
type page[T any] struct {
	Items []T    `json:"items"`
	Next  string `json:"next,omitempty"`
}

func pageOf[T any](items []T) page[T] {
	if items == nil {
		items = []T{}
	}
	return page[T]{Items: items}
}

// listSpan gives a page of what was made in a span of time. Only callers who may see everything get it.
func listSpan[T any](s hasBase, r *http.Request, read spanReader[T], id func(T) fusion.ID) (page[T], error) {
	if err := actorOf(r).NeedSeesAll(); err != nil {
		return page[T]{}, err
	}
	q := query{r: r}
	from, to, limit, before := q.millis("from"), q.millis("to"), q.limit(), q.cursor()
	if q.err != nil {
		return page[T]{}, q.err
	}
	found, err := view(s, func(v *state.View) ([]T, error) { return read(v, from, to, before, limit) })
	out := pageOf(found)
	if len(found) == limit {
		out.Next = id(found[limit-1]).String()
	}
	return out, err
}

// spanReader reads a page of what was made in a span of time.
type spanReader[T any] = func(v *state.View, from, to state.Millis, before fusion.ID, limit int) ([]T, error)
