package state

import (
	"errors"
	"slices"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
)

// relaySubject declares how letters of other sites are taken in, and how long ours wait.
func relaySubject() subject {
	return subject{
		commands: commands{
			// Holdable: the letters were acknowledged, so they won't come again. Duplicates are ignored.
			command.RelayTake: onCommand[RelayTaking]{
				run: (*change).takeLetters, class: Holdable,
				files: RelayTaking.sketches, usesNew: RelayTaking.usesNew,
			},
			command.RelayForwarded: onCommand[RelayForwarding]{
				run: (*change).dropForwarded, class: FollowUp, reserve: wholeReserve,
			},
			command.GapSettle: onCommand[PeerKey]{run: (*change).settleGap, audit: "peer.settle"},
		},
		events:    events{"carriage": eventOf[Carriage]},
		lifetimes: expiry{run: (*change).expireLetters, due: ledgerDue},
	}
}

// RelayTaking holds letters from other sites. The proposing node has verified their signatures. Without
// letters, the command only continues with waiting ops: see View.Unblocked.
type RelayTaking struct {
	From    fusion.Site   `json:"from"` // the neighbour that delivered them
	Letters []RelayLetter `json:"letters"`
}

// RelayLetter is a letter and its destination.
type RelayLetter struct {
	Dest fusion.Site `json:"dest"`
	Data []byte      `json:"data"`
	Hops uint8       `json:"hops,omitempty"` // number of sites it has passed, if we forward it
	// Envelope is the ID of the kept envelope that it was in, or zero.
	Envelope fusion.ID `json:"envelope,omitzero"`
}

func (x RelayTaking) usesNew() bool {
	return slices.ContainsFunc(x.Letters, func(l RelayLetter) bool { return !l.Envelope.IsZero() })
}

// RelayForwarding lists letters that have arrived in the record of the next site.
type RelayForwarding struct {
	Keys []ledger.TransitKey `json:"keys"`
}

// MaxLetters limits the letters in one command. It applies as many as there is room for; the caller proposes
// the rest again.
const MaxLetters = 512

// errNeedsUpgrade means that an op's type, or a field of it, is known only to a later cluster version.
var errNeedsUpgrade = errors.New("state: waits for a later version")

func versionRef(v uint32) string { return "version " + strconv.Itoa(int(v)) }

// errWaits means that an op refers to an object that isn't here yet.
type errWaits struct{ ref string }

func (e errWaits) Error() string { return "state: waits for " + e.ref }

// takeLetters takes in letters from other sites, as long as there is room.
func (c *change) takeLetters(x RelayTaking) error {
	if len(x.Letters) > MaxLetters {
		return bad("bad_letters", "at most %d letters at once", MaxLetters)
	}
	l := c.ledger()
	defer l.Close()
	defer c.sendCircularAcks()
	l.GoOn()                 // continues with ops that have waited
	if len(x.Letters) == 0 { // queued group members must not delay letters, which may be urgent
		c.continueTreeWork()
		c.continueSweep()
		c.continueIntroduction()
		c.sendQueuedAnnotations()
		c.tellDueLookups()
	}
	for _, letter := range x.Letters {
		if !c.Roomy() {
			return nil
		}
		_, content, err := op.Read(letter.Data)
		if err != nil {
			return bad("bad_letter", "%v", err)
		}
		sealed := !letter.Envelope.IsZero()
		if sealed {
			c.Delete(envelopesKey().ID(letter.Envelope))
		}
		author := c.peerOf(op.Author(content))
		if !author.enrolled() || (letter.Dest == l.Self && c.meet(author.Site) != nil) { // only neighbours have streams
			continue // it was cut out in the meantime
		}
		c.noteHeard(author.Site)
		if letter.Dest == l.Self {
			c.takeLetter(l, content)
		} else if c.peerOf(letter.Dest).enrolled() {
			if !sealed { // otherwise its destination gets an envelope of its own, if it may read it
				l.PassOn(x.From, letter.Dest, letter.Data, letter.Hops, content, int64(c.cameAfter(0)))
			}
			if sealed || !routesOf(c).Fast.Has(letter.Dest) {
				c.openStrayParcel(letter.Dest, content)
			}
			c.openGuestLetter(x.From, letter.Dest, content)
		}
	}
	return nil
}

// takeLetter takes in a letter for this site.
func (c *change) takeLetter(l *ledger.Ledger, content op.Content) {
	// An acknowledgement of our ops counts only if it comes from the incarnation that we treat as its site.
	a, isAck := content.(*op.Ack)
	acksOurOps := isAck && a.Origin == l.Self
	if acksOurOps && tracksLineage(c, a.By) && !c.noteAckIncarnation(a) {
		return
	}
	if o, isOp := content.(*op.Op); isOp && c.isHandedIn() && !c.isProvisional() {
		c.retryRefused(o)
	}
	if acksOurOps {
		c.resendMissed(l, a)
	}
	l.Take(content)
}

// dropForwarded deletes letters that the next site has.
func (c *change) dropForwarded(x RelayForwarding) error {
	if len(x.Keys) == 0 || len(x.Keys) > maxExpire {
		return bad("bad_forwarding", "1 to %d letters at once", maxExpire)
	}
	c.ledger().Forwarded(x.Keys)
	return nil
}

// expireLetters gives up the letters whose time is over, and those for sites that were cut out.
func (c *change) expireLetters(x ExpireChange, limit *int) error {
	c.ledger().Expire(int64(x.Now), limit)
	if *limit <= 0 || !c.Roomy() {
		return nil
	}
	for _, p := range kv.List[Peer](c, tPeer.Key()) {
		if !p.enrolled() {
			c.ledger().Forget(p.Site, limit)
		}
	}
	return nil
}

func ledgerDue(r kv.Source, x ExpireChange) bool {
	var all, cut []fusion.Site
	for _, p := range kv.List[Peer](r, tPeer.Key()) {
		all = append(all, p.Site)
		if !p.enrolled() {
			cut = append(cut, p.Site)
		}
	}
	return ledger.Due(r, int64(x.Now), int64(x.Messages), x.jumps, all, cut)
}

// noteHeard records that something from a site has arrived, in any way. Unlike the nodes' own knowledge, this
// survives their restart.
func (c *change) noteHeard(s fusion.Site) {
	k := tHeard.OfSite(s)
	at, _ := kv.Get[Millis](c, k)
	c.endLostOnContact(s)
	if firstToday := at/returnDay != c.at()/returnDay; firstToday {
		c.countReturnDay(s)
	}
	if at < c.at() || c.fromWrongClock(at) {
		c.Save(k, c.at())
	}
}

// Heard returns when something from another site last arrived in our record; 0: never.
func (v *View) Heard(s fusion.Site) (Millis, error) {
	at, _, err := kv.Find[Millis](v.r, tHeard.OfSite(s))
	return at, err
}

// resender sends the current state of an object to a site that has lost it. name is the rest of the letter's About.
type resender func(c *change, dest fusion.Site, name string)

// Again implements ledger.Host: it sends an object again to a site that has lost it in a restore. ref is the
// lost letter's About: the kind of object, a space and its name, such as "alert <ID>".
func (h host) Again(dest fusion.Site, ref string) {
	if dest.Terminal() {
		return // terminals have no backups: one that lost its storage is enrolled again
	}
	kind, name, _ := strings.Cut(ref, " ")
	if resend, known := h.rules.again[kind]; known {
		resend(h.change, dest, name)
	}
}

// resend makes the resender of objects that are named by their IDs.
func resend[T any](key func(fusion.ID) kv.Key, send func(*change, T, fusion.Site)) resender {
	return func(c *change, dest fusion.Site, name string) {
		if id, err := idIn(name); err == nil {
			ifExists(c, key(id), func(x T) { send(c, x, dest) })
		}
	}
}

// resendNumber makes the resender of objects that are named by their numbers.
func resendNumber(send func(*change, fusion.Number, fusion.Site)) resender {
	return func(c *change, dest fusion.Site, name string) {
		if n, err := fusion.ParseAddress(name, dest); err == nil {
			send(c, n, dest)
		}
	}
}

// idIn reads the ID at the start of a name. The part after a slash only tells letters apart.
func idIn(name string) (fusion.ID, error) {
	id, _, _ := strings.Cut(name, "/")
	return fusion.ParseID(id)
}

// ifExists calls do with an object, unless that was deleted.
func ifExists[T any](c *change, k kv.Key, do func(T)) {
	if x, there := kv.Get[T](c, k); there {
		do(x)
	}
}
