package gb28181

import (
	"maps"
	"slices"

	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/transports"
	cameras "github.com/guantong-net/guantong/transports/camera"
)

// RemoveCameras takes all cameras out of the switch. Call it after Run, if the gateway won't run again.
func (s *Server) RemoveCameras() { s.eachCamera((*camera).remove) }

// showFlaws names a camera whose pictures can't be shown.
func (s *Server) showFlaws(st *transports.GatewayState) {
	var sources []*video.Source
	s.eachCamera(func(c *camera) {
		c.mu.Lock()
		defer c.mu.Unlock()
		if c.source != nil {
			sources = append(sources, c.source)
		}
	})
	cameras.ShowFlaws(st, sources...)
}

func (s *Server) eachCamera(f func(*camera)) {
	s.mu.Lock()
	list := slices.Collect(maps.Values(s.devices))
	s.mu.Unlock()
	for _, d := range list {
		d.eachCamera(f)
	}
}
