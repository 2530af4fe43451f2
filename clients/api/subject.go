package api

import (
	"maps"
	"time"
)

// subject declares what the API offers of one kind of object.
type subject struct {
	routes []route
	events eventRules // who may see its events

	sweep func(now time.Time) // drops what it has kept for too long; it may be nil
	stop  func()              // ends its work when the node stops; it may be nil
}

// declarer is the type to which a subject's routes belong. Its row in subjects.go gives it what it uses.
type declarer interface{ subject() subject }

// offer has the declarations of all subjects.
type offer struct {
	routes     []route
	eventRules eventRules
	sweeps     []func(time.Time)
	stops      []func()
}

// declareSubjects fills the offer. It adds to the map of event rules, which the hub has already.
func (s *Server) declareSubjects() {
	for _, d := range s.subjects() {
		x := d.subject()
		s.routes = append(s.routes, x.routes...)
		maps.Copy(s.eventRules, x.events)
		if x.sweep != nil {
			s.sweeps = append(s.sweeps, x.sweep)
		}
		if x.stop != nil {
			s.stops = append(s.stops, x.stop)
		}
	}
}
