package api

import (
	"slices"
	"testing"

	"github.com/guantong-net/guantong/clients/wire"
)

func TestAPhoneIsSentToAnAddressThatItCanReach(t *testing.T) {
	nodes := []wire.NodeInfo{{URL: "https://10.0.0.2:8443"}}
	for _, x := range []struct {
		requestHost string
		pages, want []string
		local       bool
	}{
		{"localhost:8443", []string{"https://10.0.0.2:8443", "https://10.0.0.7:8443", "https://localhost:8443", "https://server-1:8443", "https://guantong.example:8443"},
			[]string{"https://guantong.example:8443", "https://10.0.0.2:8443", "https://10.0.0.7:8443", "https://server-1:8443"}, false},
		{"10.0.0.7:8443", []string{"https://10.0.0.2:8443", "https://10.0.0.7:8443"}, []string{"https://10.0.0.7:8443", "https://10.0.0.2:8443"}, false},
		{"localhost:8443", []string{"https://127.0.0.1:8443", "https://[::1]:8443", "https://localhost:8443"},
			[]string{"https://localhost:8443", "https://127.0.0.1:8443", "https://[::1]:8443"}, true},
		{"localhost:8443", []string{"https://server-1:8443", "https://localhost:8443"}, []string{"https://server-1:8443"}, true},
		{"localhost:8443", nil, nil, true},
	} {
		got, local := phonePages(x.requestHost, nodes, x.pages)
		if !slices.Equal(got, x.want) || local != x.local {
			t.Errorf("from %s: %v, %t", x.requestHost, got, local)
		}
	}
}
