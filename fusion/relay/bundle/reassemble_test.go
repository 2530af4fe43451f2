package bundle_test

import (
	"bytes"
	"errors"
	"slices"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/bundle"
)

// fragmentOf returns a fragment of a payload whose octets are 0, 1, 2 and so on.
func fragmentOf(source uint32, from, to, total uint64) *bundle.Bundle {
	data := make([]byte, 0, to-from)
	for i := from; i < to; i++ {
		data = append(data, byte(i))
	}
	b := sample(data)
	p := &b.Primary
	p.Flags, p.Offset, p.Total, p.Source = bundle.IsFragment, from, total, bundle.IPN(source, 7)
	return b
}

func TestFragmentsThatContradictEachOtherAreRefusedAndDoNoHarm(t *testing.T) {
	a := bundle.NewReassembler(ampleLimits)
	add := func(f *bundle.Bundle, want error) *bundle.Bundle {
		t.Helper()
		b, err := a.Add(f, 0, 1000)
		if !errors.Is(err, want) {
			t.Fatalf("%v, want %v", err, want)
		}
		return b
	}
	add(fragmentOf(1, 10, 20, 40), nil)
	add(fragmentOf(1, 25, 30, 40), nil)
	corrupt := fragmentOf(1, 0, 40, 40)
	corrupt.Payload()[27]++
	held := a.Octets()
	add(corrupt, bundle.ErrOverlap)
	if a.Octets() != held {
		t.Error("a refused fragment takes memory")
	}
	longer := fragmentOf(1, 0, 10, 50)
	add(longer, nil)
	if a.Bundles() != 2 {
		t.Error("a fragment with another total length doesn't begin another bundle")
	}
	got := add(fragmentOf(1, 5, 40, 40), nil)
	if got != nil {
		t.Fatal("the bundle is complete although its beginning is missing")
	}
	got = add(fragmentOf(1, 0, 12, 40), nil)
	if got == nil || !bytes.Equal(got.Payload(), fragmentOf(1, 0, 40, 40).Payload()) || got.Primary.Is(bundle.IsFragment) {
		t.Fatalf("%+v", got)
	}
	add(sample(nil), bundle.ErrFragment)
}

func TestFragmentsAreHeldWithinBounds(t *testing.T) {
	hold := bundle.Hold{Payload: 1000, Octets: 8000, Bundles: 9, Parts: 3, WaitMS: 1000}
	a := bundle.NewReassembler(hold)
	add := func(f *bundle.Bundle) error {
		_, err := a.Add(f, 0, 1000)
		if a.Octets() > hold.Octets || a.Bundles() > hold.Bundles {
			t.Fatal(a.Octets(), a.Bundles())
		}
		return err
	}
	if err := add(fragmentOf(1, 0, 10, 1001)); !errors.Is(err, bundle.ErrTooLarge) {
		t.Error(err)
	}
	for from := uint64(0); from < 6; from += 2 {
		if err := add(fragmentOf(1, from, from+1, 100)); err != nil {
			t.Fatal(err)
		}
	}
	if err := add(fragmentOf(1, 6, 7, 100)); !errors.Is(err, bundle.ErrFull) {
		t.Error("a fourth gap: want ErrFull, got", err)
	}
	if err := add(fragmentOf(1, 0, 900, 950)); err != nil {
		t.Error(err)
	}
	if err := add(fragmentOf(1, 0, 900, 951)); !errors.Is(err, bundle.ErrFull) || fusion.FaultOf(err) != fusion.Full {
		t.Error("over a source's share: want ErrFull, got", err)
	}
	if err := add(fragmentOf(2, 0, 900, 951)); err != nil {
		t.Error("another source's fragment is refused:", err)
	}
	var err error
	for source := uint32(3); err == nil && source < 9; source++ {
		err = add(fragmentOf(source, 0, 900, 951))
	}
	if !errors.Is(err, bundle.ErrFull) {
		t.Error("over the total limit: want ErrFull, got", err)
	}
	// Empty fragments cost something too.
	for total := uint64(1); total < 20; total++ {
		_ = add(fragmentOf(4, total, total, total))
	}
	held := a.Bundles()
	if a.Expire(999); held == 0 || a.Bundles() != held {
		t.Error(held, a.Bundles())
	}
	if a.Expire(1000); a.Octets() != 0 || a.Bundles() != 0 {
		t.Error(a.Octets(), a.Bundles())
	}
	if err := add(fragmentOf(1, 0, 900, 951)); err != nil {
		t.Error("a fragment is refused after Expire made room:", err)
	}
}

func TestAnEmptyPayloadAndFragmentsInOrderCostLittle(t *testing.T) {
	a := bundle.NewReassembler(bundle.Hold{Payload: 100, Octets: 1 << 15, Bundles: 1, Parts: 1, WaitMS: 1000})
	for i := range uint64(100) {
		b, err := a.Add(fragmentOf(1, i, i+1, 100), 0, 1000)
		if err != nil || (b != nil) != (i == 99) {
			t.Fatal(i, b, err)
		}
	}
	if b, err := a.Add(fragmentOf(1, 0, 0, 0), 0, 1000); b == nil || err != nil || len(b.Payload()) != 0 {
		t.Error(b, err)
	}
}

func TestWhatMustNotOrCannotBeCutIsNot(t *testing.T) {
	b := sample(bytes.Repeat([]byte{1}, 100))
	for _, size := range []int{-1, 0, 50, b.Size() - 100} {
		if _, err := b.Fragments(size); !errors.Is(err, bundle.ErrTooSmall) {
			t.Errorf("into %d: %v", size, err)
		}
	}
	if all, err := b.Fragments(b.Size()); len(all) != 1 || all[0] != b || err != nil {
		t.Error(all, err)
	}
	b.Primary.Flags |= bundle.MustNotFragment
	if _, err := b.Fragments(90); !errors.Is(err, bundle.ErrFragment) {
		t.Error(err)
	}
	b.Primary.Flags, b.Primary.Source = 0, bundle.EID{}
	if _, err := b.Fragments(90); !errors.Is(err, bundle.ErrFragment) {
		t.Error(err)
	}

	// Fragments with hardly any room for payload are refused for a large bundle.
	big := sample(make([]byte, 1<<17))
	if _, err := big.Fragments(big.Size() - 1<<17 + 4 + 2); !errors.Is(err, bundle.ErrTooSmall) {
		t.Error(err)
	}
}

// A signed and encrypted bundle is cut and reassembled. Its security must hold, and replicated blocks must be
// in every fragment.
func TestSecurityOutlivesFragments(t *testing.T) {
	key, other := bytes.Repeat([]byte{1}, 32), bytes.Repeat([]byte{2}, 32)
	b := sample(bytes.Repeat([]byte("通"), 300))
	b.SetPrecedence(fusion.Flash)
	sign := bundle.Integrity{Source: bundle.Site(1675), Key: key}
	seal := bundle.Confidentiality{Source: bundle.Site(1675), Key: other}
	if err := errors.Join(sign.Sign(b, bundle.PrimaryNumber, precedenceNumber),
		seal.Seal(b, bundle.PayloadNumber)); err != nil {
		t.Fatal(err)
	}
	parts, err := b.Fragments(400)
	if err != nil || len(parts) < 3 {
		t.Fatal(len(parts), err)
	}
	a := bundle.NewReassembler(ampleLimits)
	var whole *bundle.Bundle
	for _, p := range slices.Backward(parts) {
		if p.Precedence() != fusion.Flash || p.First(bundle.ConfidentialityBlock) == nil {
			t.Error("a fragment lacks the precedence or the confidentiality block")
		}
		if _, err := p.Verify(fixedKeys(key)); !errors.Is(err, bundle.ErrFragment) {
			t.Error(err)
		}
		if _, err := p.Accept(fixedKeys(key)); !errors.Is(err, bundle.ErrFragment) {
			t.Error(err)
		}
		if err := sign.Sign(p, bundle.PayloadNumber); !errors.Is(err, bundle.ErrFragment) {
			t.Error(err)
		}
		if whole, err = a.Add(decode(t, encode(t, p)), 0, 1000); err != nil {
			t.Fatal(err)
		}
	}
	all, err := whole.Accept(func(op bundle.Operation) [][]byte {
		if op.Service == bundle.ConfidentialityBlock {
			return [][]byte{other}
		}
		return [][]byte{key}
	})
	wantPassed(t, all, err, 3)
	if !bytes.Equal(whole.Payload(), bytes.Repeat([]byte("通"), 300)) {
		t.Error("payload differs")
	}
}
