package gb28181

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/emiago/sipgo/sip"
)

// Two people may watch recordings of one camera. The end of one recording must not end the other, which may be
// paused.
func TestTheEndOfARecordingEndsOnlyItsCall(t *testing.T) {
	for name, c := range map[string]struct{ callID, want string }{
		"reported in its call":        {"second", "second"},
		"reported outside every call": {"another", "first second"},
	} {
		t.Run(name, func(t *testing.T) {
			s := idleServer(t)
			var over []string
			for _, id := range []string{"first", "second"} {
				d := s.newDialog(hop{"UDP", netip.MustParseAddrPort("127.0.0.1:5060")}, serverID, deviceID, "")
				d.callID, d.onReplayEnd = id, func() { over = append(over, id) }
				d.register()
			}
			text := strings.Replace(request("MESSAGE", 1), "Call-ID: MESSAGE1", "Call-ID: "+c.callID, 1)
			m, err := sip.ParseMessage([]byte(text))
			if err != nil {
				t.Fatal(err)
			}
			req := m.(*sip.Request)
			req.SetTransport("UDP")
			req.SetSource("127.0.0.1:5060")
			req.SetBody(fmt.Appendf(nil, "<Notify><CmdType>MediaStatus</CmdType><SN>1</SN><DeviceID>%s</DeviceID><NotifyType>121</NotifyType></Notify>", deviceID))
			s.handle(req, &recordingTx{})
			slices.Sort(over)
			if got := strings.Join(over, " "); got != c.want {
				t.Errorf("%q have ended, not %q", got, c.want)
			}
		})
	}
}
