package switchboard

// Outgoing counts the calls that count against a class of service.
func (s *Switchboard) Outgoing() (n int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, v := range s.outgoingByClass {
		n += v
	}
	return n
}

// Limit sets how many calls there may be at once.
func (s *Switchboard) Limit(calls int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.cfg.Calls = calls
}
