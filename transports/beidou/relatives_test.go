package beidou_test

import (
	"fmt"
	"testing"

	"github.com/guantong-net/guantong/fusion/input/yamlfile"
	"github.com/guantong-net/guantong/transports/beidou"
	"github.com/guantong-net/guantong/transports/kind"
)

func TestATerminalThatTellsItsCardLearnsItsRelatives(t *testing.T) {
	node := kind.Node{Site: 7, OtherSites: true, Relatives: []kind.Relative{
		{Site: 1, Announced: []string{"vsat://10.0.0.1:7401", "beidou://101", "beidou://102"}},
		{Site: 8, Announced: []string{"beidou://108"}},
		{Site: 9, Announced: []string{"beidou://101", "beidou://107", "beidou://x"}}, // none of them is its own
	}}
	for settings, want := range map[string]string{
		`bits: 0`:   "[] []",
		`card: 107`: "[beidou://0000107] [{1 0000101} {8 0000108}]",
		`card: 107, peers: [{site: 8, card: 208}]`: "[beidou://0000107] [{8 0000208} {1 0000101}]",
	} {
		section := beidou.Kind().Settings.New()
		if err := yamlfile.Decode([]byte(`[{name: b, port: /dev/ttyS0, `+settings+`}]`), section); err != nil {
			t.Fatal(err)
		}
		devices, err := beidou.Kind().Settings.Devices(section, node)
		if got := fmt.Sprint(devices[0].Announce, devices[0].Neighbours); err != nil || got != want {
			t.Errorf("%s: %s, %v", settings, got, err)
		}
	}
}
