package help

import (
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/reply"
	"github.com/guantong-net/guantong/fusion/state"
)

// IsSOS reports whether a text is an explicit call for help. It raises an alert even if it can be delivered, so a
// gateway lets it pass its queues and limits.
func IsSOS(text string) bool { return reply.Read(text).SOS }

// MayBe reports whether a text may be a call for help. It must become an alert if it can't be delivered.
func MayBe(text string) bool { return reply.DistressWords(text) }

// LoggedOut is the Note of a call from a device that has lost its log-in.
const LoggedOut = "该设备已不能登录，收不到回复，请电话联系" // "it can't log in, and gets no answer; please telephone"

// maxTextOctets leaves room in an alert for several calls.
const maxTextOctets = 1500

// Call is something that has come by any way in, and may be a call for help.
type Call struct {
	ID     fusion.ID     // the same in each repetition; zero: there is none
	Device string        // the calls of one device are gathered into one alert
	Unit   fusion.Number // whose device it seems to be; 0: unknown
	// Claims names the way and a sender whom nobody has verified, such as "北斗 242407". It is empty for a verified one.
	Claims   string
	Key      bool // an emergency key was pressed, or an emergency number dialled
	Text     string
	Note     string   // tells the dispatcher why the call comes this way
	Lat, Lon *float64 // WGS 84 degrees
	// Belongs says that the text goes with a call for help, as an address does. It needs no words of distress.
	Belongs bool
}

// MayBeForHelp is the rule.
func (c Call) MayBeForHelp() bool { return c.Key || c.Belongs || MayBe(c.Text) }

// Alert returns the call's alert. It has no group, since the text may be private and its sender may be a stranger.
func (c Call) Alert() state.Alert {
	var text strings.Builder
	if c.Claims != "" {
		text.WriteString("【" + c.Claims + " 未鉴权】") // "not verified"
	}
	if c.Key {
		text.WriteString("紧急求救 ") // "SOS"
	}
	text.WriteString(fusion.Shorten(c.Text, maxTextOctets))
	if c.Note != "" {
		text.WriteString("（" + c.Note + "）")
	}
	return state.Alert{ID: c.ID, Unit: c.Unit, Device: c.Device, Text: text.String(), Lat: c.Lat, Lon: c.Lon}
}
