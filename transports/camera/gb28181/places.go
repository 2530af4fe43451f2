package gb28181

import (
	"maps"
	"net/netip"
)

// Places stores the networks that devices have registered from, so that they survive a restart. Its methods
// may block.
type Places interface {
	Load() (map[ID][]netip.Prefix, error)
	Save(map[ID][]netip.Prefix) error
}

// loadPlaces reads the stored places. A device in a network that it has used before is exempt from the
// lockouts that others' wrong passwords cause. Nothing else depends on the places.
func (s *Server) loadPlaces() {
	if s.deps.Places == nil {
		return
	}
	all, err := s.deps.Places.Load()
	if err != nil {
		s.deps.Log.Warn("GB/T 28181: it is not known where devices have been", "error", err)
		return
	}
	for id, list := range all {
		if len(s.lockouts.places) < s.cfg.Accepted && id.Valid() && len(list) <= maxPlaces {
			s.lockouts.places[id] = list
		}
	}
}

// savePlaces stores the places if they have changed.
func (s *Server) savePlaces() {
	s.mu.Lock()
	changed := s.lockouts.dirty && s.deps.Places != nil
	s.lockouts.dirty = false
	var all map[ID][]netip.Prefix
	if changed {
		all = maps.Clone(s.lockouts.places) // its lists are never modified
	}
	s.mu.Unlock()
	if changed {
		if err := s.deps.Places.Save(all); err != nil {
			s.deps.Log.Warn("GB/T 28181: it is not kept where devices have been", "error", err)
		}
	}
}
