package smsgate

import (
	"cmp"
	"context"
	"net/http"
	"net/url"
	"slices"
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
		items, err := itemsOf(body, r.URL.RawQuery)
		for _, item := range items {
			// Keep the first error, but prefer a temporary one, so that the operator sends the callback again.
			failed := g.take(r.Context(), item)
			if err == nil || httpgate.Passing(failed) {
				err = failed
			}
		}
		if err == nil {
			httpgate.Reply(w, http.StatusOK, map[string]int{"taken": len(items)})
		}
		return err
	})
	if err != nil {
		g.Refused("a callback", err)
	}
}

func itemsOf(body []byte, query string) ([]any, error) {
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
	item := make(map[string]any)
	for name := range form {
		item[name], _ = input.Text([]byte(form.Get(name))) // older gateways send GBK
	}
	return []any{item}, nil
}

func (g *Gateway) take(ctx context.Context, item any) error {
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
			g.reports.settle(id, statusIn(c.Delivered))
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
	return g.deps.Reply(ctx, from, text, replyID)
}
