package ledger

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state/clock"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// Ledger is the account with other sites, as one command sees and changes it. A command may write only so much, so
// long work stops when half of that limit is used (Roomy is false), and a later command continues it.
type Ledger struct {
	*kv.Overlay // the command's writes
	Host        Host
	Self        fusion.Site
	Incarnation uint64      // of this site
	HLC         uint64      // stamp of the command
	At          int64       // its time, in ms since 1970
	Jumps       clock.Jumps // of the clock that At is from
	Forwarding  *int        // number of letters of other sites that this site forwards

	// inboxes caches, for each origin, the numbers of the ops that have arrived, so that the command reads
	// and writes them only once. After an outage urgent ops arrive first, so an inbox may have thousands
	// of separate ranges.
	inboxes map[string]*cachedInbox
}

// Host is the state machine as the ledger sees it.
type Host interface {
	// Store returns how many octets of ops may wait for a site.
	Store(fusion.Site) int64
	// Apply applies another site's op, unless it did so before under another number. For an op that has
	// waited, note is the Note of its last outcome.
	Apply(o *op.Op, seq uint64, note string) Outcome
	// Met notes the incarnation of a site from which a new op has come.
	Met(s fusion.Site, incarnation uint64)
	// Carry notes how far a message has come on its way to a site.
	Carry(message fusion.ID, to fusion.Site, how Fate)
	// Reached notes that a neighbour has a circular, an op that travels through the tree from site to site. The host
	// must send that neighbour nothing during this call.
	Reached(circular fusion.ID, neighbour fusion.Site)
	// Again sends the current state of a subject to a site that has lost it.
	Again(to fusion.Site, about string)
}

// Outcome says what became of another site's op.
type Outcome struct {
	Refused bool
	Waits   string   // the object that it must wait for
	Note    string   // is kept with an op that waits
	Brings  []string // the objects that it has brought, for which other ops may wait
}

// Fate is how far one of our ops has come.
type Fate uint8

// The fates.
const (
	Waiting Fate = iota // for a link or an acknowledgement
	Arrived             // it is in the other site's record
	Expired             // its lifetime ended first
	Evicted             // the store was full
)

// Newer reports whether incarnation a of a site is later than b. 0 stands for none, and is the earliest.
func Newer(a, b uint64) bool {
	if b == 0 {
		return a != 0
	}
	return a>>incarnationShift > b>>incarnationShift
}

// An incarnation has a counter above incarnationShift, and random bits below. Only the counter orders it.
const incarnationShift = 32

// These are the tables of the ledger. A table's octet is never reused, nor used by package state.
const (
	tStream     kv.Table = '0' // destination, incarnation → stream
	tOut        kv.Table = '1' // destination, incarnation, number → entry
	tOp         kv.Table = '2' // ID of our op → storedOp
	tOutSubject kv.Table = '3' // destination, subject → slot of the latest op, which replaces earlier ones
	tOutExpiry  kv.Table = '4' // end of its lifetime, destination, incarnation, number → nothing
	// tOutRank: destination, rank (first to evict comes first), incarnation, number → nothing.
	tOutRank kv.Table = '5'
	tInbox   kv.Table = '6' // origin, incarnation → Arrivals
	// tWait holds several kinds of record, told apart by the prefixes below.
	tWait    kv.Table = '7'
	tTransit kv.Table = '8' // destination, kind, author, incarnation, number → transit
	tSent    kv.Table = '=' // destination, incarnation, acknowledged number → sentEntry
)

// The prefixes within tWait.
const (
	waitingPrefix     = "w" // object, op ID → waitingOp
	waitCountPrefix   = "n" // site → number of its waiting ops
	unblockedPrefix   = "u" // object that has arrived → nothing; some of its waiting ops aren't applied yet
	resendPrefix      = "a" // destination, incarnation → nothing; some lost ops aren't sent again yet
	transitSizePrefix = "t" // author → octets in transit
	introducedPrefix  = "h" // see IntroducedKey
)

// Sizes of the parts of a key, in octets.
const (
	tableSize = 1
	siteSize  = 4
	u64Size   = 8
)

// IntroducedKey is where the state counts the units of third sites that a site has made known to us, for
// example when it asked us to take their alerts.
func IntroducedKey(by fusion.Site) kv.Key { return tWait.Named(introducedPrefix).Site(by) }
