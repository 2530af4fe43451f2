package gb28181

import (
	"maps"
	"slices"
)

// RemoveCameras takes all cameras out of the switch. Call it after Run, if the gateway won't run again.
func (s *Server) RemoveCameras() { s.eachCamera((*camera).remove) }

func (s *Server) eachCamera(f func(*camera)) {
	s.mu.Lock()
	list := slices.Collect(maps.Values(s.devices))
	s.mu.Unlock()
	for _, d := range list {
		d.eachCamera(f)
	}
}
