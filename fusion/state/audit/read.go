package audit

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"iter"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/fusion/state"
)

// pageSize is how many audit entries are read at a time.
const pageSize = 1000

// ParseHead parses a head of the chain as "guantong audit verify" prints it.
func ParseHead(s string) (head Head, err error) {
	seq, hash, _ := strings.Cut(s, ":")
	if head.Seq, err = strconv.ParseUint(seq, 10, 64); err == nil {
		head.Hash, err = hex.DecodeString(hash)
	}
	if err != nil || head.Seq == 0 || len(head.Hash) != sha256.Size {
		return Head{}, errors.New("a head is NUMBER:HASH, as audit verify prints it")
	}
	return head, nil
}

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
