package identity

// Hold occupies n of the checks that are open to anybody, until the returned function is called.
func Hold(h *Hasher, n int) (release func()) {
	for range n {
		h.lane <- struct{}{}
	}
	return func() {
		for range n {
			<-h.lane
		}
	}
}
