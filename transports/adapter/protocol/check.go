package protocol

import (
	"errors"
	"fmt"
	"time"

	"github.com/guantong-net/guantong/fusion/input"
)

// The limits of a line, in octets.
const (
	MaxLine   = 64 << 10
	MaxWord   = 64
	MaxText   = 3000
	MinPacket = 32
	MaxPacket = 4096
	MaxSpeech = 16000 // half a second at 16 kHz
)

const maxWait = time.Hour // for period_ms and delay_ms

// mayWrite reports whether a type belongs to one of the roles.
func mayWrite(role Role, lineType string) bool {
	switch lineType {
	case Packet:
		return role.Has(Packets)
	case Text, Place, Receipt, Code:
		return role.Has(Handsets)
	case Talk, Speech, End, Dial, Answer, Hang:
		return role.Has(Radio)
	case SOS, Register, Leave:
		return role.Has(Handsets) || role.Has(Radio)
	}
	return false
}

// check returns an error for a message that can't be used.
func check(role Role, m Message) error {
	need := func(has bool, what string) error {
		if has {
			return nil
		}
		return fmt.Errorf("%s needs %s", m.Type, what)
	}
	switch m.Type {
	case "":
		return errors.New("a line needs a type")
	case Hello:
		return checkHello(role, m)
	case OK, Error:
		return need(m.ID != "", "the id of the line that it answers")
	case Status:
		return need(m.Up != nil, "up")
	}
	if !mayWrite(role, m.Type) {
		return fmt.Errorf("the role %s has no type %q", role, input.Excerpt(m.Type))
	}
	switch m.Type {
	case Packet:
		return need(m.From != "" && len(m.Data) > 0 && len(m.Data) <= MaxPacket, "from, and data of 1 to 4096 octets")
	case Text:
		return need(m.Text != "", "text")
	case Place:
		return need(m.From != "" && m.Lat != nil, "from, and lat and lon in degrees")
	case Receipt:
		return need(m.Of != "" && m.Arrived != nil, "of and arrived")
	case Code:
		return need(m.Code != "", "code")
	case Register, Leave:
		return need(m.From != "", "from")
	case Dial:
		return need(m.Call != "" && m.From != "", "call and from")
	case Answer, Hang:
		return need(m.Call != "", "call")
	case Speech:
		return need(wholeSamples(m.Data), "data of 1 to 8000 whole samples")
	}
	return nil
}

func checkHello(role Role, m Message) error {
	isWait := func(ms float64) bool { return ms >= 0 && ms <= float64(maxWait.Milliseconds()) }
	switch {
	case m.Version != Version:
		return fmt.Errorf("hello has version %d, and this server speaks version %d", m.Version, Version)
	case !m.Role.equals(role):
		return fmt.Errorf("hello has the role %q, and it was started for %q", input.Excerpt(string(m.Role)), role)
	case !isWait(m.PeriodMS) || !isWait(m.DelayMS):
		return errors.New("period_ms and delay_ms are 0 to 3600000")
	case role.Has(Packets) && (m.MaxPacket < MinPacket || m.MaxPacket > MaxPacket):
		return fmt.Errorf("hello needs max_packet, %d to %d", MinPacket, MaxPacket)
	case role.Has(Packets) && (m.BitRate < 1 || m.BitRate > 1e6):
		return errors.New("hello needs bit_rate, 1 to 1000000")
	case role.Has(Handsets) && m.Characters != 0 && (m.Characters < 30 || m.Characters > 1000):
		return errors.New("characters is 30 to 1000")
	case role.Has(Radio) && m.SampleRate != 8000 && m.SampleRate != 16000:
		return errors.New("hello needs sample_rate, 8000 or 16000")
	case m.Offers(Call) && !role.Has(Radio):
		return errors.New("can has call, which needs the role radio")
	case m.Offers(Locate) && !role.Has(Handsets):
		return errors.New("can has locate, which needs the role handsets")
	}
	return nil
}
