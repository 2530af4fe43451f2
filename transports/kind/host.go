package kind

import (
	"fmt"
	"log/slog"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/inbox"
	"github.com/guantong-net/guantong/fusion/nodes/gossip"
	"github.com/guantong-net/guantong/fusion/nodes/pki"
	"github.com/guantong-net/guantong/fusion/notify/handset"
	"github.com/guantong-net/guantong/fusion/people/owners"
	"github.com/guantong-net/guantong/fusion/radio"
	"github.com/guantong-net/guantong/fusion/radio/fleet"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/storage/sealed"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/transports"
)

// Host is what a server offers to a device. At a field terminal it has only Node, Log, Vault, Sites, Shared and
// More. Custody, keys, the floor and the inbox stay behind it.
type Host struct {
	Node
	Log   *slog.Logger
	NewID func() fusion.ID
	Vault sealed.Vault // for files in Node.Data: see sealed.JSON

	// Radio makes a radio.Channel a part of talk groups.
	Radio radio.Deps
	// Owners has the radios and handsets of the address book.
	Owners *owners.Book
	// Fleet shows dispatchers the single radios of a system.
	Fleet *fleet.Fleet
	// Lines keeps standing SIP calls up. It is nil at a field terminal.
	Lines transports.Lines
	// Desk connects the handsets behind a gateway to their inboxes: texts both ways, places and calls for help.
	// modem is called only after Open has returned. It is nil for a gateway that only takes replies.
	Desk func(c handset.Config, modem func() handset.Texter) *handset.Desk
	// Raise raises an alert without waiting, as for a radio's red key. Calls with one key make one alert.
	Raise  func(key string, alert func() state.Alert)
	Record handset.Record
	Texts  Texts
	Calls  Calls
	Topics gossip.Open // reaches the site's other nodes; only for Kind.Shared

	Turn func(net string) time.Duration // how long a data modem may keep a radio net; 0: there is none
	Time func(time.Time)                // takes the satellites' time; nil: it isn't wanted

	Sites  Sites // only with Node.OtherSites
	Shared any   // what Kind.Shared has returned
	More   []any // see Offered
}

// Offered returns what the host has for one kind alone, by the type that the kind's package declares for it.
func Offered[T any](h Host) (T, error) {
	for _, x := range h.More {
		if offer, ok := x.(T); ok {
			return offer, nil
		}
	}
	var none T
	return none, fmt.Errorf("this program has no %T", none)
}

// Texts is for a gateway whose texts don't fit a Desk, such as those of a radio's talk group.
type Texts struct {
	Inboxes func() *inbox.Service             // is called only once the device runs
	Sent    func(gateway string) inbox.Memory // remembers what was sent, across restarts
	Spool   *inbox.Spool                      // keeps texts on the disk until the record has them
	Admits  func(gateway, mark string) bool   // reports whether a gateway takes part in an exercise
}

// Calls is the switchboard, for a Phone.
type Calls struct {
	Events   switchboard.LineEvents
	Incoming switchboard.Incoming
}

// Sites is what a transports.Bearer needs to find and authenticate other sites. A thin bearer needs none of it.
type Sites struct {
	Self        pki.NodeName
	Certificate pki.Shown // this node's; a pki.Border makes TLS configurations with it
	// Peers lists the enrolled sites, each with its addresses that begin with a scheme such as "vsat://".
	Peers func(scheme string) func() []transports.Peer
	Admit bearer.Admit // refuses a restored copy of a site
	Dials func() bool  // this node dials for its site
	// Failed tells the console and the checkup why a bearer hasn't reached a site.
	Failed func(bearer string) func(fusion.Site, error)
}
