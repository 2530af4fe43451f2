package scene

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/rig/federation"
	"github.com/guantong-net/guantong/testbed/rig/site"
)

const villageText = "村里进水，道路中断"

// village is two field terminals of a township, one of which was stolen.
type village struct {
	*apart
	home           *site.Node
	honest, stolen *harness.Terminal
}

func playTerminal(ctx context.Context, d *harness.Drill) (err error) {
	v := &village{}
	if v.apart, err = startApart(ctx, d, "terminal"); err != nil {
		return err
	}
	if v.home, err = v.join(ctx, township); err != nil {
		return err
	}
	v.honest, err = v.enrol(ctx, 301)
	stolen, stolenErr := v.enrol(ctx, 302)
	if v.stolen, err = stolen, errors.Join(err, stolenErr); err != nil {
		return err
	}
	return harness.InTurn(ctx, v.revoke, v.callForHelp, v.answer, v.bringHomeBack)
}

func (v *village) enrol(ctx context.Context, local uint16) (*harness.Terminal, error) {
	unit := state.Unit{Number: fusion.NewNumber(township, local), Name: fmt.Sprint("村终端", local), Kind: state.TerminalUnit}
	t, err := v.NewTerminal(ctx, fmt.Sprint("terminal-unit-", local), unit.Number)
	if err != nil {
		return nil, err
	}
	if err := errors.Join(federation.PutUnit(ctx, v.home.Admin(), unit), t.Enrol(ctx, v.home.Site())); err != nil {
		return nil, err
	}
	return t, t.Up(ctx)
}

func (v *village) revoke(ctx context.Context) error {
	if err := harness.Pause(ctx, 5*time.Second); err != nil { // both learn of the county
		return err
	}
	_, err := v.home.Command(ctx, fmt.Sprintf("field cut %04d", v.stolen.Unit.Local()))
	return errors.Join(err, harness.Pause(ctx, 5*time.Second))
}

func alertsOf(ctx context.Context, at *site.Node, t *harness.Terminal) []state.Alert {
	all, _ := harness.FirstPage[state.Alert](ctx, at.Admin(), "/alerts") // none after an error
	return slices.DeleteFunc(all, func(a state.Alert) bool { return a.Unit != t.Unit })
}

func countTexts(ctx context.Context, at *site.Node) int {
	all, _ := harness.FirstPage[state.Message](ctx, at.Admin(), "/messages") // none after an error
	return len(slices.DeleteFunc(all, func(m state.Message) bool { return !strings.Contains(m.Text, villageText) }))
}

func (v *village) callForHelp(ctx context.Context) error {
	v.home.Kill()
	sos := []byte(`{"text": "三人被困"}`)
	if err := errors.Join(v.honest.Request(ctx, http.MethodPost, "/v1/alerts", sos, nil),
		v.stolen.Request(ctx, http.MethodPost, "/v1/alerts", sos, nil),
		v.honest.Send(ctx, sdk.NewID(), fusion.NewNumber(township, 0), villageText, fusion.Immediate)); err != nil {
		return err
	}
	took, err := await(ctx, "the SOS at the county", func() bool {
		harness.Sleep(ctx, 100*time.Millisecond) // the server limits requests
		return len(alertsOf(ctx, v.county, v.honest)) > 0
	})
	if err != nil {
		return fmt.Errorf("%w; the terminal's log ends: %s", err, v.honest.Process.Log().Tail(2000))
	}
	v.AtMost("sos_at_county_s", took.Seconds(), 20)
	return v.Soon(ctx, "the message is at the county", 20*time.Second, func() (bool, error) { return countTexts(ctx, v.county) > 0, nil })
}

func (v *village) answer(ctx context.Context) error {
	alert := alertsOf(ctx, v.county, v.honest)[0]
	if err := v.county.Admin().Call(ctx, http.MethodPost, "/alerts/"+alert.ID.String()+"/ack", struct{}{}, nil); err != nil {
		return err
	}
	return v.Soon(ctx, "the terminal shows that the county has answered", 10*time.Second, func() (bool, error) {
		var page struct{ Items []state.Alert }
		err := v.honest.Request(ctx, http.MethodGet, "/v1/alerts", nil, &page)
		return len(page.Items) == 1 && page.Items[0].State == state.AlertAcknowledged, err
	})
}

func (v *village) bringHomeBack(ctx context.Context) error {
	if err := errors.Join(v.home.Up(ctx), v.Soon(ctx, "the township knows that the county has answered", time.Minute, func() (bool, error) {
		return slices.ContainsFunc(alertsOf(ctx, v.home, v.honest), func(a state.Alert) bool { return a.State == state.AlertAcknowledged }), nil
	}), harness.Pause(ctx, 15*time.Second)); err != nil { // for copies that come by the other way
		return err
	}
	for _, at := range []*site.Node{v.county, v.home} {
		got := fmt.Sprint(len(alertsOf(ctx, at, v.honest)), countTexts(ctx, at), len(alertsOf(ctx, at, v.stolen)))
		v.Check("alerts, messages and the revoked terminal's alerts at "+at.Host(), "1 1 0", got, got == "1 1 0")
	}
	return nil
}
