package radio

import (
	"errors"
	"fmt"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/voice/codec"
)

// Route connects a talk group to a radio net.
type Route struct {
	Group fusion.Number
	// Net names the stations that hear one another: a frequency, or a group of a trunked system ("pdt/9001").
	// Channels to the same stations must use the same name at every gateway, node and site, and other
	// channels a different one: speech is never sent back to the net it came from.
	Net string
	// Address is the foreign system's own address of the net, such as a DMR talk group, if one channel
	// reaches several nets. Several groups may share an address.
	Address uint32
	// Priority decides which group gets the channel. A higher one goes first and interrupts a lower one.
	Priority uint8
}

// Config configures a Channel. A zero duration takes the default in brackets, or means none if there are no
// brackets.
type Config struct {
	Name string // shown as a participant of the groups
	// Gateway is the name by which the channel takes part in exercises; empty: Name.
	Gateway string
	Unit    fusion.Number // the channel's own number; 0: none
	Routes  []Route       // at least one
	// Format is the codec of Air.Send: L16, or a vocoder (codec.ID.Opaque), whose speech passes untouched
	// between legs of its kind.
	Format codec.ID
	// OwnKind says that there is no external vocoder for Format, so only the same kind of speech can pass.
	OwnKind bool
	Frame   time.Duration // how much speech each Air.Send takes [20 ms]
	Lead    time.Duration // how long after Key speech gets through
	Tail    time.Duration // how long the carrier stays on after the last syllable
	// Hang is how long a channel of several groups stays with one after it spoke, so that an answer gets to
	// the same group [3 s].
	Hang time.Duration
	// Duplex says that the radios hear us while one of them talks, as with a repeater. Otherwise we wait
	// until their carrier is gone, except in an emergency.
	Duplex bool
	// Echo is how long after our transmission a carrier may still be our own, from a repeater's tail or a
	// slow squelch [250 ms]. Speech in that time is kept, so a quick answer loses nothing.
	Echo time.Duration
	// Wait is how long speech waits for a busy channel [1 s]. Older speech is left out, and the rest is heard
	// late.
	Wait         time.Duration
	HearsOnly    bool // the gateway has no transmitter
	MayEmergency bool // an emergency call from the radio side takes the floor from others
}

func (c Config) withDefaults() Config {
	set := func(d *time.Duration, v time.Duration) {
		if *d <= 0 {
			*d = v
		}
	}
	set(&c.Frame, 20*time.Millisecond)
	set(&c.Hang, 3*time.Second)
	set(&c.Echo, 250*time.Millisecond)
	set(&c.Wait, time.Second)
	return c
}

// Check returns an error for a Config that can't work.
func (c Config) Check() error {
	if len(c.Routes) == 0 {
		return errors.New("a channel needs a group")
	}
	groups := make(map[fusion.Number]bool, len(c.Routes))
	for _, r := range c.Routes {
		if !r.Group.Valid() || groups[r.Group] {
			return fmt.Errorf("group %s: no group, or named twice", r.Group)
		}
		if r.Net == "" || len(r.Net) > 64 {
			return fmt.Errorf("group %s: its radio net needs a name of 64 bytes at the most", r.Group)
		}
		groups[r.Group] = true
	}
	// The format is L16 or has fixed frames, of which Frame is a whole number.
	f, isVocoder := c.Format.Frames()
	splitsFrame := isVocoder && c.Frame%f.Time != 0
	unsupported := !isVocoder && c.Format != codec.L16
	if splitsFrame || unsupported || c.Frame > 120*time.Millisecond {
		return fmt.Errorf("%s in pieces of %v is not to be had", c.Format, c.Frame)
	}
	if c.Format == codec.L16 && c.Frame != 0 && c.Frame != 20*time.Millisecond {
		return fmt.Errorf("L16 comes in pieces of 20 ms, not %v", c.Frame)
	}
	return nil
}

// Call is what the foreign system tells about a talker on the radio side.
type Call struct {
	Address   uint32 // the net, if the channel reaches several; 0: unknown
	Unit      uint32 // the radio's own number, which nobody has verified
	Name      string // its alias, which nobody has verified
	Emergency bool
	Stranger  bool // the radio is stunned, and so may be in a stranger's hands
}

// Who returns the name and number that the caller claims, for display. It is empty if the caller gives none.
func (c Call) Who() string {
	switch {
	case c.Unit == 0:
		return c.Name
	case c.Name == "":
		return fmt.Sprint(c.Unit)
	}
	return fmt.Sprintf("%s %d", c.Name, c.Unit)
}

// Transmission describes a talker whose speech goes to the radio side.
type Transmission struct {
	Burst      fusion.ID
	Route      Route
	Talker     fusion.Number // 0: unknown
	Name       string        // as shown here
	Precedence fusion.Precedence
	Emergency  bool
}

// ErrNobody reports that nobody on the radio side can be called.
var ErrNobody = errors.New("radio: there is nobody to be called")

// Later is the error of Key while the end of the last call is still being sent. The channel keys again at
// that time, or at once for an emergency.
type Later struct{ At time.Time }

func (l Later) Error() string {
	return "radio: the last call isn't out before " + l.At.Format("15:04:05.000")
}

// Air is the transmitter of a channel; its gateway implements it. Key, Send and Unkey are called one at a
// time, and together may block for a second at most.
type Air interface {
	// Key puts the transmitter on the air for a talker, and returns once it is. ErrNobody and Later are
	// expected errors and aren't logged. If the transmitter is on the air already, another talker follows and
	// the carrier stays on.
	Key(Transmission) error
	// Send transmits the next Config.Frame of speech. It is called at that pace from Key until Unkey, with
	// silence if nobody speaks. The payload is valid only during the call.
	Send(payload []byte)
	// Unkey takes the transmitter off the air after everything sent before has gone out.
	Unkey()
}

// Refuser is an optional interface of an Air whose system can tell a talker that nobody hears them.
type Refuser interface {
	// Refuse says that the talker on the radio side isn't heard, or no longer; why is the floor's cause. It
	// must not block, and may run at the same time as any other method.
	Refuse(why string)
}
