package rollout

import (
	"context"
	"errors"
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

// warn gives only the townships an SMS operator, so each text comes from a township's own address book.
func (c *county) warn(ctx context.Context) error {
	l, err := c.listen()
	if err != nil {
		return err
	}
	operator := outside.NewSMSGatewayOn(l, nil)
	c.AtEnd(operator.Close)
	for _, b := range c.towns() {
		err = errors.Join(err, b.admin.Call(ctx, "PUT", "/equipment/"+fusion.ID{}.Derive("sms").String(), wire.EquipmentChange{
			Form: "warnings_out.sms_gateways", Secrets: map[string]string{"token_file": outside.Token},
			Settings: map[string]any{"name": "短信", "url": operator.URL, "plain": true, "answer.status": "code", "answer.taken": []string{"ok"}},
		}, nil))
	}
	harness.Sleep(ctx, 2*time.Second) // a node looks at the record's devices once a second
	draft := notify.WarningDraft{Hazard: "11B03", Colour: warning.Red, Audience: state.Audience{Duties: []string{"巡查员"}}}
	err = errors.Join(err, c.dispatcher.Call(ctx, "POST", "/warnings", draft, nil))
	for i := 0; i < townships && err == nil; i++ {
		err = c.Soon(ctx, "the county's warning reaches the people of "+townName(i), time.Minute, func() (bool, error) {
			return slices.ContainsFunc(operator.Got(), func(x outside.Text) bool { return x.To == mobileIn(i) }), nil
		})
	}
	return err
}
