package relay

import (
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/relay/bundle"
)

func TestTheReportOnAFragmentHasItsLength(t *testing.T) {
	var r reporter
	for i, length := range []int{5000, 100, 30_000} {
		number := uint64(i)
		b := bundle.New(bundle.Primary{Flags: bundle.IsFragment | bundle.ReportReception, Source: bundle.IPN(7, 1), Destination: bundle.Site(1), ReportTo: bundle.IPN(7, 0), Total: 40_000, Lifetime: 1000}, make([]byte, length))
		r.noteRequest(bearer.Bundle{Transfer: number, Data: make([]byte, length)}, b)
		out, due := r.answered(bearer.Bundle{Answer: bearer.Taken, Transfer: number}, bundle.Site(1), time.Unix(1e9+int64(i), 0))
		if !due {
			t.Fatalf("no report on %d octets", length)
		}
		report, err := bundle.Decode(out.Data, bundle.Limits{})
		if err != nil {
			t.Fatal(err)
		}
		if s, _, err := bundle.ParseStatusReport(report.Payload()); err != nil || s.Length != uint64(length) {
			t.Errorf("%d octets are reported as %d, %v", length, s.Length, err)
		}
	}
}
