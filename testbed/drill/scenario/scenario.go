package scenario

import (
	"context"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// Scenario is a drill as its file describes it.
type Scenario struct {
	Name, Title, About string
	Seed               uint64
	Pace               time.Duration // story time that passes in a second
	Sites              []Site
	Links              []Link
	Groups             []Group
	People             []Person
	Timeline           []Event
	Checks             []Check
	Names              map[string]string // which figures the report has, and their names there; empty: all
}

// Value is a part of a file that the command line can change.
type Value struct{ Name, Is, About string }

// Site is a site with its nodes. Its number is its position in the list, from 1.
type Site struct {
	Name  string
	Nodes int
	Under string        // the parent site
	Code  string        // of its division
	Clock time.Duration // how wrong the clocks of its nodes are
	Disk  bool          // each node has a disk of its own, which loses unsynced data with the power
}

// Link is a bearer between two sites.
type Link struct {
	Name    string
	Between [2]string // the first one dials
	Bearer            // the entry of Bearers, unless the file gives a rate
}

// Group is a talk group that sites share.
type Group struct {
	Name, Home string
	With       []string
}

// Person is somebody at a site. At a console a person talks in a group. With a telephone a person listens
// there or, without a group, waits for a roll-call.
type Person struct {
	Name, At, Group string
	Phone           bool
	Away            bool // nobody answers the telephone
}

// Event is something that happens.
type Event struct {
	Line      int
	At, Until time.Duration // in story time; Until 0: at once
	Say       string        // describes the event in the report; may be empty
	Check     string        // name of its check in the report; may be empty
	Deed      Deed
}

// Deed is what an event does: one of the types below.
type Deed interface {
	play(ctx context.Context, p *player, e Event) error
}

// The deeds. A field's "is" tag gives the kind of value that the file must have (see parser.value); a
// question mark makes it optional. Its key in the file is the "key" tag, or else its name in lower case.
type (
	// Cut cuts links, or restores them.
	Cut struct {
		Links []string
		Mend  bool
	}
	// Rain lowers the rate of a link, or restores it (0).
	Rain struct {
		Link string `is:"link"`
		Rate int64  `is:"rate"` // bit/s
	}
	// Power cuts the power of all nodes of some sites, or restores it.
	Power struct {
		Sites []string
		On    bool
	}
	// Turn kills a node, stops it gracefully, or starts it.
	Turn struct {
		At   string `is:"site"`
		Node int    `is:"1..5?"` // from 1
		Way  string // "kill", "stop" or "start"
	}
	// Restore backs a site of one node up, or restores it from the backup.
	Restore struct {
		At   string
		Back bool // true: restore; false: back up
	}
	// Carry has files carried both ways between two sites. Each is imported twice.
	Carry struct {
		Between []string `is:"site"`
		Short   bool     `is:"yes?" key:"cut short"` // at first, a copy that is cut short is tried
	}
	// Read lets somebody at a site read the first message of another one.
	Read struct {
		At string `is:"site"`
		Of string `is:"site"`
	}
	// Receipt checks that a site knows what somebody at another one has read.
	Receipt struct {
		At string `is:"site"`
		Of string `is:"site"`
	}
	// Flash measures how long flash messages take from one site to another.
	Flash struct {
		At       string `is:"site"`
		To       string `is:"site"`
		Group    string `is:"group"`
		Messages int    `is:"1..1000"`
	}
	// Late checks that the bursts of a group were recorded at their sites, arrived late at all others, and
	// that their sites know that.
	Late struct{ Group string }
	// Write lets people at a site write messages.
	Write struct {
		At       string             `is:"site"`
		Group    string             `is:"group"`
		Messages int                `is:"1..200000"`
		Writers  int                `is:"1..128?"`
		Size     int                `is:"size?"`    // the longest, in octets
		Urgency  *fusion.Precedence `is:"urgency?"` // nil: mixed
	}
	// Photo lets somebody send photos.
	Photo struct {
		At     string `is:"site"`
		Group  string `is:"group"`
		Photos int    `is:"0..100?" key:"count"`
		Size   int    `is:"size?"`
	}
	// Talk lets somebody talk several times.
	Talk struct {
		Who     string  `is:"person"`
		Bursts  int     `is:"0..1000?"`
		Seconds float64 `is:"time?" key:"length"`
	}
	// Rename changes a group's name at a site. At the group's home site that is an edit, and elsewhere a
	// request.
	Rename struct {
		At    string `is:"site"`
		Group string `is:"group"`
		To    string `is:"text"`
	}
	// Answer lets a dispatcher at a group's home site accept or refuse another site's request.
	Answer struct {
		Group  string `is:"group"`
		Of     string `is:"site"`
		Accept bool   `is:"yes"`
	}
	// Member adds somebody to a group at a site, or removes them.
	Member struct {
		At    string `is:"site"`
		Group string `is:"group"`
		Who   string `is:"person"`
		Out   bool   // remove
	}
	// IsMember checks at all sites whether somebody is a member of a group.
	IsMember struct {
		Group string `is:"group"`
		Who   string `is:"person"`
		Yes   bool   `is:"yes" key:"is"`
	}
	// Alarm raises alarms at a site, and ends some of them.
	Alarm struct {
		At     string `is:"site"`
		Group  string `is:"group"`
		Alarms int    `is:"1..100" key:"raised"`
		End    int    `is:"0..100" key:"over"`
	}
	// OutOfTouch checks that a site lists exactly these sites as cut off, with their last contact.
	OutOfTouch struct {
		At    string   `is:"site"`
		Sites []string `is:"site"`
	}
	// Wait waits until something is true, and records how long that took since links last came back.
	Wait struct {
		For   string        `is:"state to wait for"` // a key of waits
		Limit time.Duration `is:"time?"`
	}
	// Named checks a group's name at all sites.
	Named struct {
		Group string `is:"group"`
		Name  string `is:"text"`
	}
	// RollCall lets a site call its telephones without a group, as many at a time as Lines says. Those that
	// answer join a group.
	RollCall struct {
		At    string `is:"site"`
		Group string `is:"group"`
		Lines int    `is:"1..50"`
	}
)

// Check is a limit for a figure.
type Check struct {
	Line   int
	Figure string
	Most   *float64
	Least  *float64
}
