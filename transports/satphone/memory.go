package satphone

import (
	"context"
	"errors"
	"strconv"
)

// memories are the places where modems store received messages: on the card, and in the modem itself.
var memories = []string{"SM", "ME"}

// slot says where the modem has stored a message.
type slot struct {
	memory string // empty if the modem has only one
	index  int
}

// parseSlot reads the slot in +CMTI and +CDSI, such as "ME",0. Some modems report the index -1 if
// they have stored nothing.
func parseSlot(text string) (slot, bool) {
	f := fields(text)
	if len(f) != 2 {
		return slot{}, false
	}
	n, err := strconv.Atoi(f[1])
	return slot{f[0], n}, err == nil && n >= 0
}

// wrongMemorySelected reports whether the modem has refused to select the message's memory. In the selected
// memory, the same index means another message.
func (s *session) wrongMemorySelected(at slot) bool {
	return s.memory != "" && at.memory != "" && s.memory != at.memory
}

// selectMemory selects a memory for the message commands. If the modem refuses, the current one stays
// selected.
func (s *session) selectMemory(ctx context.Context, memory string) error {
	if memory == "" || memory == s.memory {
		return nil
	}
	_, err := s.do(ctx, `AT+CPMS="`+memory+`"`, "", localTimeout)
	if err == nil {
		s.memory = memory
		return nil
	}
	if _, ok := errors.AsType[refusal](err); ok {
		return nil
	}
	return err
}
