package talk

import (
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/floor"
)

// A room is one conversation at this node; patched groups share one room. A room follows if another node is
// the arbiter. Its tails are bursts that have ended or were replaced, whose packets may still arrive.

// Patch joins groups under one floor (派接), in one step. A burst on the air continues and is heard by all; of
// two the more urgent one stays. If a group is already in another patch, that is a conflict and nothing
// changes.
func (x *Exchange) Patch(id fusion.ID, groups []fusion.Number) error {
	x.mu.Lock()
	defer x.mu.Unlock()
	groups = slices.Compact(slices.Sorted(slices.Values(groups)))
	if len(groups) < 2 {
		return fusion.E(fusion.BadRequest, "patch_too_small", "a patch joins two groups or more")
	}
	if x.closed {
		return fusion.E(fusion.CutOff, "shutting_down", "this node is stopping")
	}
	rooms, err := x.roomsToPatch(id, groups)
	if err != nil || rooms == nil {
		x.closeUnusedRooms(groups)
		return err
	}
	for _, r := range rooms { // locked in the order of their groups' numbers
		r.mu.Lock()
		defer r.mu.Unlock()
	}
	x.merge(id, rooms)
	return nil
}

// closeUnusedRooms closes the rooms that were made for a patch that failed. x.mu is held.
func (x *Exchange) closeUnusedRooms(groups []fusion.Number) {
	for _, g := range groups {
		if r := x.rooms[fusion.GroupTalk(g)]; r != nil {
			r.mu.Lock()
			r.closeIfUnused()
			r.mu.Unlock()
		}
	}
}

// roomsToPatch returns the rooms of the groups, or nil if this patch exists already. x.mu is held.
func (x *Exchange) roomsToPatch(id fusion.ID, groups []fusion.Number) ([]*room, error) {
	var rooms []*room
	alreadyPatched := 0
	for _, g := range groups {
		t := fusion.GroupTalk(g)
		r, err := x.findRoom(t)
		switch {
		case err != nil:
			return nil, err
		case r.duplex:
			return nil, fusion.E(fusion.Conflict, "conference", "a conference is held in group %s", g)
		case r.patch == id:
			alreadyPatched++
		case !r.patch.IsZero():
			return nil, fusion.E(fusion.Conflict, "group_patched", "group %s is in another patch", g)
		default:
			rooms = append(rooms, r)
		}
	}
	if alreadyPatched > 0 && len(rooms) > 0 {
		return nil, fusion.E(fusion.Conflict, "patch_stands", "patch %s stands with other groups", id)
	}
	return rooms, nil
}

// merge makes one room of several. All locks are held.
func (x *Exchange) merge(id fusion.ID, rooms []*room) {
	var floors []*floor.Machine
	var cfgs []floor.Config
	patched := x.newRoom(nil, nil)
	patched.follows = rooms[0].follows
	patched.mu.Lock()
	defer patched.mu.Unlock()
	patched.patch = id
	var bursts []*liveBurst
	for _, r := range rooms {
		cfgs = append(cfgs, r.floor.Config())
		floors = append(floors, r.floor)
		patched.talks = append(patched.talks, r.talks...)
		if r.onAir != nil {
			bursts = append(bursts, r.onAir)
		}
		patched.tails, r.tails = append(patched.tails, r.tails...), nil
	}
	var outs []floor.Output
	patched.floor, outs = floor.Merge(patched.config(cfgs), x.epoch(), time.Now(), floors...)
	for _, r := range rooms {
		r.moveSeats(patched, func(*seat) bool { return true })
		r.onAir = nil
		r.close()
	}
	for _, t := range patched.talks {
		x.rooms[t] = patched
	}
	patched.applyNewFloor(bursts, outs)
}

// config gives the settings of a room's floor: the group's own, or for a patch those that suit all its
// groups.
func (r *room) config(cfgs []floor.Config) floor.Config {
	if r.patch.IsZero() {
		return cfgs[0]
	}
	c := floor.DefaultConfig()
	c.Home, c.Self = cfgs[0].Home, cfgs[0].Self
	for _, o := range cfgs {
		c.GroupPriority = max(c.GroupPriority, o.GroupPriority)
		c.TalkLimit = max(c.TalkLimit, o.TalkLimit)
	}
	return c
}

// reconfigure gives the floor new settings. x.mu and r.mu are held.
func (r *room) reconfigure(c floor.Config) {
	if c == r.floor.Config() {
		return
	}
	var outs []floor.Output
	// Merging a single floor gives it the new settings, and keeps its talker and its queue.
	r.floor, outs = floor.Merge(c, r.exchange.epoch(), time.Now(), r.floor)
	bursts := []*liveBurst{r.onAir}
	r.onAir = nil
	r.applyNewFloor(bursts, outs)
}

// applyNewFloor continues the burst that the new floor has kept, and carries out what the floor says. bursts
// were on the air under the old floors; entries may be nil.
func (r *room) applyNewFloor(bursts []*liveBurst, outs []floor.Output) {
	r.onAir = r.survivingBurst(bursts)
	for _, burst := range bursts {
		if burst == nil || burst == r.onAir {
			continue
		}
		if r.follows || !burst.local { // another node says when it ends
			r.keepAsTail(burst)
		}
	}
	var rest []floor.Output
	for _, o := range outs {
		switch {
		case r.follows: // another node's floor decides
		case o.Type == floor.BurstEnd && !r.isOnAir(o.Burst):
			r.dropBurst(bursts, o)
			r.sendOutputs([]floor.Output{o})
		default:
			rest = append(rest, o)
		}
	}
	r.applyOutputs(rest)
	if r.onAir != nil {
		r.updateListeners()
	}
	r.resetTimer()
	r.notifySiteLegs(noEndCause) // tells other sites what is on the air
	r.publishSoon()
}

func (r *room) isOnAir(burst fusion.ID) bool { return r.onAir != nil && r.onAir.info.Burst == burst }

// survivingBurst finds the burst that stays on the air: the floor holder's or, if another node controls the
// floor, the one that was granted last.
func (r *room) survivingBurst(bursts []*liveBurst) (best *liveBurst) {
	if !r.follows {
		return holderBurst(bursts, r.floor)
	}
	for _, burst := range bursts {
		if burst != nil && (best == nil || burst.grantNumber > best.grantNumber) {
			best = burst
		}
	}
	return best
}

// Part ends a patch in one step: everybody is back in their own group, and a burst continues in its talker's
// group.
func (x *Exchange) Part(id fusion.ID) error {
	x.mu.Lock()
	defer x.mu.Unlock()
	patched := x.patchRoom(id)
	if patched == nil {
		return fusion.E(fusion.NotFound, "patch_unknown", "no patch %s stands", id)
	}
	patched.mu.Lock()
	defer patched.mu.Unlock()
	var rooms []*room
	var cfgs []floor.Config
	for _, t := range patched.talks {
		g, _ := x.deps.Groups(t.Group)
		cfgs = append(cfgs, x.floorConfig(t.Group, g))
	}
	machines, outs := patched.floor.Part(x.epoch(), time.Now(), cfgs...)
	outs = slices.Clone(outs)
	for i, m := range machines {
		r := x.newRoom([]fusion.Talk{patched.talks[i]}, m)
		r.mu.Lock()
		defer r.mu.Unlock()
		rooms = append(rooms, r)
		x.rooms[patched.talks[i]] = r
	}
	x.split(patched, rooms, outs)
	return nil
}

func (x *Exchange) patchRoom(id fusion.ID) *room {
	for _, r := range x.rooms {
		if r.patch == id && !id.IsZero() {
			return r
		}
	}
	return nil
}

// split moves the participants of a patch to the rooms of their groups. All locks are held.
func (x *Exchange) split(patched *room, rooms []*room, outs []floor.Output) {
	bursts := []*liveBurst{patched.onAir}
	for _, r := range rooms {
		patched.moveSeats(r, func(s *seat) bool { return s.talk == r.talks[0] })
	}
	for _, r := range rooms {
		r.onAir = r.burstAfterPatch(bursts)
		if r.onAir != nil {
			// The burst continues in r only, so the other groups stop hearing it.
			for _, other := range rooms {
				for _, s := range other.joined {
					if other != r && s.node == thisNode {
						other.detach(r.onAir, s)
					}
				}
			}
			r.updateListeners()
		}
	}
	for _, burst := range patched.tails {
		if r := x.rooms[burst.talker.talk]; r != nil {
			r.tails = append(r.tails, burst)
		}
	}
	patched.tails = nil
	for _, r := range rooms {
		r.restoreReplaced() // a burst that was replaced in the patch is on the air again in its own group
	}
	patched.onAir = nil
	patched.close()
	for _, o := range outs {
		seatID := seatOf(o) // the recipient or, for a burst's start and end, the talker
		for _, r := range rooms {
			switch {
			case r.seats[seatID] == nil || r.follows: // not this room's seat, or another node's floor decides
			case o.Type == floor.BurstEnd && !r.isOnAir(o.Burst):
				r.dropBurst(bursts, o)
				r.sendOutputs([]floor.Output{o})
			default:
				r.applyOutputs([]floor.Output{o})
			}
		}
	}
	for _, r := range rooms {
		r.resetTimer()
		r.publishSoon()
		r.closeIfUnused()
	}
}

// moveSeats takes the matching seats from r to another room. Both locks are held.
func (r *room) moveSeats(to *room, belongs func(*seat) bool) {
	for _, s := range slices.Clone(r.joined) {
		if !belongs(s) {
			continue
		}
		delete(r.seats, s.id)
		r.joined = slices.DeleteFunc(r.joined, func(o *seat) bool { return o == s })
		to.seats[s.id] = s
		to.joined = append(to.joined, s)
		s.room.Store(to)
	}
}

// burstAfterPatch finds the burst that continues in one of the groups of an ended patch.
func (r *room) burstAfterPatch(bursts []*liveBurst) *liveBurst {
	burst := r.survivingBurst(bursts)
	// A follower's floor knows no holder, so the talker's group decides.
	if burst != nil && r.follows && burst.talker.talk != r.talks[0] {
		return nil
	}
	return burst
}

// holderBurst finds the burst of the floor holder.
func holderBurst(bursts []*liveBurst, m *floor.Machine) *liveBurst {
	h, ok := m.Holder()
	for _, burst := range bursts {
		if ok && burst != nil && burst.info.Burst == h.Burst {
			return burst
		}
	}
	return nil
}

// dropBurst ends a burst that lost the floor when groups were patched or parted; its recording is kept.
// Bursts of other nodes are ended by their nodes.
func (r *room) dropBurst(bursts []*liveBurst, o floor.Output) {
	for _, burst := range bursts {
		if burst == nil || burst.info.Burst != o.Burst || !burst.local {
			continue
		}
		burst.talker.outgoing.Store(nil)
		burst.cause = o.Ended.String()
		r.logEvent(burst.talker, "ended", burst.info.Burst, burst.cause)
		const cut = true // don't wait for its last packets
		r.broadcastEnd(burst, cut)
		r.releasePresses(burst) // devices may hear the same key press in another conversation
		burst.close()
	}
}
