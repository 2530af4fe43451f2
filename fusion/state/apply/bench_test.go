package apply_test

import (
	"testing"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// BenchmarkApplyMessage applies messages of 256 octets to a map: the cost of the state machine without a
// disk.
func BenchmarkApplyMessage(b *testing.B) {
	s := sampleSite(b)
	m := messageTo(10002)
	m.Text = ""
	for len(m.Text) < 256 {
		m.Text += "三号大坝水位上涨"
	}
	b.ReportAllocs()
	for b.Loop() {
		s.do(command.MessagePost, m)
	}
	if _, err := state.Hash(s.mem); err != nil {
		b.Fatal(err)
	}
}
