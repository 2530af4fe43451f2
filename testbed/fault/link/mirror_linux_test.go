package link

import (
	"bytes"
	"testing"
)

// sum returns the Internet checksum (RFC 1071) before it is inverted.
func sum(b []byte) uint16 {
	total := uint32(0)
	for i := 0; i+1 < len(b); i += 2 {
		total += uint32(b[i])<<8 | uint32(b[i+1])
	}
	for total > 0xffff {
		total = total&0xffff + total>>16
	}
	return uint16(total)
}

func TestMirrorKeepsTheChecksums(t *testing.T) {
	p := append([]byte{0x45, 0, 0, 40, 0, 1, 0x40, 0, 64, 6, 0xab, 0xcd, 10, 88, 0, 1, 10, 88, 0, 2}, // IPv4
		[]byte{0x9c, 0x40, 0x11, 0xcc, 0, 0, 0, 1, 0, 0, 0, 2, 0x50, 0x10, 1, 0, 0, 0, 0, 0}...) // TCP to port 4556
	before := sum(p)
	to, ok := swapAddresses(p)
	if !ok || to != 4556 || sum(p) != before || !bytes.Equal(p[12:20], []byte{10, 88, 0, 2, 10, 88, 0, 1}) {
		t.Errorf("%d %v % x", to, ok, p)
	}
	// Anything but a complete TCP packet over IPv4 is refused.
	for name, bad := range map[string][]byte{
		"nothing":                               nil,
		"half":                                  p[:30],
		"UDP":                                   append(append(bytes.Clone(p[:9]), 17), p[10:]...),
		"IPv6":                                  append([]byte{0x60}, p[1:]...),
		"a head that is longer than the packet": append([]byte{0x4f}, p[1:]...),
	} {
		if _, ok := swapAddresses(bad); ok {
			t.Errorf("%s is taken for TCP", name)
		}
	}
}
