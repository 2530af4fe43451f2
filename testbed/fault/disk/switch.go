package disk

import "sync"

// Switch decides what happens to the operations on a disk. The zero value lets everything pass. It is safe
// for concurrent use.
type Switch struct {
	mu   sync.Mutex
	err  error
	gate chan struct{} // closed when a hanging disk answers again
	hung int
}

// Do carries out an operation. On a hanging disk it waits for Heal first. On a failing disk it only returns
// the error that was given to Fail.
func (s *Switch) Do(op func() error) error {
	s.mu.Lock()
	gate, err := s.gate, s.err
	if gate != nil {
		s.hung++
	}
	s.mu.Unlock()
	if gate != nil {
		<-gate
	}
	if err != nil {
		return err
	}
	return op()
}

// Hang makes all further operations wait until Heal.
func (s *Switch) Hang() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.gate == nil {
		s.gate = make(chan struct{})
	}
}

// Fail makes all further operations fail with err.
func (s *Switch) Fail(err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.err = err
}

// Heal lets operations pass again, including those that hang.
func (s *Switch) Heal() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.gate != nil {
		close(s.gate)
	}
	s.gate, s.err = nil, nil
}

// Hung returns how many operations have hung so far.
func (s *Switch) Hung() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.hung
}
