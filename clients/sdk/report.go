package sdk

import (
	"context"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// ReportChains tells what is due and what waits, for each incident that is being reported (信息报告).
func (c *Client) ReportChains(ctx context.Context) ([]state.ReportChain, error) {
	return list[state.ReportChain](ctx, c, "/report-chains", nil, noLimit)
}

// Reports gives an incident's chain with all its reports.
func (c *Client) Reports(ctx context.Context, incident fusion.ID) (wire.IncidentReports, error) {
	return get[wire.IncidentReports](ctx, c, "/incidents/"+incident.String()+"/reports", nil)
}

// Report gives one report.
func (c *Client) Report(ctx context.Context, id fusion.ID) (state.Report, error) {
	return get[state.Report](ctx, c, "/reports/"+id.String(), nil)
}

// DraftReport begins the site's next report. Repeated with the same ID, it gives the same one.
func (c *Client) DraftReport(ctx context.Context, id fusion.ID, q wire.ReportDraft) (state.Report, error) {
	return post[state.Report](ctx, c, "/reports", id, q)
}

// SignReport signs a draft and sends it to the site above.
func (c *Client) SignReport(ctx context.Context, id fusion.ID, q wire.ReportSignature) (state.Report, error) {
	return post[state.Report](ctx, c, "/reports/"+id.String()+"/sign", NewID(), q)
}

// ReceiveReport takes a report over (签收).
func (c *Client) ReceiveReport(ctx context.Context, id fusion.ID, q wire.ReportTakeOver) (state.Report, error) {
	return post[state.Report](ctx, c, "/reports/"+id.String()+"/receipt", NewID(), q)
}

// GiveReport reports to the site as the user's unit. If the result's At is 0, the report is only on the
// node's disk so far: a majority hasn't accepted it yet.
func (c *Client) GiveReport(ctx context.Context, id fusion.ID, q wire.FieldReportRequest) (state.Report, error) {
	return post[state.Report](ctx, c, "/field-reports", id, q)
}

// SetReportTimes starts regular reports about an incident. Empty times end them.
func (c *Client) SetReportTimes(ctx context.Context, incident fusion.ID, t state.ReportTimes) (state.ReportChain, error) {
	return put[state.ReportChain](ctx, c, "/incidents/"+incident.String()+"/report-times", t)
}

// SetReportRules sets the deadlines and the signers of the site's reports.
func (c *Client) SetReportRules(ctx context.Context, rules state.ReportRules) (state.ReportRules, error) {
	return put[state.ReportRules](ctx, c, "/report-rules", rules)
}

// Signoffs lists the requests for a sign-off (签发) that the caller may see.
func (c *Client) Signoffs(ctx context.Context) ([]wire.SignoffInfo, error) {
	x, err := get[wire.SignoffList](ctx, c, "/signoffs", nil)
	return x.Items, err
}

// SignSignoff signs a request off, which takes effect at once.
func (c *Client) SignSignoff(ctx context.Context, id fusion.ID, note string) error {
	return c.decideSignoff(ctx, id, "sign", note)
}

// RejectSignoff rejects a request, as one of its signers.
func (c *Client) RejectSignoff(ctx context.Context, id fusion.ID, note string) error {
	return c.decideSignoff(ctx, id, "reject", note)
}

// OverrideSignoff goes ahead with a request that no signer has answered in time.
func (c *Client) OverrideSignoff(ctx context.Context, id fusion.ID, note string) error {
	return c.decideSignoff(ctx, id, "override", note)
}

// WithdrawSignoff withdraws a waiting or rejected request.
func (c *Client) WithdrawSignoff(ctx context.Context, id fusion.ID, note string) error {
	return c.decideSignoff(ctx, id, "withdraw", note)
}

func (c *Client) decideSignoff(ctx context.Context, id fusion.ID, decision, note string) error {
	path := "/signoffs/" + id.String() + "/" + decision
	_, err := post[struct{}](ctx, c, path, NewID(), wire.NoticeNote{Note: note})
	return err
}
