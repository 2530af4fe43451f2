//go:build !linux

package transports

// limitSegments leaves the TCP segment size alone outside Linux. It mentions maxSegment only so that the
// constant counts as used.
func limitSegments(uintptr) { _ = maxSegment }
