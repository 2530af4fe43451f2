package tree_test

import (
	"testing"
	"time"

	"github.com/fxamacker/cbor/v2"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/notify/delivery"
	"github.com/guantong-net/guantong/fusion/notify/order"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/queue"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/fusion/warning"
)

// waiting returns an item of a site's line, or the zero value.
func (v *valley) waiting(q *queue.Letters, id fusion.ID) queue.LineItem {
	items, _, err := q.Line(100)
	if err != nil {
		v.t.Fatal(err)
	}
	for _, x := range items {
		if x.Cargo.ID == id {
			return x
		}
	}
	return queue.LineItem{}
}

// useSlot makes a site's next message wait for its card.
func (v *valley) useSlot(s fusion.Site) {
	v.write(fusion.NewNumber(s, 1), fusion.Flash, "好")
	v.run(2 * time.Second)
}

func TestADraftHasThePlaceAndTheSizeOfItsMessage(t *testing.T) {
	v := newValley(t)
	v.write(fusion.NewNumber(dark, 1), fusion.Flash, "你好")
	v.run(10 * time.Minute)
	for from, to := range map[fusion.Site]fusion.Site{dark: valleyCounty, valleyCounty: dark} { // vouched, and plain
		s := v.Sites[from]
		for _, text := range []string{"收到", "台风今夜登陆，沿海各乡镇立即转移群众。",
			"河口村进村道路塌方约三十米，车辆无法通行。已转移群众一百二十人到中心小学，缺少饮用水和棉被，请县里明早安排。"} {
			v.useSlot(from)
			sender := fusion.NewNumber(from, 1)
			after, relayErr := s.State().WithRelayed(state.Message{ID: fusion.ID{9}, From: sender,
				To: []fusion.Number{everybody}, Text: text, Precedence: fusion.Priority})
			drafts, err := queue.Drafts(s.State(), after, []fusion.Site{to})
			if relayErr != nil || err != nil || len(drafts) != 1 {
				t.Fatal(drafts, relayErr, err)
			}
			told, _ := s.Letters().Machine().Preview(drafts[0])
			id := v.write(sender, fusion.Priority, text)
			v.run(time.Second)
			sent := v.waiting(s.Letters(), id)
			octets := 0
			s.Cards()[0].Sealed = func(o *op.Op, n int) { state.SetIf(&octets, n, o.Inside().ID == id && octets == 0) }
			v.run(10 * time.Minute)
			ratio := float64(drafts[0].Claim.Octets) / float64(octets)
			t.Logf("%d octets, estimated %d", octets, drafts[0].Claim.Octets)
			if sent.Way.Place != told.Place || ratio < 0.6 || ratio > 1.6 {
				t.Errorf("before: %+v, after: %+v, %v", told, sent.Way, ratio)
			}
		}
	}
}

// wantToldWait previews some commands of the county behind a backlog, commits them, and waits until they are shown.
func (v *valley) wantToldWait(commands []command.Command, isShown func(*state.View) bool) {
	v.t.Helper()
	s := v.Sites[valleyCounty]
	v.useSlot(valleyCounty)
	for range 5 {
		v.write(fusion.NewNumber(valleyCounty, 1), fusion.Flash, "请各乡镇报告水位和转移人数，半小时一次。")
	}
	v.run(time.Second)
	after, refusal := s.State().After(commands)
	if refusal != nil {
		v.t.Fatal(refusal)
	}
	drafts, err := queue.Drafts(s.State(), after, []fusion.Site{dark})
	if err != nil || len(drafts) != 1 {
		v.t.Fatal(drafts, err)
	}
	told, _ := s.Letters().Machine().Preview(drafts[0])
	for _, c := range commands {
		s.DoAs(c.ID, c.Type, cbor.RawMessage(c.Payload))
	}
	began := v.Now
	for !isShown(v.Sites[dark].State()) && v.Now.Sub(began) < time.Hour {
		v.run(time.Second)
	}
	took := v.Now.Sub(began)
	if v.t.Logf("told %v, took %v", told.Wait, took); told.Place != 1 || (took-told.Wait).Abs() > 15*time.Second {
		v.t.Errorf("told %+v, but it took %v", told, took)
	}
}

func TestAnOrderIsToldTheWaitUntilItsListIsOpen(t *testing.T) {
	v := newValley(t)
	giver := fusion.NewNumber(valleyCounty, 1)
	v.Sites[dark].Do(command.MemberSet, state.Member{Group: everybody, Unit: v.addPerson(dark, 1), Talk: true})
	v.write(giver, fusion.Flash, "你好")
	v.run(10 * time.Minute)
	r := state.RollCall{ID: fusion.DatedID([8]byte{9}, v.Now.Unix()), Start: state.MillisOf(v.Now),
		Groups: []fusion.Number{everybody}, Order: "沿河各村人员立即撤离到安置点，不要返回取物，各村书记逐户核对后报告"}
	commands, err := order.Draft(v.Sites[valleyCounty].State(), switchboard.User{Unit: giver}, r, nil)
	if err != nil {
		t.Fatal(err)
	}
	v.wantToldWait(commands, func(there *state.View) bool { _, listed, _ := there.RollCall(r.ID); return listed })
}

func TestAWarningIsToldItsWait(t *testing.T) {
	v := newValley(t)
	id := fusion.DatedID([8]byte{9}, v.Now.Unix())
	n, err := notify.Writer{View: v.Sites[valleyCounty].State(), ID: id, Now: v.Now}.
		Issue(notify.WarningDraft{Hazard: "11B01", Colour: warning.Red})
	add, addErr := command.New(command.NoticeAdd, id, 0, v.Now.UnixMilli(), "", n)
	if err != nil || addErr != nil {
		t.Fatal(err, addErr)
	}
	v.wantToldWait([]command.Command{add}, func(there *state.View) bool {
		_, err := there.Notice(state.NoticeID(n.Warning.Warning))
		return err == nil
	})
}

func TestAMessageLeftForTheFastLinkStaysAfterARestartAndComesWithTheFibre(t *testing.T) {
	v := newValley(t)
	s := v.Sites[dark]
	v.useSlot(dark)
	id := v.write(fusion.NewNumber(dark, 1), fusion.Flash, "物资清单")
	v.run(time.Second)
	s.Do(command.ThinMove, state.ThinMove{Site: valleyCounty, Op: v.waiting(s.Letters(), id).Op, To: state.MoveLater})
	v.run(2 * time.Hour)
	if _, err := v.Sites[valleyCounty].State().Message(id); err == nil {
		t.Error("it has crossed")
	}
	restarted := queue.NewLetters(queue.LettersConfig{Self: dark, Key: s.Key, Record: s})
	restarted.Handle(v.Now, queue.LinkUp{Link: 1, Neighbour: valleyCounty,
		Profile: bearer.Profile{Bundles: true, Packet: 78, Lowest: fusion.Routine}})
	restarted.Handle(v.Now, queue.Room{Link: 1})
	if _, err := restarted.Sync(v.Now); err != nil || v.waiting(restarted, id).Way.Held != queue.HeldByDispatcher {
		t.Errorf("%+v, %v", v.waiting(restarted, id), err)
	}
	v.mendFibre()
	v.wantShown(centre, id, 0)
}

func TestAThinLinkFurtherOnIsKnown(t *testing.T) {
	v := newValley(t)
	v.run(time.Minute)
	for at, want := range map[fusion.Site]tree.Set{centre: tree.SetOf(dark), valleyCounty: {}, dark: {}} {
		if got, err := v.Sites[at].State().ThinFurtherOn(tree.SetOf(centre, dark, lit)); err != nil || got != want {
			t.Errorf("at site %d: %v, %v", at, got.List(), err)
		}
	}
}

func TestADeadSiteBeyondAThinLinkIsNamed(t *testing.T) {
	v := newValley(t)
	v.Sites[lit].Disconnect(v.Sites[valleyCounty])
	m := v.wantShown(dark, v.write(fusion.NewNumber(dark, 1), fusion.Flash, "水位上涨"), 20)
	live := delivery.Live{Now: state.MillisOf(v.Now), Thin: map[fusion.Site]bool{valleyCounty: true}}
	s, err := delivery.NewReader(v.Sites[dark].State(), live).Message(m)
	if err != nil || s.Sites != (delivery.Counts{Delivered: 3, Unreachable: 1}) || s.Unreached[0].Site != lit {
		t.Errorf("%+v, %v", s, err)
	}
}

func TestATakingIsUntoldUntilTheCallersSiteHasAcknowledgedIt(t *testing.T) {
	for name, group := range map[string]fusion.Number{"in a shared group": everybody, "after it has climbed": 0} {
		t.Run(name, func(t *testing.T) {
			v := newValley(t)
			township, county := v.Sites[dark], v.Sites[valleyCounty]
			id := township.Do(command.AlertRaise, state.Alert{Unit: v.addPerson(dark, 1), Group: group})
			for stage := range uint8(3) {
				township.Do(command.AlertEscalate, state.AlertChange{ID: id, Stage: stage + 1})
			}
			want := func(when string, n int) {
				t.Helper()
				if list, err := county.State().UntoldTakings(); err != nil || len(list) != n {
					t.Errorf("%s: %v, %v", when, list, err)
				}
			}
			v.run(10 * time.Minute)
			want("before the taking", 0)
			v.down.Lose = func() bool { return true }
			county.Do(command.AlertAck, state.AlertChange{ID: id})
			v.run(90 * time.Second)
			want("while the card sends in vain", 1)
			v.down.Lose = nil
			v.run(10 * time.Minute)
			want("after the answer", 0)
		})
	}
}
