package record

import (
	"bytes"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

const localBits = 14 // hold the four local digits of a number

// message codes the payload of a text for one recipient. It returns false for any other, which then goes as a value.
func (c *coder) message(o *op.Op) bool {
	x, _ := state.OpPayload[state.MessageOp](o) // an unreadable payload differs from the plain one
	plain := &state.MessageOp{From: x.From, Position: x.Position, To: make([]fusion.Number, 1), Text: x.Text, Sign: x.Sign}
	copy(plain.To, x.To)
	payload, _ := command.Marshal(plain)
	if !c.flag(bytes.Equal(payload, o.Payload)) {
		return false
	}
	c.address(&plain.From, o.Origin)
	if c.flag(plain.Position != 0) {
		c.address(&plain.Position, o.Origin)
	}
	c.address(&plain.To[0], o.Origin)
	c.Flag(&plain.Sign)
	c.value(&plain.Text)
	c.later(func() {
		var err error
		o.Payload, err = command.Marshal(plain)
		c.Bad = err != nil
	})
	return true
}

// address codes a unit's, group's or position's number. It mostly belongs to the author's site or the receiver's.
func (c *coder) address(n *fusion.Number, author fusion.Site) {
	site := n.Site()
	if c.flag(site == author.Home()) {
		site = author.Home()
	} else {
		c.siteOr(&site, c.To.Home())
	}
	*n = fusion.Number(site)*fusion.LocalNumbers + fusion.Number(c.bits(uint64(*n%fusion.LocalNumbers), localBits))
}

// loginLetters are those of nearly all log-in names. The text coder is trained on Chinese, and would need more for them.
const loginLetters = "abcdefghijklmnopqrstuvwxyz._-"

// login codes a user's name: a letter in five bits, and a digit in nine.
func (c *coder) login(name *string) {
	const digit, end = uint64(len(loginLetters)), uint64(len(loginLetters) + 1)
	if !c.flag(strings.Trim(*name, loginLetters+"0123456789") == "") {
		c.value(name)
		return
	}
	var read []byte
	for rest := *name; !c.Bad && len(read) <= op.MaxText; rest = rest[min(1, len(rest)):] {
		code, value := end, uint64(0)
		if rest != "" {
			code, value = min(uint64(strings.IndexByte(loginLetters, rest[0])), digit), uint64(rest[0]-'0')
		}
		switch code = c.bits(code, 5); {
		case code < digit:
			read = append(read, loginLetters[code])
		case code == digit:
			read = append(read, '0'+byte(c.bits(value, 4)))
		default:
			*name = string(read)
			return
		}
	}
	c.Bad = true
}
