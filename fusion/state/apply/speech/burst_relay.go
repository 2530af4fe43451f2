package speech

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file gets a burst to the sites that didn't hear it live. The talker's site announces each burst to all that
// share its groups. A site whose own recording is incomplete fetches the talker's; the burst is then "late" there.
// Each site reports how it has got the burst, and the talker's site stores that in a state.Carriage for each site.

// maxRecording limits the octets of a recording that is fetched: two days of uncompressed speech.
const maxRecording = 8 << 30

// relayBurst announces a burst of one of our units to the sites that share its groups.
func relayBurst(c *apply.Change, b state.Burst) {
	self := c.Self()
	if b.Talker.Site() != self.Number || b.Late {
		return
	}
	var sites []fusion.Site
	for _, g := range b.Groups {
		found := c.Sharers(g)
		sites = append(sites, found...)
	}
	if sites = c.EnrolledPeers(sites); len(sites) == 0 {
		return
	}
	sendBurst(c, b, sites)
}

func sendBurst(c *apply.Change, b state.Burst, sites []fusion.Site) {
	o := op.Op{ID: c.OpID(burstRef(b.ID)), Type: op.BurstKept, Precedence: uint8(b.Precedence), Exercise: b.Exercise}
	if b.Precedence.Above(fusion.Immediate) {
		o.Lifetime = c.UrgentLife()
	}
	c.Send(ledger.Letter{Op: o, About: burstRef(b.ID), Message: b.ID},
		apply.BurstOp{Burst: b.ID, Groups: b.Groups, Talker: b.Talker, Name: b.Name, Start: b.Start,
			Duration: b.Duration, Heard: b.Heard, Codec: b.Codec, File: b.File, Size: b.Size, Peaks: b.Peaks,
			Emergency: b.Emergency, EndCause: b.EndCause}, sites)
}

// takeBurst applies another site's burst. If our own recording is complete, it was heard live here. Otherwise
// the recording is fetched, and the entry says so until it arrives.
func takeBurst(c *apply.Change, x apply.BurstOp, o *op.Op, _ uint64) error {
	if x.Talker.Site() != o.Origin {
		return fusion.E(fusion.NotAllowed, "not_its_own", "site %d does not speak for number %s", o.Origin, x.Talker)
	}
	groups, err := sharedGroupsOf(c, x.Groups, o.Origin)
	if err != nil {
		return err
	}
	announced := state.Burst{ID: x.Burst, Groups: groups, Talker: x.Talker, Name: x.Name, Start: x.Start,
		Duration: x.Duration, Heard: x.Heard,
		Codec: x.Codec, File: x.File,
		Size: x.Size, Peaks: x.Peaks, Precedence: o.Level(), Emergency: x.Emergency, EndCause: x.EndCause, Exercise: o.Exercise, Late: true}
	if err := checkBurst(c, announced); err != nil {
		return err
	}
	if x.Burst.IsZero() || x.Size <= 0 || x.Size > maxRecording {
		return refuse.Bad("bad_burst", "a burst has an ID, and a recording of 1 to %d octets", int64(maxRecording))
	}
	stored, there := kv.Get[state.Burst](c, table.Burst.OfID(announced.ID))
	gone := kv.Has(c, table.Done.OfID(announced.ID))
	fetched := stored.Late && !stored.OnItsWay() && !stored.Thin // Thin: we have only a sketch, see burst_sketch.go
	switch {
	case !there && gone: // retention has deleted it
		return nil
	case there && stored.Talker != announced.Talker:
		return refuse.Conflict("other_burst", "burst %s is another one here", announced.ID)
	case there && stored.Covers(announced):
		reportHeard(c, announced, state.HeardLive)
		return nil
	case there && fetched && !announced.Fuller(stored):
		return nil // the recording that we have is at least as full
	}
	awaitBurst(c, announced, stored, there)
	return nil
}

// sharedGroupsOf returns the groups of a burst that we share with its site. The burst waits if one of that
// site's groups isn't known here yet.
func sharedGroupsOf(c *apply.Change, groups []fusion.Number, origin fusion.Site) ([]fusion.Number, error) {
	if len(groups) == 0 || len(groups) > state.MaxPatched {
		return nil, refuse.Bad("bad_burst", "a burst of another site is spoken in 1 to %d groups", state.MaxPatched)
	}
	var shared []fusion.Number
	unknown := fusion.Number(0)
	for _, g := range groups {
		if c.SharedWith(g, origin) {
			shared = append(shared, g)
		} else if !kv.Has(c, table.Group.Of(g)) {
			unknown = g
		}
	}
	switch {
	case len(shared) > 0:
		return shared, nil
	case unknown != 0 && unknown.Site() == origin:
		return nil, state.ErrWaits{Ref: apply.GroupRef(unknown)}
	}
	return nil, fusion.E(fusion.NotAllowed, "not_shared",
		"site %d shares no group with this one that the burst was spoken in", origin)
}

// awaitBurst fetches the recording of a burst. Our own incomplete recording is kept until then.
func awaitBurst(c *apply.Change, announced, stored state.Burst, exists bool) {
	old, awaited := kv.Get[state.Burst](c, announcedKey(announced.ID))
	if awaited && old.File != announced.File {
		if !announced.Fuller(old) {
			return
		}
		c.StopAwaiting(old.File, announced.ID)
	}
	c.Save(announcedKey(announced.ID), announced)
	here := c.AwaitFile(state.Content{Hash: announced.File, Size: announced.Size, From: announced.Talker.Site(),
		Precedence: announced.Precedence}, announced.ID)
	if here {
		arriveBurst(c, announced)
		return
	}
	if exists && !stored.OnItsWay() {
		return
	}
	placeBurst(c, announced, stored, exists)
}

// placeBurst stores a burst's entry, and replaces an earlier one.
func placeBurst(c *apply.Change, b, old state.Burst, exists bool) {
	b.Seq, b.Keep = c.NextSeq(), old.Keep
	if exists {
		c.Delete(burstKeys(old)...)
	}
	for _, k := range burstKeys(b) {
		c.Set(k, kv.Present)
	}
	saveBurst(c, b)
}

// arriveBurst stores another site's burst, whose recording is now here.
func arriveBurst(c *apply.Change, announced state.Burst) {
	c.Delete(announcedKey(announced.ID))
	stored, there := kv.Get[state.Burst](c, table.Burst.OfID(announced.ID))
	announced.Arrived, announced.SketchCame = c.At(), stored.SketchCame
	if stored.Thin {
		announced.SketchCame = stored.Arrived
	}
	haveRecording := there && !stored.OnItsWay() && !stored.Thin
	if haveRecording && !announced.Fuller(stored) {
		c.Delete(table.FileRef.Named(announced.File).ID(announced.ID))
		return
	}
	placeBurst(c, announced, stored, there)
	reportHeard(c, announced, state.HeardLate)
}

// noteOwnRecording stops waiting for another site's recording when our own is complete.
func noteOwnRecording(c *apply.Change, own state.Burst) {
	announced, awaited := kv.Get[state.Burst](c, announcedKey(own.ID))
	if !awaited || !own.Covers(announced) {
		return
	}
	stopAwaitingBurst(c, announced)
	reportHeard(c, announced, state.HeardLive)
}

// stopAwaitingBurst stops waiting for the recording of a burst.
func stopAwaitingBurst(c *apply.Change, announced state.Burst) {
	c.Delete(announcedKey(announced.ID))
	c.StopAwaiting(announced.File, announced.ID)
}

// reportHeard tells the site of a burst how we have got it.
func reportHeard(c *apply.Change, b state.Burst, s state.CarriageState) {
	if c.AddsUpHeard(b, s) { // in a group of many sites, the answers are merged on their way
		c.AddHeard(state.HeardOp{Burst: b.ID, State: s}, b.Talker.Site(), tree.SetOf(c.Self().Number))
		return
	}
	about := "heard " + b.ID.String()
	level := max(uint8(b.Precedence), uint8(fusion.Priority)) // at most priority: larger is less urgent
	c.Send(ledger.Letter{Op: op.Op{ID: c.AnswerID(about), Type: op.BurstHeard, Precedence: level, Exercise: b.Exercise},
		About: about},
		state.HeardOp{Burst: b.ID, State: s}, []fusion.Site{b.Talker.Site()})
}

// takeHeard applies another site's report of how it has got one of our bursts.
func takeHeard(c *apply.Change, x state.HeardOp, o *op.Op, _ uint64) error {
	if !x.State.Final() && x.State != state.HeardThin {
		return refuse.Bad("bad_heard", "no way to have a burst %.20q", string(x.State))
	}
	noteHeardAt(c, x, o.Origin)
	return nil
}

// noteHeardAt stores how one site has got our burst.
func noteHeardAt(c *apply.Change, x state.HeardOp, site fusion.Site) {
	k := table.Carriage.OfID(x.Burst).Site(site)
	old, there := apply.CarriageOf(c, x.Burst, site)
	outdated := old.State == state.HeardLive || (x.State == state.HeardThin && old.State.Final())
	if !there || old.State == x.State || outdated {
		return // the burst is deleted, or this isn't new
	}
	if !kv.Has(c, table.Burst.OfID(x.Burst)) {
		return
	}
	if x.State.Final() {
		c.Ledger().Withdraw(site, sketchRef(x.Burst)) // it has the burst by now
	}
	old.State, old.At = x.State, c.At()
	c.Save(k, old)
	c.Emit("carriage", x.Burst.String()+"/"+state.SiteName(site), old)
}

func recordingArrived(c *apply.Change, id fusion.ID) bool {
	announced, there := kv.Get[state.Burst](c, announcedKey(id))
	if there {
		arriveBurst(c, announced)
	}
	return there
}

func burstAgain(c *apply.Change, b state.Burst, dest fusion.Site) {
	c.Delete(table.Carriage.OfID(b.ID).Site(dest))
	sendBurst(c, b, []fusion.Site{dest})
}

func heardAgain(c *apply.Change, b state.Burst, _ fusion.Site) {
	if !b.Late {
		reportHeard(c, b, state.HeardLive)
	} else if !b.OnItsWay() {
		reportHeard(c, b, state.HeardLate)
	}
}

// noteHeardBy is noteHeardAt for a report that speaks for many sites.
func noteHeardBy(c *apply.Change, x state.HeardOp, sites tree.Set) {
	w, wide := kv.Get[state.WideCarriage](c, table.WideCarriage.OfID(x.Burst))
	if !wide || !kv.Has(c, table.Burst.OfID(x.Burst)) {
		for _, k := range kv.Keys(c, table.Carriage.OfID(x.Burst), kv.NoLimit) {
			if sites.Has(k.LastSite()) {
				noteHeardAt(c, x, k.LastSite())
			}
		}
		return
	}
	if x.State == state.HeardLive {
		w.Live = w.Live.Or(sites)
	} else {
		w.Late = w.Late.Or(sites)
	}
	c.SaveWideCarriage(x.Burst, w, sites)
}

// reportRecordingGone tells the site of a burst that we can't get its recording.
func reportRecordingGone(c *apply.Change, id fusion.ID) {
	announced, there := kv.Get[state.Burst](c, announcedKey(id))
	if !there {
		return
	}
	reportHeard(c, announced, state.NotToHear)
}

func burstRef(id fusion.ID) string { return "burst " + id.String() }

// announcedKey is the key under which the burst is stored as its site described it, until its recording
// arrives.
func announcedKey(id fusion.ID) kv.Key { return table.Await.Named("burst:").ID(id) }
