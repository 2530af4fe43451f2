package sipstack

import (
	"net/netip"
	"strings"
	"testing"
)

func TestMediaIsBoundToTheOneAddressThatSIPListensOn(t *testing.T) {
	for listen, want := range map[string]string{
		"10.0.0.5:5060,10.0.0.5:5060,": "10.0.0.5:30000",
		",,[2001:db8::5]:5061":         "[2001:db8::5]:30000",
		"10.0.0.5:5060,10.0.0.6:5060":  ":30000",
		"10.0.0.5:5060,[::]:5061":      ":30000",
		":5060":                        ":30000",
		"":                             ":30000",
	} {
		host := BoundHost(netip.Addr{}, strings.Split(listen, ",")...)
		if got := MediaAddress(host, 30000).String(); got != want {
			t.Errorf("%q: media is at %s, want %s", listen, got, want)
		}
	}
}

func TestMediaIsNotBoundToLoopbackBehindALocalProxy(t *testing.T) {
	announced := netip.MustParseAddr("192.0.2.1")
	if host := BoundHost(announced, "127.0.0.1:5060"); host.IsValid() {
		t.Errorf("media is bound to %s", host)
	}
	if host := BoundHost(announced, "10.0.0.5:5060"); host.String() != "10.0.0.5" {
		t.Errorf("behind a NAT, media is bound to %s", host)
	}
}
