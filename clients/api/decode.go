package api

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"io"
	"mime"
	"net/http"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/state"
)

// maxBody is the largest JSON body in octets, unless a route sets its own limit.
const maxBody = 64 << 10

// maxDepth is how deep JSON may be nested.
const maxDepth = 16

// idDigits is the length of a fusion.ID in hexadecimal.
const idDigits = 32

// bad returns a BadRequest error.
func bad(reason, detail string, args ...any) error {
	return fusion.E(fusion.BadRequest, reason, detail, args...)
}

// decode reads a JSON body strictly: one object, no unknown members, nothing after it. An empty body counts
// as an empty object.
func decode(r *http.Request, v any) error {
	if ct := r.Header.Get("Content-Type"); ct != "" {
		if kind, _, err := mime.ParseMediaType(ct); err != nil || kind != "application/json" {
			return bad("bad_content_type", "the Content-Type must be application/json, but it is %q", ct)
		}
	}
	data, err := io.ReadAll(r.Body)
	if err != nil {
		return readError(err)
	}
	if len(bytes.TrimSpace(data)) == 0 {
		return nil
	}
	return decodeJSON(data, v)
}

func readError(err error) error {
	if big, ok := errors.AsType[*http.MaxBytesError](err); ok {
		return bad("too_large", "the body has more than %d bytes", big.Limit)
	}
	return bad("broken_off", "the body broke off: %v", err)
}

func decodeJSON(data []byte, v any) error {
	if !utf8.Valid(data) {
		return bad("bad_json", "the text is not UTF-8")
	}
	if depth(data) > maxDepth {
		return bad("bad_json", "nested more than %d deep", maxDepth)
	}
	if data = bytes.TrimSpace(data); len(data) == 0 || data[0] != '{' {
		return bad("bad_json", "a JSON object is expected")
	}
	d := json.NewDecoder(bytes.NewReader(data))
	d.DisallowUnknownFields()
	if err := d.Decode(v); err != nil {
		return bad("bad_json", "%v", err)
	}
	if _, err := d.Token(); !errors.Is(err, io.EOF) {
		return bad("bad_json", "something follows the JSON object")
	}
	return nil
}

// depth returns the depth of nested brackets outside strings.
func depth(data []byte) int {
	level, deepest, inString := 0, 0, false
	for i := 0; i < len(data); i++ {
		switch c := data[i]; {
		case inString && c == '\\':
			i++
		case c == '"':
			inString = !inString
		case inString:
		case c == '{' || c == '[':
			level++
			deepest = max(deepest, level)
		case c == '}' || c == ']':
			level--
		}
	}
	return deepest
}

// query reads typed values from a query string. err keeps the first one that is wrong.
type query struct {
	r   *http.Request
	err error
}

func (q *query) text(name string) string { return q.r.URL.Query().Get(name) }

func (q *query) fail(name string) {
	if q.err == nil {
		q.err = bad("bad_query", "%s=%q cannot be read", name, q.text(name))
	}
}

// failChoice is fail for a parameter that has one of some values.
func failChoice[T ~string](q *query, name string, values []T) {
	var names []string
	for _, v := range dispatch.Filter(values, func(v T) bool { return v != "" }) {
		names = append(names, string(v))
	}
	q.err = cmp.Or(q.err, bad("bad_query", "%s must be one of %s", name, strings.Join(names, ", ")))
}

func (q *query) integer(name string) int64 {
	s := q.text(name)
	if s == "" {
		return 0
	}
	v, err := strconv.ParseInt(s, 10, 64)
	if err != nil || v < 0 {
		q.fail(name)
		return 0
	}
	return v
}

func (q *query) millis(name string) state.Millis { return state.Millis(q.integer(name)) }

// limit gives the number of entries that the caller wants, within the limits.
func (q *query) limit() int {
	n := q.integer("limit")
	if n == 0 {
		return state.DefaultLimit
	}
	return int(min(n, state.MaxLimit))
}

func (q *query) number(s hasBase, name string) fusion.Number {
	text := q.text(name)
	if text == "" || text == "0" {
		return 0
	}
	site, err := view(s, (*state.View).Site)
	if err != nil {
		q.err = cmp.Or(q.err, err)
		return 0
	}
	n, err := fusion.ParseAddress(text, site.Number)
	if err != nil {
		q.fail(name)
	}
	return n
}

// meridian reads a meridian as people write it: 120, 120.5 or 120°30′. 0 means that there is none.
func (q *query) meridian(name string) float64 {
	s := q.text(name)
	if s == "" || s == "0" {
		return 0
	}
	v, ok := input.Degrees(s)
	if !ok || v < 70 || v > 140 {
		q.err = cmp.Or(q.err, bad("bad_meridian", "%q is no meridian of China", input.Excerpt(s)))
	}
	return v
}

func (q *query) id(name string) fusion.ID {
	id, err := fusion.ParseID(q.text(name))
	if err != nil {
		q.fail(name)
	}
	return id
}

// cursor reads the ID of the object after which a page begins. It is zero for the first page.
func (q *query) cursor() fusion.ID {
	if q.text("cursor") == "" {
		return fusion.ID{}
	}
	return q.id("cursor")
}

func (q *query) flag(name string) bool { s := q.text(name); return s == "1" || s == "true" }

// pathID and pathNumber read a part of the path.
func pathID(r *http.Request, name string) (fusion.ID, error) {
	id, err := fusion.ParseID(r.PathValue(name))
	if err != nil || id.IsZero() {
		return id, bad("bad_id", "%q is no ID", r.PathValue(name))
	}
	return id, nil
}

func pathNumber(r *http.Request, name string) (fusion.Number, error) {
	// People who are only in the address book have placeholder numbers, which can't be dialled.
	if v, err := strconv.ParseUint(r.PathValue(name), 10, 32); err == nil && fusion.Number(v).InBook() {
		return fusion.Number(v), nil
	}
	n, err := fusion.ParseAddress(r.PathValue(name), 0)
	if err != nil || !n.Addressable() {
		return 0, bad("bad_number", "%q is no number", r.PathValue(name))
	}
	return n, nil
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
