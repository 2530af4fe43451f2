package queue

import (
	"bytes"
	"compress/flate"
	"io"
)

// The tree's rolls and lists of members shrink to half. So a long bundle goes deflated (RFC 1951), behind an octet with
// which no bundle begins.

const (
	// deflateTransfer, in a stopFrame after the Hello, says that the sender reads deflated bundles.
	deflateTransfer = letterFramesTransfer + 1

	deflatedMark = 0x01
	minDeflated  = 2 << 10 // octets of a bundle
	// maxInflation keeps a neighbour's few octets from costing us much work.
	maxInflation = 16
)

// deflate returns the bundle itself if deflating doesn't shorten it.
func deflate(bundle []byte) []byte {
	if len(bundle) < minDeflated {
		return bundle
	}
	out := bytes.NewBuffer([]byte{deflatedMark})
	w, _ := flate.NewWriter(out, flate.BestSpeed) // the level is valid, and a Buffer takes all writes
	_, _ = w.Write(bundle)
	if _ = w.Close(); out.Len() >= len(bundle) || out.Len()*maxInflation < len(bundle) {
		return bundle
	}
	return out.Bytes()
}

// inflate returns the bundle of a transfer, and false if that is broken or too long.
func inflate(data []byte) ([]byte, bool) {
	if len(data) == 0 || data[0] != deflatedMark {
		return data, true
	}
	limit := min(len(data)*maxInflation, maxBundle)
	bundle, err := io.ReadAll(io.LimitReader(flate.NewReader(bytes.NewReader(data[1:])), int64(limit)+1))
	return bundle, err == nil && len(bundle) <= limit
}
