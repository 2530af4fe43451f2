package api

import (
	"net/http"
	"slices"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/video"
)

// callToConference makes people members, notes that they are called, and rings those who are at no console.
// People who can't be reached stay called and may come later. Cameras are shown to everybody.
func (s *Server) callToConference(r *http.Request, id fusion.ID, x state.Conference, q wire.ConferenceDeed) error {
	c := callerOf(r)
	cameras, err := s.resolveNumber(c, &q)
	if err != nil {
		return err
	}
	local, err := s.knownUnits(q.Units) // other sites add their members themselves
	if err != nil {
		return err
	}
	b := &batch{server: s, caller: c, id: id}
	b.addMembers(x.Group, local)
	if len(q.Units) > 0 {
		b.add("call", command.ConferenceAct, state.ConferenceActing{Conference: x.ID, Act: state.ActCall, Units: q.Units})
	}
	if q.Digits != "" {
		// This is the name under which the telephone will join. A lock or an earlier removal must not keep it out.
		b.add("outside", command.ConferenceAct, state.ConferenceActing{Conference: x.ID, Act: state.ActCall, Names: []string{state.Person(0, q.Digits)}})
	}
	for _, i := range cameras {
		if !slices.Contains(x.Sources, i.ID) {
			b.add("show"+i.ID.String(), command.ConferenceAct, state.ConferenceActing{Conference: x.ID, Act: state.ActShow, On: true, Source: i.ID, Text: i.Name})
		}
	}
	if err := b.commit(r.Context()); err != nil {
		return err
	}
	failed := s.ringFor(r, id, x, q)
	// If the person's camera is online, a failed telephone call is no error.
	if len(cameras) == 0 {
		return failed
	}
	return nil
}

// ringFor rings the called people who are at no console. It reports a failure only if one person was called;
// with several, the console shows who hasn't come.
func (s *Server) ringFor(r *http.Request, id fusion.ID, x state.Conference, q wire.ConferenceDeed) (failed error) {
	c := callerOf(r)
	place := func(what string, p wire.Placing) {
		p.Group = x.Group
		if _, err := s.deps.Desk.Place(r.Context(), id.Derive("ring"+what), c.actor(), p); err != nil {
			failed = err
			return
		}
		s.audit.action(c, "call.place", what, x.ID.String())
	}
	sites, failed := s.otherSites(x)
	for _, u := range q.Units {
		switch takesPart := slices.Contains(sites, u.Site()); {
		case takesPart && slices.Contains(x.Away, u.Site()): // Away lists the sites that are cut off
			failed = fusion.E(fusion.Busy, "not_reachable", "the site of %s is not heard now", u)
		case takesPart || s.deps.Presence.There(u, "console"): // its own site rings it, or it is at a console
		default:
			place(u.String(), wire.Placing{To: u})
		}
	}
	if len(q.Units) != 1 {
		failed = nil
	}
	if q.Digits != "" {
		place(q.Digits, wire.Placing{Digits: q.Digits, Trunk: q.Trunk})
	}
	return failed
}

// otherSites lists the other sites that take part in a conference.
func (s *Server) otherSites(x state.Conference) ([]fusion.Site, error) {
	return view(s, func(v *state.View) ([]fusion.Site, error) {
		self, err := v.Site()
		if err != nil {
			return nil, err
		}
		sites, err := v.Sharers(x.Group)
		return slices.DeleteFunc(append(sites, x.Group.Site()), func(o fusion.Site) bool { return o == self.Number }), err
	})
}

const (
	gbDigits   = 20 // length of a GB/T 28181 ID
	maxCameras = 4  // for one number; with more, as on a recorder, the caller must choose
)

// resolveNumber interprets q.Number as it was typed. It adds a unit or outside digits to q, and returns the
// cameras that the number stands for.
func (s *Server) resolveNumber(c *caller, q *wire.ConferenceDeed) (cameras []video.Info, err error) {
	// Emergency numbers come before our own numbers with the same digits.
	if n := s.cfg.Emergency.Emergency(q.Number); n != "" {
		q.Digits = n
		return nil, nil
	}
	if input.Compact(q.Number) == "" {
		return nil, nil
	}
	text := input.Telephone(q.Number)
	if text == "" {
		return nil, bad("bad_number", "%q is no number", q.Number)
	}
	vis, err := s.visibilityFor(c)
	if err != nil {
		return nil, err
	}
	unit, err := s.unitForNumber(text)
	if err != nil {
		return nil, err
	}
	if cameras, err = s.camerasBy(vis, text, unit); err != nil {
		return nil, err
	}
	switch {
	case unit != 0:
		q.Units = append(q.Units, unit)
	case len(cameras) > 0:
	case len(text) == gbDigits:
		return nil, fusion.E(fusion.NotFound, "camera_unknown", "no camera %s is known here", text)
	default:
		q.Digits = text
		return nil, c.need(identity.DialOut)
	}
	return cameras, nil
}

// unitForNumber gives the unit behind a number of this federation, or 0 if nobody has it. For a position that
// is the unit of whoever sits there, else its first telephone.
func (s *Server) unitForNumber(text string) (unit fusion.Number, err error) {
	return view(s, func(v *state.View) (fusion.Number, error) {
		site, err := v.Site()
		if err != nil {
			return 0, err
		}
		n, err := fusion.ParseNumber(text, site.Number)
		if err != nil {
			return 0, nil // it may be an outside number
		}
		kind, err := v.KindOf(n)
		switch {
		case err != nil || kind == "":
			return 0, err
		case kind == "unit":
			return n, nil
		case kind != "position":
			return 0, bad("whom", "%s is a group: call its members", n)
		}
		p, err := v.Position(n)
		if err != nil {
			return 0, err
		}
		if u, err := v.User(p.Occupant); err == nil && u.Unit != 0 {
			return u.Unit, nil
		}
		if len(p.Phones) > 0 {
			return p.Phones[0], nil
		}
		return 0, fusion.E(fusion.Busy, "not_reachable", "nobody is at %s now", n)
	})
}

// camerasBy finds the cameras that a number means: a camera's own number, or that of the unit that carries
// it. Consoles are left out, since people there show themselves.
func (s *Server) camerasBy(vis *visibility, text string, unit fusion.Number) ([]video.Info, error) {
	shown := s.shownTo(vis)
	found := filter(s.deps.Video.List(), func(i video.Info) bool {
		ofUnit := unit != 0 && i.Unit == unit && i.Kind != video.Console && i.Kind != video.Screen
		meant := ofUnit || slices.Contains(i.Numbers, text)
		return meant && (vis.mayWatch(i) || shown[i.ID])
	})
	online := filter(found, func(i video.Info) bool { return i.Online })
	switch {
	case len(online) > maxCameras:
		return nil, fusion.E(fusion.Conflict, "many_cameras", "%s has %d cameras: choose from the list", text, len(online))
	case len(online) == 0 && len(found) > 0 && unit == 0:
		return nil, fusion.E(fusion.Busy, "source_offline", "%s is not online", found[0].Name)
	}
	return online, nil
}
