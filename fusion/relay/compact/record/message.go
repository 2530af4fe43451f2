package record

import (
	"bytes"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/compact/report"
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
	c.parties(o.Origin, &plain.From, &plain.Position, &plain.To[0])
	c.Flag(&plain.Sign)
	c.words(&plain.Text, o.Origin)
	c.payloadLater(o, plain)
	return true
}

// mail is message for a text that a site passes to its field terminal.
func (c *coder) mail(o *op.Op) bool {
	x, _ := state.OpPayload[state.MailOp](o)
	plain := &state.MailOp{Message: x.Message, From: x.From, Position: x.Position, To: make([]fusion.Number, 1), Text: x.Text,
		Sign: x.Sign}
	copy(plain.To, x.To)
	payload, _ := command.Marshal(plain)
	if !c.flag(bytes.Equal(payload, o.Payload)) {
		return false
	}
	plain.Message = c.wholeID(plain.Message)
	c.parties(o.Origin, &plain.From, &plain.Position, &plain.To[0])
	c.Flag(&plain.Sign)
	c.value(&plain.Text)
	c.payloadLater(o, plain)
	return true
}

func (c *coder) parties(author fusion.Site, from, position, to *fusion.Number) {
	c.address(from, author)
	if c.flag(*position != 0) {
		c.address(position, author)
	}
	c.address(to, author)
}

// words codes a text. A field terminal's is often a report's form, which has a far shorter code of its own.
func (c *coder) words(text *string, author fusion.Site) {
	form, isForm := report.Parse(*text)
	if !author.Terminal() || !c.flag(isForm) {
		c.value(text)
		return
	}
	var code []byte
	if !c.Reading {
		code, _ = form.Append(nil, c.texts) // Encode's trial notices a failure
	}
	c.value(&code)
	c.later(func() {
		form, err := report.Read(code, c.texts)
		if c.Bad = err != nil; !c.Bad {
			*text = form.Text()
		}
	})
}

// payloadLater has a reader make an op's payload once its values are read.
func (c *coder) payloadLater(o *op.Op, payload any) {
	c.later(func() {
		var err error
		o.Payload, err = command.Marshal(payload)
		c.Bad = err != nil
	})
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

// user codes a log-in name that may be empty. An op, its news and the next op mostly name the same user.
func (c *coder) user(name *string) {
	switch {
	case !c.flag(*name != ""):
	case c.lastUser != "" && c.flag(*name == c.lastUser):
		*name = c.lastUser
	case c.flag(strings.Trim(*name, loginLetters+"0123456789") == ""):
		c.login(name)
		c.lastUser = *name
	default:
		c.value(name)
	}
}

// login codes a letter in five bits, and a digit in nine.
func (c *coder) login(name *string) {
	const digit, end = uint64(len(loginLetters)), uint64(len(loginLetters) + 1)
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
