package vsat

import "github.com/guantong-net/guantong/fusion/bearer"

// admit asks Config.Admit about a session, and ends it if it is refused.
func (b *Bearer) admit(s *session) bool {
	if b.cfg.Admit == nil {
		return true
	}
	s.mu.Lock()
	address := s.to.String()
	s.mu.Unlock()
	err := b.cfg.Admit(bearer.Connection{
		Site: s.peer.Site, Incarnation: s.peer.Incarnation, Address: address,
		Received: func() uint64 { return s.counts().Received }, Done: s.done, Reason: s.endReason, Close: s.close,
	})
	if err != nil {
		s.close(err.Error())
	}
	return err == nil
}

func (s *session) endReason() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.reason
}
