package situation_test

import (
	"maps"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/compact/text"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/rig/virtual"
)

// beidouRegion is a region whose hill township has a Beidou card of 78 bytes.
type beidouRegion struct {
	*region
	card   *virtual.Card
	octets map[op.Type]int // of the last op of each type that the card has sent, with its tag
}

func newBeidouRegion(t *testing.T) *beidouRegion {
	r := &beidouRegion{region: newRegion(t), octets: map[op.Type]int{}}
	r.card, _ = r.Sites[hill].ConnectByCards(r.Sites[county], text.NewCoder())
	r.card.Sealed = func(o *op.Op, n int) { r.octets[o.Type] = n }
	r.run(time.Minute)
	return r
}

func (r *beidouRegion) cutFibre() {
	r.Sites[hill].Disconnect(r.Sites[county])
	r.run(10 * time.Second)
}

func countsOf(row wire.SituationRow) counts {
	all := counts{"untaken": row.Untaken}
	for key, x := range row.Figures {
		all[key] = x.Count
	}
	return all
}

func (r *beidouRegion) hillAtCounty() counts {
	for _, row := range r.situation(county).Table.Rows {
		if row.Site == hill {
			return countsOf(row)
		}
	}
	return nil
}

// wantBoth waits until the county's row has what the township's own table has.
func (r *beidouRegion) wantBoth(within time.Duration, want counts) {
	r.t.Helper()
	if own := countsOf(r.situation(hill).Table.Total); !maps.Equal(own, want) {
		r.t.Errorf("the township has %v, want %v", own, want)
	}
	for end := r.Now.Add(within); !maps.Equal(r.hillAtCounty(), want); r.run(time.Second) {
		if r.Now.After(end) {
			r.t.Fatalf("the county has %v, want %v", r.hillAtCounty(), want)
		}
	}
}

func (r *beidouRegion) wantOctets(what string, t op.Type, limit int) {
	r.t.Helper()
	if r.t.Logf("%s: %d bytes", what, r.octets[t]); r.octets[t] == 0 || r.octets[t] > limit {
		r.t.Errorf("%s takes %d bytes, want at most %d", what, r.octets[t], limit)
	}
}

func TestAReportsFiguresCrossBeidouBeforeItsText(t *testing.T) {
	r := newBeidouRegion(t)
	r.cutFibre()
	township := r.Sites[hill]
	form := state.ReportForm{Kind: "11B01", Title: "台风", Details: map[string]string{"to_move": "１２０人"},
		Counts: counts{"moved": 86, "trapped": 5, "missing": 3, "injured": 2, "dead": 0},
		Text: "后山滑坡堵塞河道，水位上涨很快。进村道路塌方约三十米，车辆无法通行。已转移群众到中心小学，缺少饮用水和棉被。" +
			"下游两个自然村电力中断，卫生院只有一名医生，请县里明早安排冲锋舟、发电机和医护人员。"}
	id := fusion.DatedID([8]byte{9}, r.Now.Unix())
	township.DoAs(id, command.ReportDraft, state.ReportDrafting{Form: form})
	draft, err := township.State().Report(id)
	r.check(err)
	township.Do(command.ReportSign, state.ReportSigning{ID: id, Revision: draft.Revision})
	want := counts{"calls": 0, "untaken": 0, "moved": 86, "to_move": 120, "trapped": 5, "missing": 3, "injured": 2, "dead": 0}
	if own := countsOf(r.situation(hill).Table.Total); !maps.Equal(own, want) {
		t.Errorf("the township has %v", own)
	}
	r.run(time.Minute)
	want["calls"], want["untaken"] = 1, 1 // the casualties wait for a dispatcher of the county
	if got, _ := r.Sites[county].State().Report(id); !got.Brief || !maps.Equal(r.hillAtCounty(), want) {
		t.Errorf("the county has %v of %+v", r.hillAtCounty(), got)
	}
	r.wantOctets("a brief", op.ReportBriefed, 72)
}

func TestOpenCallsCrossBeidouAndEachCountsOnce(t *testing.T) {
	r := newBeidouRegion(t)
	r.tell(hill)
	r.cutFibre()
	township := r.Sites[hill]
	if r.tell(hill); r.octets[op.CallsCounted] != 0 {
		t.Error("the card has sent a count that the county had")
	}
	taken := township.Do(command.AlertRaise, state.Alert{Unit: r.addPerson(hill, 2001)})
	township.Do(command.AlertAck, state.AlertChange{ID: taken})
	r.tell(hill)
	r.wantBoth(time.Minute, counts{"calls": 1, "untaken": 0})
	r.wantOctets("one call", op.CallsCounted, 56)

	climbs := township.Do(command.AlertRaise, state.Alert{Unit: r.addPerson(hill, 2002)})
	for stage := range uint8(3) {
		township.Do(command.AlertEscalate, state.AlertChange{ID: climbs, Stage: stage + 1})
	}
	r.tell(hill)
	r.run(15 * time.Minute)
	r.wantBoth(0, counts{"calls": 2, "untaken": 1})
	if rows := r.situation(county).Queue.Total; rows != 1 {
		t.Errorf("the county's queue has %d rows, want the SOS that has climbed", rows)
	}

	for i := range uint16(18) {
		township.Do(command.AlertAck, state.AlertChange{ID: township.Do(command.AlertRaise, state.Alert{Unit: r.addPerson(hill, 2003+i)})})
	}
	r.tell(hill)
	r.wantBoth(15*time.Minute, counts{"calls": 20, "untaken": 1})
	r.wantOctets("twenty calls", op.CallsCounted, 78)
	r.Sites[county].Do(command.ConditionReport, state.ConditionReport{})
	if r.run(time.Minute); r.situation(city).Table.Total.Figures["calls"].Count != 20 {
		t.Errorf("the city has %+v", r.situation(city).Table.Total)
	}
}

func TestACountThatTheFibreLostGoesByBeidouAndDoesNotComeBackLater(t *testing.T) {
	r := newBeidouRegion(t)
	township := r.Sites[hill]
	r.tell(hill)
	sos := township.Do(command.AlertRaise, state.Alert{Unit: r.addPerson(hill, 2001)})
	township.Do(command.AlertAck, state.AlertChange{ID: sos})
	r.run(time.Minute)
	township.Disconnect(r.Sites[county])
	r.tell(hill) // before the routes know of the cut
	r.tell(hill)
	r.wantBoth(time.Minute, counts{"calls": 1, "untaken": 0})
	township.Do(command.AlertClear, state.AlertChange{ID: sos})
	r.tell(hill)
	r.wantBoth(15*time.Minute, counts{"calls": 0, "untaken": 0})
	township.Connect(r.Sites[county])
	r.run(time.Minute)
	r.wantBoth(0, counts{"calls": 0, "untaken": 0})
}

func TestAnswersAndHeadCountsCrossBeidou(t *testing.T) {
	r := newBeidouRegion(t)
	township, villages := r.Sites[hill], fusion.NewNumber(county, 1500)
	r.Sites[county].Do(command.GroupSet, state.Group{Number: villages, Name: "各村", Kind: state.TalkGroup, Precedence: fusion.Routine})
	r.Sites[county].Do(command.GroupShare, state.GroupSharing{Group: villages, Sites: []fusion.Site{hill}})
	r.run(time.Minute)
	order := state.RollCall{ID: fusion.DatedID([8]byte{9}, r.Now.Unix()), Group: villages, Lines: 1, Order: "撤离"}
	for i := range uint16(12) {
		head := r.addPerson(hill, 2001+i)
		township.Do(command.MemberSet, state.Member{Group: villages, Unit: head, Talk: true})
		order.Called = append(order.Called, state.RollEntry{Unit: head, State: state.RollWaiting})
	}
	notice := r.warn()
	order.Start, order.Message = state.MillisOf(r.Now), state.OrderMessageID(order.ID)
	r.Sites[county].DoAs(order.Message, command.MessagePost, state.Message{From: r.addPerson(county, 2001),
		To: []fusion.Number{villages}, Text: order.Order, Precedence: fusion.Flash, Sign: true})
	r.Sites[county].DoAs(order.ID, command.RollCallSet, order)
	r.run(time.Minute)
	r.answer(hill, notice, "331124102", state.Statement{Moved: new(860)})
	r.cutFibre()

	township.Do(command.NoticeAnswer, state.Answering{Notice: notice, Unit: fusion.FirstInBook, Means: state.ByText,
		Said: state.Statement{Moved: new(86)}}) // a correction
	township.Do(command.NoticeReport, state.IDKey{ID: notice})
	r.wantBoth(3*time.Minute, counts{"calls": 0, "untaken": 0, "moved": 86})
	if total := r.situation(county).Table.Total.Figures["moved"]; total.Count != 86 {
		t.Errorf("the county's total is %+v", total)
	}
	r.wantOctets("a sum of answers", op.EvidenceSent, 78)

	for _, e := range order.Called {
		township.Do(command.ReceiptAdd, state.ReceiptChange{Message: order.Message, Recipient: e.Unit, State: state.Signed})
		township.Do(command.OrderConfirm, state.OrderConfirmation{Order: order.ID,
			Entries: []state.RollEntry{{Unit: e.Unit, How: state.RollBySignature, Moved: 30, Counted: 1}}})
		r.run(7 * time.Second)
	}
	r.wantBoth(10*time.Minute, counts{"calls": 0, "untaken": 0, "moved": 360})
	r.wantOctets("twelve head counts", op.OrderChanged, 146)
}
