package audit

import (
	"iter"

	"github.com/guantong-net/guantong/fusion/state"
)

// Entries reads the chain page by page.
func Entries(r state.Record) iter.Seq2[state.Audit, error] {
	return func(yield func(state.Audit, error) bool) {
		for from := uint64(1); ; {
			page, err := state.Look(r, func(v *state.View) ([]state.Audit, error) { return v.Audit(from, pageSize) })
			if err != nil {
				yield(state.Audit{}, err)
				return
			}
			for _, a := range page {
				if !yield(a, nil) {
					return
				}
				from = a.Seq + 1
			}
			if len(page) == 0 {
				return
			}
		}
	}
}

// pageSize is how many audit entries are read at a time.
const pageSize = 1000
