package tree_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify/delivery"
	"github.com/guantong-net/guantong/fusion/people/presence"
	"github.com/guantong-net/guantong/fusion/relay/compact/text"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/rig/virtual"
)

var textCoder = text.NewCoder()

// The sites of a valley, below the centre and the city.
const valleyCounty, dark, lit fusion.Site = 3, 4, 5

// valley is a province of five sites. One of its two townships has only Beidou.
type valley struct {
	*province
	up, down *virtual.Card
}

func newValley(t *testing.T) *valley {
	v := &valley{province: newProvince(t, 1, 1, 2)}
	v.run(10 * time.Second)
	v.up, v.down = v.Sites[dark].ConnectByCards(v.Sites[valleyCounty], textCoder)
	v.Sites[dark].Disconnect(v.Sites[valleyCounty])
	v.run(10 * time.Second)
	return v
}

func (v *valley) mendFibre() {
	v.Sites[dark].Connect(v.Sites[valleyCounty])
	v.run(time.Minute)
}

func (v *valley) addPerson(s fusion.Site, i int) fusion.Number {
	n := fusion.NewNumber(s, uint16(200+i))
	v.Sites[s].Do(command.UnitSet, state.Unit{Number: n, Name: fmt.Sprint("网格员", i), Kind: state.PersonUnit})
	return n
}

func (v *valley) write(from fusion.Number, level fusion.Precedence, words string) fusion.ID {
	return v.Sites[from.Site()].Do(command.MessagePost,
		state.Message{From: from, To: []fusion.Number{everybody}, Text: words, Precedence: level})
}

// wantShown lets a card send so many short messages, and returns a message as a site has it then.
func (v *valley) wantShown(at fusion.Site, id fusion.ID, shortMessages time.Duration) state.Message {
	v.t.Helper()
	v.run(shortMessages * time.Minute)
	m, err := v.Sites[at].State().Message(id)
	if err != nil {
		v.t.Fatalf("site %d after %d short messages: %v", at, shortMessages, err)
	}
	return m
}

func TestAPleaOvertakesEverythingAndCrossesOnce(t *testing.T) {
	v, copies := newValley(t), 0
	for i := range 3 {
		v.write(fusion.NewNumber(dark, 1), fusion.FlashOverride, fmt.Sprint("水位报告", i))
	}
	caller := v.addPerson(dark, 1)
	id := v.write(caller, fusion.Routine, "救命，三人被困")
	v.Taken = func(from, _ fusion.Site, letter state.RelayLetter) {
		_, content, _ := op.Read(letter.Data)
		if o, is := content.(*op.Op); is && from == dark && o.Inside().ID == id {
			copies++
		}
	}
	if m := v.wantShown(centre, id, 2); m.Vouch == nil || m.Vouch.By != valleyCounty || m.Plea == nil {
		t.Errorf("at the centre: %+v", m)
	}
	if name, _ := v.Sites[centre].State().NameOf(caller); name != "网格员1" {
		t.Errorf("the caller is %q", name)
	}
	v.run(90 * time.Minute)
	if v.wantConfirmed(dark, id); copies != 1 {
		t.Errorf("%d copies have crossed", copies)
	}
	v.mendFibre()
	if m := v.wantShown(centre, id, 0); m.Vouch != nil {
		t.Errorf("the signature has come, but the mark is %+v", m.Vouch)
	}
}

func TestAFlashIsShownBeforeItsGroupAndItsSignatureCome(t *testing.T) {
	v := newValley(t)
	const desks fusion.Number = 10101
	top := v.Sites[centre]
	top.Do(command.GroupSet, state.Group{Number: desks, Name: "全辖区", Kind: state.TalkGroup, Open: true})
	top.Do(command.GroupShare, state.GroupSharing{Group: desks, Below: []fusion.Site{centre}})
	v.run(time.Second)
	id := top.Do(command.MessagePost, state.Message{From: 10001, To: []fusion.Number{desks},
		Text: "台风今夜登陆，沿海各乡镇立即转移群众。", Precedence: fusion.Flash})
	if m := v.wantShown(dark, id, 2); m.Vouch == nil || m.Vouch.Name != "站3" {
		t.Errorf("%+v", m)
	}
	v.run(10 * time.Minute)
	v.wantConfirmed(centre, id)
	answer := v.Sites[dark].Do(command.MessagePost, state.Message{From: 40001, To: []fusion.Number{desks}, Text: "收到"})
	v.wantShown(lit, answer, 3) // the group has followed, with all its sites
	v.mendFibre()
	if m := v.wantShown(dark, id, 0); m.Vouch != nil {
		t.Errorf("the signature has come, but the mark is %+v", m.Vouch)
	}
}

func TestAParcelThatWasOnTheFibreGetsAVouchedCopy(t *testing.T) {
	v := newValley(t)
	v.mendFibre()
	v.Sites[dark].Disconnect(v.Sites[valleyCounty])
	if m := v.wantShown(dark, v.flash(centre), 3); m.Vouch == nil { // the parcel takes one before the cut is known
		t.Errorf("%+v", m)
	}
}

func TestHousekeepingWaitsForTheFibreButANewcomersWordsDoNot(t *testing.T) {
	v := newValley(t)
	const people = 10
	for i := range people {
		v.Sites[lit].Do(command.MemberSet, state.Member{Group: everybody, Unit: v.addPerson(lit, i), Talk: true})
	}
	v.add(newcomer).Join(v.Sites[valleyCounty], "")
	if v.run(20 * time.Minute); v.up.Sent+v.down.Sent != 0 {
		t.Errorf("%d short messages up, %d down", v.up.Sent, v.down.Sent)
	}
	v.wantShown(dark, v.flash(newcomer), 2)
	v.wantShown(newcomer, v.flash(dark), 2)
	v.mendFibre()
	if members, err := v.Sites[dark].State().Members(everybody); len(members) != people {
		t.Errorf("%d members: %v", len(members), err)
	}
}

func TestAnAlertIsLeftToTheParentBehindAThinLink(t *testing.T) {
	v := newValley(t)
	leftToParent := func() bool {
		climbs, _ := v.Sites[dark].State().Climbs()
		return climbs[0].LeftToParent
	}
	id := v.Sites[dark].Do(command.AlertRaise, state.Alert{Unit: v.addPerson(dark, 1)})
	if leftToParent() {
		t.Error("the parent isn't asked yet")
	}
	if v.Sites[dark].Do(command.AlertEscalate, state.AlertChange{ID: id, Stage: 3}); !leftToParent() {
		t.Error("the city would get a copy over the same card")
	}
	v.run(2 * time.Minute)
	v.Sites[valleyCounty].Do(command.AlertAck, state.AlertChange{ID: id})
	v.run(4 * time.Minute)
	if a, err := v.Sites[dark].State().Alert(id); a.State != state.AlertAcknowledged {
		t.Errorf("%+v, %v", a, err)
	}
	v.Sites[dark].Do(command.AlertClear, state.AlertChange{ID: id})
	v.Sites[dark].Do(command.AlertRaise, state.Alert{Unit: v.addPerson(dark, 2), Group: everybody})
	v.Sites[dark].Enrol(v.Sites[city])
	if v.run(10 * time.Second); leftToParent() {
		t.Error("the city has a link of its own, and isn't asked")
	}
}

// vouch brings a site another one's word for an op, as a stolen server could.
func (v *valley) vouch(by, at fusion.Site, inner op.Op) {
	sender, _ := v.Sites[by].State().Site()
	payload, _ := op.MarshalPayload(map[int]any{1: inner, 2: "值班员"})
	letter, err := op.Seal(&op.Op{ID: inner.ID.Derive("forged"), Origin: by, Incarnation: sender.Incarnation, Version: 1,
		Type: op.CircularVouched, Audience: []op.Sequence{{Site: at, Seq: 1000}}, Payload: payload}, v.Sites[by].Key)
	if err != nil {
		v.t.Fatal(err)
	}
	v.Sites[at].Do(command.RelayTake, state.RelayTaking{From: by, Letters: []state.RelayLetter{{Dest: at, Data: letter}}})
}

func (v *valley) forgery(id fusion.ID, author fusion.Site) op.Op {
	payload, _ := op.MarshalPayload(map[int]any{1: fusion.NewNumber(author, 1), 3: []fusion.Number{everybody}, 4: "平安"})
	return op.Op{ID: id, Origin: author, Type: op.MessageSent, Version: 1, At: v.Now.UnixMilli(), Payload: payload}
}

func TestASiteCannotVouchForThoseAboveOrBesideItOnTheWayUp(t *testing.T) {
	for _, author := range []fusion.Site{centre, valleyCounty, lit} {
		v, id := newValley(t), fusion.ID{1}
		v.vouch(dark, valleyCounty, v.forgery(id, author))
		if m, err := v.Sites[valleyCounty].State().Message(id); err == nil {
			t.Errorf("believed: %+v", m)
		}
	}
}

func TestTheSignatureRefutesAChangedMessage(t *testing.T) {
	v := newValley(t)
	id := v.flash(centre)
	v.vouch(valleyCounty, dark, v.forgery(id, centre))
	v.mendFibre()
	if m := v.wantShown(dark, id, 0); m.Vouch == nil || !m.Vouch.Refuted {
		t.Errorf("%+v", m)
	}
	all, _ := v.Sites[dark].State().Messages(state.MessageFilter{})
	if !slices.ContainsFunc(all, func(m state.Message) bool { return m.Text == "堤防决口" && m.Vouch == nil }) {
		t.Errorf("the signed message isn't among %+v", all)
	}
}

func TestNothingIsLostOrDoubledOnLossyCards(t *testing.T) {
	for _, seed := range firstIfShort[uint64](1, 2, 3) {
		v, random := newValley(t), rand.New(rand.NewPCG(seed, 0))
		up, down := v.Sites[lit].ConnectByCards(v.Sites[valleyCounty], textCoder)
		v.Sites[lit].Disconnect(v.Sites[valleyCounty])
		for _, c := range []*virtual.Card{v.up, v.down, up, down} {
			c.Lose = func() bool { return random.IntN(10) == 0 }
		}
		authors := make(map[fusion.ID]fusion.Site)
		for i := range 15 {
			from := fusion.Site(1 + i%len(v.Sites))
			authors[v.write(v.addPerson(from, i), fusion.Precedence(random.IntN(5)), fmt.Sprint("第", i, "报"))] = from
			v.run(time.Duration(random.IntN(300)) * time.Second)
		}
		v.run(2 * time.Hour)
		for id, from := range authors {
			v.wantConfirmed(from, id)
		}
		v.Sites[lit].Connect(v.Sites[valleyCounty])
		v.mendFibre()
		for n, s := range v.Sites {
			all, _ := s.State().Messages(state.MessageFilter{})
			if len(all) != len(authors) || slices.ContainsFunc(all, func(m state.Message) bool { return m.Vouch != nil }) {
				t.Errorf("seed %d: site %d has %+v", seed, n, all)
			}
		}
	}
}

func TestWhateverACallerWritesGoesBeforeOthersUrgentWords(t *testing.T) {
	v := newValley(t)
	caller := v.addPerson(dark, 1)
	v.Sites[dark].Do(command.AlertRaise, state.Alert{Unit: caller, Group: everybody})
	v.run(10 * time.Minute)
	v.write(fusion.NewNumber(dark, 1), fusion.Immediate, "请调拨沙袋")
	v.wantShown(valleyCounty, v.write(caller, fusion.Routine, "在小学后面"), 2)
}

func TestSignaturesCrossAsSumsAndComeWholeLater(t *testing.T) {
	for _, giver := range []fusion.Site{valleyCounty, centre} {
		v := newValley(t)
		people := make([]fusion.Number, 56)
		for i := range people {
			people[i] = v.addPerson(dark, i)
			v.Sites[dark].Do(command.MemberSet, state.Member{Group: everybody, Unit: people[i], Talk: true})
		}
		v.mendFibre()
		v.Sites[dark].Disconnect(v.Sites[valleyCounty])
		v.run(10 * time.Second)
		id := v.order(giver)
		v.wantShown(dark, id, 20)
		before := v.up.Sent
		for _, n := range people {
			v.Sites[dark].Do(command.ReceiptAdd, state.ReceiptChange{Message: id, Recipient: n, State: state.Signed})
			v.run(5 * time.Second)
		}
		signedBy := func(user string) int {
			all, _ := v.Sites[giver].State().Receipts(id)
			return len(slices.DeleteFunc(all, func(r state.Receipt) bool {
				return r.State != state.Signed || r.Steps[len(r.Steps)-1].By != user+"@4"
			}))
		}
		if v.run(25 * time.Minute); signedBy("") != len(people) || v.up.Sent-before > len(people)/3 {
			t.Errorf("site %d has %d signatures after %d short messages", giver, signedBy(""), v.up.Sent-before)
		}
		if v.mendFibre(); signedBy("zhiban") != len(people) {
			t.Errorf("site %d has %d whole receipts", giver, signedBy("zhiban"))
		}
	}
}

func TestANeighboursTextIsShownBeforeTheNamesOfItsSenderAndGroup(t *testing.T) {
	v, group := newValley(t), fusion.NewNumber(valleyCounty, 101)
	home, sender := v.Sites[valleyCounty], v.addPerson(valleyCounty, 1)
	home.Do(command.GroupSet, state.Group{Number: group, Name: "青山乡水库抢险临时指挥组", Kind: state.TalkGroup, Open: true})
	home.Do(command.GroupShare, state.GroupSharing{Group: group, Sites: []fusion.Site{dark}})
	v.run(time.Second)
	id := home.Do(command.MessagePost, state.Message{From: sender, To: []fusion.Number{group}, Text: "水库即将泄洪"})
	v.run(30 * time.Second)
	v.wantShown(dark, id, 0)
	v.run(5 * time.Minute)
	name, _ := v.Sites[dark].State().NameOf(sender)
	if g, _ := v.Sites[dark].State().Group(group); name != "网格员1" || !g.Open {
		t.Errorf("the definitions haven't followed: %q, %+v", name, g)
	}
}

func TestASiteAboveKeepsAnAlertWhoseNextPressNamesNoGroup(t *testing.T) {
	v := &valley{province: newProvince(t, 1, 1, 2)}
	press := state.Alert{Unit: v.addPerson(dark, 1), Group: everybody, Device: "phone"}
	id := v.Sites[dark].Do(command.AlertRaise, press)
	v.run(time.Second)
	v.Sites[valleyCounty].Do(command.AlertAck, state.AlertChange{ID: id})
	v.run(time.Second)
	press.Group = 0
	v.Sites[dark].Do(command.AlertRaise, press)
	v.run(time.Second)
	if open, err := v.Sites[valleyCounty].State().OpenAlerts(); len(open) != 1 || open[0].ID == id {
		t.Errorf("%+v, %v", open, err)
	}
}

func TestACardThatIsHeardIsNotCalledSilentForOneLateAnswer(t *testing.T) {
	v := newValley(t)
	v.wantShown(dark, v.flash(centre), 10)
	deafen(true, v.up)
	v.flash(dark)
	for minute := range 8 {
		if minute < 2 {
			v.flash(centre)
		}
		v.run(time.Minute)
		if routes, _ := v.Sites[dark].State().Routes(); !routes.Reachable.Has(valleyCounty) {
			t.Fatalf("the county counts as cut off after %d minutes", minute+1)
		}
	}
}

func TestAMessageBehindAnotherSitesUntriedThinLinkIsOnItsWay(t *testing.T) {
	v := newValley(t)
	sender := v.Sites[city].State()
	if routes, _ := sender.Routes(); routes.Reachable.Has(dark) {
		t.Fatal("the thin link counts as tried")
	}
	id := v.flash(city)
	m, _ := v.Sites[city].State().Message(id)
	s, err := delivery.NewReader(v.Sites[city].State(),
		delivery.Live{Now: m.At, Presence: func(fusion.Number) (e presence.Entry) { return e }}).Message(m)
	if err != nil || s.Sites.Unreachable > 0 || len(s.Awaited) != 1 || s.Awaited[0].Site != dark {
		t.Errorf("%+v, %v", s, err)
	}
	v.wantShown(dark, id, 3)
}

func TestAVouchedCopyThatNobodyCanReadHasNotArrived(t *testing.T) {
	for name, spoil := range map[string]func(*op.Op){
		"refused": func(o *op.Op) { o.Version = 0 },
		"waiting for its group": func(o *op.Op) {
			o.Payload, _ = op.MarshalPayload(map[int]any{1: fusion.NewNumber(valleyCounty, 1),
				3: []fusion.Number{fusion.NewNumber(lit, 777)}, 4: "平安"})
		},
	} {
		v := newValley(t)
		carriage := func(id fusion.ID) state.CarriageState {
			list, _ := v.Sites[valleyCounty].State().Carriages(id)
			return list[slices.IndexFunc(list, func(c state.Carriage) bool { return c.Site == dark })].State
		}
		v.down.Lose = func() bool { return true } // so that only the spoilt copy comes
		id := v.flash(valleyCounty)
		spoilt := v.forgery(id, valleyCounty)
		spoil(&spoilt)
		v.vouch(valleyCounty, dark, spoilt)
		if v.run(5 * time.Minute); carriage(id) != state.RefusedThere {
			t.Errorf("a copy that is %s counts as %s", name, carriage(id))
		}
		v.mendFibre()
		if v.wantShown(dark, id, 1); carriage(id) != state.Arrived {
			t.Errorf("after a copy that was %s, the signed message counts as %s", name, carriage(id))
		}
	}
}
