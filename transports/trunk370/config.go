package trunk370

import (
	"fmt"
	"log/slog"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/radio"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/transports/trunk370/dmr"
)

// UnitCall marks a route's Address as a radio's number instead of a group. The route's group hears what
// radios say to that number, and its speech goes to the radio that called last.
const UnitCall = 1 << 31

// Config configures a gateway.
type Config struct {
	Name   string
	Colour byte // the colour code of the radio system, 0 to 15
	// Radio is our own number in the radio system. It stands for talkers without a number, and texts can be
	// sent to it.
	Radio uint32
	Slots []Slot
	// OwnKind says that the node has no external vocoder, so speech passes only between DMR systems.
	OwnKind bool
	Dialect dmr.Dialect // how texts to the radios are written
	// Modem says that our bursts go on the air unchanged, so we send a text's preambles ourselves. Otherwise
	// the software of the repeater or master adds them.
	Modem bool
}

// Slot is one of the two time slots of a DMR channel. It takes part in talk groups as one leg.
type Slot struct {
	Number byte          // 1 or 2
	Unit   fusion.Number // the leg's own number; 0: none
	Routes []radio.Route // Address is a group of the radio system, or UnitCall with a radio's number
	Hang   time.Duration // how long it stays with a group after somebody spoke; 0: 3 s
	// NoPreemption makes an emergency call wait for the floor like any other. It still raises an alarm.
	NoPreemption bool
}

// Deps are what a gateway needs.
type Deps struct {
	Radio radio.Deps
	// Text gets a text message from a radio. It must not block. Its call of kept acknowledges the text to the radio.
	// If nil, texts are only counted.
	Text func(t Text, kept func())
	// Talkers holds what radios say about themselves. If nil, the gateway knows only its own radios.
	Talkers *Talkers
	// Alarm gets a radio's emergency, and a text for help that Text doesn't get. It must not block. If nil, alarms are
	// only counted.
	Alarm func(Alarm)
	// AlarmAgain gets the repetitions of an emergency. It must not block, and may be nil.
	AlarmAgain func(Alarm)
	// Located gets the position of a radio or a repeater. It must not block, and may be nil.
	Located func(Fix)
	Log     *slog.Logger
}

// Text is a text message between a radio and a group or unit here.
type Text struct {
	Gateway string
	Slot    byte          // where it was received
	Group   fusion.Number // the group that it was sent to; 0: our own number
	Radio   uint32        // the sender's number, which nobody has verified
	Body    string
}

// Check returns an error for a Config that can't work.
func (c Config) Check() error {
	if c.Name == "" || c.Colour > 15 || c.Radio == 0 || c.Radio > maxNumber {
		return fmt.Errorf("DMR gateway %q: it needs a name, a colour code of 0 to 15, and a radio number of 24 bits", c.Name)
	}
	if len(c.Slots) == 0 {
		return fmt.Errorf("DMR gateway %q: it needs a slot", c.Name)
	}
	var seen [3]bool
	for _, s := range c.Slots {
		if (s.Number != 1 && s.Number != 2) || seen[s.Number] {
			return fmt.Errorf("DMR gateway %q: slot %d: there are 1 and 2", c.Name, s.Number)
		}
		seen[s.Number] = true
		if err := c.channel(s).Check(); err != nil {
			return fmt.Errorf("DMR gateway %q, slot %d: %w", c.Name, s.Number, err)
		}
		for _, r := range s.Routes {
			if n := r.Address &^ UnitCall; n == 0 || n > maxNumber {
				return fmt.Errorf("DMR gateway %q, slot %d: group %s needs a number of the radios'", c.Name, s.Number, r.Group)
			}
		}
	}
	return nil
}

const maxNumber = 1<<24 - 1

// channel makes the radio channel of a slot. It is a duplex channel: a repeater hears us while a radio talks,
// and the floor decides who is heard.
func (c Config) channel(s Slot) radio.Config {
	name := c.Name
	if len(c.Slots) > 1 {
		name = fmt.Sprintf("%s/%d", c.Name, s.Number)
	}
	// Duplex is safe: digital systems don't send our own speech back, and a number says who speaks.
	return radio.Config{
		Name: name, Gateway: c.Name, Unit: s.Unit, Routes: s.Routes, Format: codec.AMBE2, OwnKind: c.OwnKind,
		Frame: burstTime, Hang: s.Hang, Duplex: true, MayEmergency: !s.NoPreemption,
		// Speech may have to wait for the end of the last call, which a repeater delays by hostDelay bursts.
		Wait: time.Second + hostDelay*burstTime,
	}
}

// burstTime is the time between two bursts of a slot.
const burstTime = 60 * time.Millisecond
