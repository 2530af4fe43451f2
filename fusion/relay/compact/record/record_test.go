package record_test

import (
	"bytes"
	"encoding/hex"
	"errors"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/compact"
	"github.com/guantong-net/guantong/fusion/relay/compact/record"
	"github.com/guantong-net/guantong/fusion/relay/compact/text"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/clock"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/warning"
)

const (
	county, township fusion.Site = 3, 4
	incarnation                  = 1<<32 | 0xabcdef01
	at                           = 1_800_000_000_123
)

var (
	texts = text.NewCoder()
	down  = record.Context{From: county, To: township, Incarnation: incarnation, Acked: 1<<32 | 7}
	toAll = record.Context{From: county, Incarnation: incarnation}
	dated = fusion.DatedID([8]byte{1, 2, 3, 4, 5, 6, 7, 8}, at/1000-1)
)

func marshal(v any) []byte {
	data, err := command.Marshal(v)
	if err != nil {
		panic(err)
	}
	return data
}

func newOp(t op.Type, id fusion.ID, payload any) *op.Op {
	return &op.Op{ID: id, Origin: county, Incarnation: incarnation, HLC: uint64(clock.At(at)), At: at, Type: t, Version: 1,
		Precedence: uint8(fusion.Flash), By: "zhiban", Audience: []op.Sequence{{Site: township, Seq: 812}},
		Payload: marshal(payload)}
}

func answer() *op.Op {
	return newOp(op.MessageSent, dated, state.MessageOp{From: 30101, To: []fusion.Number{30704}, Text: "收到，请20分钟后再报"})
}

func forTwenty(o *op.Op, first uint64) *op.Op {
	o.Audience = nil
	for i := range uint64(20) {
		o.Audience = append(o.Audience, op.Sequence{Site: township + fusion.Site(i), Seq: first + i*i%50})
	}
	return o
}

func roundTrip(t testing.TB, ctx record.Context, records ...record.Record) (data []byte, back []record.Record) {
	t.Helper()
	data, err := record.Encode(ctx, texts, records)
	if err == nil {
		back, err = record.Decode(ctx, texts, data)
	}
	if err != nil || len(back) != len(records) {
		t.Fatalf("%d of %d records: %v", len(back), len(records), err)
	}
	return data, back
}

func ack() *op.Ack {
	return &op.Ack{By: county, Origin: township, ByIncarnation: incarnation, Incarnation: down.Acked,
		Numbers: op.Ranges{{Low: 1, High: 300}, {Low: 304, High: 304}, {Low: 310, High: 312}}}
}

// Sites of one release must go on reading each other, so a change of these octets needs a new kind of unit.
func TestTheFormatIsFixed(t *testing.T) {
	data, _ := roundTrip(t, down, record.Record{Content: answer(), Dest: township}, record.Record{Content: ack(), Dest: township})
	const want = "794b41e8c617141ecf274040df701950b00404080c1014181c22174712c956682ddc1d85eb383406e37784"
	if got := hex.EncodeToString(data); got != want {
		t.Errorf("%d octets: %s", len(data), got)
	}
}

func TestAnAnswerHas28OctetsAroundItsWords(t *testing.T) {
	data, back := roundTrip(t, down, record.Record{Content: answer(), Dest: township})
	words, _ := texts.Encode("收到，请20分钟后再报")
	if got, _ := back[0].For(township); len(data)-len(words) > 28 || !reflect.DeepEqual(got, answer()) {
		t.Errorf("%d octets with words of %d: %+v", len(data), len(words), got)
	}
}

// twoPieces is what two short messages of 78 octets hold besides a signature.
const twoPieces = 2*(78-4) - 1 - 64

func TestAnOrderAndItsWordsForTwentyFitTwoOlderShortMessages(t *testing.T) {
	words := forTwenty(newOp(op.MessageSent, state.OrderMessageID(dated),
		state.MessageOp{From: 30101, To: []fusion.Number{10100}, Text: "沿河各村人员立即撤离到安置点", Sign: true}), 900)
	order := forTwenty(newOp(op.OrderChanged, dated.Derive("op"), map[int]any{1: dated, 3: at}), 901)
	data, back := roundTrip(t, toAll, record.Record{Content: words}, record.Record{Content: order})
	if len(data) > twoPieces {
		t.Errorf("%d octets", len(data))
	}
	got, _ := back[0].For(township + 3)
	if o := got.(*op.Op); o.ID != words.ID || len(o.Audience) != 1 || o.SequenceAt(township+3) != 909 {
		t.Errorf("%+v", o)
	}
	if got, _ = back[1].For(township + 3); got.(*op.Op).ID != compact.ThinID(county, incarnation, township+3, 910) {
		t.Errorf("%+v", got)
	}
	if got, _ = back[0].For(99); got != nil {
		t.Errorf("a site outside the audience gets %+v", got)
	}
}

func redWarning(edit func(*warning.Warning)) *op.Op {
	sent, template := time.Unix(at/1000, 0), warning.BuiltIn("11B01", warning.Red)
	template.Short, template.Spoken = "{发布单位}{时间}发布"+template.Short, ""
	w := warning.Warning{ID: state.OwnWarningID(county, dated), Kind: warning.Alert, Status: warning.Actual,
		Scope: warning.Public, Parts: []warning.Part{{Hazard: "11B01", Colour: warning.Red,
			Period: warning.Period{Effective: sent, Expires: sent.Add(24 * time.Hour)},
			Area:   warning.Area{{Divisions: []warning.Division{"331124000000"}}},
			Texts:  []warning.Text{template.Fill("台风", "海湾县气象台", "海湾县", warning.TimeInWords(sent))}}}}
	w.ID.Sent = sent
	edit(&w)
	return forTwenty(newOp(op.NoticeSent, dated.Derive("op"),
		state.NoticeOp{Warning: &state.StoredWarning{Warning: w}, Kind: state.NoticeKind(w.Kind)}), 900)
}

func TestAWarningCrossesAsItsTemplatesFields(t *testing.T) {
	for name, c := range map[string]struct {
		edit func(*warning.Warning)
		most int
	}{
		"as it is":   {func(*warning.Warning) {}, twoPieces},
		"own advice": {func(w *warning.Warning) { w.Parts[0].Texts[0].Instruction = "全部到中心小学" }, 160},
		"no wording": {func(w *warning.Warning) { w.Parts[0].Texts[0].Wordings = nil }, 90},
		"an update": {func(w *warning.Warning) {
			w.Kind, w.Refers = warning.Update, []warning.ID{state.OwnWarningID(county, fusion.ID{9})}
		}, 120},
		"another's": {func(w *warning.Warning) { w.ID.Sender = "省气象台" }, 400},
	} {
		o := redWarning(c.edit)
		data, back := roundTrip(t, toAll, record.Record{Content: o})
		if len(data) > c.most || !bytes.Equal(back[0].Content.(*op.Op).Payload, o.Payload) {
			t.Errorf("%s: %d octets", name, len(data))
		}
	}
}

// otherTexts stands for a release whose template gives other words.
type otherTexts struct{ *text.Coder }

func (c otherTexts) Decode(data []byte) (string, error) {
	words, err := c.Coder.Decode(data)
	return strings.Replace(words, "海湾县气象台", "别处", 1), err
}

func TestAWarningThatComesOutDifferentlyIsLeftOutAndSpoilsNothingElse(t *testing.T) {
	data, _ := roundTrip(t, toAll, record.Record{Content: redWarning(func(*warning.Warning) {})},
		record.Record{Content: forTwenty(answer(), 901)})
	back, err := record.Decode(toAll, otherTexts{texts}, data)
	if err != nil || len(back) != 1 || back[0].Content.(*op.Op).Type != op.MessageSent {
		t.Errorf("%+v, %v", back, err)
	}
}

// taken returns the records that say that the county has taken a township's alert.
func taken() []record.Record {
	alert := newOp(op.AlertChanged, dated.Derive("op"), state.AlertOp{Alert: dated, Unit: 41001, By: "u41001", Group: 30704,
		Text: "三人被困", Lat: new(28.14286), Lon: new(120.28571), Raised: at - 95_000, AckedAt: at, AckedBy: "zhiban"})
	matter := newOp(op.MatterTold, dated.Derive("told"), map[int]any{1: []fusion.ID{dated}, 2: "zhiban"})
	matter.Audience[0].Seq++
	known := op.Known{Subject: true}
	return []record.Record{{Content: alert, Dest: township, Known: known}, {Content: matter, Dest: township, Known: known}}
}

// hasAlert is a township that has the alert of taken.
func hasAlert() record.Context {
	ctx := down
	ctx.Alerts = func(caller fusion.Number, fits func(fusion.ID) bool) (fusion.ID, bool) {
		return dated, caller == 41001 && fits(dated)
	}
	return ctx
}

func TestTakenNamesItsAlertByACheck(t *testing.T) {
	alone, _ := roundTrip(t, hasAlert(), taken()[0])
	both, back := roundTrip(t, hasAlert(), taken()...)
	if len(alone) > 27 || len(both) > 35 {
		t.Errorf("%d octets, and %d with the matter's news", len(alone), len(both))
	}
	want := state.AlertOp{Alert: dated, Unit: 41001, Group: 30704, Raised: at - 95_000, AckedAt: at, AckedBy: "zhiban"}
	for i, payload := range [][]byte{marshal(want), taken()[1].Content.(*op.Op).Payload} {
		if got := back[i].Content.(*op.Op).Payload; !bytes.Equal(got, payload) {
			t.Errorf("record %d: %x", i, got)
		}
	}
}

func TestNewsOfAnUnknownAlertIsLeftOutAndSpoilsNothingElse(t *testing.T) {
	words := answer()
	words.ID = dated.Derive("answer")
	data, _ := roundTrip(t, hasAlert(), append(taken(), record.Record{Content: words, Dest: township})...)
	back, err := record.Decode(down, texts, data)
	if err != nil || len(back) != 1 || back[0].Content.(*op.Op).ID != words.ID {
		t.Errorf("%+v, %v", back, err)
	}
}

func vouchedCopy() *op.Op {
	inner := *answer()
	inner.Origin, inner.Incarnation, inner.Audience = 1, 1<<32|5, nil
	o := newOp(op.CircularVouched, dated.Derive("copy"), state.VouchedOp{Op: inner, Name: "省厅值班员",
		Group: &state.GroupOp{Number: 30704, Name: "全省", Kind: state.TalkGroup, Open: true}})
	o.By = ""
	return o
}

func TestAVouchedCopyLeavesOutOnlyTheNamesThatAreKnown(t *testing.T) {
	whole, _ := state.OpPayload[state.VouchedOp](vouchedCopy())
	for known, want := range map[op.Known]string{{}: "省厅值班员 全省", {Sender: true}: "30101 全省",
		{Sender: true, Group: true}: "30101 30704"} {
		_, back := roundTrip(t, down, record.Record{Content: vouchedCopy(), Dest: township, Known: known})
		x, err := state.OpPayload[state.VouchedOp](back[0].Content.(*op.Op))
		if got := strings.TrimLeft(x.Name, "0") + " " + strings.TrimLeft(x.Group.Name, "0"); err != nil || got != want ||
			!reflect.DeepEqual(x.Op, whole.Op) {
			t.Errorf("%+v: %q, %v", known, got, err)
		}
	}
}

func randomRecord(r *rand.Rand) record.Record {
	pick := func(values ...uint64) uint64 { return values[r.IntN(len(values))] }
	origin, dest := fusion.Site(pick(3, 3, 9)), fusion.Site(pick(4, 4, 1200))
	x := record.Record{Dest: dest}
	if r.IntN(4) == 0 {
		x.Signature = bytes.Repeat([]byte{byte(r.Uint32())}, 64)
	}
	own, numbers := pick(incarnation, incarnation, r.Uint64()), op.Span(1, 1+r.Uint64N(1<<40)).Add(1<<41+r.Uint64N(9))
	switch r.IntN(6) {
	case 0:
		x.Content = &op.Ack{By: origin, Origin: dest, ByIncarnation: own, Incarnation: pick(down.Acked, 5), Numbers: numbers}
	case 1:
		x.Content = &op.Void{Origin: origin, Dest: dest, Incarnation: own, Numbers: numbers}
	case 2:
		return record.Record{Note: []byte{byte(r.Uint32()), 0, 0}}
	default:
		o := []*op.Op{answer(), vouchedCopy(), newOp(op.AlertChanged, dated, state.AlertOp{Alert: dated, Lat: new(r.Float64())}),
			newOp(999, fusion.ID{7}, "\n")}[r.IntN(4)]
		o.Origin, o.Incarnation, o.Audience = origin, own, []op.Sequence{{Site: dest, Seq: 1 + r.Uint64N(1<<pick(4, 50))}}
		if r.IntN(2) == 0 {
			o.At, o.HLC, o.Flags = int64(pick(0, at, 1<<45)), pick(o.HLC+1, 3), op.Flags(pick(0, 1))
			o.By = []string{"", "u40201", "Wang", "王@3"}[r.IntN(4)]
			o.Exercise, o.Lifetime, o.Version = []string{"", "防汛"}[r.IntN(2)], r.Uint32(), uint8(pick(1, 2))
		}
		x.Content = o
	}
	return x
}

func TestAnyRecordsComeBackWithAllButAStatesID(t *testing.T) {
	r := rand.New(rand.NewPCG(91, 0))
	for range 300 {
		records := make([]record.Record, 1+r.IntN(4))
		for i := range records {
			records[i] = randomRecord(r)
		}
		_, back := roundTrip(t, down, records...)
		for i, want := range records {
			got, _ := back[i].For(township)
			if o, isOp := want.Content.(*op.Op); isOp && want.Signature == nil && o.Origin == county && want.Dest == township &&
				(o.Type == op.AlertChanged || o.Type == op.CircularVouched) {
				o.ID = compact.ThinID(county, o.Incarnation, township, o.Audience[0].Seq)
			}
			if !bytes.Equal(marshal(got), marshal(want.Content)) || !bytes.Equal(back[i].Note, want.Note) {
				t.Fatalf("got %+v\nwant %+v", got, want.Content)
			}
		}
	}
}

func TestWhatIsTooLargeIsRefused(t *testing.T) {
	o := newOp(op.ReportSent, dated, bytes.Repeat([]byte{0xff}, compact.MaxFrame))
	if _, err := record.Encode(down, texts, []record.Record{{Content: o, Dest: township}}); !errors.Is(err, compact.ErrTooLarge) {
		t.Error(err)
	}
}

func FuzzDecode(f *testing.F) {
	r := rand.New(rand.NewPCG(91, 1))
	for range 20 {
		data, _ := roundTrip(f, down, randomRecord(r), randomRecord(r))
		f.Add(data)
	}
	data, _ := roundTrip(f, down, record.Record{Content: redWarning(func(*warning.Warning) {}), Dest: township})
	f.Add(data)
	data, _ = roundTrip(f, hasAlert(), taken()...)
	f.Add(data)
	f.Fuzz(func(t *testing.T, data []byte) {
		records, err := record.Decode(hasAlert(), texts, data)
		if len(records) > record.MaxRecords || (err != nil && records != nil) {
			t.Errorf("%d records, %v", len(records), err)
		}
		for _, x := range records {
			x.For(township)
		}
	})
}
