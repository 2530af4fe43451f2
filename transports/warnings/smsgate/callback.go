package smsgate

import (
	"cmp"
	"context"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/transports/httpgate"
)

const (
	maxCallback = 256 << 10
	maxItems    = 1000
	maxField    = 4 << 10
)

var errCallback = fusion.E(fusion.BadRequest, "bad_callback", "this is neither a delivery report nor a reply; see callback in the configuration")

// ServeHTTP takes reports and replies: a JSON object, a list of them, a form, or the query of a GET.
func (g *Gateway) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if g.door == nil {
		httpgate.Refuse(w, fusion.E(fusion.NotFound, "no_callback", "this gateway has no callback.token_file"))
		return
	}
	err := g.door.Serve(w, r, func() error {
		body, err := httpgate.ReadFile(w, r, maxCallback)
		if err != nil {
			return err
		}
		items, err := itemsOf(body, r.URL.RawQuery, g.cfg.Callback.JSONIn...)
		var reports []Report
		for _, item := range items {
			// Keep the first error, but prefer a temporary one, so that the operator sends the callback again.
			failed := g.take(r.Context(), item, g.deps.Reply, &reports)
			if err == nil || httpgate.Passing(failed) {
				err = failed
			}
		}
		if g.settle(reports); err == nil {
			g.respond(w, len(items))
		}
		return err
	})
	if err != nil {
		g.Refused("a callback", err)
	}
}

// respond answers a callback as the operator wants it, or it would be sent again.
func (g *Gateway) respond(w http.ResponseWriter, taken int) {
	response := g.cfg.Callback.Response
	if response == "" {
		httpgate.Reply(w, http.StatusOK, map[string]int{"taken": taken})
		return
	}
	if strings.HasPrefix(response, "{") {
		w.Header().Set("Content-Type", jsonType)
	}
	_, _ = io.WriteString(w, response) // it fails only if the operator has gone
}

// itemsOf returns a callback's reports and replies. jsonIn names the fields of a form that may hold them.
func itemsOf(body []byte, query string, jsonIn ...string) ([]any, error) {
	if value, err := parseJSON(body); err == nil {
		list, isList := value.([]any)
		if !isList {
			list = []any{value}
		}
		if len(list) > maxItems {
			return nil, fusion.E(fusion.BadRequest, "too_many_items", "a callback may have %d items", maxItems)
		}
		return list, nil
	}
	form, err := url.ParseQuery(cmp.Or(string(body), query))
	if err != nil {
		return nil, errCallback
	}
	for _, name := range jsonIn {
		inner := form.Get(name)
		if strings.HasPrefix(inner, "%") { // 云片 may encode it twice
			inner, _ = url.QueryUnescape(inner)
		}
		if inner != "" {
			return itemsOf([]byte(inner), "")
		}
	}
	item := make(map[string]any)
	for name := range form {
		item[name], _ = input.Phrase([]byte(form.Get(name))) // older gateways send GBK
	}
	return []any{item}, nil
}

// takeReply is Deps.Reply, or stands in for it.
type takeReply func(ctx context.Context, from, text, id string) error

// take passes a reply on, or adds a report to a list.
func (g *Gateway) take(ctx context.Context, item any, reply takeReply, reports *[]Report) error {
	c := g.cfg.Callback
	id, status, from, text := field(item, c.ID), field(item, c.Status), field(item, c.From), field(item, c.Text)
	statusIn := func(values []string) bool {
		return slices.ContainsFunc(values, func(v string) bool { return strings.EqualFold(v, status) })
	}
	switch {
	case len(id) > 128 || len(from) > 32 || len(text) > maxField:
		return errCallback
	case id != "" && status != "": // a delivery report, even if it repeats the number and the text
		if !statusIn(c.Pending) {
			r := Report{ID: id, Delivered: statusIn(c.Delivered)}
			if !r.Delivered {
				r.Words = g.Client.Quote(cmp.Or(field(item, c.Words), status))
			}
			if g.cfg.Kind == kindHuawei { // it reports each part of a long text
				r.Part, r.Parts = smallNumber(field(item, "sequence")), smallNumber(field(item, "total"))
			}
			*reports = append(*reports, r)
		}
		return nil
	case from == "" || text == "":
		return errCallback
	}
	g.Count("received")
	var replyID string
	if c.ReplyID != "" {
		replyID = field(item, c.ReplyID)
	}
	return reply(ctx, from, text, replyID)
}

func smallNumber(digits string) uint8 {
	n, _ := strconv.ParseUint(digits, 10, 8) // 0 if it is none
	return uint8(n)
}
