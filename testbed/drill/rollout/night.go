package rollout

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/fake/outside"
	"github.com/guantong-net/guantong/testbed/peer"
)

// callForHelp raises an SOS at each township, which nobody takes there.
func (c *county) callForHelp(ctx context.Context) (err error) {
	for i, b := range c.towns() {
		err = errors.Join(err, b.admin.Call(ctx, "POST", "/alerts", wire.AlertRequest{Text: townName(i) + "有人被困"}, nil))
	}
	for i := 0; i < townships && err == nil; i++ {
		err = c.Soon(ctx, "the county has the SOS of "+townName(i), 2*time.Minute, func() (bool, error) {
			alerts, err := peer.List[state.Alert](ctx, c.dispatcher, "/alerts")
			return slices.ContainsFunc(alerts, func(a state.Alert) bool { return strings.Contains(a.Text, townName(i)) }), err
		})
	}
	return err
}

// warn issues two warnings. Only the townships have an SMS operator for the first, so each text comes from a township's
// own address book. For the second the county has one too, and nobody may get the text twice.
func (c *county) warn(ctx context.Context) error {
	l, err := c.listen()
	if err != nil {
		return err
	}
	operator := outside.NewSMSGatewayOn(l, nil)
	c.AtEnd(operator.Close)
	connect := func(admin *peer.API) error {
		return admin.Call(ctx, "PUT", "/equipment/"+fusion.ID{}.Derive("sms").String(), wire.EquipmentChange{
			Form: "warnings_out.sms_gateways", Secrets: map[string]string{"token_file": outside.Token},
			Settings: map[string]any{"name": "短信", "url": operator.URL, "plain": true, "answer.status": "code",
				"answer.taken": []string{"ok"}},
		}, nil)
	}
	for _, b := range c.towns() {
		err = errors.Join(err, connect(b.admin))
	}
	if err != nil {
		return err
	}
	id, err := c.warnEach(ctx, "11B03", operator, 1)
	if err != nil {
		return err
	}
	// A county that gains an operator would send its open warning too.
	err = c.dispatcher.Call(ctx, "POST", "/notices/"+id.String()+"/stop", nil, nil)
	if err = errors.Join(err, connect(c.sysadmin)); err != nil {
		return err
	}
	if id, err = c.warnEach(ctx, "11B01", operator, 2); err != nil {
		return err
	}
	harness.Sleep(ctx, 8*time.Second) // longer than a township waits for its county's word
	var info wire.NoticeInfo
	err = c.dispatcher.Call(ctx, "GET", "/notices/"+id.String(), nil, &info)
	c.Check("each person is counted once", fmt.Sprint(townships), fmt.Sprint(info.Tally.Listed), info.Tally.Listed == townships)
	c.AtMost("texts_doubled", float64(len(operator.Got())-2*townships), 0)
	return err
}

// warnEach issues a warning, and waits until one person of each township has some texts in all.
func (c *county) warnEach(ctx context.Context, hazard warning.Hazard, operator *outside.SMSGateway, texts int,
) (fusion.ID, error) {
	harness.Sleep(ctx, 2*time.Second) // a node looks at the record's devices once a second
	draft := notify.WarningDraft{Hazard: hazard, Colour: warning.Red, Audience: state.Audience{Duties: []string{"巡查员"}}}
	var info wire.NoticeInfo
	err := c.dispatcher.Call(ctx, "POST", "/warnings", draft, &info)
	for i := 0; i < townships && err == nil; i++ {
		what := fmt.Sprintf("the county's warning %d reaches the people of %s", texts, townName(i))
		err = c.Soon(ctx, what, time.Minute, func() (bool, error) {
			got := slices.DeleteFunc(operator.Got(), func(x outside.Text) bool { return x.To != mobileIn(i) })
			return len(got) >= texts, nil
		})
	}
	return info.ID, err
}
