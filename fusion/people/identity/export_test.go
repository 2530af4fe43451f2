package identity

// Hold occupies n of the hashing slots that are open to anybody, until the returned function is called.
func Hold(h *Hasher, n int) (release func()) {
	for range n {
		h.slots <- struct{}{}
	}
	return func() {
		for range n {
			<-h.slots
		}
	}
}
