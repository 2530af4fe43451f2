package warning

import (
	"fmt"
	"slices"
)

// Notes tell a person what was repaired, assumed or left out when a warning was read or written.
type Notes []string

const maxNotes = 40

// Add adds a note, unless it is there already. A large file often has the same fault thousands of times.
func (n *Notes) Add(format string, args ...any) {
	if len(*n) > maxNotes {
		return
	}
	switch note := fmt.Sprintf(format, args...); {
	case slices.Contains(*n, note):
	case len(*n) == maxNotes:
		*n = append(*n, "further notes are left out")
	default:
		*n = append(*n, note)
	}
}
