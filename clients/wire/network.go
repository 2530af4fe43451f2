package wire

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// Network is the tree of sites, as this site sees it. It is empty outside a tree.
type Network struct {
	Sites []NetworkSite `json:"sites"` // each is followed by those below it
	// Contested are the numbers that several parents have given to different servers.
	Contested []fusion.Site `json:"contested,omitempty"`
	Revoked   []RevokedSite `json:"revoked,omitempty"` // the sites that were cut out
	// Orphans are out of the tree until they join another parent, since a site above them was cut out.
	Orphans []NetworkName `json:"orphans,omitempty"`
}

// NetworkSite is one site of the tree. Only neighbours and sites below this one have more than a State.
type NetworkSite struct {
	Site   fusion.Site `json:"site"`             // the site's number
	Name   string      `json:"name"`             // the site's name
	Code   string      `json:"code,omitempty"`   // its administrative division
	Parent fusion.Site `json:"parent,omitempty"` // the site above it
	Depth  int         `json:"depth"`            // levels below the top
	Below  bool        `json:"below,omitempty"`  // it lies below this site
	Older  bool        `json:"older,omitempty"`  // its release takes no part in the tree

	State string `json:"state"` // one of: here, reachable, forwarded, one_way, cut_off, stalled, unknown

	Since  state.Millis `json:"since,omitempty"`  // when it was cut off, or stalled; 0: not known
	Behind fusion.Site  `json:"behind,omitempty"` // the first site on the way to it that is cut off too
	Thin   bool         `json:"thin,omitempty"`   // the best way to it has a thin link
	// Silence is that of SiteState, for our own neighbours.
	Silence string `json:"silence,omitempty"`

	Bearers []string    `json:"bearers,omitempty"` // those that it lives on
	Via     fusion.Site `json:"via,omitempty"`     // their other end, if they are an extra link
	Broken  []string    `json:"broken,omitempty"`  // the bearers of its link in the tree that are down
	Waiting int         `json:"waiting,omitempty"` // ops that wait for it at its neighbours
	Urgent  int         `json:"urgent,omitempty"`  // those of flash precedence and above

	Release   string   `json:"release,omitempty"`    // its software release
	Problems  []string `json:"problems,omitempty"`   // as in Status.Degraded
	DeskEmpty bool     `json:"desk_empty,omitempty"` // no dispatcher had a console open at its last report
	// Lacks names what a site below hasn't got, and Untold what it hasn't said.
	Lacks  []Provision `json:"lacks,omitempty"`
	Untold []Provision `json:"untold,omitempty"` // it hasn't reported yet, or its release doesn't tell

	HasLines bool         `json:"has_lines,omitempty"` // GET /sites/{site}/problems tells more
	Unsent   int          `json:"unsent,omitempty"`    // ops that wait there for its parent
	Reported state.Millis `json:"reported,omitempty"`  // when it last reported a change; 0: never
	Stale    bool         `json:"stale,omitempty"`     // no newer report could reach us now
}

// RevokedSite is a site that was cut out of the tree.
type RevokedSite struct {
	Site fusion.Site  `json:"site"` // the site's number
	Name string       `json:"name"` // the site's name
	At   state.Millis `json:"at"`   // when it was cut out
}

// NetworkName names a site of the tree, or one that was cut out of it.
type NetworkName struct {
	Site   fusion.Site `json:"site"`             // the site's number
	Name   string      `json:"name"`             // the site's name
	Member bool        `json:"member,omitempty"` // it takes part in the tree, so it shows long texts and warnings
}

// Provision is something that a site needs before a bad day.
type Provision string

// The provisions.
const (
	HasRelease   Provision = "release"    // it is no older than ours
	HasBackup    Provision = "backup"     // a recent one, on another disk
	HasSpareLink Provision = "spare_link" // two kinds of link to its parent work
	HasSOSTaker  Provision = "sos_taker"  // somebody there could take an SOS
)
