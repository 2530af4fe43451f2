package bundle_test

import (
	"bytes"
	"encoding/binary"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/fusion/relay/bundle"
	"github.com/guantong-net/guantong/testbed/check/needs"
)

// capture returns a capture file with one UDP packet to the UDPCL port for each bundle.
func capture(bundles [][]byte) []byte {
	le, be := binary.LittleEndian, binary.BigEndian
	const (
		pcapMagic     = 0xa1b2c3d4
		linkTypeIPv4  = 228
		ipHeaderSize  = 20
		udpHeaderSize = 8
		ttl           = 64
		protocolUDP   = 17
		udpclPort     = 4556
	)
	out := le.AppendUint32(nil, pcapMagic)
	out = append(out, 2, 0, 4, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 4, 0) // version 2.4, snapshot length 256 KiB
	out = le.AppendUint32(out, linkTypeIPv4)
	for _, b := range bundles {
		n := uint32(ipHeaderSize + udpHeaderSize + len(b))
		out = append(out, 0, 0, 0, 0, 0, 0, 0, 0) // timestamp
		out = le.AppendUint32(le.AppendUint32(out, n), n)
		out = be.AppendUint16(append(out, 0x45, 0), uint16(n)) // IPv4 without options
		out = append(out, 0, 0, 0, 0, ttl, protocolUDP, 0, 0, 192, 0, 2, 1, 192, 0, 2, 2)
		out = be.AppendUint16(be.AppendUint16(out, udpclPort), udpclPort)
		out = append(be.AppendUint16(out, uint16(udpHeaderSize+len(b))), 0, 0)
		out = append(out, b...)
	}
	return out
}

// Wireshark's dissector is an independent decoder: it must find every block and accept every CRC.
func TestWiresharkReadsWhatWeWrite(t *testing.T) {
	needs.Programs(t, "tshark")
	var bundles [][]byte
	crcs := 0
	for _, s := range append(bundleShapes(t), securityShapes(t)...) {
		if s.name == "other schemes" || s.name == "fragment" {
			continue // Wireshark knows neither endpoint IDs of three elements nor fragments of 4 GiB
		}
		bundles = append(bundles, s.raw)
		crcs += strings.Count(s.want, `"crc"`)
	}
	b := sample([]byte("x"))
	b.Primary.Flags = bundle.ReportDeletion | bundle.StatusTime
	bundles = append(bundles, encode(t, b.Report(bundle.WasDeleted, bundle.ReasonHopLimit, ourNode, b.Primary.Created, 812345678901, 1000)))
	crcs += 2
	file := filepath.Join(t.TempDir(), "bundles.pcap")
	if err := os.WriteFile(file, capture(bundles), 0o600); err != nil {
		t.Fatal(err)
	}
	var errOut bytes.Buffer
	cmd := exec.CommandContext(t.Context(), "tshark", "-r", file, "-V")
	cmd.Stderr = &errOut
	raw, err := cmd.Output()
	if err != nil {
		t.Fatalf("%v: %s", err, errOut.String())
	}
	text := string(raw)
	for want, n := range map[string]int{
		"DTN Bundle Protocol Version 7": len(bundles), "[CRC Status: Good]": crcs, "[CRC Status: Bad]": 0, "Malformed": 0,
		"Canonical Block: Payload, Block Num: 1": len(bundles), "Canonical Block: Block Integrity": 1, "Canonical Block: Block Confidentiality": 1,
		"Canonical Block: Previous Node": 1, "Canonical Block: Bundle Age": 2, "Canonical Block: Hop Count": 2, "Reason Code: Hop limit exceeded (9)": 1,
	} {
		if got := strings.Count(text, want); got != n {
			t.Errorf("%q is there %d times, want %d", want, got, n)
		}
	}
	if t.Failed() {
		t.Log(text)
	}
}
