package partners

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/drill/harness"
)

func in(d time.Duration) state.Millis { return state.MillisOf(time.Now().Add(d)) }

// plant fills both sites. For each kind there is something to disclose, and something just beyond the scope.
func (d *drill) plant(ctx context.Context) error {
	s := d.home
	var incident, other state.Incident
	err := errors.Join(s.write(ctx, rescue, secret+"早先的消息"), d.guest.write(ctx, rescue, secret+"对方早先的消息"),
		s.call(ctx, http.MethodPost, "/incidents", map[string]any{"title": "岛石镇山体滑坡", "place": "银坑村", "level": 3}, &incident),
		s.call(ctx, http.MethodPost, "/incidents", map[string]any{"title": secret + "另一事件"}, &other),
		harness.Pause(ctx, 50*time.Millisecond))
	area := []state.AnnotationPoint{{Lat: 30.27, Lon: 118.92}, {Lat: 30.31, Lon: 118.93}, {Lat: 30.31, Lon: 118.98},
		{Lat: 30.27, Lon: 118.99}}
	d.scope = state.DisclosureScope{Incident: incident.ID, Groups: []fusion.Number{rescue}, Area: area, Since: in(0),
		Until: in(time.Hour), Write: true, Kinds: []state.DisclosedKind{state.DisclosedIncident, state.DisclosedLocations,
			state.DisclosedAlerts, state.DisclosedAnnotations, state.DisclosedWarnings, state.DisclosedMessages}}
	for _, id := range []fusion.ID{incident.ID, other.ID} {
		d.forbidden = append(d.forbidden, []byte(id.String()), id[:])
	}
	d.forbidden = append(d.forbidden, []byte("31.7777"), []byte("30.2888"), []byte("30.2999"))
	point := func(lat, lon float64, text, symbol, about string) error {
		return s.draw(ctx, state.AnnotationShape{Kind: "point", Points: []state.AnnotationPoint{{Lat: lat, Lon: lon}},
			Text: text, Symbol: symbol, About: about})
	}
	alert := func(unit fusion.Number, text string) error {
		request := wire.AlertRequest{Text: text, Lat: new(30.283), Lon: new(118.945)}
		return s.users[unit].Call(ctx, http.MethodPost, "/alerts", request, nil)
	}
	return errors.Join(err,
		s.locate(ctx, inside, 30.29, 118.95), s.locate(ctx, dispatcher, 30.278, 118.975),
		s.locate(ctx, outside, 31.7777, 118.95), s.locate(ctx, stranger, 30.2888, 118.95),
		d.guest.locate(ctx, inside, 31.7777, 118.9),
		s.draw(ctx, state.AnnotationShape{Kind: "area", Points: area, Text: "协同搜救区", Colour: "blue"}),
		s.draw(ctx, state.AnnotationShape{Kind: "line", Points: []state.AnnotationPoint{area[0], {Lat: 31.7777, Lon: 119}}}),
		point(30.3, 118.97, "岛石中学安置点", "shelter", ""), point(31, 119, secret+"物资库", "supplies", ""),
		point(30.297, 118.943, "", "", state.AboutIncident(incident.ID)),
		point(30.2999, 118.96, "", "", state.AboutIncident(other.ID)),
		alert(inside, "两人被困，回电 "+mobile), alert(stranger, secret+"他组求救"),
		s.write(ctx, rescue, "银坑村道路中断，请从北侧进入"), s.write(ctx, command, secret+"指挥组消息"),
		s.write(ctx, inside, secret+"私信"))
}

// disclose gives the site and the account the same scope.
func (d *drill) disclose(ctx context.Context) error {
	places := map[fusion.ID]func() string{d.home.partner: d.atGuest(ctx), d.accountID: d.atAccount(ctx)}
	for _, id := range []fusion.ID{d.home.partner, d.accountID} {
		d.scope.Partner = id
		asked, err := d.home.ask(ctx, d.scope)
		if err := errors.Join(err, harness.Pause(ctx, 1500*time.Millisecond)); err != nil {
			return err
		}
		early := gone(places[id]()) != "empty"
		d.Check("nothing is shown before the approval", "false", fmt.Sprint(early), !early)
		d.disclosures = append(d.disclosures, asked)
		err = errors.Join(d.home.approve(ctx, asked),
			d.arrives(ctx, places[id], "岛石镇山体滑坡", "王队长", "两人被困", "岛石中学安置点", "协同搜救区", "请从北侧进入"))
		if err != nil {
			return err
		}
		preview, seen := d.home.read(ctx, "/partners/"+id.String()+"/preview"), places[id]()
		d.Check("the preview is what the partner sees", "equal", fmt.Sprintf("%d and %d octets", len(preview), len(seen)),
			preview == seen)
	}
	for i := range 5 {
		lat := float64(302911+i) / 1e4
		if err := errors.Join(d.home.locate(ctx, inside, lat, 118.955),
			d.arrives(ctx, d.atGuest(ctx), fmt.Sprint(lat))); err != nil {
			return err
		}
	}
	return nil
}

// withdraw takes the disclosures back, and then says things that would have been disclosed.
func (d *drill) withdraw(ctx context.Context) error {
	began := time.Now()
	for _, id := range d.disclosures {
		if err := d.home.call(ctx, http.MethodDelete, "/disclosures/"+id.String(), nil, nil); err != nil {
			return err
		}
	}
	both := func() string { return "site " + gone(d.atGuest(ctx)()) + ", account " + gone(d.atAccount(ctx)()) }
	_, err := within(ctx, 20*time.Second, both, "site empty, account empty")
	d.withdrawals = append(d.withdrawals, float64(time.Since(began).Milliseconds()))
	return errors.Join(err, d.home.write(ctx, rescue, secret+"撤回之后"), d.home.locate(ctx, inside, 30.2888, 118.95),
		d.sayUndisclosed(ctx, rescue), harness.Pause(ctx, 1500*time.Millisecond))
}

func gone(picture string) string {
	if strings.Contains(picture, `"until":0`) && strings.Count(picture, "{") == 1 {
		return "empty"
	}
	return picture
}

// expire lets a disclosure end by itself.
func (d *drill) expire(ctx context.Context) error {
	end := time.Now().Add(4 * time.Second)
	_, err := d.home.disclose(ctx, state.DisclosureScope{Partner: d.home.partner, Incident: d.scope.Incident,
		Kinds: []state.DisclosedKind{state.DisclosedIncident}, Until: state.MillisOf(end)})
	if err := errors.Join(err, d.arrives(ctx, d.atGuest(ctx), "岛石镇山体滑坡"), harness.Pause(ctx, time.Until(end))); err != nil {
		return err
	}
	ms, err := within(ctx, 20*time.Second, func() string { return gone(d.guest.received(ctx)) }, "empty")
	d.withdrawals = append(d.withdrawals, ms)
	return err
}
