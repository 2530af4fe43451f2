package talk

// Left counts what an exchange still holds, to find leaks: rooms, and entries of pressListeners.
func (x *Exchange) Left() (rooms, claims int) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.pressMu.Lock()
	defer x.pressMu.Unlock()
	return len(x.rooms), len(x.pressListeners)
}
