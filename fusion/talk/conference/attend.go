package conference

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/talk"
)

// A meeting is one conference as this node sees it. Its participants are the people with a leg at this node;
// its attendees are what the record says. Run compares the two, and writes the differences to the record.

const viaConsole = "console" // the value of Via for a leg at a console

const (
	// Pause after somebody has joined, to collect others who join at the same time.
	gatherFor  = 200 * time.Millisecond
	checkEvery = time.Second
	// Interval for recording how long people have spoken; it is also recorded when they leave.
	recordTalkTimeEvery = 30 * time.Second
	// A node may be away this long before its people count as gone, since they may connect to another node.
	nodeGrace       = 10 * time.Second
	writeTimeout    = 5 * time.Second
	retryFor        = 10 * time.Second // how long we try to record the speaking times after the end
	endWhenEmptyFor = 30 * time.Minute // a conference ends after nobody has been there for so long
	// After another site has called somebody, their telephone rings only within this time. Later nobody waits
	// for them any more.
	ringFor     = time.Minute
	repeatAfter = 3 * time.Second // pause before reporting again what the record doesn't show
)

// Run records who joins and leaves, until ctx ends. talks must be the conversations that use this Keeper as
// their talk.House.
func (k *Keeper) Run(ctx context.Context, talks Talks) error {
	k.mu.Lock()
	k.talks = talks
	groups := slices.Collect(maps.Keys(k.meetings))
	k.mu.Unlock()
	for _, g := range groups {
		talks.Rules(g) // applies who is muted or removed
	}
	unsubscribe := talks.Subscribe(func(s talk.State) {
		k.mu.RLock()
		isConference := k.meetings[s.Talk.Group] != nil
		k.mu.RUnlock()
		if isConference {
			k.poke()
		}
	})
	defer unsubscribe()
	tick := jobs.NewTicker(ctx, checkEvery)
	for {
		select {
		case <-ctx.Done():
			return nil
		case a := <-k.acts: // a participant has raised or lowered a hand
			k.write(ctx, "a hand is not written down", func(ctx context.Context) error { return k.deps.Act(ctx, a) })
			continue
		case <-tick.Next():
		case <-k.wake:
			if !jobs.Pause(ctx, gatherFor) {
				return nil
			}
		}
		k.reconcile(ctx, talks)
	}
}

// write calls f, which writes to the record, and reports success. After a failure the next reconcile tries
// again.
func (k *Keeper) write(ctx context.Context, failureText string, f func(context.Context) error) bool {
	ctx, cancel := context.WithTimeout(ctx, writeTimeout)
	defer cancel()
	err := f(ctx)
	if err != nil && ctx.Err() == nil {
		k.deps.Log.Info("conference: "+failureText, "error", err)
	}
	return err == nil
}

// reconcile compares the participants at this node with the record.
func (k *Keeper) reconcile(ctx context.Context, talks Talks) {
	k.recordEnded(ctx)
	k.mu.RLock()
	all := maps.Clone(k.meetings)
	k.mu.RUnlock()
	for group, m := range all {
		k.noteParticipants(m, talks.Sitting(group))
		k.mu.RLock()
		changes := k.attendanceChanges(m)
		k.mu.RUnlock()
		for _, attendance := range changes {
			attend := func(ctx context.Context) error { return k.deps.Attend(ctx, attendance) }
			if k.write(ctx, "who comes and goes is not written down", attend) {
				m.noteRecorded(attendance, k.deps.Now())
			}
		}
		conf, invited := k.calledByOtherSite(m)
		for _, a := range invited {
			ring := func(ctx context.Context) error { return k.deps.Ring(ctx, conf, a) }
			if k.write(ctx, "who was called by another site is not rung up", ring) {
				m.rung[a.Who] = a.Rings
			}
		}
		if id := k.desertedID(m); !id.IsZero() {
			k.write(ctx, "a conference that everybody has left goes on", func(ctx context.Context) error {
				return k.deps.Act(ctx, state.ConferenceActing{Conference: id, Act: state.ActEnd})
			})
		}
		for _, a := range k.siteChanges(group, m) {
			k.write(ctx, "which sites are heard is not written down", func(ctx context.Context) error {
				return k.deps.Act(ctx, a)
			})
		}
	}
}

// recordEnded records the rest of the speaking times for conferences that have ended.
func (k *Keeper) recordEnded(ctx context.Context) {
	k.mu.Lock()
	over := k.ended
	k.ended = nil
	k.mu.Unlock()
	for _, e := range over {
		k.noteParticipants(e.meeting, e.sitting)
		var people []state.Presence
		for _, p := range e.meeting.participants {
			if seconds := int((p.Talked - p.recordedTalk).Round(time.Second) / time.Second); seconds > 0 {
				people = append(people, state.Presence{Unit: p.Unit, Name: p.Name, Via: p.Via, Gone: true, Talked: seconds})
			}
		}
		for _, attendance := range k.attendances(e.meeting, people) {
			attend := func(ctx context.Context) error { return k.deps.Attend(ctx, attendance) }
			if k.write(ctx, "how long people have spoken is not written down", attend) {
				e.meeting.noteRecorded(attendance, k.deps.Now())
			} else if k.deps.Now().Sub(e.at) < retryFor {
				k.mu.Lock()
				k.ended = append(k.ended, e)
				k.mu.Unlock()
				break
			}
		}
	}
}

// attendances divides a list of people into commands.
func (k *Keeper) attendances(m *meeting, people []state.Presence) (out []state.Attendance) {
	slices.SortFunc(people, func(a, b state.Presence) int { return cmp.Or(cmp.Compare(a.Unit, b.Unit), cmp.Compare(a.Name, b.Name)) })
	for part := range slices.Chunk(people, state.MaxPresences) {
		out = append(out, state.Attendance{Conference: m.ID, Node: k.cfg.Node, People: part})
	}
	return out
}

// noteParticipants notes who participates at this node. Somebody with two legs counts once.
func (k *Keeper) noteParticipants(m *meeting, sitting []talk.Sitting) {
	now := k.deps.Now()
	talked := make(map[string]time.Duration)
	for _, s := range sitting {
		who := state.Person(s.Unit, s.Name)
		talked[who] += s.Talked
		p := m.participants[who]
		if p == nil {
			p = &participant{}
			m.participants[who] = p
		}
		// Of two legs the console counts, since only there can one be the chair.
		firstLeg := p.seenAt != now
		if firstLeg || s.Via == viaConsole {
			p.Sitting = s
		}
		p.seenAt = now
	}
	for who, d := range talked {
		if x := m.participants[who]; d < x.recordedTalk { // a new leg counts from zero
			x.recordedTalk = 0
		}
		m.participants[who].Talked = d
	}
}

// recordedAtThisSite reports whether the record shows somebody as present at a node of this site.
func recordedAtThisSite(a state.Attendee) bool { return a.There() && a.Site == 0 }

// attendanceChanges returns what the record must learn about the people at this node, and about those at
// nodes that are gone. k.mu is held.
func (k *Keeper) attendanceChanges(m *meeting) []state.Attendance {
	now := k.deps.Now()
	var people []state.Presence
	for who, local := range m.participants {
		attendee := m.attendees[who]
		recordedHere := recordedAtThisSite(attendee) && attendee.Node == k.cfg.Node
		p := state.Presence{Unit: local.Unit, Name: local.Name, Via: local.Via,
			Talked: int((local.Talked - local.recordedTalk) / time.Second)}
		present := now.Sub(local.seenAt) < k.cfg.Grace // a short gap, as for a reconnection, isn't leaving
		mayRepeat := now.Sub(local.recordedAt) >= repeatAfter
		arrivalIsDue := !local.recorded || (!attendee.There() && mayRepeat)
		changedDevice := recordedAtThisSite(attendee) && attendee.Via != local.Via
		// A console wins over a leg at another node, since a chair needs one.
		thisLegCounts := recordedHere || local.Via == viaConsole
		talkTimeIsDue := local.Talked-local.recordedTalk >= recordTalkTimeEvery
		switch { // a case without continue adds p to the list
		case attendee.Removed.On && !recordedHere && p.Talked == 0:
			continue
		case attendee.Removed.On && !recordedHere: // removed, but some speaking time isn't recorded yet
			p.Gone = true
		case present && !recordedHere && arrivalIsDue:
			// They have just joined, or the record still shows them as absent.
		case present && talkTimeIsDue && recordedHere:
			// Their speaking time is due to be recorded.
		case present && changedDevice && thisLegCounts && mayRepeat:
			// The record must learn their new device.
		case !present && recordedHere:
			p.Gone = true
		case !present:
			delete(m.participants, who)
			continue
		default:
			continue
		}
		people = append(people, p)
	}
	for who, a := range m.attendees { // they were here before this node restarted
		if recordedAtThisSite(a) && a.Node == k.cfg.Node && m.participants[who] == nil {
			m.participants[who] = &participant{Sitting: talk.Sitting{Unit: a.Unit, Name: a.Name, Via: a.Via},
				seenAt: now, recorded: true}
		}
	}
	return append(k.attendances(m, people), k.departuresFromLostNodes(m, now)...)
}

// departuresFromLostNodes returns commands that mark the people at lost nodes as gone. Only the leading node
// returns any, after nodeGrace.
func (k *Keeper) departuresFromLostNodes(m *meeting, now time.Time) (out []state.Attendance) {
	for _, a := range m.attendees {
		if !recordedAtThisSite(a) || a.Node == k.cfg.Node || k.deps.Alive(a.Node) {
			delete(m.lostSince, a.Who)
			continue
		}
		if since, known := m.lostSince[a.Who]; !known {
			m.lostSince[a.Who] = now
		} else if now.Sub(since) >= nodeGrace && k.deps.Leads() {
			out = append(out, state.Attendance{Conference: m.ID, Node: a.Node, People: []state.Presence{{Unit: a.Unit, Name: a.Name, Gone: true}}})
		}
	}
	return out
}

// calledByOtherSite returns the people whom another site has just called. Only this site knows their
// telephones, and its leading node calls them.
func (k *Keeper) calledByOtherSite(m *meeting) (conf state.Conference, out []state.Attendee) {
	if !k.deps.Leads() {
		return conf, nil
	}
	k.mu.RLock()
	defer k.mu.RUnlock()
	now := k.deps.Now()
	for who, a := range m.attendees {
		calledAt := time.UnixMilli(int64(a.Rings))
		newCall := a.Rings > m.rung[who] && now.Sub(calledAt) < ringFor
		if newCall && !a.There() && !a.Removed.On {
			out = append(out, a)
		}
	}
	return m.Conference, out
}

// desertedID returns the ID of a conference of this site that must end because nobody has been there for a
// long time, or zero. While another site is cut off, and for a while after that, people there may still be
// in the conference.
func (k *Keeper) desertedID(m *meeting) (id fusion.ID) {
	if !k.deps.Leads() {
		return id
	}
	k.mu.RLock()
	defer k.mu.RUnlock()
	if m.Group.Site() != k.cfg.Site || m.End != 0 || len(m.Away) > 0 {
		return id
	}
	lastActivity := max(m.Start, m.GoesOn) // GoesOn moves on when another site is cut off or returns
	for _, a := range m.attendees {
		if a.There() {
			return id
		}
		lastActivity = max(lastActivity, a.Called, a.Seen)
	}
	if k.deps.Now().Sub(time.UnixMilli(int64(lastActivity))) >= endWhenEmptyFor {
		id = m.ID
	}
	return id
}

// siteChanges returns the other sites whose connection has changed for longer than the grace period. The
// people at a site can chair a conference only while the site is connected.
func (k *Keeper) siteChanges(group fusion.Number, m *meeting) (out []state.ConferenceActing) {
	if !k.deps.Leads() {
		return nil
	}
	k.mu.RLock()
	away, id := m.Away, m.ID
	k.mu.RUnlock()
	now := k.deps.Now()
	for s, connected := range k.deps.Sites(group) {
		if recordedAsConnected := !slices.Contains(away, s); recordedAsConnected == connected {
			delete(m.changedSince, s)
			continue
		}
		if since, known := m.changedSince[s]; !known {
			m.changedSince[s] = now
		} else if now.Sub(since) >= k.cfg.Grace {
			delete(m.changedSince, s)
			out = append(out, state.ConferenceActing{Conference: id, Act: state.ActAway, Site: s, On: !connected})
		}
	}
	return out
}

// noteRecorded notes at each participant that x was written to the record.
func (m *meeting) noteRecorded(x state.Attendance, now time.Time) {
	for _, p := range x.People {
		s := m.participants[state.Person(p.Unit, p.Name)]
		if s == nil {
			continue
		}
		s.recorded, s.recordedAt = !p.Gone, now
		s.recordedTalk += time.Duration(p.Talked) * time.Second
	}
}
