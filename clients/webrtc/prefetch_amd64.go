package webrtc

// prefetch asks the processor to load memory into its cache. It doesn't wait, and never faults.
func prefetch(address, size uintptr)
