package inbox_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/inbox"
	"github.com/guantong-net/guantong/fusion/reply"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestABareWordConfirmsOnlyWhatItsProofAllows(t *testing.T) {
	for _, c := range []struct {
		name    string
		proof   inbox.Proof
		waiting int
		arrived bool
		want    bool
	}{
		{"beside a button", inbox.ByButton, 1, true, false},
		{"after arrival", inbox.ByArrival, 2, true, true},
		{"before arrival", inbox.ByArrival, 1, false, false},
		{"where codes are needed", inbox.ByCode, 1, true, false},
		{"as the reply to one text", inbox.ByReply, 1, false, true},
		{"as the reply to two", inbox.ByReply, 2, true, false},
	} {
		s := newSite(t)
		d := s.attach(inbox.Device{Proof: c.proof})
		var newest fusion.ID
		for i := range c.waiting {
			newest = s.post(person, fmt.Sprint("任务", i), fusion.Routine, true)
		}
		for _, l := range d.Show(must(d.Waiting())...) {
			if c.arrived {
				d.Arrived(l.ID)
			}
		}
		s.post(person, "还在路上", fusion.Routine, true)
		o := d.say("收到了")
		if (o.Confirmed == newest) != c.want || o.Confirmed.IsZero() == c.want || o.Posted == c.want {
			t.Errorf("%s: %+v", c.name, o)
		}
	}
}

func TestAReservationConfirmsNothingAndReachesTheDutyRoom(t *testing.T) {
	s := newSite(t)
	s.order(team, person, "撤离")
	d := s.attach(kinds()["tak"])
	d.receive()
	it, _ := d.item("撤离")
	o := d.say("收到 "+it.Code()+"，我不走", team)
	toDesk := func(m state.Message) bool { return !slices.Contains(m.To, team) }
	if !o.Confirmed.IsZero() || !has(answers(o), "没有确认", it.Code()) || !slices.ContainsFunc(s.written(), toDesk) {
		t.Errorf("%+v, and the messages %+v", o, s.written())
	}
}

func TestOneWordConfirmsAnOrderAndAnswersARollCall(t *testing.T) {
	s := newSite(t)
	s.order(team, person, "撤离")
	s.list(team, person, "")
	d := s.attach(kinds()["mumble"])
	if texts := d.receive(); !has(texts, "正在点名") {
		t.Fatalf("it shows %q", texts)
	}
	if o := d.say("好的", team); o.Confirmed.IsZero() || len(s.written()) != 1 || !reply.Read(s.written()[0].Text).Present {
		t.Errorf("%+v, and the messages %+v", o, s.written())
	}
}

func TestAnOrderWithoutItsMessageIsShownAndConfirmed(t *testing.T) {
	s := newSite(t)
	s.list(team, person, "撤离")
	d := s.attach(kinds()["tak"])
	texts := d.receive()
	d.confirm("撤离")
	if it, _ := d.item("撤离"); !has(texts, "撤离令：撤离") || !it.Confirmed {
		t.Errorf("it shows %q, and then has %+v", texts, it)
	}
}

func TestAGatewaysLabelIsNotReadForMeaning(t *testing.T) {
	s := newSite(t)
	d := s.attach(kinds()["handset"])
	must(d.Say(t.Context(), inbox.Incoming{Text: "收到", Label: "电台 7："}))
	if m := s.written()[0]; m.Text != "电台 7：收到" || m.Verdict != state.VerdictUnderstood {
		t.Errorf("the message is %+v", m)
	}
	var verdict state.TextVerdict
	own := func(_ context.Context, v state.TextVerdict) (bool, error) { verdict = v; return true, nil }
	o := must(d.Say(t.Context(), inbox.Incoming{Text: "有人被困", Post: own}))
	if !o.Held || verdict != state.VerdictDistress || len(s.written()) != 1 {
		t.Errorf("%+v, with the verdict %q", o, verdict)
	}
}

func TestAPagesSOSIsOneCallForTheDesk(t *testing.T) {
	s := newSite(t)
	phone, id := must(state.Look(s, actorOf)), s.newID()
	for range 2 { // the page repeats its request
		m := must(s.service.Post(t.Context(), phone, id, dispatch.Text([]fusion.Number{team}, "救命 在屋顶"))).Recorded
		if a := s.alerts(); m.Text != "救命 在屋顶" || m.Plea == nil || len(a) != 1 || a[0].Presses > 1 || a[0].Group != team {
			t.Fatalf("the message %+v, and the alerts %+v", m, a)
		}
	}
	desk, _ := state.Find(s, dispatch.ForUser, "dora")
	must(s.alerting.Take(t.Context(), desk, s.newID(), state.AlertChange{ID: s.alerts()[0].ID}))
	if m := s.written()[0]; m.WaitsForReader() {
		t.Errorf("the message still waits: %+v", m)
	}
	if must(s.service.Post(t.Context(), desk, s.newID(), dispatch.Text([]fusion.Number{team}, "SOS"))); len(s.alerts()) != 1 {
		t.Error("a dispatcher's text has raised an alert")
	}
}

func TestADeviceThatHasJustEndedCallsForHelpAsUnverified(t *testing.T) {
	s := newSite(t)
	box := s.attach(inbox.Device{})
	u, _ := state.Find(s, (*state.View).Unit, person)
	u.Revoked = true
	s.do(command.UnitSet, u)
	for _, text := range []string{"一切正常", "SOS 桥头", "老人被困"} {
		if o, err := box.Say(t.Context(), inbox.Incoming{Text: text}); err == nil || o.Posted {
			t.Errorf("%s: %+v", text, o)
		}
	}
	if len(s.kept) != 2 || s.kept[0].Unit != person || !strings.Contains(s.kept[0].Text, "未鉴权】紧急求救 SOS 桥头") {
		t.Errorf("%+v", s.kept)
	}
}

func TestAPagesWordInAnOrdersGroupConfirmsThatOrder(t *testing.T) {
	for _, c := range []struct {
		text string
		to   fusion.Number
		age  int64
		want int
	}{
		{"收到", team, 0, 1},
		{"收到，我不走", team, 0, 0},
		{"收到", mate, 0, 0},
		{"收到", team, 60_000, 0}, // written offline
	} {
		s := newSite(t)
		id := s.order(team, person, "撤离")
		q := dispatch.Text([]fusion.Number{c.to}, c.text)
		q.Age = c.age
		must(s.service.Post(t.Context(), must(state.Look(s, actorOf)), s.newID(), q))
		order, _, _ := state.Get(s, (*state.View).RollCall, id)
		if account, _ := state.Find(s, (*state.View).Account, order); account.Totals.Confirmed != c.want || len(s.written()) != 1 {
			t.Errorf("%+v: %+v, with %d messages", c, account.Totals, len(s.written()))
		}
	}
}
