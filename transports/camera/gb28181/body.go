package gb28181

import (
	"bytes"
	"strings"

	"github.com/emiago/sipgo/sip"

	"github.com/guantong-net/guantong/transports/sipstack"
)

// document returns a message's body in MANSCDP, the XML control protocol of GB/T 28181.
func document(m sip.Message) []byte {
	return bodyOf(m, func(media string, text []byte) bool {
		return strings.Contains(media, "manscdp") || bytes.Contains(text, []byte("<CmdType"))
	})
}

// sdpOf returns the session description of a message.
func sdpOf(m sip.Message) string { return string(bodyOf(m, sipstack.SDP)) }

// bodyOf returns the body part of the given kind, or the whole body if there is none: devices often give no
// media type, or a wrong one.
func bodyOf(m sip.Message, kind sipstack.Kind) []byte {
	if part, err := sipstack.Body(m, kind); err == nil && part != nil {
		return part
	}
	return m.Body()
}
