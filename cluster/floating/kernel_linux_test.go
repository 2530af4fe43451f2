package floating_test

import (
	"bytes"
	"net"
	"os/exec"
	"runtime"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/guantong-net/guantong/cluster/floating"
	"github.com/guantong-net/guantong/testbed/check/needs"
)

// enterNetNamespace moves the test's thread into its own network namespace with the veth pair v0 and v1.
func enterNetNamespace(t *testing.T) {
	t.Helper()
	needs.Root(t)
	needs.Programs(t, "ip")
	runtime.LockOSThread() // not unlocked: the thread ends with the test
	if err := unix.Unshare(unix.CLONE_NEWNET); err != nil {
		t.Fatal(err)
	}
	for _, words := range [][]string{{"link", "add", "v0", "type", "veth", "peer", "name", "v1"}, {"link", "set", "v0", "up"}, {"link", "set", "v1", "up"}} {
		if out, err := exec.CommandContext(t.Context(), "ip", words...).CombinedOutput(); err != nil {
			t.Fatalf("ip %v: %v: %s", words, err, out)
		}
	}
}

// captureFrames listens for frames of a type on v1.
func captureFrames(t *testing.T, etherType uint16) func() []byte {
	t.Helper()
	dev, err := net.InterfaceByName("v1")
	if err != nil {
		t.Fatal(err)
	}
	s, err := unix.Socket(unix.AF_PACKET, unix.SOCK_RAW, int(etherType<<8|etherType>>8))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = unix.Close(s) })
	if err := unix.Bind(s, &unix.SockaddrLinklayer{Ifindex: dev.Index, Protocol: etherType<<8 | etherType>>8}); err != nil {
		t.Fatal(err)
	}
	if err := unix.SetsockoptTimeval(s, unix.SOL_SOCKET, unix.SO_RCVTIMEO, &unix.Timeval{Sec: 5}); err != nil {
		t.Fatal(err)
	}
	return func() []byte {
		var buf [1500]byte
		n, _, err := unix.Recvfrom(s, buf[:], 0)
		if err != nil {
			t.Fatal(err)
		}
		return buf[:n]
	}
}

func hasAddress(t *testing.T, address string) bool {
	t.Helper()
	dev, err := net.InterfaceByName("v0")
	if err != nil {
		t.Fatal(err)
	}
	list, err := dev.Addrs()
	if err != nil {
		t.Fatal(err)
	}
	for _, a := range list {
		if a.String() == address {
			return true
		}
	}
	return false
}

func TestKernelAddsAndAnnouncesTheAddress(t *testing.T) {
	enterNetNamespace(t)
	var k floating.System
	for _, c := range []struct {
		address   string
		etherType uint16
		offset    int // of the address in the frame
	}{{"10.9.0.9/24", unix.ETH_P_ARP, 28}, {"2001:db8::9/64", unix.ETH_P_IPV6, 62}} {
		a, err := floating.Parse(c.address + " v0")
		if err != nil {
			t.Fatal(err)
		}
		nextFrame := captureFrames(t, c.etherType)
		for range 2 { // add it, then renew it
			if err := k.Add(a, 60*time.Second); err != nil {
				t.Fatalf("%s: %v", c.address, err)
			}
		}
		if !hasAddress(t, c.address) {
			t.Errorf("%s is not there", c.address)
		}
		if err := k.Announce(a); err != nil {
			t.Error(err)
		}
		ip := a.Prefix.Addr().AsSlice()
		for frame := nextFrame(); len(frame) < c.offset+len(ip) || !bytes.Equal(frame[c.offset:c.offset+len(ip)], ip); {
			frame = nextFrame() // skip what the kernel itself sends on a new device
		}
		for range 2 { // the second time there is nothing to remove
			if err := k.Remove(a); err != nil {
				t.Error(err)
			}
		}
		if hasAddress(t, c.address) {
			t.Errorf("%s stays", c.address)
		}
	}
	// The kernel removes an address whose lifetime is over.
	a, _ := floating.Parse("10.9.0.10/24 v0")
	if err := k.Add(a, time.Second); err != nil {
		t.Error(err)
	}
	for limit := time.Now().Add(20 * time.Second); hasAddress(t, "10.9.0.10/24"); <-time.After(50 * time.Millisecond) {
		if time.Now().After(limit) {
			t.Fatal("an address that nobody renews stays")
		}
	}
	gone, _ := floating.Parse("10.9.0.10/24 nodevice")
	if k.Add(gone, time.Second) == nil || k.Remove(gone) != nil {
		t.Error("for a missing device, Add must fail and Remove must succeed")
	}
}
