package compact_test

import (
	"encoding/hex"
	"errors"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/bundle"
	"github.com/guantong-net/guantong/fusion/relay/compact"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/clock"
)

// firstReport is the report of a village that is cut off.
const firstReport = "【初报】地点330324 事件11B03 坐标28.4515N 120.7221E 失联7 被困35 转移1200 倒塌26 通信中断 供电中断 道路部分中断 补充 堰塞湖溃决，请派直升机，急需药品"

// samples returns a frame of every rule.
func samples(t testing.TB, p *pair) map[string][]byte {
	t.Helper()
	frames := map[string][]byte{}
	keep := func(name string) func([]byte, error) {
		return func(frame []byte, err error) {
			if err != nil {
				t.Fatal(name, err)
			}
			frames[name] = frame
		}
	}
	sender, recipient := fusion.NewNumber(village, 77), fusion.NewNumber(county, 345)
	keep("duty")(p.sealer.Op(now, thinMessageOp(t, 1, message{From: p.ctx.Station, To: []fusion.Number{p.ctx.Desk}, Text: "收到"}, fusion.Routine), 0))
	keep("text")(p.sealer.Op(now, thinMessageOp(t, 2, message{From: sender, To: []fusion.Number{recipient}, Text: "道路中断，请绕行", Sign: true}, fusion.Flash), 0))
	keep("duty form")(p.sealer.Op(now, thinMessageOp(t, 5, message{From: p.ctx.Station, To: []fusion.Number{p.ctx.Desk}, Text: firstReport}, fusion.Flash), 0))
	keep("text form")(p.sealer.Op(now, thinMessageOp(t, 6, message{From: sender, To: []fusion.Number{recipient}, Text: "【初报】地点330324 事件11B03 失联7"}, fusion.Flash), 0))
	long := thinMessageOp(t, 3, message{From: sender, To: []fusion.Number{recipient, recipient + 1}, Text: "请回复"},
		fusion.Immediate)
	long.ID, long.Exercise = fusion.ID{1, 2, 3}, "演练"
	keep("recorded")(p.sealer.Op(now, long, 0))
	old := thinMessageOp(t, 3, message{From: sender, To: []fusion.Number{recipient, recipient + 1}, Text: "请回复"},
		fusion.Immediate)
	old.ID, old.Exercise, old.At = fusion.ID{1, 2, 3}, "演练", now.AddDate(0, -1, 0).UnixMilli()
	old.HLC = uint64(clock.At(old.At))
	keep("wide")(p.sealer.Op(now, old, 0))
	other := thinMessageOp(t, 4, message{}, fusion.Priority)
	other.Type, other.Payload = op.UnitDefined, []byte{0xa1, 0x01, 0x02}
	keep("recorded raw")(p.sealer.Op(now, other, 0))
	other.Type = 100 // too large for the six bits of ruleRecorded
	keep("whole op")(p.sealer.Op(now, other, 0))
	keep("ack")(p.sealer.Ack(&op.Ack{By: village, ByIncarnation: villageIncarnation, Origin: county, Incarnation: countyIncarnation, Numbers: op.Span(1, 40).Union(op.Span(42, 50))}))
	keep("void")(p.sealer.Void(&op.Void{Origin: village, Incarnation: villageIncarnation, Dest: county,
		Numbers: op.Span(7, 7)}))
	b := bundle.New(bundle.Primary{CRC: bundle.CRC16, Destination: bundle.IPN(uint32(county), 7), Source: bundle.IPN(uint32(village), 7), ReportTo: bundle.Site(village),
		Created: bundle.Timestamp{Time: bundle.DTNTimeOf(now), Seq: 3}, Lifetime: 86400000}, []byte("payload"))
	keep("bundle")(p.sealer.Bundle(now, b))
	b.SetHops(30, 0)
	keep("whole bundle")(p.sealer.Bundle(now, b))
	return frames
}

func TestGoldenFrames(t *testing.T) {
	got := samples(t, newPair(t, false))
	got["short"] = samples(t, newPair(t, true))["text"]
	for name, want := range golden {
		if hex.EncodeToString(got[name]) != want {
			t.Errorf("%s: %x, not %s", name, got[name], want)
		}
	}
	if len(got) != len(golden) {
		t.Errorf("%d frames, %d are golden", len(got), len(golden))
	}
}

// TestOlderFramesAreOpened uses frames of an older release, which didn't know all of today's rules.
func TestOlderFramesAreOpened(t *testing.T) {
	for _, frame := range []string{
		"34000000000319fbbcc0d60000000810180000000000000000000000000000000000002b334b2b63203735e4a73ddc1bfef43400000080758640758680306a33db0b8a74c07ee085",
		"068e5054854e929ec2cd33ad052a9e94b70eca19068c1b00000003deadbeef1b019fbbcc0d6000001b0000019fbbcc0d600301030081820c0460656669656c640043a101027e3db77cbfed6f9a",
	} {
		data, err := hex.DecodeString(frame)
		if err != nil {
			t.Fatal(err)
		}
		if c, err := newPair(t, false).opener(nil).Open(now, data); err != nil || c.Op == nil {
			t.Errorf("%s: %v", frame, err)
		}
	}
}

// golden must never change, because frames of older releases must stay readable.
var golden = map[string]string{
	"duty":         "18001d841c002ddc8ecf32ad89fd8fcbfb",
	"text":         "220134159002d841c63a241f2d00ee3038bee0703c",
	"duty form":    "42005d841c401429501d7ef8e426076f17aa3948d92c28d7e027572e6eeadb814539a29b03df8e4bbd12e1",
	"text form":    "520134159006d841c41429501d7ef891c00009d17cd0d6808035",
	"short":        "230134159002d841c63a241f2d5e652a15",
	"wide":         "34000000000319f1c27d3c0000000810180000000000000000000000000000000000002b334b2b63203735e4a73ddc1bfef43400000080758640758680306a3345ab2a250cc264f9",
	"whole op":     "068e5054854e929ec2cd33ad052a9e94b70eca19068c1b00000003deadbeef1b019fbbcc0d6000001b0000019fbbcc0d60186401030081820c0460656669656c640043a101029f4c4def9949c7c6",
	"recorded":     "a4400fbcc0d60040dcd7929cf770620268100ac80ad004080c00000000000000000000000000306a33b493d66898ddde17",
	"recorded raw": "a60013bcc0d60060cca10102b4dcde5c3b90cbe4",
	"ack":          "605678012702083be93795b72ece9e",
	"void":         "700700165006366375152c",
	"bundle":       "88a8d43f52f0000c187061796c6f616436ec0fdf7a8f38da",
	"whole bundle": "989f890700018202820c0782028219068c0782028219068c00821b000000c350fd4bc0031a05265c0042a436850a0201004482181e008601010001477061796c6f61644263ceff1eb094c9a98039bc",
}

func TestAnAlteredFrameIsRefused(t *testing.T) {
	for _, shortTag := range []bool{false, true} {
		p := newPair(t, shortTag)
		for name, frame := range samples(t, p) {
			if _, err := p.opener(nil).Open(now, frame); err != nil {
				t.Errorf("%s: %v", name, err)
			}
			if shortTag && name != "text" && name != "ack" {
				continue
			}
			for at := range frame {
				bit := 8*at + at%8
				bad := slices.Clone(frame)
				bad[bit/8] ^= 1 << (bit % 8)
				if got, err := p.opener(nil).Open(now, bad); err == nil || fusion.FaultOf(err) == fusion.Broken {
					t.Fatalf("%s: bit %d was altered: %+v, %v", name, bit, got, err)
				}
			}
			for n := range frame {
				if got, err := p.opener(nil).Open(now, frame[:n]); err == nil {
					t.Fatalf("%s: cut to %d octets: %+v", name, n, got)
				}
			}
		}
	}
}

func TestAReplayedFrameIsRefused(t *testing.T) {
	p := newPair(t, false)
	o := p.opener(nil)
	frames := samples(t, p)
	for _, name := range []string{"wide", "duty", "whole op", "text", "bundle", "whole bundle"} {
		if name == "whole bundle" {
			continue // it is the same bundle
		}
		if _, err := o.Open(now, frames[name]); err != nil {
			t.Fatal(name, err)
		}
	}
	for _, name := range []string{"wide", "duty", "whole op", "text", "bundle", "whole bundle"} {
		got, err := o.Open(now.Add(time.Hour), frames[name])
		if !errors.Is(err, compact.ErrReplay) || got.Op == nil && got.Bundle == nil {
			t.Errorf("%s: %+v, %v", name, got, err)
		}
	}
	if _, err := p.opener(op.Span(1, 10)).Open(now, frames["text"]); !errors.Is(err, compact.ErrReplay) {
		t.Errorf("an op that is in the record: got %v, want ErrReplay", err)
	}
}

func TestAFrameOfAnotherPairDirectionOrIncarnationIsRefused(t *testing.T) {
	p := newPair(t, false)
	out, in, err := compact.Keys(village, key(t, 1), county, key(t, 3).PublicKey().Bytes())
	if err != nil {
		t.Fatal(err)
	}
	_, reverse, err := compact.Keys(village, key(t, 1), county, key(t, 2).PublicKey().Bytes())
	if err != nil {
		t.Fatal(err)
	}
	for name, frame := range samples(t, p) {
		for why, change := range map[string]func(*compact.Context){
			"another site's key":         func(c *compact.Context) { c.Key = out },
			"another site's, reversed":   func(c *compact.Context) { c.Key = in },
			"the other direction's key":  func(c *compact.Context) { c.Key = reverse },
			"a tag of another size":      func(c *compact.Context) { c.ShortTag = true },
			"a pair that is turned over": func(c *compact.Context) { c.From, c.To = c.To, c.From },
		} {
			ctx := p.ctx
			change(&ctx)
			if name == "whole bundle" && ctx.From == p.ctx.To {
				continue // the frame itself names both ends
			}
			if got, err := compact.NewOpener(ctx, countyIncarnation, p.coder, nil).Open(now, frame); err == nil {
				t.Errorf("%s with %s: %+v", name, why, got)
			}
		}
		// Only frames that take no incarnation from the context open under another one.
		ctx := p.ctx
		ctx.Incarnation++
		_, err := compact.NewOpener(ctx, countyIncarnation+1, p.coder, nil).Open(now, frame)
		if selfContained := name == "whole op" || name == "bundle" || name == "whole bundle"; (err == nil) != selfContained {
			t.Errorf("%s of another incarnation: %v", name, err)
		}
	}
}

func TestWhatIsNotOursIsNotSealed(t *testing.T) {
	p := newPair(t, false)
	o := thinMessageOp(t, 1, message{From: 1, To: []fusion.Number{2}, Text: "x"}, fusion.Routine)
	o.Origin = county
	if _, err := p.sealer.Op(now, o, 0); !errors.Is(err, compact.ErrNotOurs) {
		t.Error(err)
	}
	if _, err := p.sealer.Ack(&op.Ack{By: county, Origin: village, Numbers: op.Span(1, 1)}); !errors.Is(err, compact.ErrNotOurs) {
		t.Error(err)
	}
	o = thinMessageOp(t, 1, message{From: 1, To: []fusion.Number{2}, Text: "x"}, fusion.Routine)
	o.Payload = make([]byte, compact.MaxFrame)
	if _, err := p.sealer.Op(now, o, 0); !errors.Is(err, compact.ErrTooLarge) {
		t.Error(err)
	}
}

func TestAFirstReportFitsTheSmallestBeidouMessage(t *testing.T) {
	const smallestBeidouMessage = 78 // octets
	p := newPair(t, false)
	for name, frame := range samples(t, p) {
		if strings.HasSuffix(name, " form") && len(frame) > smallestBeidouMessage {
			t.Errorf("%s: %d octets", name, len(frame))
		}
	}
	o := thinMessageOp(t, 5, message{From: fusion.NewNumber(village, 77), To: []fusion.Number{fusion.NewNumber(county, 345)}, Text: firstReport}, fusion.Flash)
	frame, err := p.sealer.Op(now, o, 0)
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("%d octets, %d of UTF-8 in it", len(frame), len(firstReport))
	if len(frame) > smallestBeidouMessage {
		t.Errorf("%d octets", len(frame))
	}
	if got, err := p.opener(nil).Open(now, frame); err != nil || !reflect.DeepEqual(got.Op, o) {
		t.Errorf("%+v, %v", got.Op, err)
	}
}

func FuzzOpen(f *testing.F) {
	p := newPair(f, false)
	_, dense := denseAlert(f, p)
	f.Add(dense)
	for _, frame := range samples(f, p) {
		f.Add(frame)
	}
	f.Fuzz(func(t *testing.T, frame []byte) {
		o := p.opener(nil)
		if _, err := o.Open(now, frame); err != nil && fusion.FaultOf(err) == fusion.Broken {
			t.Fatal(err)
		}
	})
}
