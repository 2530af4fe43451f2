package apply

import (
	"slices"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/ledger"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// RelaySubject declares how letters of other sites are taken in, and how long ours wait. The ledger applies those for
// this site, and keeps the others until they are forwarded.
func RelaySubject() Subject {
	return Subject{
		Commands: Commands{
			// Holdable: the letters were acknowledged, so they won't come again. Duplicates are ignored.
			command.RelayTake: OnCommand[state.RelayTaking]{
				Run: (*Change).takeLetters, Class: Holdable,
				Files: relayTakingSketches, UsesNew: relayTakingUsesNew,
			},
			command.RelayForwarded: OnCommand[state.RelayForwarding]{
				Run: (*Change).dropForwarded, Class: FollowUp, Reserve: UseWholeReserve,
			},
			command.GapSettle: OnCommand[state.PeerKey]{Run: (*Change).settleGap, Audit: "peer.settle"},
		},
		Events:    Events{"carriage": EventOf[state.Carriage]},
		Lifetimes: Expiry{Run: (*Change).expireLetters, Due: ledgerDue},
	}
}

// relayTakingSketches lists the files of the sketches in the letters.
func relayTakingSketches(x state.RelayTaking) (names []string) {
	for _, l := range x.Letters {
		if !state.MayHoldSketch(l.Data) {
			continue
		}
		if _, content, err := op.Read(l.Data); err == nil {
			if name, _, ok := state.SketchIn(content); ok {
				names = append(names, name)
			}
		}
	}
	return names
}

func relayTakingUsesNew(x state.RelayTaking) bool {
	return slices.ContainsFunc(x.Letters, func(l state.RelayLetter) bool { return !l.Envelope.IsZero() })
}

func versionRef(v uint32) string { return "version " + strconv.Itoa(int(v)) }

// takeLetters takes in letters while the write limit allows. Without letters, it continues queued work instead.
func (c *Change) takeLetters(x state.RelayTaking) error {
	if len(x.Letters) > state.MaxLetters {
		return refuse.Bad("bad_letters", "at most %d letters at once", state.MaxLetters)
	}
	l := c.Ledger()
	defer l.Close()
	defer c.sendCircularAcks()
	l.GoOn()                 // continues with ops that have waited
	if len(x.Letters) == 0 { // queued work must not delay letters, which may be urgent
		c.continueTreeWork()
		c.continueSweep()
		c.continueIntroduction()
		c.Rules.On.Idle.run(c)
	}
	for _, letter := range x.Letters {
		if !c.Roomy() {
			return nil
		}
		_, content, err := op.Read(letter.Data)
		if err != nil {
			return refuse.Bad("bad_letter", "%v", err)
		}
		sealed := !letter.Envelope.IsZero()
		if sealed {
			c.Delete(state.EnvelopesKey().ID(letter.Envelope))
		}
		author := c.PeerOf(op.Author(content))
		if !author.Enrolled() {
			continue // the author was cut out in the meantime
		}
		if letter.Dest == l.Self && c.meet(author.Site) != nil {
			continue // the ledger takes ops only from neighbours, and the author couldn't be made one
		}
		c.noteHeard(author.Site)
		if letter.Dest == l.Self {
			c.takeLetter(l, content)
		} else if c.PeerOf(letter.Dest).Enrolled() {
			if !sealed { // otherwise its destination gets an envelope of its own, if it may read it
				l.PassOn(x.From, letter.Dest, letter.Data, letter.Hops, content, int64(c.cameAfter(0)))
			}
			if sealed || !state.RoutesOf(c).Fast.Has(letter.Dest) {
				c.openStrayParcel(letter.Dest, content)
			}
			c.openGuestLetter(x.From, letter.Dest, content)
		}
	}
	return nil
}

// takeLetter takes in a letter for this site.
func (c *Change) takeLetter(l *ledger.Ledger, content op.Content) {
	// An acknowledgement of our ops counts only if it comes from the incarnation that we treat as its site.
	a, isAck := content.(*op.Ack)
	acksOurOps := isAck && a.Origin == l.Self
	if acksOurOps && state.TracksLineage(c, a.By) && !c.noteAckIncarnation(a) {
		return
	}
	if o, isOp := content.(*op.Op); isOp && c.IsHandedIn() && !c.IsProvisional() {
		c.retryRefused(o)
	}
	if acksOurOps {
		c.resendMissed(l, a)
	}
	l.Take(content)
}

// dropForwarded deletes letters that the next site has.
func (c *Change) dropForwarded(x state.RelayForwarding) error {
	if len(x.Keys) == 0 || len(x.Keys) > MaxExpire {
		return refuse.Bad("bad_forwarding", "1 to %d letters at once", MaxExpire)
	}
	c.Ledger().Forwarded(x.Keys)
	return nil
}

// expireLetters gives up the letters whose time is over, and those for sites that were cut out.
func (c *Change) expireLetters(x state.ExpireChange, limit *int) error {
	c.Ledger().Expire(int64(x.Now), limit)
	if *limit <= 0 || !c.Roomy() {
		return nil
	}
	for _, p := range kv.List[state.Peer](c, table.Peer.Key()) {
		if !p.Enrolled() {
			c.Ledger().Forget(p.Site, limit)
		}
	}
	return nil
}

func ledgerDue(r kv.Source, x state.ExpireChange) bool {
	var all, cut []fusion.Site
	for _, p := range kv.List[state.Peer](r, table.Peer.Key()) {
		all = append(all, p.Site)
		if !p.Enrolled() {
			cut = append(cut, p.Site)
		}
	}
	return ledger.Due(r, int64(x.Now), int64(x.Messages), x.Jumps, all, cut)
}

// noteHeard records that something from a site has arrived, in any way. Unlike the nodes' own knowledge, this
// survives their restart.
func (c *Change) noteHeard(s fusion.Site) {
	k := table.Heard.OfSite(s)
	at, _ := kv.Get[state.Millis](c, k)
	c.endLostOnContact(s)
	if firstToday := at/returnDay != c.At()/returnDay; firstToday {
		c.countReturnDay(s)
	}
	if at < c.At() || c.FromWrongClock(at) {
		c.Save(k, c.At())
	}
}

// A reference is the text by which the ledger knows an object. An op that lacks the object waits under its reference.
func UnitRef(n fusion.Number) string  { return "unit " + n.String() }
func GroupRef(n fusion.Number) string { return "group " + n.String() }
func MessageRef(id fusion.ID) string  { return "message " + id.String() }

// resender sends the current state of an object to a site that has lost it. name is the rest of the letter's About.
type resender func(c *Change, dest fusion.Site, name string)

// Again implements ledger.Host: it sends an object again to a site that has lost it in a restore. ref is the
// lost letter's About: the kind of object, a space and its name, such as "alert <ID>".
func (h host) Again(dest fusion.Site, ref string) {
	if dest.Terminal() {
		return // terminals have no backups: one that lost its storage is enrolled again
	}
	kind, name, _ := strings.Cut(ref, " ")
	if resend, known := h.Rules.again[kind]; known {
		resend(h.Change, dest, name)
	}
}

// Resend makes the resender of objects that are named by their IDs.
func Resend[T any](key func(fusion.ID) kv.Key, send func(*Change, T, fusion.Site)) resender {
	return func(c *Change, dest fusion.Site, name string) {
		if id, err := IDIn(name); err == nil {
			IfExists(c, key(id), func(x T) { send(c, x, dest) })
		}
	}
}

// resendNumber makes the resender of objects that are named by their numbers.
func resendNumber(send func(*Change, fusion.Number, fusion.Site)) resender {
	return func(c *Change, dest fusion.Site, name string) {
		if n, err := fusion.ParseAddress(name, dest); err == nil {
			send(c, n, dest)
		}
	}
}

// IDIn reads the ID at the start of a name. The part after a slash only tells letters apart.
func IDIn(name string) (fusion.ID, error) {
	id, _, _ := strings.Cut(name, "/")
	return fusion.ParseID(id)
}

// IfExists calls do with an object, unless that was deleted.
func IfExists[T any](c *Change, k kv.Key, do func(T)) {
	if x, there := kv.Get[T](c, k); there {
		do(x)
	}
}
