package gb28181

import (
	"bytes"
	"strings"

	"github.com/emiago/sipgo/sip"

	"github.com/guantong-net/guantong/transports/sipstack"
)

// document returns the MANSCDP document of a message.
func document(m sip.Message) []byte {
	return bodyOf(m, func(media string, text []byte) bool {
		return strings.Contains(media, "manscdp") || bytes.Contains(text, []byte("<CmdType"))
	})
}

// described returns the session description of a message.
func described(m sip.Message) string { return string(bodyOf(m, sipstack.SDP)) }

// bodyOf returns the part of a body that is of a kind, or the whole body if there is none: devices often give
// no media type, or a wrong one.
func bodyOf(m sip.Message, is sipstack.Kind) []byte {
	if part, err := sipstack.Body(m, is); err == nil && part != nil {
		return part
	}
	return m.Body()
}
