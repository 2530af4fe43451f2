package sipstack

import (
	"errors"

	"github.com/emiago/sipgo/sip"
)

// Complete reports whether a message has the headers that are always required (RFC 3261 §8.1.1, §8.2.6). The
// stack checks only Via and CSeq, and reading another missing header panics. So call this before anything
// else.
func Complete(m sip.Message) bool {
	return m.Via() != nil && m.From() != nil && m.To() != nil && m.CallID() != nil && m.CSeq() != nil
}

var (
	// ErrMutilated says that an answer isn't Complete.
	ErrMutilated = errors.New("the answer lacks headers that every answer has")
	errNone      = errors.New("no answer")
)

// Final checks the stack's result for a request. A transaction can end with neither an answer nor an error.
func Final(res *sip.Response, err error) error {
	switch {
	case err != nil:
		return err
	case res == nil:
		return errNone
	case !Complete(res):
		return ErrMutilated
	}
	return nil
}

// Value returns the first header with a name, or "".
func Value(m sip.Message, name string) string {
	for _, h := range m.GetHeaders(name) {
		return h.Value()
	}
	return ""
}
