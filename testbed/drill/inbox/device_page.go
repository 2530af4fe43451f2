package inbox

import (
	"cmp"
	"context"
	"net/http"
	"slices"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/peer"
)

// page is a console or a phone's page, by the API. Each look loads it afresh.
type page struct {
	*person
	onPhone bool
	api     *peer.API
}

func (d *page) prepare(p *person) (string, error) {
	d.person = p
	return "", nil
}

func (d *page) enrol(ctx context.Context) error {
	account, err := d.enterUser(ctx)
	if err != nil {
		return err
	}
	if d.onPhone {
		d.api, err = d.enrolPhone(ctx)
	} else {
		d.api, _, err = d.node.API().Login(ctx, account.User, account.Password)
	}
	return err
}

func (d *page) connect(ctx context.Context) error {
	return d.api.Call(ctx, http.MethodGet, "/me", nil, nil)
}

func (d *page) disconnect(context.Context) {}

func (d *page) shown(ctx context.Context) ([]line, error) {
	items, err := harness.FirstPage[item](ctx, d.api, "/me/inbox")
	return linesOfItems(items), err
}

func (d *page) confirm(ctx context.Context, order line) error {
	if order.isOrder {
		return d.api.Call(ctx, http.MethodPost, "/orders/"+order.id.String()+"/reached", struct{}{}, nil)
	}
	receipt := map[string]any{"recipient": d.unit, "state": state.Signed}
	return d.api.Call(ctx, http.MethodPost, "/messages/"+order.id.String()+"/receipts", receipt, nil)
}

func (d *page) write(ctx context.Context, text string) error {
	to := harness.Local(dutyPosition)
	if d.onPhone {
		to = state.DutyRoom(d.unit)
	}
	m := wire.MessageRequest{To: []fusion.Number{to}, Text: text, Precedence: fusion.Routine}
	return d.api.Call(ctx, http.MethodPost, "/messages", m, nil)
}

func (d *page) pressKey(ctx context.Context, words string) error {
	return d.api.Call(ctx, http.MethodPost, "/alerts", wire.AlertRequest{Text: words}, nil)
}

func (d *page) sendUnknown(context.Context, string) error { return onlyKnownAPI }

// item has the fields that an inbox's items and messages share.
type item struct {
	Kind     string
	ID       fusion.ID
	Order    fusion.ID
	Text     string
	At       state.Millis
	Exercise string
	Later    []any
}

// linesOfItems sorts items by their time, as the pages do.
func linesOfItems(items []item) (lines []line) {
	slices.SortStableFunc(items, func(a, b item) int { return cmp.Compare(a.At, b.At) })
	for _, x := range items {
		if x.Kind == "order" {
			x.ID = cmp.Or(x.Order, x.ID) // an inbox's item has the ID of the order's message
		}
		lines = append(lines, line{text: x.Text, exercise: x.Exercise != "", overtaken: len(x.Later) > 0,
			id: x.ID, isOrder: x.Kind == "order"})
	}
	return lines
}
