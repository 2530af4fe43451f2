package state

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// A site announces each burst of its units to the sites that share the group. A site that didn't hear all of
// it live fetches the recording, and marks the burst as Late. A Thin burst has only its sketch so far.

// burstOp describes a burst of one of the site's own units in shared groups. Its recording follows as a file.
type burstOp struct {
	Burst     fusion.ID       `cbor:"1,keyasint"`
	Groups    []fusion.Number `cbor:"2,keyasint"`
	Talker    fusion.Number   `cbor:"3,keyasint"`
	Name      string          `cbor:"4,keyasint,omitempty"`
	Start     Millis          `cbor:"5,keyasint"`
	Duration  int64           `cbor:"6,keyasint"`
	Heard     int64           `cbor:"7,keyasint,omitempty"`
	Codec     string          `cbor:"8,keyasint"`
	File      string          `cbor:"9,keyasint"`
	Size      int64           `cbor:"10,keyasint"`
	Peaks     []byte          `cbor:"11,keyasint,omitempty"`
	Emergency bool            `cbor:"12,keyasint,omitempty"`
	EndCause  string          `cbor:"13,keyasint,omitempty"`
}

// heardOp tells the site of a burst how this site has got it.
type heardOp struct {
	Burst fusion.ID     `cbor:"1,keyasint"`
	State CarriageState `cbor:"2,keyasint"`
}

// These are further states for the carriage of a burst. Until one of them is reported, the other site doesn't
// have the recording; Arrived only means that it knows of the burst.
const (
	HeardLive CarriageState = "live" // the other site has its own complete recording
	HeardLate CarriageState = "late" // it got our recording later
	NotToHear CarriageState = "gone" // it asked for ours, which we no longer have
)

// maxMissingMillis is how much a recording may lack and still count as complete, so that the burst was heard
// live.
const maxMissingMillis = 400

// maxRecording limits the octets of a recording that is fetched: two days of uncompressed speech.
const maxRecording = 8 << 30

func burstRef(id fusion.ID) string { return "burst " + id.String() }

// OnItsWay reports whether the recording of a burst hasn't arrived from another site yet.
func (b Burst) OnItsWay() bool { return b.Late && b.Arrived == 0 }

// announcedKey is the key under which the burst is stored as its site described it, until its recording
// arrives.
func announcedKey(id fusion.ID) kv.Key { return tAwait.Named("burst:").ID(id) }

// covers reports whether b is our own recording, and as complete as the one that the burst's site announced.
func (b Burst) covers(announced Burst) bool {
	return !b.Late && b.Heard >= announced.Heard-maxMissingMillis
}

// relayBurst announces a burst of one of our units to the sites that share its groups.
func (c *change) relayBurst(b Burst) {
	self := c.self()
	if b.Talker.Site() != self.Number || b.Late {
		return
	}
	var sites []fusion.Site
	for _, g := range b.Groups {
		found := c.sharers(g)
		sites = append(sites, found...)
	}
	if sites = c.enrolledPeers(sites); len(sites) == 0 {
		return
	}
	c.sendBurst(b, sites)
}

func (c *change) sendBurst(b Burst, sites []fusion.Site) {
	o := op.Op{ID: c.opID(burstRef(b.ID)), Type: op.BurstKept, Precedence: uint8(b.Precedence), Exercise: b.Exercise}
	if b.Precedence.Above(fusion.Immediate) {
		o.Lifetime = c.urgentLife()
	}
	c.send(ledger.Letter{Op: o, About: burstRef(b.ID), Message: b.ID},
		burstOp{Burst: b.ID, Groups: b.Groups, Talker: b.Talker, Name: b.Name, Start: b.Start,
			Duration: b.Duration, Heard: b.Heard, Codec: b.Codec, File: b.File, Size: b.Size, Peaks: b.Peaks,
			Emergency: b.Emergency, EndCause: b.EndCause}, sites)
}

// takeBurst applies another site's burst. If our own recording is complete, it was heard live here. Otherwise
// the recording is fetched, and the entry says so until it arrives.
func (c *change) takeBurst(x burstOp, o *op.Op, _ uint64) error {
	if x.Talker.Site() != o.Origin {
		return fusion.E(fusion.NotAllowed, "not_its_own", "site %d does not speak for number %s", o.Origin, x.Talker)
	}
	groups, err := c.sharedGroupsOf(x.Groups, o.Origin)
	if err != nil {
		return err
	}
	announced := Burst{ID: x.Burst, Groups: groups, Talker: x.Talker, Name: x.Name, Start: x.Start, Duration: x.Duration, Heard: x.Heard,
		Codec: x.Codec, File: x.File,
		Size: x.Size, Peaks: x.Peaks, Precedence: o.Level(), Emergency: x.Emergency, EndCause: x.EndCause, Exercise: o.Exercise, Late: true}
	if err := c.checkBurst(announced); err != nil {
		return err
	}
	if x.Burst.IsZero() || x.Size <= 0 || x.Size > maxRecording {
		return bad("bad_burst", "a burst has an ID, and a recording of 1 to %d octets", int64(maxRecording))
	}
	stored, there := kv.Get[Burst](c, tBurst.OfID(announced.ID))
	gone := kv.Has(c, tDone.OfID(announced.ID))
	fetched := stored.Late && !stored.OnItsWay() && !stored.Thin
	switch {
	case !there && gone: // retention has deleted it
		return nil
	case there && stored.Talker != announced.Talker:
		return conflict("other_burst", "burst %s is another one here", announced.ID)
	case there && stored.covers(announced):
		c.reportHeard(announced, HeardLive)
		return nil
	case there && fetched && !announced.Fuller(stored):
		return nil // the recording that we have is at least as full
	}
	c.awaitBurst(announced, stored, there)
	return nil
}

// sharedGroupsOf returns the groups of a burst that we share with its site. The burst waits if one of that
// site's groups isn't known here yet.
func (c *change) sharedGroupsOf(groups []fusion.Number, origin fusion.Site) ([]fusion.Number, error) {
	if len(groups) == 0 || len(groups) > MaxPatched {
		return nil, bad("bad_burst", "a burst of another site is spoken in 1 to %d groups", MaxPatched)
	}
	var shared []fusion.Number
	unknown := fusion.Number(0)
	for _, g := range groups {
		if c.sharedWith(g, origin) {
			shared = append(shared, g)
		} else if !kv.Has(c, tGroup.Of(g)) {
			unknown = g
		}
	}
	switch {
	case len(shared) > 0:
		return shared, nil
	case unknown != 0 && unknown.Site() == origin:
		return nil, errWaits{groupRef(unknown)}
	}
	return nil, fusion.E(fusion.NotAllowed, "not_shared", "site %d shares no group with this one that the burst was spoken in", origin)
}

// awaitBurst fetches the recording of a burst. Our own incomplete recording is kept until then.
func (c *change) awaitBurst(announced, stored Burst, exists bool) {
	old, awaited := kv.Get[Burst](c, announcedKey(announced.ID))
	if awaited && old.File != announced.File {
		if !announced.Fuller(old) {
			return
		}
		c.stopAwaiting(old.File, announced.ID)
	}
	c.Save(announcedKey(announced.ID), announced)
	here := c.awaitFile(Content{Hash: announced.File, Size: announced.Size, From: announced.Talker.Site(),
		Precedence: announced.Precedence}, announced.ID)
	if here {
		c.arriveBurst(announced)
		return
	}
	if exists && !stored.OnItsWay() {
		return
	}
	c.placeBurst(announced, stored, exists)
}

// placeBurst stores a burst's entry, and replaces an earlier one.
func (c *change) placeBurst(b, old Burst, exists bool) {
	b.Seq, b.Keep = c.nextSeq(), old.Keep
	if exists {
		c.Delete(burstKeys(old)...)
	}
	for _, k := range burstKeys(b) {
		c.Set(k, kv.Present)
	}
	c.saveBurst(b)
}

// arriveBurst stores another site's burst, whose recording is now here.
func (c *change) arriveBurst(announced Burst) {
	c.Delete(announcedKey(announced.ID))
	stored, there := kv.Get[Burst](c, tBurst.OfID(announced.ID))
	announced.Arrived, announced.SketchCame = c.at(), stored.SketchCame
	if stored.Thin {
		announced.SketchCame = stored.Arrived
	}
	haveRecording := there && !stored.OnItsWay() && !stored.Thin
	if haveRecording && !announced.Fuller(stored) {
		c.Delete(tFileRef.Named(announced.File).ID(announced.ID))
		return
	}
	c.placeBurst(announced, stored, there)
	c.reportHeard(announced, HeardLate)
}

// noteOwnRecording stops waiting for another site's recording when our own is complete.
func (c *change) noteOwnRecording(own Burst) {
	announced, awaited := kv.Get[Burst](c, announcedKey(own.ID))
	if !awaited || !own.covers(announced) {
		return
	}
	c.stopAwaitingBurst(announced)
	c.reportHeard(announced, HeardLive)
}

// stopAwaitingBurst stops waiting for the recording of a burst.
func (c *change) stopAwaitingBurst(announced Burst) {
	c.Delete(announcedKey(announced.ID))
	c.stopAwaiting(announced.File, announced.ID)
}

// reportHeard tells the site of a burst how we have got it.
func (c *change) reportHeard(b Burst, s CarriageState) {
	if c.addsUpHeard(b, s) {
		c.addHeard(heardOp{Burst: b.ID, State: s}, b.Talker.Site(), tree.SetOf(c.self().Number))
		return
	}
	about := "heard " + b.ID.String()
	level := max(uint8(b.Precedence), uint8(fusion.Priority)) // at most priority: larger is less urgent
	c.send(ledger.Letter{Op: op.Op{ID: c.answerID(about), Type: op.BurstHeard, Precedence: level, Exercise: b.Exercise}, About: about},
		heardOp{Burst: b.ID, State: s}, []fusion.Site{b.Talker.Site()})
}

// takeHeard applies another site's report of how it has got one of our bursts.
func (c *change) takeHeard(x heardOp, o *op.Op, _ uint64) error {
	if !x.State.final() && x.State != HeardThin {
		return bad("bad_heard", "no way to have a burst %.20q", string(x.State))
	}
	c.noteHeardAt(x, o.Origin)
	return nil
}

func (c *change) noteHeardAt(x heardOp, site fusion.Site) {
	k := tCarriage.OfID(x.Burst).Site(site)
	old, there := carriageOf(c, x.Burst, site)
	outdated := old.State == HeardLive || (x.State == HeardThin && old.State.final())
	if !there || old.State == x.State || outdated {
		return // the burst is deleted, or this isn't new
	}
	if !kv.Has(c, tBurst.OfID(x.Burst)) {
		return
	}
	if x.State.final() {
		c.ledger().Withdraw(site, sketchRef(x.Burst)) // it has the burst by now
	}
	old.State, old.At = x.State, c.at()
	c.Save(k, old)
	c.emit("carriage", x.Burst.String()+"/"+siteName(site), old)
}

// final reports whether the state can no longer change through anything that a link brings.
func (s CarriageState) final() bool { return s == HeardLive || s == HeardLate || s == NotToHear }

func (c *change) recordingArrived(id fusion.ID) bool {
	announced, there := kv.Get[Burst](c, announcedKey(id))
	if there {
		c.arriveBurst(announced)
	}
	return there
}

func (c *change) burstAgain(b Burst, dest fusion.Site) {
	c.Delete(tCarriage.OfID(b.ID).Site(dest))
	c.sendBurst(b, []fusion.Site{dest})
}

func (c *change) heardAgain(b Burst, _ fusion.Site) {
	if !b.Late {
		c.reportHeard(b, HeardLive)
	} else if !b.OnItsWay() {
		c.reportHeard(b, HeardLate)
	}
}
