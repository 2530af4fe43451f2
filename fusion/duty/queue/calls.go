package queue

import (
	"cmp"
	"hash/crc32"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/matter"
)

// OwnCalls tells the sites above of the open calls for help of this site's own people. It is nil if there are none.
func OwnCalls(r kv.Source, self fusion.Site) *state.OpenCalls {
	var calls state.OpenCalls
	for _, m := range matter.Major(r, "", kv.NoLimit) {
		lead, untaken := m.Lead(), m.State == matter.Waiting
		if !m.Kind.RisksLife() || m.EndedBy != "" || m.Exercise != "" || cmp.Or(lead.Unit.Site(), self) != self {
			continue
		}
		calls.Count, calls.Since = calls.Count+1, state.Earliest(calls.Since, max(lead.Since, 0))
		if untaken {
			calls.Untaken++
		}
		if len(calls.First) < state.MaxOpenCalls {
			keys := CallKeys(r, m)
			calls.First = append(calls.First, state.OpenCall{Keys: keys[:min(len(keys), state.MaxCallKeys)], Untaken: untaken})
		}
	}
	if calls.Count == 0 {
		return nil
	}
	return &calls
}

// CallKeys returns what a matter shares with the same one at another site: its person, its reports' threads, and its
// alerts, the latest first. Each key comes from the end of an ID, since only that much of a carrier's ID names its
// person. It is short, because it crosses thin links.
func CallKeys(r kv.Source, m matter.Matter) (keys []uint32) {
	add := func(id fusion.ID) {
		if key := crc32.ChecksumIEEE(id[len(id)-8:]); !id.IsZero() && !slices.Contains(keys, key) {
			keys = append(keys, key)
		}
	}
	chain, _ := kv.Get[state.ReportChain](r, state.ChainKey(m.Incident))
	add(cmp.Or(chain.Thread, chain.Draft, m.About)) // the first draft's ID becomes the thread's
	for _, p := range slices.Backward(m.Parts) {
		switch p.Object {
		case matter.AlertObject:
			add(p.ID)
		case matter.ReportObject:
			if report, _ := kv.Get[state.Report](r, state.ReportKey(p.ID)); report.Site != 0 {
				add(report.Thread)
				for _, source := range report.Sources {
					add(source.Thread)
				}
			}
		}
	}
	return keys
}
