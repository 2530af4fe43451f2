package lastserver

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/fake/outside"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/site"
)

// patience is how long a round waits for anything.
const patience = 90 * time.Second

// replies is how many people confirm the warning by SMS.
const replies = 20

// round is one night at the county's last node.
type round struct {
	*drill
	outage
	last *site.Node

	atCity, atTownship, atLast *session // dispatchers
	alerts, orders             []fusion.ID
	messages                   []string // the texts that all sites must have
	warning                    fusion.ID
}

func (d *drill) play(ctx context.Context, o outage) (err error) {
	defer d.Part()()
	r, leader := &round{drill: d, outage: o}, d.county.Leader()
	if leader == nil {
		return errors.New("the county has no leader")
	}
	if r.last = leader; !o.lastLeads {
		r.last = d.county.Others(leader)[0]
	}
	others := d.county.Others(r.last)
	d.witness.begin(o.hazard)
	d.Say("round %s, at %s", o.name, r.last.ID)
	return harness.InTurn(ctx, r.openPages, r.takeSeats,
		func(ctx context.Context) error { return o.begin(ctx, r.last, others) },
		r.callForHelp, r.showOutageAbove, r.write, r.giveOrders, r.warn, r.restart, r.awaitAnswers,
		func(ctx context.Context) error { return o.end(ctx, r.last, others) },
		r.awaitReunion, r.count)
}

// await fails a check, and lets the round go on, if something doesn't happen.
func (r *round) await(ctx context.Context, what string, holds func() bool) bool {
	_, ok, _ := harness.PollFor(ctx, patience, 100*time.Millisecond, func() (bool, error) { return holds(), nil })
	r.Check(r.name+": "+what, "true", fmt.Sprint(ok), ok)
	return ok
}

func (r *round) openPages(ctx context.Context) error {
	for _, a := range r.pageUsers {
		closePage, err := r.witness.openPage(ctx, r.last, a)
		if err != nil {
			return err
		}
		r.AtEnd(closePage)
	}
	return nil
}

func (r *round) takeSeats(ctx context.Context) error {
	var errs [3]error
	r.atCity, errs[0] = logIn(ctx, r.city.Nodes[0], r.city.duty)
	r.atTownship, errs[1] = logIn(ctx, r.township.Nodes[0], r.township.duty)
	r.atLast, errs[2] = logIn(ctx, r.last, r.county.duty)
	return errors.Join(errs[:]...)
}

// alertAt returns an empty alert if a desk doesn't show it.
func alertAt(ctx context.Context, desk *session, id fusion.ID) state.Alert {
	a, _, _ := harness.FindItem(ctx, desk.api, "/alerts", func(a state.Alert) bool { return a.ID == id })
	return a
}

// callForHelp presses SOS at the last node and at the township. Nobody below takes them, so both must reach the city.
// The city takes one, and the last node the other.
func (r *round) callForHelp(ctx context.Context) error {
	own, fromBelow := sdk.NewID(), sdk.NewID()
	r.alerts = []fusion.ID{own, fromBelow}
	atLast, err1 := logIn(ctx, r.last, r.county.villager)
	atTownship, err2 := logIn(ctx, r.township.Nodes[0], r.township.villager)
	if err := errors.Join(err1, err2); err != nil {
		return err
	}
	pressed := time.Now()
	_, err1 = atTownship.Raise(ctx, fromBelow, wire.AlertRequest{Text: "房屋进水"})
	_, err2 = atLast.Raise(ctx, own, wire.AlertRequest{Text: "有人被困"})
	if err := errors.Join(err1, err2); err != nil {
		return err
	}
	for _, id := range r.alerts {
		if !r.await(ctx, "the city has a call for help", func() bool { return alertAt(ctx, r.atCity, id).ID == id }) {
			r.helpLost++
			return errors.New("a call for help hasn't reached the city")
		}
		took := time.Since(pressed).Seconds()
		if r.Say("it has taken %.1f s", took); id == own && r.name == "quorum" {
			r.sosAboveWithQuorum = took
		} else if id == own {
			r.sosAbove = max(r.sosAbove, took)
		}
	}
	_, err1 = r.atCity.AckAlert(ctx, own)
	_, err2 = r.atLast.AckAlert(ctx, fromBelow)
	r.await(ctx, "everybody sees that they are taken", func() bool {
		return alertAt(ctx, r.atLast, own).AckedAt != 0 && alertAt(ctx, r.atCity, fromBelow).AckedAt != 0 &&
			alertAt(ctx, r.atTownship, fromBelow).AckedAt != 0
	})
	return errors.Join(err1, err2)
}

func (r *round) showOutageAbove(ctx context.Context) error {
	if r.name == "dead" || r.name == "recover" {
		r.await(ctx, "the city sees that the quorum is gone", func() bool {
			_, found, _ := harness.FindItem(ctx, r.city.Nodes[0].Admin(), "/problems",
				func(p problem.Problem) bool { return p.Kind == "site_no_quorum" })
			return found
		})
	}
	return nil
}

// write lets each dispatcher write to all sites.
func (r *round) write(ctx context.Context) error {
	desks := []*session{r.atCity, r.atLast, r.atTownship}
	for i, desk := range desks {
		r.messages = append(r.messages, fmt.Sprintf("水位报告 %s %d", r.name, i))
		m := sdk.Message{To: []fusion.Number{commandGroup()}, Text: r.messages[i], Precedence: new(fusion.Immediate)}
		if _, err := desk.Send(ctx, sdk.NewID(), m); err != nil {
			return err
		}
	}
	r.await(ctx, "words cross in both directions", func() bool {
		return !slices.ContainsFunc(desks, func(desk *session) bool {
			missing, _ := countMessages(ctx, desk, r.messages)
			return missing > 0
		})
	})
	other := r.county.Others(r.last)[0]
	if !other.Running() {
		return nil
	}
	atOther, err := logIn(ctx, other, r.county.duty)
	if err == nil {
		r.await(ctx, "the other nodes get the neighbours' words too", func() bool {
			missing, _ := countMessages(ctx, atOther, []string{r.messages[0], r.messages[2]})
			return missing == 0
		})
	}
	return err
}

// giveOrders gives one order to a group, and one to an area, which needs a temporary group. The villager confirms both.
func (r *round) giveOrders(ctx context.Context) error {
	var area state.Group
	people := map[string]any{"name": "转移 " + r.name, "minutes": 60, "partial": true, "units": []fusion.Number{r.county.villagerUnit()}}
	if err := r.atLast.api.Call(ctx, http.MethodPost, "/groups/temporary", people, &area); err != nil {
		return err
	}
	villager, err := logIn(ctx, r.last, r.county.villager)
	for _, group := range []fusion.Number{crewGroup(), area.Number} {
		var given wire.GivenOrder
		if err == nil {
			err = r.atLast.api.Call(ctx, http.MethodPost, "/orders", map[string]any{"group": group, "text": "立即撤离"}, &given)
		}
		if r.orders = append(r.orders, given.ID); err == nil {
			err = villager.api.Call(ctx, http.MethodPost, "/orders/"+given.ID.String()+"/reached", map[string]any{}, nil)
		}
	}
	r.await(ctx, "the dispatcher sees who has confirmed the orders", func() bool { return r.missingOrders(ctx, r.atLast) == 0 })
	return err
}

func (r *round) warn(ctx context.Context) error {
	draft := notify.WarningDraft{Hazard: warning.Hazard(r.hazard), Colour: warning.Red, Divisions: []string{countyCode}, Place: "松阳县"}
	n, err := r.atLast.Warn(ctx, sdk.NewID(), draft)
	if r.warning = n.ID; err != nil {
		return err
	}
	r.await(ctx, "the township has the warning", func() bool { _, err := r.atTownship.Notice(ctx, n.ID); return err == nil })
	r.await(ctx, "the pages show it, and a third of the texts are out", func() bool {
		t := r.witness.tally()
		return t.shown == pages && t.texted > r.people/3
	})
	return nil
}

// restart kills the last node among its texts.
func (r *round) restart(ctx context.Context) (err error) {
	r.last.Kill()
	r.Say("%s is killed after %d texts", r.last.ID, r.witness.tally().texted)
	if err = r.last.Up(ctx); err == nil {
		r.atLast, err = logIn(ctx, r.last, r.county.duty)
	}
	return err
}

// awaitAnswers counts who was warned, while the quorum is still gone.
func (r *round) awaitAnswers(ctx context.Context) error {
	r.await(ctx, "everybody is texted, and those on duty are called", func() bool {
		t := r.witness.tally()
		return t.texted == r.people-pages && t.called == wardens
	})
	t := r.witness.tally()
	r.warnedShare = min(r.warnedShare, float64(t.texted+t.shown)/float64(r.people))
	client := &http.Client{Transport: &http.Transport{TLSClientConfig: peer.Pinned(r.last.Trust)}}
	defer client.CloseIdleConnections()
	operator := outside.Callback{Client: client, URL: "https://" + r.last.HTTP + "/gateways/" + smsOperator}
	for i := range replies {
		if err := operator.Reply(ctx, mobileOf(pages+wardens+i), "收到"); err != nil {
			return err
		}
	}
	r.await(ctx, "the dispatcher sees the answers", func() bool {
		list, _ := r.atLast.Recipients(ctx, r.warning, nil)
		return missingAnswers(list) == 0
	})
	st := r.last.Status().Record
	r.Check(r.name+": the node has worked alone", fmt.Sprint(r.name != "quorum"), fmt.Sprintf("%d held", st.Held),
		(st.Leader == "" && st.Held > 0) == (r.name != "quorum"))
	return nil
}

func (r *round) awaitReunion(ctx context.Context) error {
	began := time.Now()
	if err := r.county.Await(ctx, "the whole site", func() bool { return r.county.Drained() && r.county.Voters() == 3 }); err != nil {
		return err
	}
	r.Say("the site has it all after %.1f s", time.Since(began).Seconds())
	return r.county.Even(ctx, 0)
}
