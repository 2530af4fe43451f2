package bundle

import "fmt"

// recordStatus is the administrative record type of a status report (RFC 9171 §6.1).
const recordStatus = 1

// Reason is the reason code of a status report (RFC 9171 §9.5, RFC 9172 §11.2).
type Reason uint64

// Some reasons. Their names are in reasonNames.
const (
	ReasonNone       Reason = 0
	ReasonExpired    Reason = 1
	ReasonNoEndpoint Reason = 5
	ReasonHopLimit   Reason = 9
)

var reasonNames = [...]string{"none", "expired", "one_way", "canceled", "store_full", "no_endpoint", "no_route", "no_contact", "block_unintelligible",
	"hop_limit", "pared", "block_unsupported", "security_missing", "security_unknown", "security_unexpected", "security_failed", "security_conflicting"}

func (r Reason) String() string {
	if r < Reason(len(reasonNames)) {
		return reasonNames[r]
	}
	return fmt.Sprintf("reason(%d)", uint64(r))
}

// Assertion says whether something was done to a bundle, and when. At is zero if no times were requested.
type Assertion struct {
	Yes bool
	At  DTNTime
}

// StatusReport is a bundle status report (RFC 9171 §6.1.1). Nothing proves that it is true.
type StatusReport struct {
	Received, Forwarded, Delivered, Deleted Assertion

	Reason  Reason
	Source  EID       // the source of the bundle that the report is about
	Created Timestamp // that bundle's timestamp
	// For fragments only.
	Fragment       bool
	Offset, Length uint64
}

func appendAssertion(dst []byte, a Assertion) []byte {
	if a.Yes && a.At != 0 {
		return appendUint(appendBool(appendArray(dst, 2), true), uint64(a.At))
	}
	return appendBool(appendArray(dst, 1), a.Yes)
}

func (r *reader) assertion() (a Assertion) {
	l := r.array()
	a.Yes = r.next(&l).bool()
	if r.more(&l) {
		a.At = DTNTime(r.uint())
		r.end(&l)
	}
	if r.err == nil && !a.Yes && a.At != 0 {
		r.fail(ErrMalformed, "the time of what was not done")
	}
	return a
}

// Append appends the administrative record, which is the payload of a bundle with the AdminRecord flag.
func (s *StatusReport) Append(dst []byte) []byte {
	fields := 4
	if s.Fragment {
		fields = 6
	}
	dst = appendArray(appendUint(appendArray(dst, 2), recordStatus), fields)
	dst = appendArray(dst, 4)
	for _, a := range [...]Assertion{s.Received, s.Forwarded, s.Delivered, s.Deleted} {
		dst = appendAssertion(dst, a)
	}
	dst = appendEID(appendUint(dst, uint64(s.Reason)), s.Source, false)
	dst = appendTimestamp(dst, s.Created)
	if s.Fragment {
		dst = appendUint(appendUint(dst, s.Offset), s.Length)
	}
	return dst
}

// ParseStatusReport decodes the payload of an administrative record. For a record of another type, known is
// false and there is no error.
func ParseStatusReport(payload []byte) (s *StatusReport, known bool, err error) {
	r := reader{buf: payload}
	l := r.array()
	kind := r.next(&l).uint()
	if r.err == nil && kind != recordStatus {
		r.next(&l).item()
		r.end(&l)
		return nil, false, r.done()
	}
	s = r.next(&l).statusReport()
	r.end(&l)
	if err := r.done(); err != nil {
		return nil, true, fmt.Errorf("status report: %w", err)
	}
	return s, true, nil
}

func (r *reader) statusReport() *StatusReport {
	s := &StatusReport{}
	l := r.array()
	r.next(&l)
	info := r.array()
	for _, a := range [...]*Assertion{&s.Received, &s.Forwarded, &s.Delivered, &s.Deleted} {
		*a = r.next(&info).assertion()
	}
	r.end(&info)
	s.Reason = Reason(r.next(&l).uint())
	s.Source, _ = r.next(&l).eid()
	s.Created = r.next(&l).timestamp()
	s.Fragment = r.more(&l)
	if s.Fragment {
		s.Offset, s.Length = r.uint(), r.next(&l).uint()
		r.end(&l)
	}
	return s
}

// Events for Report.
const (
	WasReceived  = ReportReception
	WasForwarded = ReportForwarding
	WasDelivered = ReportDelivery
	WasDeleted   = ReportDeletion
)

// Report returns the status report that b requests for an event, or nil if it requests none. self is our node
// ID, and created the report's own timestamp. The event's time, at, is included only if b requests times.
func (b *Bundle) Report(event BundleFlags, reason Reason, self EID, created Timestamp, at DTNTime, lifetime uint64) *Bundle {
	p := &b.Primary
	if !b.reportable() || !p.Is(event) {
		return nil
	}
	assertion := Assertion{Yes: true}
	if p.Is(StatusTime) {
		assertion.At = at
	}
	s := StatusReport{Reason: reason, Source: p.Source, Created: p.Created}
	switch event {
	case WasReceived:
		s.Received = assertion
	case WasForwarded:
		s.Forwarded = assertion
	case WasDelivered:
		s.Delivered = assertion
	case WasDeleted:
		s.Deleted = assertion
	default:
		return nil
	}
	if p.Is(IsFragment) {
		s.Fragment, s.Offset, s.Length = true, p.Offset, uint64(len(b.Payload()))
	}
	out := New(Primary{
		Flags: AdminRecord, CRC: p.CRC, Destination: p.ReportTo, Source: self, Created: created, Lifetime: lifetime,
	}, s.Append(nil))
	out.SetPrecedence(b.Precedence())
	return out
}
