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
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/rig/federation"
	"github.com/guantong-net/guantong/testbed/rig/site"
)

const villageText = "村里进水，道路中断"

// village is the field terminals of a township.
type village struct {
	*apart
	city, home        *site.Node
	honest, stolen    *harness.Terminal
	byBeidou, byStick *harness.Terminal // these lose IP
}

func playTerminal(ctx context.Context, d *harness.Drill) (err error) {
	v := &village{}
	atCounty, atTerminal, err := plugInCards(d)
	if err != nil {
		return err
	}
	if v.apart, err = startApart(ctx, d, "terminal", atCounty); err != nil {
		return err
	}
	if v.city, err = v.addCity(ctx); err != nil {
		return err
	}
	if v.home, err = v.join(ctx, township); err != nil {
		return err
	}
	var errs [4]error
	v.honest, errs[0] = v.enrol(ctx, 301, "")
	v.stolen, errs[1] = v.enrol(ctx, 302, "")
	v.byBeidou, errs[2] = v.enrol(ctx, beidouUnit, atTerminal)
	v.byStick, errs[3] = v.enrol(ctx, 304, "")
	if err := errors.Join(errs[:]...); err != nil {
		return err
	}
	return harness.InTurn(ctx, v.revoke, v.callForHelp, v.answer, v.callWithoutIP, v.bringHomeBack, v.killBoth)
}

func (v *village) enrol(ctx context.Context, local uint16, settings string) (*harness.Terminal, error) {
	unit := state.Unit{Number: fusion.NewNumber(township, local), Name: fmt.Sprint("村终端", local), Kind: state.TerminalUnit}
	t, err := v.NewTerminal(ctx, fmt.Sprint("terminal-unit-", local), unit.Number)
	if err != nil {
		return nil, err
	}
	t.More = settings
	if err := errors.Join(federation.PutUnit(ctx, v.home.Admin(), unit), t.Enrol(ctx, v.home.Site())); err != nil {
		return nil, err
	}
	return t, t.Up(ctx)
}

func (v *village) revoke(ctx context.Context) error {
	if err := harness.Pause(ctx, 15*time.Second); err != nil { // all learn of the sites above
		return err
	}
	v.stolen.Kill() // so that it doesn't learn of its revocation, and tries the county
	if err := errors.Join(loseIP(ctx, v.byBeidou), loseIP(ctx, v.byStick)); err != nil {
		return err
	}
	_, err := v.home.Command(ctx, fmt.Sprintf("field cut %04d", v.stolen.Unit.Local()))
	return errors.Join(err, harness.Pause(ctx, 5*time.Second))
}

func raise(ctx context.Context, t *harness.Terminal) error {
	return t.Request(ctx, http.MethodPost, "/v1/alerts", []byte(`{"text": "三人被困"}`), nil)
}

func alertsOf(ctx context.Context, at *site.Node, t *harness.Terminal) []state.Alert {
	all, _ := harness.FirstPage[state.Alert](ctx, at.Admin(), "/alerts") // none after an error
	// A revoked terminal's call for help sounds too, but only as an unverified one.
	return slices.DeleteFunc(all, func(a state.Alert) bool { return a.Unit != t.Unit || strings.Contains(a.Text, "未鉴权") })
}

func countTexts(ctx context.Context, at *site.Node) int {
	all, _ := harness.FirstPage[state.Message](ctx, at.Admin(), "/messages") // none after an error
	return len(slices.DeleteFunc(all, func(m state.Message) bool { return !strings.Contains(m.Text, villageText) }))
}

func (v *village) callForHelp(ctx context.Context) error {
	v.home.Kill()
	if err := errors.Join(raise(ctx, v.honest), v.stolen.Up(ctx), raise(ctx, v.stolen),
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
	v.AtMost("sos_at_county_s", took.Seconds(), 30)
	return v.Soon(ctx, "the message is at the county", 20*time.Second, func() (bool, error) { return countTexts(ctx, v.county) > 0, nil })
}

// answer lets the county's dispatcher take the SOS, read the message and reply.
func (v *village) answer(ctx context.Context) error {
	admin := v.county.Admin()
	var reply state.Message
	text, err := harness.AwaitItem(ctx, admin, "/messages", func(m state.Message) bool { return strings.Contains(m.Text, villageText) })
	if err != nil {
		return err
	}
	return errors.Join(v.take(ctx, v.honest, "by IP"),
		admin.Call(ctx, http.MethodPost, "/messages/"+text.ID.String()+"/receipts", map[string]any{"recipient": text.To[0], "state": "read"}, nil),
		admin.Call(ctx, http.MethodPost, "/messages", wire.MessageRequest{To: []fusion.Number{v.honest.Unit}, Text: "船已出发"}, &reply),
		v.Soon(ctx, "the county sees that its reply has arrived", 20*time.Second, func() (bool, error) {
			_, found, err := harness.FindItem(ctx, admin, "/messages/"+reply.ID.String()+"/receipts",
				func(r state.Receipt) bool { return r.State >= state.Delivered })
			return found, err
		}))
}

// take lets the county's dispatcher take a terminal's SOS.
func (v *village) take(ctx context.Context, t *harness.Terminal, way string, carry ...func(context.Context) error) error {
	alert := alertsOf(ctx, v.county, t)[0]
	err := v.county.Admin().Call(ctx, http.MethodPost, "/alerts/"+alert.ID.String()+"/ack", struct{}{}, nil)
	if err = errors.Join(err, harness.InTurn(ctx, carry...)); err != nil {
		return err
	}
	return v.Soon(ctx, "the terminal shows that the county has answered "+way, time.Minute, func() (bool, error) {
		var page struct{ Items []state.Alert }
		err := t.Request(ctx, http.MethodGet, "/v1/alerts", nil, &page)
		return len(page.Items) == 1 && page.Items[0].State == state.AlertAcknowledged, err
	})
}

func (v *village) bringHomeBack(ctx context.Context) error {
	if err := errors.Join(v.home.Up(ctx), v.Soon(ctx, "the township knows that the county has answered", time.Minute, func() (bool, error) {
		return slices.ContainsFunc(alertsOf(ctx, v.home, v.honest), func(a state.Alert) bool { return a.State == state.AlertAcknowledged }), nil
	}), harness.Pause(ctx, 15*time.Second)); err != nil { // for copies that come by the other way
		return err
	}
	if err := v.Soon(ctx, "the revoked terminal's call sounds at the township, unverified", time.Minute, func() (bool, error) {
		_, sounds, err := harness.FindItem(ctx, v.home.Admin(), "/alerts", func(a state.Alert) bool {
			return a.Unit == v.stolen.Unit && strings.Contains(a.Text, "未鉴权")
		})
		return sounds, err
	}); err != nil {
		return err
	}
	_, waits, err := harness.FindItem(ctx, v.home.Admin(), "/messages", state.Message.WaitsForReader)
	v.Check("what the county has read waits again at the township", "false", fmt.Sprint(waits, err), !waits && err == nil)
	for _, at := range []*site.Node{v.county, v.home} {
		counts := []int{countTexts(ctx, at)}
		for _, t := range []*harness.Terminal{v.honest, v.byBeidou, v.byStick, v.stolen} {
			counts = append(counts, len(alertsOf(ctx, at, t)))
		}
		const want = "[1 1 1 1 0]"
		got := fmt.Sprint(counts)
		v.Check("the message, and the alerts by IP, by Beidou, by stick and of the revoked terminal, at "+at.Host(), want, got, got == want)
	}
	return nil
}

func (v *village) killBoth(ctx context.Context) error {
	const text = "县里也联系不上"
	v.home.Kill()
	v.county.Kill()
	return errors.Join(v.honest.Send(ctx, sdk.NewID(), fusion.NewNumber(township, 0), text, fusion.Routine),
		v.Soon(ctx, "with the county dead too, a message reaches the city", time.Minute, func() (bool, error) {
			_, found, err := harness.FindItem(ctx, v.city.Admin(), "/messages", func(m state.Message) bool { return strings.Contains(m.Text, text) })
			return found, err
		}))
}
