package province

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/rig/site"
)

const thinCity fusion.Site = 2

// errand is something that must pass between a township and its city, whose county is dead.
type errand struct {
	name string
	at   fusion.Site
	path string // lists it there
	id   fusion.ID
}

func (t *thinTree) deadCountyByCard(ctx context.Context) error {
	devices, err := t.cards(ctx, thinCity, darkTownship)
	if err != nil {
		return err
	}
	return t.deadCounty(ctx, "card", devices, func() error { return nil })
}

// deadCountyByStick names no site: the first stick is written for the county, and ends up at the city.
func (t *thinTree) deadCountyByStick(ctx context.Context) error {
	carry := func(from, to *site.Node) error {
		file := filepath.Join(t.d.Dir, "stick")
		_, err := from.Command(ctx, "courier export "+file)
		if err == nil {
			_, err = to.Command(ctx, "courier import "+file)
		}
		return cmp.Or(err, harness.Pause(ctx, 2*time.Second))
	}
	return t.deadCounty(ctx, "stick", nil, func() error {
		township, city := t.nodes[darkTownship], t.nodes[thinCity]
		return cmp.Or(carry(township, city), carry(city, township), carry(township, city))
	})
}

func (t *thinTree) deadCounty(ctx context.Context, by string, devices map[fusion.Site]string, carry func() error) error {
	if err := t.start(ctx, "dead-"+by, shapeOf(1, 1, 1), darkTownship, devices); err != nil {
		return err
	}
	caller := person(darkTownship, 0)
	err := cmp.Or(t.addPerson(ctx, caller, callers[0]),
		harness.AddMember(ctx, t.nodes[darkTownship].Admin(), everybody, caller), t.settle(ctx))
	t.nodes[thinCounty].Kill()
	if err = cmp.Or(err, t.awaitDeadCounty(ctx, thinCity), t.awaitDeadCounty(ctx, darkTownship)); err != nil {
		return err
	}
	open, err := t.sendErrands(ctx)
	if err = cmp.Or(err, harness.Pause(ctx, flashPause), carry()); err != nil {
		return err
	}
	began := time.Now()
	_, _, err = harness.PollFor(ctx, max(patience, 100*t.period), pollEvery, func() (bool, error) {
		open = slices.DeleteFunc(open, func(e errand) bool {
			if e.path == "/reports" { // they have no list
				return t.nodes[e.at].Admin().Call(ctx, http.MethodGet, fmt.Sprint(e.path, "/", e.id), nil, nil) == nil
			}
			type item struct{ ID fusion.ID }
			all, _ := harness.FirstPage[item](ctx, t.nodes[e.at].Admin(), e.path) // it is asked again
			return slices.Contains(all, item{e.id})
		})
		return len(open) == 0, nil
	})
	t.d.Check("county dead, by "+by, "SOS, messages, order, warning and report arrive", fmt.Sprint("missing: ", open),
		len(open) == 0)
	if devices != nil {
		t.d.Figure("dead_county_sm", t.sent(thinCity, began)+t.sent(darkTownship, began))
	}
	return err
}

// awaitDeadCounty waits until a site's routes avoid the county. That is up to 4 s after its link has ended.
func (t *thinTree) awaitDeadCounty(ctx context.Context, at fusion.Site) error {
	return await(ctx, fmt.Sprint("the routes of site ", at), func() (bool, error) {
		unreachable, err := harness.Metric(ctx, t.nodes[at].Admin(), "tree_sites_unreachable")
		return unreachable > 0, err
	})
}

func (t *thinTree) sendErrands(ctx context.Context) (all []errand, err error) {
	var made struct {
		ID       fusion.ID
		Revision uint64
	}
	post := func(from fusion.Site, path string, body any) fusion.ID {
		err = cmp.Or(err, t.nodes[from].Admin().Call(ctx, http.MethodPost, path, body, &made))
		return made.ID
	}
	expect := func(name string, at fusion.Site, path string, id fusion.ID) {
		all = append(all, errand{name, at, path, id})
	}
	text := wire.MessageRequest{To: []fusion.Number{everybody}, Text: "县里联系不上", Precedence: fusion.Routine}
	expect("SOS", thinCity, "/alerts", post(darkTownship, "/alerts", wire.AlertRequest{Group: everybody}))
	expect("message up", thinCity, "/messages", post(darkTownship, "/messages", text))
	expect("message down", darkTownship, "/messages", post(thinCity, "/messages", text))
	order := post(thinCity, "/orders", map[string]any{"group": everybody, "text": "立即撤离"})
	expect("order", darkTownship, "/messages", state.OrderMessageID(order))
	expect("warning", darkTownship, "/notices", post(thinCity, "/warnings", notify.WarningDraft{Hazard: typhoonCode,
		Colour: warning.Red, Issuer: "市气象台", Place: "海湾县", Divisions: []string{t.code[thinCounty]}}))
	form := state.ReportForm{Kind: landslideCode, Title: "山体滑坡", Place: "后山村", Text: "一户房屋被埋"}
	report := post(darkTownship, "/reports", wire.ReportDraft{Form: form})
	post(darkTownship, fmt.Sprint("/reports/", report, "/sign"),
		wire.ReportSignature{Revision: made.Revision, Signer: "带班领导"})
	expect("report", thinCity, "/reports", report)
	return all, err
}
