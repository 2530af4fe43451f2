package udpcl_test

import (
	"errors"
	"fmt"
	"net"
	"runtime"
	"testing"

	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/relay/bundle"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/internet/udpcl"
)

// TestAnUnreachablePeerHasNoLinkUntilItIsThereAgain reserves the peer's port with a socket at another
// address, so that no other program gets it.
func TestAnUnreachablePeerHasNoLinkUntilItIsThereAgain(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("other kernels don't tell which address an ICMP error is about")
	}
	holder, err := net.ListenPacket("udp", "127.0.0.2:0")
	if err != nil {
		t.Fatal(err)
	}
	defer holder.Close()
	at := fmt.Sprintf("127.0.0.3:%d", holder.LocalAddr().(*net.UDPAddr).Port)
	here := open(t, &udpcl.Peer{Name: "ion", Node: bundle.IPN(5001, 0), Address: at, Profile: fast()})
	l := here.link(t)
	if err := l.SendBundle(bearer.Bundle{Transfer: 1, Data: sample(t, 3000)}); err != nil && !errors.Is(err, transports.ErrClosed) {
		t.Fatal(err)
	}
	eventually(t, "the link goes on", func() bool {
		select {
		case <-l.Done():
			return true
		default:
			return false
		}
	})
	if st := here.bearer.Peers()[0]; st.Up || st.Fault != transports.FaultNoAnswer || st.Why == "" {
		t.Errorf("%+v", st)
	}
	// The peer starts to listen.
	peerSocket, err := net.ListenPacket("udp", at)
	if err != nil {
		t.Fatal(err)
	}
	defer peerSocket.Close()
	eventually(t, "it stays away", func() bool { return here.bearer.Peers()[0].Up })
	for l = here.link(t); !l.Outgoing(); l = here.link(t) { // the previous link was only for receiving
	}
	if err := l.SendBundle(bearer.Bundle{Transfer: 1, Data: sample(t, 10)}); err != nil {
		t.Error(err)
	}
}
