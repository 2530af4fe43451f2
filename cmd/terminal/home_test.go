package terminal

import (
	"slices"
	"testing"

	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/internet"
)

func TestTheHomeSitesNewAddressesSurviveARestart(t *testing.T) {
	dir, told := t.TempDir(), []string{"127.0.0.1:1", "127.0.0.1:2"}
	open := func(address string) *homeSite {
		return openHomeSite(dir, transports.Peer{Site: 1, Addresses: []string{address}})
	}
	if err := open(told[0]).Greeted(1, told[0], internet.Greeting{Addresses: told}); err != nil {
		t.Fatal(err)
	}
	if got := open(told[0]).peers()[0].Addresses; !slices.Equal(got, told) {
		t.Errorf("after a restart: %v", got)
	}
	if got := open("127.0.0.1:3").peers()[0].Addresses; !slices.Equal(got, []string{"127.0.0.1:3"}) {
		t.Errorf("after home was configured: %v", got)
	}
}
