package server

import (
	"bytes"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/text/encoding/simplifiedchinese"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/cmd/internal/config"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input/yamlfile"
	"github.com/guantong-net/guantong/fusion/radio/fleet"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/transports/satphone"
	"github.com/guantong-net/guantong/transports/serial"
	"github.com/guantong-net/guantong/transports/telephone"
)

func encodeGB18030(t *testing.T, text string) []byte {
	t.Helper()
	b, err := simplifiedchinese.GB18030.NewEncoder().Bytes([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// A real server has a Beidou terminal and a satellite phone at its serial ports.
func TestPeopleWithHandsetsWriteAndAreWrittenTo(t *testing.T) {
	t.Parallel()
	sky, phone := peer.NewBeidouSky(peer.BeidouSkyConfig{}), peer.NewATModem(peer.ATQuirks{})
	card := peer.BeidouCard{Number: 242286, Generation: 2, Period: time.Second, Level: 3, Bits: 628}
	terminal, err := sky.Terminal(card).ServePTY(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	modem, err := phone.ServePTY(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	card.Number = 242407
	handset := sky.Terminal(card)

	r := newRealSite(t)
	n := r.Prepare("node-1", fmt.Sprintf(`beidou:
  - {name: bd, port: %s, unit: 10802}
satphones:
  - {name: sat, port: %s, unit: 10802, handsets: [{number: "17401234567", unit: 10801}]}
`, terminal, modem))
	r.Start(n)
	admin, err := n.FirstLogin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	// The Beidou card stands in the address book, and the telephone in the configuration.
	contact := state.Contact{Unit: 10801, Radios: []state.Radio{"北斗:242407"}}
	r.Until(60*time.Second, "the cluster version", func() bool { return r.Status(n).Record.Version == state.ClusterVersion })
	noError(t, admin.Call(t.Context(), http.MethodPut, "/contacts/10801", contact, nil))
	r.Until(60*time.Second, "the terminal to know the card's owner", func() bool {
		radios, err := peer.List[fleet.Radio](t.Context(), admin, "/radios?unit=10801")
		return err == nil && len(radios) == 1 && radios[0].System == "bd"
	})
	handset.Type(242286, encodeGB18030(t, "山口水位三米"))
	for from, text := range map[string]string{"17401234567": "桥断了", "13900001111": "我是\f路人"} {
		if err := phone.Text(from, text); err != nil {
			t.Fatal(err)
		}
	}
	want := map[string]fusion.Number{ // each text's sender
		"【北斗 0242407 未鉴权】山口水位三米":   10801,
		"【短信 17401234567 未鉴权】桥断了":  10801,
		"【短信 13900001111 未鉴权】我是路人": 10802,
	}
	r.Until(60*time.Second, "three texts of people outside", func() bool {
		var page struct {
			Items []state.Message `json:"items"`
		}
		err := admin.Call(t.Context(), http.MethodGet, "/messages", nil, &page)
		for _, m := range page.Items {
			if want[m.Text] == m.From && m.Precedence == fusion.Immediate {
				delete(want, m.Text)
			}
		}
		return err == nil && len(want) == 0
	})
	// A message to the person goes out by both Beidou and the satellite phone.
	m := wire.MessageRequest{To: []fusion.Number{10801}, Text: "向高处转移", Precedence: fusion.Routine}
	if err := admin.Call(t.Context(), http.MethodPost, "/messages", m, nil); err != nil {
		t.Fatal(err)
	}
	r.Until(60*time.Second, "a message to go to a person by both ways", func() bool {
		byPhone, byBeidou := false, false
		for _, x := range phone.Sent() {
			byPhone = byPhone || strings.HasSuffix(x.Text, "：向高处转移") && x.To == "17401234567"
		}
		for _, x := range sky.Log() {
			byBeidou = byBeidou || x.To == 242407 && bytes.HasSuffix(x.Payload, fmt.Appendf(nil, "%X", encodeGB18030(t, "：向高处转移")))
		}
		return byPhone && byBeidou
	})
}

func TestASatellitePhoneWithSoundIsDialledLikeATrunk(t *testing.T) {
	c := config.Config{Telephone: telephone.Settings{Trunks: []telephone.TrunkSettings{{Trunk: telephone.Trunk{Name: "pstn"}}}},
		Sections: yamlfile.Sections{"satphones": &[]satphone.Settings{
			{Device: serial.Device{Name: "texts"}}, {Device: serial.Device{Name: "sat"}, Record: []string{"arecord"}}}}}
	if got := c.OutgoingTrunks(); !slices.Equal(got, []string{"pstn", "sat"}) {
		t.Errorf("outgoingTrunks = %v, want [pstn sat]", got)
	}
}
