package talk

import (
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// FloorEvent is an entry of the journal about a floor.
type FloorEvent struct {
	At   time.Time   `json:"at"`
	Talk fusion.Talk `json:"talk"`
	// Granted, denied, queued, unqueued, revoked, ended, force_clear, emergency_cleared.
	Kind  string        `json:"kind"`
	Unit  fusion.Number `json:"unit,omitempty"`
	Name  string        `json:"name,omitempty"`
	Net   string        `json:"net,omitempty"` // the radio net of the leg
	Burst fusion.ID     `json:"burst,omitzero"`
	Cause string        `json:"cause,omitempty"`
	By    string        `json:"by,omitempty"` // the dispatcher who did it, if one did
	// Emergency says that the burst was requested as an emergency call.
	Emergency bool `json:"emergency,omitempty"`
	// Continued says that the key went down earlier: a radio's talker was refused or cut off, and still talks.
	Continued bool `json:"continued,omitempty"`
	// Stranger says that the radio is stunned, and so may be in a stranger's hands.
	Stranger bool `json:"stranger,omitempty"`
	// App says that the key is a Mumble app's.
	App bool `json:"app,omitempty"`
}

// logEvent writes an event about a seat to the journal.
func (r *room) logEvent(s *seat, kind string, burstID fusion.ID, cause string) {
	if r.passing.Load() {
		return // this site only passes the group on, and keeps no journal of it
	}
	e := FloorEvent{At: time.Now(), Talk: r.talks[0], Kind: kind, Burst: burstID, Cause: cause}
	if s != nil {
		e.Talk, e.Unit, e.Name, e.Net = s.talk, s.unit(), s.name(), s.opt.Net
		e.Emergency, e.App = s.isEmergency(burstID), s.opt.Via == viaApp
		if i := slices.IndexFunc(s.requests, func(q Request) bool { return q.ID == burstID }); i >= 0 {
			e.Continued, e.Stranger = s.requests[i].Continued, s.requests[i].Stranger
		}
	}
	r.exchange.journalEvent(e)
}

// journalEvent writes an event to the journals of all nodes, so that each is complete.
func (x *Exchange) journalEvent(e FloorEvent) {
	x.deps.Note(e)
	if !x.singleNode() {
		entry := &journalEntry{At: e.At.UnixMilli(), Event: e}
		entry.Event.At = time.Time{} // the time travels in entry.At
		x.send(allNodes, nodeMessage{Journal: entry})
	}
}
