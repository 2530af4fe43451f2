//go:build !amd64

package webrtc

// prefetch does nothing on processors where its gain hasn't been measured.
func prefetch(_, _ uintptr) {}
