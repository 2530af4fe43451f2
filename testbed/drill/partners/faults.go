package partners

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/gorilla/websocket"

	"github.com/guantong-net/guantong/clients/partnerlink"
	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/fusion/partner"
	"github.com/guantong-net/guantong/testbed/drill/harness"
)

// misbehave uses a copy of the invitation, and lets the account ask for more than it may.
func (d *drill) misbehave(ctx context.Context) error {
	dialer := websocket.Dialer{TLSClientConfig: partnerlink.Pinned(d.invitation.Pin)}
	header := http.Header{"Authorization": {"Bearer " + d.invitation.Secret}, partnerlink.KeyHeader: {"another site's"}}
	conn, reply, err := dialer.DialContext(ctx, "wss://"+d.home.Leader().HTTP+partnerlink.Path, header)
	if err == nil {
		_ = conn.Close()
	}
	d.Check("a copy of the invitation is refused", "403", fmt.Sprint(err),
		reply != nil && reply.StatusCode == http.StatusForbidden)

	var picture partner.Picture
	if err := d.account.Call(ctx, http.MethodGet, "/partner/picture", nil, &picture); err != nil {
		return err
	}
	write := func(t partner.Text) error { return d.account.Call(ctx, http.MethodPost, "/partner/messages", t, nil) }
	seen := fmt.Sprint(picture.Messages)
	d.Check("the account doesn't read the other partner's site", "false", fmt.Sprint(strings.Contains(seen, "20 分钟")),
		!strings.Contains(seen, "20 分钟"))
	if err := write(partner.Text{ID: sdk.NewID(), Group: picture.Groups[0].ID, Name: "李明",
		Text: "我队 <b>12 人</b>已到北侧路口"}); err != nil {
		return err
	}
	refusal := fmt.Sprint(write(partner.Text{ID: sdk.NewID(), Group: sdk.NewID(), Text: "另一个组"}))
	d.Check("a text to another group is refused", "not_disclosed", refusal, strings.Contains(refusal, "not_disclosed"))
	refusal = read(ctx, d.account, "/messages")
	d.Check("an ordinary route is refused", "401", refusal, strings.Contains(refusal, "401"))
	for i := 0; i < 500 && !strings.Contains(refusal, "partner_too_much"); i++ {
		refusal = fmt.Sprint(write(partner.Text{}))
	}
	d.Check("a flood is limited", "partner_too_much", refusal, strings.Contains(refusal, "partner_too_much"))
	_, err = within(ctx, 30*time.Second, func() string { return d.home.read(ctx, "/partners") },
		"partner_identity", "partner_too_much")
	_, alertErr := within(ctx, 90*time.Second, func() string { return d.guest.read(ctx, "/problems") }, "partner_alerts")
	return errors.Join(err, alertErr, d.awaitProblem(ctx, "partner_refused"))
}

func (d *drill) awaitProblem(ctx context.Context, name string) error {
	ms, err := within(ctx, 90*time.Second, func() string { return d.home.read(ctx, "/problems") }, name)
	d.Figure(name+"_listed_ms", ms)
	return err
}

// cutLink drops all frames for a while. The guest must stop showing the picture, and get the missed text once.
func (d *drill) cutLink(ctx context.Context) error {
	const text = "断线期间的消息"
	d.tap.cut.Store(true)
	ms, err := within(ctx, 20*time.Second, d.atGuest(ctx), "partner_link_down")
	d.AtMost("cut_noticed_ms", ms, 7000)
	err = errors.Join(err, d.home.write(ctx, rescue, text), d.awaitProblem(ctx, "partner_cut_off"))
	d.tap.cut.Store(false)
	ms, arrived := within(ctx, 30*time.Second, d.guest.messages(ctx), text)
	d.Figure("caught_up_ms", ms)
	return errors.Join(err, arrived)
}

// killLeader kills the node that has the link.
func (d *drill) killLeader(ctx context.Context) error {
	leader := d.home.Leader()
	if leader == d.home.node {
		return errors.New("the dispatchers' node has become the leader, so the drill can't kill that")
	}
	leader.Kill()
	began := time.Now()
	if _, err := d.awaitJoined(ctx); err != nil {
		return err
	}
	d.AtMost("node_lost_ms", float64(time.Since(began).Milliseconds()), 20_000)
	err := errors.Join(d.talkBothWays(ctx, "after_node_lost"), harness.Pause(ctx, time.Second))
	copies := strings.Count(d.guest.messages(ctx)(), "断线期间的消息")
	d.Check("a text comes once, whatever links there were", "1", fmt.Sprint(copies), copies == 1)
	return err
}
