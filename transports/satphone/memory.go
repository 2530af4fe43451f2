package satphone

import (
	"context"
	"errors"
	"strconv"
)

// memories are the places where modems store received messages: on the card, and in the modem itself.
var memories = []string{"SM", "ME"}

// location is the location of a stored message.
type location struct {
	memory string // empty if the modem has only one
	index  int
}

// parseLocation reads the location in +CMTI and +CDSI, such as "ME",0. Some modems report the index -1 if
// they have stored nothing.
func parseLocation(text string) (location, bool) {
	f := fields(text)
	if len(f) != 2 {
		return location{}, false
	}
	n, err := strconv.Atoi(f[1])
	return location{f[0], n}, err == nil && n >= 0
}

// elsewhere reports whether another memory than the message's is selected, because the modem refused to
// change. The same index is another message there.
func (s *session) elsewhere(at location) bool {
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
