package delivery

import (
	"cmp"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/people/presence"
	"github.com/guantong-net/guantong/fusion/state"
)

// Live is the current state of links and presence, which isn't in the record.
type Live struct {
	Now      state.Millis
	CutOff   map[fusion.Site]bool // sites that no link leads to now, or that take nothing
	Presence func(fusion.Number) presence.Entry
	Handsets []fusion.Number      // the units with a Beidou or satellite handset, even if it was never heard
	Thin     map[fusion.Site]bool // the neighbours with only thin links
	Stages   map[Letter]Stage     // what the queues of those links say
	HasLeft  func(Letter) bool    // see Departures.HasLeft; it may be nil
	// Texted reports whether a message has left for a unit's handset, once a gateway has ended with it. It may be nil.
	Texted func(message fusion.ID, unit fusion.Number) (left, ended bool)
	// Looks reports whether a page of a partner's account is open. It may be nil.
	Looks func(partner fusion.ID) bool
}

// Reader computes summaries from one view, and is valid as long as that. It reads each group and person once, so a
// hundred messages to one large group cost little more than their receipts.
type Reader struct {
	Names      int  // limits the entries in Summary.Unreached; 0: no limit
	Telephones bool // the caller may see the address book

	view       *state.View
	live       Live
	self       fusion.Site
	members    map[fusion.Number][]fusion.Number
	former     map[fusion.Number][]state.FormerMember
	sharers    map[fusion.Number][]fusion.Site
	older      map[fusion.Number][]fusion.Site // caches olderSharers
	people     map[fusion.Number]*person
	contacts   map[fusion.Number]contactInfo
	users      map[string]fusion.Number
	far        *farSites                    // nil until it is needed
	newServers map[fusion.Site]state.Millis // the same
	cutOut     map[fusion.Site]bool         // the same
	firstErr   error
}

// NewReader makes a Reader.
func NewReader(v *state.View, live Live) *Reader {
	r := &Reader{view: v, live: live, members: make(map[fusion.Number][]fusion.Number),
		older:  make(map[fusion.Number][]fusion.Site),
		former: make(map[fusion.Number][]state.FormerMember), sharers: make(map[fusion.Number][]fusion.Site),
		people: make(map[fusion.Number]*person), contacts: make(map[fusion.Number]contactInfo), users: make(map[string]fusion.Number)}
	site, err := v.Site()
	r.keepError(err)
	r.self = site.Number
	return r
}

// found reports whether a query has found its object. It keeps any other error for the summary's caller.
func (r *Reader) found(err error) bool {
	r.keepError(err)
	return err == nil
}

// keepError remembers the first failed query for the summary's caller. A missing object is no failure.
func (r *Reader) keepError(err error) {
	if err != nil && fusion.FaultOf(err) != fusion.NotFound {
		r.firstErr = cmp.Or(r.firstErr, err)
	}
}

func (r *Reader) formerMembersOf(group fusion.Number) []state.FormerMember {
	list, known := r.former[group]
	if !known {
		var err error
		list, err = r.view.FormerMembers(group)
		r.keepError(err)
		r.former[group] = list
	}
	return list
}

func (r *Reader) membersOf(group fusion.Number) []fusion.Number {
	list, known := r.members[group]
	if !known {
		var err error
		list, err = r.view.MemberNumbers(group)
		r.keepError(err)
		r.members[group] = list
	}
	return list
}

// unitOf returns a user's unit, or 0.
func (r *Reader) unitOf(user string) fusion.Number {
	unit, known := r.users[user]
	if !known {
		u, err := r.view.User(user)
		r.keepError(err)
		unit, r.users[user] = u.Unit, u.Unit
	}
	return unit
}

// foreign reports whether a number belongs to another site.
func (r *Reader) foreign(n fusion.Number) bool { return !n.InBook() && n.Site() != r.self }
