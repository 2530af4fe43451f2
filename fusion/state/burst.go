package state

import (
	"cmp"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// burstSubject declares recorded bursts of speech.
func burstSubject() subject {
	return subject{
		commands: commands{
			command.BurstIndex: onCommand[Burst]{
				run: (*change).indexBurst, class: Holdable,
				files: func(x Burst) []string { return []string{x.File} },
			},
			command.BurstSketch: onCommand[Sketch]{run: (*change).sendSketch, class: FollowUp},
		},
		events: events{"burst": eventOf[Burst]},
		ops: ops{
			op.BurstKept: onOp[burstOp]{
				claim:    burstOp.claim,
				fromSite: (*change).takeBurst,
				brings:   refBy(func(x burstOp) string { return burstRef(x.Burst) }),
				files:    func(x burstOp) []Attachment { return []Attachment{{Hash: x.File, Size: x.Size}} },
			},
			op.BurstSketched: onOp[sketchOp]{thin: op.Words, fromSite: (*change).takeSketch},
			op.BurstHeard:    onOp[heardOp]{claim: heardOp.claim, fromSite: (*change).takeHeard},
		},
		again: resenders{
			"burst": resend(tBurst.OfID, (*change).burstAgain),
			"heard": resend(tBurst.OfID, (*change).heardAgain),
		},
		holder:    holds[Burst]{key: tBurst.OfID, files: Burst.files, arrived: (*change).recordingArrived},
		retention: retainBy(recordingAge, (*change).retainBursts, burstsBefore),
	}
}

// indexBurst adds a recording to the index. Its file was synced before the command was proposed. The talker's
// node proposes its recording under the burst's own ID; other nodes' copies have request IDs of their own.
// The fullest copy is kept, in whatever order they arrive.
func (c *change) indexBurst(b Burst) error {
	if b.ID.IsZero() {
		b.ID = c.cmd.ID
	}
	c.target = b.ID.String()
	if err := c.checkBurst(b); err != nil {
		return err
	}
	old, there := kv.Get[Burst](c, tBurst.OfID(b.ID))
	// This is another node's copy. If the talker's own command was applied (tDone), the burst was deleted
	// since.
	if !there && b.ID != c.cmd.ID {
		if kv.Has(c, tDone.OfID(b.ID)) {
			return conflict("burst_gone", "burst %s was indexed once, and retention has taken it", b.ID)
		}
	}
	c.madeObject = b.ID == c.cmd.ID
	b.Late, b.Arrived = false, 0 // these describe recordings that come from another site
	if there && !old.OnItsWay() && !b.Fuller(old) {
		return nil
	}
	c.placeBurst(b, old, there)
	c.noteOwnRecording(b)
	c.relayBurst(b)
	return nil
}

// Fuller reports whether one recording of a burst is more complete than another. The order is total, so all
// nodes choose the same.
func (b Burst) Fuller(than Burst) bool {
	return cmp.Or(cmp.Compare(b.Heard, than.Heard), cmp.Compare(b.Duration, than.Duration),
		cmp.Compare(b.Size, than.Size), cmp.Compare(b.File, than.File)) > 0
}

func (c *change) checkBurst(b Burst) error {
	if err := checkHash(b.File); err != nil {
		return err
	}
	if err := checkPrecedence(b.Precedence); err != nil {
		return err
	}
	for _, label := range []string{b.Name, b.Codec, b.EndCause, b.Exercise} {
		if err := checkLabel("burst's label", label); err != nil {
			return err
		}
	}
	switch {
	case len(b.Groups) == 0 && b.Call.IsZero():
		return bad("bad_burst", "a burst is spoken in a group or in a call")
	case len(b.Groups) > MaxPatched || len(b.Peaks) > MaxPeaks:
		return bad("bad_burst", "a burst names at most %d groups and %d peaks", MaxPatched, MaxPeaks)
	case b.Start <= 0 || b.Duration < 0 || b.Size < 0 || b.Heard < 0:
		return bad("bad_burst", "a burst has a start, and no length below 0")
	}
	for i, g := range b.Groups {
		for _, other := range b.Groups[:i] {
			if other == g {
				return bad("bad_burst", "group %s is named twice", g)
			}
		}
	}
	return nil
}

func burstKeys(b Burst) []kv.Key {
	out := []kv.Key{tBurstTime.At(int64(b.Start), b.ID), tBurstTalker.Of(b.Talker).Time(int64(b.Start)).ID(b.ID)}
	if !b.OnItsWay() {
		out = append(out, tFileRef.Named(b.File).ID(b.ID))
	}
	for _, g := range b.Groups {
		out = append(out, tBurstGroup.Of(g).Time(int64(b.Start)).ID(b.ID))
	}
	return out
}

func (c *change) saveBurst(b Burst) {
	c.Save(tBurst.OfID(b.ID), b)
	c.emit("burst", b.ID.String(), b)
}

func (c *change) dropBurst(b Burst) {
	announced, awaited := kv.Get[Burst](c, announcedKey(b.ID))
	if awaited {
		c.stopAwaitingBurst(announced)
	}
	carried := c.carriageKeys(b.ID)
	c.Delete(append(append(burstKeys(b), tBurst.OfID(b.ID)), carried...)...)
	c.leaveTombstone(b.ID)
	c.emitDeleted("burst", b.ID.String())
}

// keepObject flags a message or a burst, so that retention doesn't delete it.
func (c *change) keepObject(x KeepChange) error {
	c.target = x.ID.String()
	m, there := kv.Get[Message](c, tMessage.OfID(x.ID))
	if there {
		m.Keep = x.Keep
		c.Save(tMessage.OfID(m.ID), m)
		c.emit("message", m.ID.String(), m)
		return nil
	}
	b, there := kv.Get[Burst](c, tBurst.OfID(x.ID))
	if !there {
		return missing("object_unknown", "no message and no burst %s", x.ID)
	}
	b.Keep = x.Keep
	c.saveBurst(b)
	return nil
}

// files returns the burst's recording, unless that is still on its way from another site.
func (b Burst) files() ([]string, FileWorth) {
	w := FileWorth{Urgent: b.Precedence.Above(fusion.Immediate), Keep: b.Keep, At: b.Start}
	if b.OnItsWay() {
		return nil, w
	}
	return []string{b.File}, w
}

func burstsBefore(r kv.Source, until Millis, limit int) []kv.Key {
	return kv.Until(r, tBurstTime, int64(until-1), limit, flaggedBurst(r))
}

func flaggedBurst(r kv.Source) func(kv.Key) bool {
	return func(k kv.Key) bool {
		b, _ := kv.Get[Burst](r, tBurst.OfID(k.LastID()))
		return b.Keep
	}
}

func (c *change) retainBursts(until Millis, limit *int) {
	c.EachUntil(tBurstTime, int64(until-1), limit, flaggedBurst(c), func(k kv.Key) {
		if b, there := kv.Get[Burst](c, tBurst.OfID(k.LastID())); there {
			c.dropBurst(b)
		}
	})
}
