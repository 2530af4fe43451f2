package sdk

import (
	"context"
	"io"
	"net/url"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/notify/evidence"
	"github.com/guantong-net/guantong/fusion/state"
)

func noticePath(id fusion.ID) string { return "/notices/" + id.String() }

// Warn issues a warning (预警). Repeated with the same ID, it gives the same one, as do UpdateWarning,
// ExtendWarning, CancelWarning and CallList.
func (c *Client) Warn(ctx context.Context, id fusion.ID, d notify.WarningDraft) (wire.NoticeInfo, error) {
	return post[wire.NoticeInfo](ctx, c, "/warnings", id, d)
}

// UpdateWarning replaces a warning by a new one.
func (c *Client) UpdateWarning(ctx context.Context, id, earlier fusion.ID, d notify.WarningDraft) (wire.NoticeInfo, error) {
	return post[wire.NoticeInfo](ctx, c, "/warnings/"+earlier.String()+"/update", id, d)
}

// ExtendWarning replaces a warning by one with a later end.
func (c *Client) ExtendWarning(ctx context.Context, id, earlier fusion.ID, ends state.Millis) (wire.NoticeInfo, error) {
	return post[wire.NoticeInfo](ctx, c, "/warnings/"+earlier.String()+"/extend", id, wire.WarningExtension{Ends: ends})
}

// CancelWarning lifts a warning, and tells everybody who got it.
func (c *Client) CancelWarning(ctx context.Context, id, earlier fusion.ID, note string) (wire.NoticeInfo, error) {
	return post[wire.NoticeInfo](ctx, c, "/warnings/"+earlier.String()+"/cancel", id, wire.NoticeNote{Note: note})
}

// CallList has people called until they confirm (叫应).
func (c *Client) CallList(ctx context.Context, id fusion.ID, d notify.CallListDraft) (wire.NoticeInfo, error) {
	return post[wire.NoticeInfo](ctx, c, "/call-lists", id, d)
}

// OpenNotices lists the warnings and call lists that haven't ended, the newest first.
func (c *Client) OpenNotices(ctx context.Context) ([]wire.NoticeInfo, error) {
	return list[wire.NoticeInfo](ctx, c, "/notices", url.Values{"open": {"1"}}, noLimit)
}

// Notice gives a warning or a call list with how far it got.
func (c *Client) Notice(ctx context.Context, id fusion.ID) (wire.NoticeInfo, error) {
	return get[wire.NoticeInfo](ctx, c, noticePath(id), nil)
}

// Recipients lists the evidence for each person whom the query chooses: see openapi.yaml.
func (c *Client) Recipients(ctx context.Context, id fusion.ID, q url.Values) ([]state.Recipient, error) {
	return list[state.Recipient](ctx, c, noticePath(id)+"/recipients", q, noLimit)
}

// Coverage counts a notice's recipients by the divisions of a level, such as "township".
func (c *Client) Coverage(ctx context.Context, id fusion.ID, level string) ([]state.PlaceTally, error) {
	return list[state.PlaceTally](ctx, c, noticePath(id)+"/places", url.Values{"level": {level}}, noLimit)
}

// ConfirmFor notes that a person has confirmed a notice orally.
func (c *Client) ConfirmFor(ctx context.Context, id fusion.ID, unit fusion.Number, note string) (state.Recipient, error) {
	return post[state.Recipient](ctx, c, noticePath(id)+"/recipients/"+unit.String()+"/confirm", NewID(), wire.NoticeNote{Note: note})
}

// TakeCall takes over calling a person.
func (c *Client) TakeCall(ctx context.Context, id fusion.ID, unit fusion.Number) (state.Recipient, error) {
	return post[state.Recipient](ctx, c, noticePath(id)+"/recipients/"+unit.String()+"/take", NewID(), struct{}{})
}

// AnswerNotice gives the user's own answers to a notice.
func (c *Client) AnswerNotice(ctx context.Context, id fusion.ID, q wire.AnswerRequest) (state.Answers, error) {
	return post[state.Answers](ctx, c, noticePath(id)+"/answers", NewID(), q)
}

// AnswerFor enters or corrects a person's answers.
func (c *Client) AnswerFor(
	ctx context.Context, id fusion.ID, unit fusion.Number, said state.Statement,
) (state.Answers, error) {
	return post[state.Answers](ctx, c, noticePath(id)+"/recipients/"+unit.String()+"/answers", NewID(), said)
}

// OwnNotices lists the user's own notices that haven't ended.
func (c *Client) OwnNotices(ctx context.Context) ([]wire.OwnNotice, error) {
	return list[wire.OwnNotice](ctx, c, "/me/notices", nil, noLimit)
}

// Inbox lists all that is open for the user and their position, the oldest first.
func (c *Client) Inbox(ctx context.Context) ([]wire.InboxItem, error) {
	return list[wire.InboxItem](ctx, c, "/me/inbox", nil, noLimit)
}

// NoticeReceipt says that one of the user's own notices was delivered, read or confirmed.
func (c *Client) NoticeReceipt(ctx context.Context, id fusion.ID, step state.FindingKind) error {
	return c.do(ctx, request{method: "POST", path: v1 + noticePath(id) + "/receipts", body: wire.NoticeReceipt{State: step}}, nil)
}

// CallLedger returns the call ledger (叫应台账) of a warning or a call list, as the console prints it.
func (c *Client) CallLedger(ctx context.Context, notice fusion.ID) (evidence.CallLedger, error) {
	return get[evidence.CallLedger](ctx, c, noticePath(notice)+"/ledger", nil)
}

// CallLedgerWorkbook returns the same as an .xlsx file.
func (c *Client) CallLedgerWorkbook(ctx context.Context, notice fusion.ID) (io.ReadCloser, error) {
	return c.open(ctx, noticePath(notice)+"/ledger.xlsx", nil, nil)
}
