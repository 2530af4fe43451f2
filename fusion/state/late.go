package state

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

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

// missed is how much, in ms, a recording may lack and still count as complete, so that the burst was heard
// live.
const missed = 400

// maxRecording limits the octets of a recording that is fetched: two days of uncompressed speech.
const maxRecording = 8 << 30

func burstRef(id fusion.ID) string { return "burst " + id.String() }

// OnItsWay reports whether the recording of a burst hasn't arrived from another site yet.
func (b Burst) OnItsWay() bool { return b.Late && b.Arrived == 0 }

// saidKey is the key under which the burst is stored as its site described it, until its recording arrives.
func saidKey(id fusion.ID) kv.Key { return tAwait.Named("burst:").ID(id) }

// whole reports whether our own recording of another site's burst is complete.
func (b Burst) whole(said Burst) bool { return !b.Late && b.Heard >= said.Heard-missed }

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
	if sites = c.livePeers(sites); len(sites) == 0 {
		return
	}
	c.sendBurst(b, sites)
}

func (c *change) sendBurst(b Burst, sites []fusion.Site) {
	o := op.Op{ID: c.opID(burstRef(b.ID)), Type: op.BurstKept, Precedence: uint8(b.Precedence), Exercise: b.Exercise}
	if b.Precedence.Above(fusion.Immediate) {
		o.Lifetime = maxUrgentLife
	}
	c.send(ledger.Letter{Op: o, About: burstRef(b.ID), Message: b.ID}, burstOp{Burst: b.ID, Groups: b.Groups, Talker: b.Talker, Name: b.Name, Start: b.Start,
		Duration: b.Duration, Heard: b.Heard, Codec: b.Codec, File: b.File, Size: b.Size, Peaks: b.Peaks, Emergency: b.Emergency, EndCause: b.EndCause}, sites)
}

// takeBurst applies another site's burst. If our own recording is complete, it was heard live here. Otherwise
// the recording is fetched, and the entry says so until it arrives.
func (c *change) takeBurst(x burstOp, o *op.Op, _ uint64) error {
	if x.Talker.Site() != o.Origin {
		return fusion.E(fusion.NotAllowed, "not_its_own", "site %d does not speak for number %s", o.Origin, x.Talker)
	}
	groups, err := c.heardIn(x.Groups, o.Origin)
	if err != nil {
		return err
	}
	said := Burst{ID: x.Burst, Groups: groups, Talker: x.Talker, Name: x.Name, Start: x.Start, Duration: x.Duration, Heard: x.Heard,
		Codec: x.Codec, File: x.File,
		Size: x.Size, Peaks: x.Peaks, Precedence: o.Level(), Emergency: x.Emergency, EndCause: x.EndCause, Exercise: o.Exercise, Late: true}
	if err := c.checkBurst(said); err != nil {
		return err
	}
	if x.Burst.IsZero() || x.Size <= 0 || x.Size > maxRecording {
		return bad("bad_burst", "a burst has an ID, and a recording of 1 to %d octets", int64(maxRecording))
	}
	have, there := kv.Get[Burst](c, tBurst.OfID(said.ID))
	gone := kv.Has(c, tDone.OfID(said.ID))
	switch {
	case !there && gone: // retention has deleted it
		return nil
	case there && have.Talker != said.Talker:
		return conflict("other_burst", "burst %s is another one here", said.ID)
	case there && have.whole(said):
		c.sayHeard(said, HeardLive)
		return nil
	case there && have.Late && !have.OnItsWay() && !have.Thin && !said.Fuller(have):
		return nil // we have this one
	}
	c.awaitBurst(said, have, there)
	return nil
}

// heardIn returns the groups of a burst that we share with its site. The burst waits if one of that site's
// groups isn't known here yet.
func (c *change) heardIn(groups []fusion.Number, origin fusion.Site) ([]fusion.Number, error) {
	if len(groups) == 0 || len(groups) > MaxPatched {
		return nil, bad("bad_burst", "a burst of another site is spoken in 1 to %d groups", MaxPatched)
	}
	var shared []fusion.Number
	wait := fusion.Number(0)
	for _, g := range groups {
		if c.sharedWith(g, origin) {
			shared = append(shared, g)
		} else if !kv.Has(c, tGroup.Of(g)) {
			wait = g
		}
	}
	switch {
	case len(shared) > 0:
		return shared, nil
	case wait != 0 && wait.Site() == origin:
		return nil, errWaits{groupRef(wait)}
	}
	return nil, fusion.E(fusion.NotAllowed, "not_shared", "site %d shares no group with this one that the burst was spoken in", origin)
}

// awaitBurst fetches the recording of a burst. Our own incomplete recording is kept until then.
func (c *change) awaitBurst(said, have Burst, there bool) {
	old, waited := kv.Get[Burst](c, saidKey(said.ID))
	if waited && old.File != said.File {
		if !said.Fuller(old) {
			return
		}
		c.stopAwaiting(old.File, said.ID)
	}
	c.Save(saidKey(said.ID), said)
	here := c.await(Content{Hash: said.File, Size: said.Size, From: said.Talker.Site(), Precedence: said.Precedence}, said.ID)
	if here {
		c.arriveBurst(said)
		return
	}
	if there && !have.OnItsWay() {
		return
	}
	c.placeBurst(said, have, there)
}

// placeBurst stores a burst's entry, and replaces an earlier one.
func (c *change) placeBurst(b, old Burst, there bool) {
	b.Seq, b.Keep = c.next(), old.Keep
	if there {
		c.Delete(burstKeys(old)...)
	}
	for _, k := range burstKeys(b) {
		c.Set(k, kv.Present)
	}
	c.saveBurst(b)
}

// arriveBurst stores another site's burst, whose recording is now here.
func (c *change) arriveBurst(said Burst) {
	c.Delete(saidKey(said.ID))
	have, there := kv.Get[Burst](c, tBurst.OfID(said.ID))
	said.Arrived = c.at()
	if there && !have.OnItsWay() && !have.Thin && !said.Fuller(have) {
		c.Delete(tFileRef.Named(said.File).ID(said.ID))
		return
	}
	c.placeBurst(said, have, there)
	c.sayHeard(said, HeardLate)
}

// heardLive stops waiting for another site's recording when our own is complete.
func (c *change) heardLive(own Burst) {
	said, waited := kv.Get[Burst](c, saidKey(own.ID))
	if !waited || !own.whole(said) {
		return
	}
	c.forgetSaid(said)
	c.sayHeard(said, HeardLive)
}

// forgetSaid stops waiting for the recording of a burst.
func (c *change) forgetSaid(said Burst) {
	c.Delete(saidKey(said.ID))
	c.stopAwaiting(said.File, said.ID)
}

// sayHeard tells the site of a burst how we have got it.
func (c *change) sayHeard(b Burst, s CarriageState) {
	about := "heard " + b.ID.String()
	level := max(uint8(b.Precedence), uint8(fusion.Priority))
	c.send(ledger.Letter{Op: op.Op{ID: c.opID(about), Type: op.BurstHeard, Precedence: level, Exercise: b.Exercise}, About: about},
		heardOp{Burst: b.ID, State: s}, []fusion.Site{b.Talker.Site()})
}

// takeHeard applies another site's report of how it has got one of our bursts.
func (c *change) takeHeard(x heardOp, o *op.Op, _ uint64) error {
	if !x.State.final() && x.State != HeardThin {
		return bad("bad_heard", "no way to have a burst %.20q", string(x.State))
	}
	k := tCarriage.OfID(x.Burst).Site(o.Origin)
	old, there := kv.Get[Carriage](c, k)
	if !there || old.State == x.State || old.State == HeardLive || x.State == HeardThin && old.State.final() {
		return nil // the burst is deleted, or this isn't new
	}
	if !kv.Has(c, tBurst.OfID(x.Burst)) {
		return nil
	}
	if x.State.final() {
		c.ledger().Withdraw(o.Origin, sketchRef(x.Burst)) // it has the burst by now
	}
	old.State, old.At = x.State, c.at()
	c.Save(k, old)
	c.emit("carriage", x.Burst.String()+"/"+siteName(o.Origin), old)
	return nil
}

// final reports whether the state can no longer change through anything that a link brings.
func (s CarriageState) final() bool { return s == HeardLive || s == HeardLate || s == NotToHear }

func (c *change) recordingArrived(id fusion.ID) bool {
	said, there := kv.Get[Burst](c, saidKey(id))
	if there {
		c.arriveBurst(said)
	}
	return there
}

func (c *change) burstAgain(b Burst, dest fusion.Site) {
	c.Delete(tCarriage.OfID(b.ID).Site(dest))
	c.sendBurst(b, []fusion.Site{dest})
}

func (c *change) heardAgain(b Burst, _ fusion.Site) {
	if !b.Late {
		c.sayHeard(b, HeardLive)
	} else if !b.OnItsWay() {
		c.sayHeard(b, HeardLate)
	}
}
