package sdk

import (
	"context"
	"io"
	"net/url"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// Contacts lists the entries of the address book that the user may see.
func (c *Client) Contacts(ctx context.Context) ([]state.Contact, error) {
	return list[state.Contact](ctx, c, "/contacts", nil, noLimit)
}

// PutContact replaces a unit's entry in the address book.
func (c *Client) PutContact(ctx context.Context, x state.Contact) (state.Contact, error) {
	return call[state.Contact](ctx, c, request{
		method: "PUT", path: v1 + "/contacts/" + x.Unit.String(), body: x, idempotencyKey: NewID(),
	})
}

// NumberPerson gives a real number to a person who was only in the address book.
func (c *Client) NumberPerson(ctx context.Context, inBook fusion.Number, u state.Unit) (state.Unit, error) {
	return call[state.Unit](ctx, c, request{
		method: "PUT", path: v1 + "/units/" + u.Number.String(), query: url.Values{"instead": {inBook.String()}},
		body: u, idempotencyKey: NewID(),
	})
}

// Presence tells which units of a group are online, and since when the others aren't. Group 0 means all units.
func (c *Client) Presence(ctx context.Context, group fusion.Number) ([]wire.Presence, error) {
	return list[wire.Presence](ctx, c, "/presence", url.Values{"group": {group.String()}}, noLimit)
}

// ImportOwn imports the parts of a CSV file that the user may change, and tells what other administrators
// must still import.
func (c *Client) ImportOwn(ctx context.Context, csv io.Reader) (wire.ImportReply, error) {
	return call[wire.ImportReply](ctx, c, request{
		method: "POST", path: v1 + "/import", query: url.Values{"own": {"1"}}, body: csv, contentType: "text/csv",
		idempotencyKey: NewID(),
	})
}
