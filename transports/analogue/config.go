package analogue

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/transports/serial"
)

// Config configures a Gateway. Sound is raw PCM: 16 kHz, mono, signed 16-bit, little-endian. Defaults are in
// square brackets.
type Config struct {
	Name   string          `yaml:"name"`
	Unit   fusion.Number   `yaml:"unit"`   // the channel's own number; 0: none
	Net    string          `yaml:"net"`    // the same name for all radios on one frequency, at all gateways and sites [Name]
	Groups []fusion.Number `yaml:"groups"` // the most important first

	// Record is a command that prints the received sound, including silence, or "file:" and the path of a
	// file, a FIFO or a device.
	Record []string `yaml:"record"`
	Play   []string `yaml:"play"` // the same for the sound to transmit
	// Key selects how the transmitter is keyed: "rig:HOST:PORT" (rigctld), "rts:/dev/…" or "dtr:/dev/…" (a
	// line of a serial port), or "vox" (by the sound). If it is empty, the radio only receives.
	Key string `yaml:"key"`
	// Squelch selects how a received signal is detected: "level" (louder than Level), "voice" (a voice in the
	// noise of shortwave), "rig:HOST:PORT", or a line of a serial port: "dcd:/dev/…", "cts:…", "dsr:…",
	// "ri:…". A ! in front of rig or a line inverts it.
	Squelch string  `yaml:"squelch"`
	Level   float64 `yaml:"level"` // the least level of a signal, dBm0 [-40]

	ReceiveGain  float64 `yaml:"receive_gain"`  // dB
	TransmitGain float64 `yaml:"transmit_gain"` // dB

	Lead time.Duration `yaml:"lead"` // from keying until other radios receive [200 ms]
	Tail time.Duration `yaml:"tail"` // how long the carrier stays after the last syllable [100 ms]
	Hold time.Duration `yaml:"hold"` // silence after which a signal is over, for level and voice [700 ms]
	Hang time.Duration `yaml:"hang"` // how long the radio stays with a group for an answer [3 s]
	Echo time.Duration `yaml:"echo"` // how long after sending a carrier may still be our own [250 ms]
	Wait time.Duration `yaml:"-"`    // how long speech waits for a busy channel before it is dropped [1 s]
	// Guard returns the command that releases the transmitter behind the rigctld at an address if this
	// process dies (ptt.Command). It may be nil.
	Guard  func(address string) ([]string, error) `yaml:"-"`
	Duplex bool                                   `yaml:"duplex"` // receives while it transmits: a repeater or base station with two frequencies
}

func (c Config) withDefaults() Config {
	set := func(d *time.Duration, v time.Duration) {
		if *d <= 0 {
			*d = v
		}
	}
	set(&c.Lead, 200*time.Millisecond)
	set(&c.Tail, 100*time.Millisecond)
	set(&c.Hold, 700*time.Millisecond)
	c.Level = cmp.Or(c.Level, -40)
	c.Net = cmp.Or(c.Net, c.Name)
	c.Squelch = cmp.Or(c.Squelch, "level")
	return c
}

// Check returns an error for settings that can't work.
func (c Config) Check() error {
	c = c.withDefaults()
	key, errKey := parseControl(c.Key, []string{"", "vox", "rig", "rts", "dtr"})
	_, errSquelch := parseControl(c.Squelch, []string{"level", "voice", "rig", "cts", "dsr", "dcd", "ri"})
	errs := []error{errKey, errSquelch}
	// A serial line is down while its port is closed, so an inverted key would transmit without the server.
	if key.inverted {
		errs = append(errs, fmt.Errorf("key: %q: a cable that keys when its line is down leaves the radio on the air whenever the server is not running: turn it round", c.Key))
	}
	if c.Name == "" || len(c.Groups) == 0 {
		errs = append(errs, errors.New("needs a name and a group"))
	}
	if len(c.Record) == 0 {
		errs = append(errs, errors.New("record: needs a command or a file"))
	}
	transmits := errKey == nil && key.kind != ""
	if transmits && len(c.Play) == 0 {
		errs = append(errs, errors.New("play: a radio that sends needs a command or a file"))
	}
	for _, gain := range []float64{c.ReceiveGain, c.TransmitGain} {
		if gain < -40 || gain > 40 {
			errs = append(errs, fmt.Errorf("gain: %g is not -40 to 40 dB", gain))
		}
	}
	if c.Lead > 2*time.Second || c.Tail > 2*time.Second || c.Hold > 10*time.Second {
		errs = append(errs, errors.New("lead and tail are 2s at the most, hold 10s"))
	}
	if c.Level < -90 || c.Level > 0 {
		errs = append(errs, fmt.Errorf("level: %g is not -90 to 0 dBm0", c.Level))
	}
	return errors.Join(errs...)
}

// receiveOnly reports whether the radio has no transmitter.
func (c Config) receiveOnly() bool { return c.Key == "" }

// control is a parsed Key or Squelch.
type control struct {
	kind     string // vox, level, voice, rig, or a line
	address  string // the port or address
	inverted bool
}

func (t control) line() serial.Line { return serial.Line(t.kind) }

// parseControl parses "[!]kind[:address]", such as "!dcd:/dev/ttyUSB0". The kind must be one of kinds.
func parseControl(s string, kinds []string) (t control, err error) {
	rest, inverted := strings.CutPrefix(s, "!")
	t.inverted = inverted
	t.kind, t.address, _ = strings.Cut(rest, ":")
	if !slices.Contains(kinds, t.kind) {
		return t, fmt.Errorf("%q: one of %s", s, strings.Join(slices.DeleteFunc(slices.Clone(kinds), func(k string) bool { return k == "" }), ", "))
	}
	switch t.kind {
	case "", "vox", "level", "voice":
		if t.address != "" || inverted {
			return t, fmt.Errorf("%q: %s stands alone", s, t.kind)
		}
	case "rig":
		if _, _, err := net.SplitHostPort(t.address); err != nil {
			return t, fmt.Errorf("%q: rig:HOST:PORT", s)
		}
	default:
		if t.address == "" {
			return t, fmt.Errorf("%q: %s:/dev/…", s, t.kind)
		}
	}
	return t, nil
}
