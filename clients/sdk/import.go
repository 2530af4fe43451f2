package sdk

import (
	"context"
	"io"
	"net/url"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
)

// BeginImport uploads a list of people as CSV or .xlsx. The server checks it in the background; GetImport
// gives the progress.
func (c *Client) BeginImport(ctx context.Context, name string, file io.Reader) (wire.Import, error) {
	return call[wire.Import](ctx, c, request{
		method: "POST", path: v1 + "/imports", query: url.Values{"name": {name}}, body: file,
		contentType: "application/octet-stream", idempotencyKey: NewID(),
	})
}

// Imports lists running imports, and those whose account sheets are still to be printed.
func (c *Client) Imports(ctx context.Context) ([]wire.Import, error) {
	return list[wire.Import](ctx, c, "/imports", nil, noLimit)
}

// GetImport gives an import's progress.
func (c *Client) GetImport(ctx context.Context, id fusion.ID) (wire.Import, error) {
	return get[wire.Import](ctx, c, "/imports/"+id.String(), nil)
}

// ImportRows lists an import's rows. If problemsOnly is true, it lists only those with an error or a warning.
func (c *Client) ImportRows(ctx context.Context, id fusion.ID, problemsOnly bool) ([]wire.ImportLine, error) {
	q := url.Values{}
	if problemsOnly {
		q.Set("wrong", "1")
	}
	return list[wire.ImportLine](ctx, c, "/imports/"+id.String()+"/rows", q, noLimit)
}

// AnswerImport says whom the rows with a question mean. The server then checks the list again.
func (c *Client) AnswerImport(ctx context.Context, id fusion.ID, answers map[string]string) (wire.Import, error) {
	return post[wire.Import](ctx, c, "/imports/"+id.String()+"/answers", NewID(), wire.ImportAnswers{Answers: answers})
}

// StartImport imports a checked list.
func (c *Client) StartImport(ctx context.Context, id fusion.ID) (wire.Import, error) {
	return call[wire.Import](ctx, c, request{
		method: "POST", path: v1 + "/imports/" + id.String() + "/start", idempotencyKey: NewID(),
	})
}

// DropImport stops an import, or drops a list that isn't being imported.
func (c *Client) DropImport(ctx context.Context, id fusion.ID) error {
	return c.do(ctx, request{method: "DELETE", path: v1 + "/imports/" + id.String(), idempotencyKey: NewID()}, nil)
}

// AccountSheets lists an import's account sheets with their passwords, until SheetsPrinted is called.
func (c *Client) AccountSheets(ctx context.Context, id fusion.ID) ([]wire.AccountSheet, error) {
	return list[wire.AccountSheet](ctx, c, "/imports/"+id.String()+"/sheets", nil, noLimit)
}

// SheetsPrinted notes that the sheets are printed. They can't be read again.
func (c *Client) SheetsPrinted(ctx context.Context, id fusion.ID) error {
	return c.do(ctx, request{method: "POST", path: v1 + "/imports/" + id.String() + "/printed", idempotencyKey: NewID()}, nil)
}
