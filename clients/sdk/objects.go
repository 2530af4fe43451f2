package sdk

import (
	"context"
	"io"
	"net/http"
	"net/url"
	"strconv"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// Site gives the site to which the node belongs.
func (c *Client) Site(ctx context.Context) (wire.SiteInfo, error) {
	return get[wire.SiteInfo](ctx, c, "/site", nil)
}

// Status gives the node's present state.
func (c *Client) Status(ctx context.Context) (wire.Status, error) {
	return get[wire.Status](ctx, c, "/status", nil)
}

// Nodes gives the state of the site's nodes.
func (c *Client) Nodes(ctx context.Context) ([]wire.NodeState, error) {
	return list[wire.NodeState](ctx, c, "/nodes", nil, noLimit)
}

// Groups lists the groups that the user may see.
func (c *Client) Groups(ctx context.Context) ([]state.Group, error) {
	return list[state.Group](ctx, c, "/groups", nil, noLimit)
}

// NewGroup describes a group whose talk is routine. Use it instead of a bare state.Group, whose zero
// precedence is the most urgent one.
func NewGroup(n fusion.Number, name string) state.Group {
	return state.Group{Number: n, Name: name, Kind: state.TalkGroup, Precedence: fusion.Routine}
}

// PutGroup creates (Revision 0) or changes a group. NewGroup makes the value for a new one.
func (c *Client) PutGroup(ctx context.Context, g state.Group) (state.Group, error) {
	path := "/groups/" + g.Number.String()
	stored, err := put[state.Group](ctx, c, path, g)
	if err != nil || g.DispatchersAssign || !stored.DispatchersAssign {
		return stored, err
	}
	// The server keeps a setting that is omitted. Older ones refuse this member, so it is sent only now.
	return put[state.Group](ctx, c, path, struct {
		state.Group
		DispatchersAssign bool `json:"dispatchers_assign"`
	}{Group: stored})
}

// DeleteGroup deletes a group.
func (c *Client) DeleteGroup(ctx context.Context, n fusion.Number) error {
	return c.delete(ctx, "/groups/"+n.String())
}

func (c *Client) delete(ctx context.Context, path string) error {
	return c.do(ctx, request{method: "DELETE", path: v1 + path, idempotencyKey: NewID()}, nil)
}

// Members lists the members of a group.
func (c *Client) Members(ctx context.Context, group fusion.Number) ([]state.Member, error) {
	return list[state.Member](ctx, c, "/groups/"+group.String()+"/members", nil, noLimit)
}

// PutMember adds a unit to a group, or changes its right there.
func (c *Client) PutMember(ctx context.Context, m state.Member) (state.Member, error) {
	return put[state.Member](ctx, c, "/groups/"+m.Group.String()+"/members/"+m.Unit.String(), m)
}

// DeleteMember takes a unit out of a group.
func (c *Client) DeleteMember(ctx context.Context, group, unit fusion.Number) error {
	return c.delete(ctx, "/groups/"+group.String()+"/members/"+unit.String())
}

// Units lists the units.
func (c *Client) Units(ctx context.Context) ([]state.Unit, error) {
	return list[state.Unit](ctx, c, "/units", nil, noLimit)
}

// PutUnit creates or changes a unit.
func (c *Client) PutUnit(ctx context.Context, u state.Unit) (state.Unit, error) {
	return put[state.Unit](ctx, c, "/units/"+u.Number.String(), u)
}

// Users lists the users.
func (c *Client) Users(ctx context.Context) ([]state.User, error) {
	return list[state.User](ctx, c, "/users", nil, noLimit)
}

// PutUser creates or changes a user. If a new user has no password, the server makes one and returns it.
func (c *Client) PutUser(ctx context.Context, u state.User, password string) (generated string, err error) {
	out, err := put[wire.UserPut](ctx, c, "/users/"+url.PathEscape(u.Name), wire.UserPut{User: u, Password: password})
	return out.Password, err
}

// PutExtension creates or changes a telephone's account. If a new one has no password, the server makes one
// and returns it.
func (c *Client) PutExtension(ctx context.Context, e state.Extension, password string) (generated string, err error) {
	out, err := put[wire.ExtensionPut](ctx, c, "/extensions/"+e.Unit.String(), wire.ExtensionPut{Extension: e, Password: password})
	return out.Password, err
}

// Positions lists the positions.
func (c *Client) Positions(ctx context.Context) ([]state.Position, error) {
	return list[state.Position](ctx, c, "/positions", nil, noLimit)
}

// PutPosition creates or changes a position.
func (c *Client) PutPosition(ctx context.Context, p state.Position) (state.Position, error) {
	return put[state.Position](ctx, c, "/positions/"+p.Number.String(), p)
}

// TakePosition takes a position for the user.
func (c *Client) TakePosition(ctx context.Context, n fusion.Number, note string) (state.Position, error) {
	return post[state.Position](ctx, c, "/positions/"+n.String()+"/take", NewID(), map[string]string{"note": note})
}

// LeavePosition leaves a position, with a note for the next shift.
func (c *Client) LeavePosition(ctx context.Context, n fusion.Number, note string) (state.Position, error) {
	return post[state.Position](ctx, c, "/positions/"+n.String()+"/leave", NewID(), map[string]string{"note": note})
}

// PositionGroups gives the groups that belong to a position.
func (c *Client) PositionGroups(ctx context.Context, n fusion.Number) ([]fusion.Number, error) {
	p, err := get[state.PositionGroups](ctx, c, "/positions/"+n.String()+"/groups", nil)
	return p.Groups, err
}

// SetPositionGroups sets the groups that belong to a position.
func (c *Client) SetPositionGroups(ctx context.Context, n fusion.Number, groups []fusion.Number) error {
	_, err := put[state.PositionGroups](ctx, c, "/positions/"+n.String()+"/groups", state.PositionGroups{Groups: groups})
	return err
}

// Patch patches groups together.
func (c *Client) Patch(ctx context.Context, name string, groups ...fusion.Number) (state.Patch, error) {
	return post[state.Patch](ctx, c, "/patches", NewID(), map[string]any{"name": name, "groups": groups})
}

// Patches lists the present patches.
func (c *Client) Patches(ctx context.Context) ([]state.Patch, error) {
	return list[state.Patch](ctx, c, "/patches", nil, noLimit)
}

// Part ends a patch.
func (c *Client) Part(ctx context.Context, id fusion.ID) error {
	return c.delete(ctx, "/patches/"+id.String())
}

// Import imports people from a CSV file. If dryRun is true, it only checks the file.
func (c *Client) Import(ctx context.Context, csv io.Reader, dryRun bool) (wire.ImportReply, error) {
	q := url.Values{}
	if dryRun {
		q.Set("check", "1")
	}
	return call[wire.ImportReply](ctx, c, request{
		method: "POST", path: v1 + "/import", query: q, body: csv, contentType: "text/csv", idempotencyKey: NewID(),
	})
}

// Messages lists messages, the newest first: those of one number, or (0) all that the user may see.
func (c *Client) Messages(ctx context.Context, with fusion.Number, limit int) ([]state.Message, error) {
	q := url.Values{}
	if with != 0 {
		q.Set("to", with.String())
	}
	return list[state.Message](ctx, c, "/messages", q, limit)
}

// Mailbox lists the newest messages like Messages, with the receipts that show what must still be read or
// signed for.
func (c *Client) Mailbox(ctx context.Context, with fusion.Number) (wire.MessagePage, error) {
	q := url.Values{"receipts": {"1"}}
	if with != 0 {
		q.Set("to", with.String())
	}
	return get[wire.MessagePage](ctx, c, "/messages", q)
}

// Search finds messages by their text.
func (c *Client) Search(ctx context.Context, text string) ([]state.Message, error) {
	return list[state.Message](ctx, c, "/messages", url.Values{"q": {text}}, noLimit)
}

// Receipts lists the receipts of a message.
func (c *Client) Receipts(ctx context.Context, message fusion.ID) ([]state.Receipt, error) {
	return list[state.Receipt](ctx, c, "/messages/"+message.String()+"/receipts", nil, noLimit)
}

// AddReceipt notes that a message was delivered, read or signed for. Recipient 0 means the user's own unit.
func (c *Client) AddReceipt(ctx context.Context, message fusion.ID, recipient fusion.Number, st state.ReceiptState) (state.Receipt, error) {
	return post[state.Receipt](ctx, c, "/messages/"+message.String()+"/receipts", NewID(), map[string]any{"recipient": recipient, "state": st})
}

// RollCalls lists the last roll-calls and orders that the user may see, the newest first.
func (c *Client) RollCalls(ctx context.Context) ([]state.RollCall, error) {
	return list[state.RollCall](ctx, c, "/roll-calls", nil, noLimit)
}

// CurrentRollCalls lists the roll-calls and orders that are open or stand, the newest first.
func (c *Client) CurrentRollCalls(ctx context.Context) ([]state.RollCall, error) {
	return list[state.RollCall](ctx, c, "/roll-calls", url.Values{"current": {"1"}}, noLimit)
}

// CallOffOrder calls an order off, and tells its people.
func (c *Client) CallOffOrder(ctx context.Context, id fusion.ID) (state.RollCall, error) {
	return post[state.RollCall](ctx, c, "/orders/"+id.String()+"/call-off", NewID(), struct{}{})
}

// Raise raises an emergency alert, whose ID is given. If the result's Raised is 0, the alert is only on the
// node's disk so far: a majority hasn't accepted it yet.
func (c *Client) Raise(ctx context.Context, id fusion.ID, a wire.AlertRequest) (state.Alert, error) {
	return post[state.Alert](ctx, c, "/alerts", id, a)
}

// Alerts lists the open alerts.
func (c *Client) Alerts(ctx context.Context) ([]state.Alert, error) {
	return list[state.Alert](ctx, c, "/alerts", url.Values{"open": {"1"}}, noLimit)
}

// ClearSeenAlert ends an alert with a result. It is refused if the caller has pressed again since you read the alert.
func (c *Client) ClearSeenAlert(ctx context.Context, seen state.Alert, result string) (state.Alert, error) {
	q := wire.AlertDeed{Result: result, Press: seen.LastPress(), Presses: max(seen.Presses, 1)}
	return post[state.Alert](ctx, c, "/alerts/"+seen.ID.String()+"/clear", NewID(), q)
}

// ClearAlert ends an alert without naming a press. If nobody has taken it, a further press of the last minute becomes
// a new alert. Prefer ClearSeenAlert.
func (c *Client) ClearAlert(ctx context.Context, id fusion.ID) (state.Alert, error) {
	return post[state.Alert](ctx, c, "/alerts/"+id.String()+"/clear", NewID(), struct{}{})
}

// AckAlert takes an alert.
func (c *Client) AckAlert(ctx context.Context, id fusion.ID) (state.Alert, error) {
	return post[state.Alert](ctx, c, "/alerts/"+id.String()+"/ack", NewID(), struct{}{})
}

// BurstFilter selects bursts. Zero members select all.
type BurstFilter struct {
	Group, Talker fusion.Number
	From, To      state.Millis
	Limit         int
}

// Bursts lists recorded bursts, the newest first.
func (c *Client) Bursts(ctx context.Context, f BurstFilter) ([]state.Burst, error) {
	q := url.Values{}
	set := func(name string, v int64) {
		if v != 0 {
			q.Set(name, strconv.FormatInt(v, 10))
		}
	}
	set("group", int64(f.Group))
	set("talker", int64(f.Talker))
	set("from", int64(f.From))
	set("to", int64(f.To))
	return list[state.Burst](ctx, c, "/bursts", q, f.Limit)
}

// Audio opens a recording as Ogg Opus, or in its stored format if raw is true. The caller must close it.
func (c *Client) Audio(ctx context.Context, burst fusion.ID, raw bool) (io.ReadCloser, error) {
	q := url.Values{}
	if raw {
		q.Set("raw", "1")
	}
	return c.open(ctx, "/bursts/"+burst.String()+"/audio", q, nil)
}

// File opens a stored file, beginning at an offset. The caller must close it.
func (c *Client) File(ctx context.Context, hash string, offset int64) (io.ReadCloser, error) {
	h := http.Header{}
	if offset > 0 {
		h.Set("Range", "bytes="+strconv.FormatInt(offset, 10)+"-")
	}
	return c.open(ctx, "/files/"+hash, nil, h)
}

// Export opens the ZIP file of a time range. The caller must close it.
func (c *Client) Export(ctx context.Context, from, to state.Millis) (io.ReadCloser, error) {
	return c.open(ctx, "/export", url.Values{"from": {strconv.FormatInt(int64(from), 10)}, "to": {strconv.FormatInt(int64(to), 10)}}, nil)
}

func (c *Client) open(ctx context.Context, path string, q url.Values, h http.Header) (io.ReadCloser, error) {
	res, err := c.send(ctx, request{method: "GET", path: v1 + path, query: q, header: h})
	if err != nil {
		return nil, err
	}
	return res.Body, nil
}

// Calls lists the live calls.
func (c *Client) Calls(ctx context.Context) ([]wire.CallInfo, error) {
	return list[wire.CallInfo](ctx, c, "/calls", nil, noLimit)
}

// Place describes a call to a number, or to outside digits by a trunk.
type Place = wire.Placing

// Place makes a call.
func (c *Client) Place(ctx context.Context, p Place) (wire.CallInfo, error) {
	return post[wire.CallInfo](ctx, c, "/calls", NewID(), p)
}

// CallDeed carries out an action on a call: answer, hang, hold, resume, pickup or dismiss.
func (c *Client) CallDeed(ctx context.Context, id fusion.ID, action string) error {
	return c.do(ctx, request{
		method: "POST", path: v1 + "/calls/" + id.String() + "/" + action, body: struct{}{}, idempotencyKey: NewID(),
	}, nil)
}

// Admit adds a call to a group.
func (c *Client) Admit(ctx context.Context, id fusion.ID, group fusion.Number) error {
	return c.do(ctx, request{
		method: "POST", path: v1 + "/calls/" + id.String() + "/admit", body: map[string]any{"group": group},
		idempotencyKey: NewID(),
	}, nil)
}

// Show sends a video source to the far end of a video call. Zero sends none.
func (c *Client) Show(ctx context.Context, id, source fusion.ID) error {
	body := struct {
		Source fusion.ID `json:"source,omitzero"`
	}{source}
	return c.do(ctx, request{method: "POST", path: v1 + "/calls/" + id.String() + "/show", body: body, idempotencyKey: NewID()}, nil)
}

// Audit lists audit entries, beginning with a sequence number.
func (c *Client) Audit(ctx context.Context, from uint64, limit int) ([]state.Audit, error) {
	return list[state.Audit](ctx, c, "/audit", url.Values{"from": {strconv.FormatUint(max(1, from), 10)}}, limit)
}

// Arrangement gives the user's own console arrangement of that name.
func (c *Client) Arrangement(ctx context.Context, name string) (string, error) {
	a, err := get[state.Arrangement](ctx, c, "/me/arrangements/"+url.PathEscape(name), nil)
	return a.Text, err
}

// SetArrangement stores an arrangement.
func (c *Client) SetArrangement(ctx context.Context, name, text string) error {
	_, err := put[struct{}](ctx, c, "/me/arrangements/"+url.PathEscape(name), state.Arrangement{Text: text})
	return err
}
