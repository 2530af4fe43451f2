package op_test

import (
	"bytes"
	"crypto/ed25519"
	"errors"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
)

func key(site byte) ed25519.PrivateKey {
	return ed25519.NewKeyFromSeed(bytes.Repeat([]byte{site}, ed25519.SeedSize))
}

func keys(s fusion.Site) ed25519.PublicKey {
	if s > 3 {
		return nil
	}
	return key(byte(s)).Public().(ed25519.PublicKey)
}

func sample() *op.Op {
	return &op.Op{ID: fusion.ID{1}, Origin: 1, Incarnation: 1<<32 | 5, HLC: 77 << 16, At: 77, Type: op.MessageSent, Version: 1, Precedence: uint8(fusion.Flash),
		Lifetime: 60, Audience: []op.Sequence{{Site: 2, Seq: 9}, {Site: 3, Seq: 4}}, By: "zhang", Payload: []byte("水位上涨")}
}

func TestALetterIsReadAsItWasSealed(t *testing.T) {
	for _, c := range []op.Content{sample(), &op.Void{Origin: 1, Incarnation: 1, Dest: 2, Numbers: op.Span(3, 5)}, &op.Ack{By: 1, Origin: 2, Incarnation: 7, Numbers: op.Span(1, 9)}} {
		a, err := op.Seal(c, op.Key(key(1)))
		if err != nil {
			t.Fatal(err)
		}
		got, err := op.Open(a, keys, nil)
		if err != nil {
			t.Fatal(err)
		}
		b, err := op.Seal(got, op.Key(key(1)))
		if err != nil || !bytes.Equal(a, b) {
			t.Fatalf("%T: %x, then %x, %v", c, a, b, err)
		}
	}
}

func TestALetterOfAnotherHandIsRefused(t *testing.T) {
	forged, err := op.Seal(sample(), op.Key(key(2)))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := op.Open(forged, keys, nil); !errors.Is(err, op.ErrForged) {
		t.Errorf("signed by site 2 in the name of site 1: %v", err)
	}
	stranger := sample()
	stranger.Origin = 9
	data, _ := op.Seal(stranger, op.Key(key(9)))
	if _, err := op.Open(data, keys, nil); !errors.Is(err, op.ErrNoKey) {
		t.Errorf("letter from an unknown site: got %v, want ErrNoKey", err)
	}
	good, _ := op.Seal(sample(), op.Key(key(1)))
	for i := range good {
		bad := slices.Clone(good)
		bad[i] ^= 1
		if c, err := op.Open(bad, keys, nil); err == nil {
			t.Fatalf("octet %d was altered, and it was taken: %+v", i, c)
		}
	}
}

func TestWhatIsNoOpIsNotSealed(t *testing.T) {
	for name, change := range map[string]func(*op.Op){
		"no ID":           func(o *op.Op) { o.ID = fusion.ID{} },
		"no audience":     func(o *op.Op) { o.Audience = nil },
		"itself":          func(o *op.Op) { o.Audience = []op.Sequence{{Site: 1, Seq: 1}} },
		"a site twice":    func(o *op.Op) { o.Audience = []op.Sequence{{Site: 2, Seq: 1}, {Site: 2, Seq: 2}} },
		"no number":       func(o *op.Op) { o.Audience = []op.Sequence{{Site: 2}} },
		"bad precedence":  func(o *op.Op) { o.Precedence = 5 },
		"no such site":    func(o *op.Op) { o.Origin = fusion.MaxSite + 1 },
		"too large":       func(o *op.Op) { o.Payload = make([]byte, op.MaxPayload+1) },
		"a name too long": func(o *op.Op) { o.By = string(make([]byte, 200)) },
	} {
		o := sample()
		change(o)
		if _, err := op.Seal(o, op.Key(key(1))); err == nil {
			t.Errorf("%s: sealed", name)
		}
	}
}

// set converts Ranges to a plain set.
func set(r op.Ranges) map[uint64]bool {
	out := make(map[uint64]bool)
	for _, x := range r {
		for n := x.Low; n <= x.High; n++ {
			out[n] = true
		}
	}
	return out
}

func anyRanges(t *rapid.T, name string) op.Ranges {
	var r op.Ranges
	for _, n := range rapid.SliceOfN(rapid.Uint64Range(1, 40), 0, 20).Draw(t, name) {
		r = r.Add(n)
	}
	return r
}

func TestRangesAreSets(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		a, b := anyRanges(t, "a"), anyRanges(t, "b")
		union, minus := set(a.Union(b)), set(a.Minus(b))
		inA, inB := set(a), set(b)
		for n := uint64(1); n <= 41; n++ {
			if union[n] != (inA[n] || inB[n]) || minus[n] != (inA[n] && !inB[n]) || a.Has(n) != inA[n] {
				t.Fatalf("%d: %v, %v, union %v, minus %v", n, a, b, a.Union(b), a.Minus(b))
			}
		}
		if a.Count() != uint64(len(inA)) {
			t.Fatalf("%v counts %d", a, a.Count())
		}
		again := op.Ranges(nil).Union(a)
		if !slices.Equal(again, a) {
			t.Fatalf("ranges %v are not normalised, want %v", a, again)
		}
	})
}

func TestRangesReachTheHighestNumber(t *testing.T) {
	top := op.Span(5, ^uint64(0))
	if u := top.Union(op.Span(1, 2)); u.Highest() != ^uint64(0) || len(u) != 2 || u.Whole() != 2 {
		t.Fatal(u)
	}
	if m := top.Minus(op.Span(7, ^uint64(0))); len(m) != 1 || m.Highest() != 6 {
		t.Fatal(m)
	}
	if w := top.Within(9); w.Highest() != 9 {
		t.Fatal(w)
	}
}

func FuzzRead(f *testing.F) {
	for _, c := range []op.Content{sample(), &op.Void{Origin: 1, Incarnation: 1, Dest: 2, Numbers: op.Span(3, 5)}, &op.Ack{By: 1, Origin: 2, Incarnation: 7}} {
		data, err := op.Seal(c, op.Key(key(1)))
		if err != nil {
			f.Fatal(err)
		}
		f.Add(data)
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		_, c, err := op.Read(data)
		if err != nil {
			return
		}
		if _, err := op.Seal(c, op.Key(key(1))); err != nil {
			t.Fatalf("Seal refuses content that Read accepted: %v", err)
		}
	})
}

func TestALetterIsVouchedForByWhoMay(t *testing.T) {
	data, err := op.Vouch(sample(), 2, op.Key(key(2)))
	if err != nil {
		t.Fatal(err)
	}
	mayVouch := func(by, author fusion.Site) bool { return by == 2 && author == 1 }
	if c, err := op.Open(data, keys, mayVouch); err != nil || c.(*op.Op).ID != sample().ID {
		t.Errorf("%v, %v", c, err)
	}
	if _, err := op.Open(data, keys, nil); !errors.Is(err, op.ErrVoucher) {
		t.Errorf("no site may vouch: got %v, want ErrVoucher", err)
	}
	forged, _ := op.Vouch(sample(), 2, op.Key(key(3)))
	if _, err := op.Open(forged, keys, mayVouch); !errors.Is(err, op.ErrForged) {
		t.Errorf("site 3 signed as voucher 2: got %v, want ErrForged", err)
	}
	for i := range data {
		bad := slices.Clone(data)
		bad[i] ^= 1
		if c, err := op.Open(bad, keys, mayVouch); err == nil {
			t.Fatalf("octet %d was altered, and it was taken: %+v", i, c)
		}
	}
}

func TestAShortenedAcknowledgementLacksNothingThatItMayHaveSkipped(t *testing.T) {
	acked := op.Span(1, 100)
	whole := op.Ack{Numbers: op.Ranges{{Low: 1, High: 97}, {Low: 101, High: 101}}}
	if got := whole.Lacks(acked); got.Count() != 3 || !got.Has(98) {
		t.Errorf("a whole one lacks %v", got)
	}
	short := op.Ack{Numbers: op.Span(1, 9).Add(92).Add(94).Add(96).Add(98).Add(100)}
	if got := short.Lacks(acked); got.Count() != 4 || !got.Has(93) {
		t.Errorf("a shortened one lacks %v", got)
	}
}
