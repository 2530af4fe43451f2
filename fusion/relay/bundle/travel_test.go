package bundle_test

import (
	"bytes"
	"errors"
	"math"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/bundle"
)

func TestTimesConvert(t *testing.T) {
	at := time.Date(2026, 7, 1, 8, 0, 0, 5e6, time.UTC)
	if got := bundle.DTNTimeOf(at).Time(); !got.Equal(at) {
		t.Error(got)
	}
	if bundle.DTNTimeOf(time.Date(1999, 1, 1, 0, 0, 0, 0, time.UTC)) != 0 || bundle.DTNTimeOf(time.Time{}) != 0 {
		t.Error("times before 2000 don't become zero")
	}
	if y := bundle.DTNTime(math.MaxUint64).Time().Year(); y < 292_000_000 {
		t.Error(y)
	}
	if got := bundle.DTNTimeOf(time.Date(2000, 1, 1, 0, 0, 1, 0, time.UTC)); got != 1000 {
		t.Error(got)
	}
}

func TestHopsAreWrittenAndReadBack(t *testing.T) {
	b := sample(nil)
	b.SetHops(2, 1)
	b = decode(t, encode(t, b))
	if limit, count, found, err := b.Hops(); limit != 2 || count != 1 || !found || err != nil {
		t.Error(limit, count, found, err)
	}
	for _, bad := range []string{"", "8200", "820001", "82190100" + "01", "83010101", "820101" + "00", "2001"} {
		b.First(bundle.HopCountBlock).Data = unhex(t, bad)
		if _, _, _, err := b.Hops(); !errors.Is(err, bundle.ErrMalformed) {
			t.Errorf("%q: %v", bad, err)
		}
	}
}

func TestPrecedenceTravels(t *testing.T) {
	for p := fusion.FlashOverride; p <= fusion.Routine; p++ {
		b := sample([]byte("x"))
		b.SetPrecedence(fusion.Immediate)
		b.SetPrecedence(p)
		if b = decode(t, encode(t, b)); b.Precedence() != p {
			t.Errorf("%v became %v", p, b.Precedence())
		}
	}
	b := sample(nil)
	if b.Precedence() != fusion.Routine {
		t.Error("a bundle without a precedence block isn't routine")
	}
	for _, unreadable := range [][]byte{nil, {5}, {0x20}, {0x1b, 1, 0, 0, 0, 0, 0, 0, 0}, {0, 0}, {0x61, 'x'}} {
		b.SetPrecedence(fusion.Flash)
		b.First(bundle.PrecedenceBlock).Data = unreadable
		if b.Precedence() != fusion.Routine {
			t.Errorf("%x is %v", unreadable, b.Precedence())
		}
	}
}

// ION sends the bundles with the highest class and ordinal first.
func TestIONGetsTheClassOfService(t *testing.T) {
	for p, want := range []string{"84010218f0" + "00", "84010218a000", "8400020000", "8400010000", "8400000000"} {
		b := sample(nil)
		b.SetQoS(fusion.Precedence(p))
		if got := b.First(bundle.QoSBlock).Data; !bytes.Equal(got, unhex(t, want)) {
			t.Errorf("%v: %x, want %s", fusion.Precedence(p), got, want)
		}
	}
}

// A removed block takes the signature over it along, and nothing else.
func TestARemovedBlockTakesItsSignatureAlong(t *testing.T) {
	key := bytes.Repeat([]byte{1}, 32)
	b := sample([]byte("x"))
	number := b.Add(bundle.Block{Type: 400, Data: []byte{1}})
	sign := bundle.Integrity{Source: bundle.Site(1675), Key: key}
	if err := errors.Join(sign.Sign(b, bundle.PrimaryNumber, number), sign.Sign(b, bundle.PayloadNumber)); err != nil {
		t.Fatal(err)
	}
	if !b.Remove(number) || b.Remove(number) || len(b.Blocks) != 3 {
		t.Errorf("%d blocks", len(b.Blocks))
	}
	all, err := decode(t, encode(t, b)).Verify(fixedKeys(key))
	wantPassed(t, all, err, 2)

	// A security block goes with its only target.
	b = sample([]byte("x"))
	number = b.Add(bundle.Block{Type: 400, Data: []byte{1}})
	if err := sign.Sign(b, number); err != nil {
		t.Fatal(err)
	}
	if !b.Remove(number) || len(b.Blocks) != 1 {
		t.Error("a security block without operations stays")
	}
}

func TestStatusReports(t *testing.T) {
	from, created := bundle.Site(9), bundle.Timestamp{Time: 77, Seq: 1}
	b := sample([]byte("x"))
	if got := b.Report(bundle.WasDeleted, bundle.ReasonExpired, from, created, 55, 1000); got != nil {
		t.Error("a report is made although none was requested")
	}
	b.Primary.Flags = bundle.ReportDeletion | bundle.StatusTime
	b.SetPrecedence(fusion.Flash)
	r := b.Report(bundle.WasDeleted, bundle.ReasonExpired, from, created, 55, 1000)
	r = decode(t, encode(t, r))
	p := r.Primary
	if p.Destination != b.Primary.ReportTo || p.Source != from || !p.Is(bundle.AdminRecord) || r.Precedence() != fusion.Flash || p.Created != created {
		t.Errorf("%+v", r)
	}
	s, known, err := bundle.ParseStatusReport(r.Payload())
	want := bundle.StatusReport{Deleted: bundle.Assertion{Yes: true, At: 55}, Reason: bundle.ReasonExpired, Source: b.Primary.Source, Created: b.Primary.Created}
	if err != nil || !known || *s != want {
		t.Errorf("%+v, %v", s, err)
	}
	for event, asserted := range map[bundle.BundleFlags]func(s *bundle.StatusReport) bool{
		bundle.WasReceived:  func(s *bundle.StatusReport) bool { return s.Received.Yes },
		bundle.WasForwarded: func(s *bundle.StatusReport) bool { return s.Forwarded.Yes },
		bundle.WasDelivered: func(s *bundle.StatusReport) bool { return s.Delivered.Yes },
	} {
		if b.Report(event, 0, from, created, 55, 1000) != nil {
			t.Errorf("%#x was not asked for", event)
		}
		b.Primary.Flags |= event
		s, _, err := bundle.ParseStatusReport(b.Report(event, 0, from, created, 55, 1000).Payload())
		if err != nil || !asserted(s) {
			t.Errorf("%+v, %v", s, err)
		}
	}
	r.Primary.Flags |= bundle.ReportDeletion
	if r.Report(bundle.WasDeleted, 0, from, created, 55, 1000) != nil {
		t.Error("a report is made on a report")
	}
	b.Primary.Flags |= bundle.IsFragment
	b.Primary.Offset, b.Primary.Total = 7, 8
	if s, _, err := bundle.ParseStatusReport(b.Report(bundle.WasDeleted, 0, from, created, 55, 1000).Payload()); err != nil || !s.Fragment || s.Offset != 7 || s.Length != 1 {
		t.Errorf("%+v, %v", s, err)
	}
	if got := bundle.ReasonHopLimit.String() + bundle.Reason(99).String(); got != "hop_limitreason(99)" {
		t.Error(got)
	}
}

func TestBadStatusReports(t *testing.T) {
	for raw, want := range map[string]error{
		"":   bundle.ErrTruncated,
		"80": bundle.ErrMalformed,
		"82018484" + "81f581f481f481f4" + "0082028202018209":     bundle.ErrTruncated, // the timestamp is cut short
		"82018484" + "81f581f481f481f4" + "00820282020182090800": bundle.ErrTrailing,  // an octet too many
		"82018484" + "81f581f481f482f405" + "008202820201820908": bundle.ErrMalformed, // a time for an event that didn't happen
		"82018484" + "81f581f481f481f6" + "008202820201820908":   bundle.ErrMalformed, // null for a boolean
		"82018484" + "81f581f481f481f4" + "208202820201820908":   bundle.ErrNegative,  // the reason
		"82018484" + "82f52081f481f481f4" + "008202820201820908": bundle.ErrNegative,  // a time
		"82018584" + "81f581f481f481f4" + "00820282020182090805": bundle.ErrMalformed, // an offset without a length
		"82058181818181818181818100":                             bundle.ErrTooLarge,  // nested too deep
	} {
		if _, _, err := bundle.ParseStatusReport(unhex(t, raw)); !errors.Is(err, want) {
			t.Errorf("%s: %v, want %v", raw, err, want)
		}
	}
	if s, known, err := bundle.ParseStatusReport(unhex(t, "820483010203")); s != nil || known || err != nil {
		t.Error("another kind of record should be unknown, without an error:", known, err)
	}
}
