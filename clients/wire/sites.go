package wire

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// SiteState is the state of the connection to another site, as known by all our nodes.
type SiteState struct {
	Site   fusion.Site `json:"site"`             // the site's number
	Name   string      `json:"name"`             // the site's name
	Code   string      `json:"code,omitempty"`   // its administrative division (GB/T 2260)
	Parent fusion.Site `json:"parent,omitempty"` // the site above it
	// State is one of: reachable, forwarded (by another site or by foreign nodes), one_way (nothing comes back),
	// cut_off (通信中断), expelled.
	State     string        `json:"state"`
	Via       []fusion.Site `json:"via,omitempty"`        // sites that forward to it
	Links     []SiteLink    `json:"links"`                // of all our nodes, including broken ones (链路中断)
	Heard     state.Millis  `json:"heard,omitempty"`      // when any of our nodes last heard from it
	Expelled  state.Millis  `json:"expelled,omitempty"`   // when it was expelled
	OurParent bool          `json:"our_parent,omitempty"` // it is the site above ours
	Waiting   int           `json:"waiting"`              // ops that it hasn't acknowledged
	Octets    int64         `json:"octets"`               // their size
	Queue     []SiteQueue   `json:"queue"`                // the waiting ops by precedence, the most urgent first
	Acked     uint64        `json:"acked"`                // sequence numbers of our ops that it has acknowledged
	Taken     uint64        `json:"taken"`                // ops from it that are in our record
	// Stalled is when the site stopped acknowledging, although ops wait and a fast link is up. It stays 0 for
	// the first 30 s.
	Stalled state.Millis `json:"stalled,omitempty"`
	// Blocked counts the ops in Taken that wait for another op, which hasn't arrived.
	Blocked   int    `json:"blocked,omitempty"`
	OnTheWay  int    `json:"on_the_way,omitempty"` // other sites' ops that we are forwarding to it
	Explained string `json:"explained,omitempty"`  // why the most urgent message takes its route

	// Silence qualifies cut_off while a slow way is left. It is one of: not_tried (an idle thin link sends
	// nothing), no_answer (it was tried, and nothing has come since Heard), by_files (it has no link, and gets sticks).
	Silence string `json:"silence,omitempty"`
	// Thin says that only thin links lead to the site, and no fast way by another site.
	Thin bool `json:"thin,omitempty"`

	// Live says that this node has live speech with the site, so that shared groups are one conversation.
	Live       bool `json:"live,omitempty"`
	LiveGroups int  `json:"live_groups,omitempty"` // number of shared groups
	LiveBursts int  `json:"live_bursts,omitempty"` // bursts being sent there now
	LiveRoom   int  `json:"live_room,omitempty"`   // bursts that the link can carry at once

	LinkErrors []LinkError `json:"link_errors,omitempty"` // the last error of each bearer at each node

	Lost *state.Lost `json:"lost,omitempty"` // a person's report that the site is lost (失联), until it is heard again

	// Release is the site's software release. Releases before cluster version 10 don't report it.
	Release string `json:"release,omitempty"`
	// ClusterVersion is the version that the site or the tree has reported; 0: unknown.
	ClusterVersion uint32        `json:"cluster_version,omitempty"`
	ShowsWarnings  bool          `json:"shows_warnings,omitempty"`   // it is taken to show warnings and incident reports
	ShowsLongTexts bool          `json:"shows_long_texts,omitempty"` // it is taken to show texts above 8192 octets
	Unshown        state.Unshown `json:"unshown,omitzero"`           // items sent to it that its release may not show

	Incarnation string      `json:"incarnation,omitempty"` // the incarnation that we accept, such as 2-9f86d081
	Rivals      []SiteRival `json:"rivals,omitempty"`      // its other incarnations that are running too
	OurRivals   []string    `json:"our_rivals,omitempty"`  // other incarnations of our site that it hears
	// Missing is always 0, since sites send again what a restored copy of our site has taken.
	Missing uint64 `json:"missing,omitempty"`
}

// SiteRival is an incarnation of another site that is refused until an administrator decides.
type SiteRival struct {
	Incarnation string       `json:"incarnation"` // such as 2-9f86d081
	Since       state.Millis `json:"since"`
	Address     string       `json:"address,omitempty"` // its network address
}

// LostRequest is the body of POST /sites/{site}/lost. Tried lists the means of contact that got no answer,
// and Lacking those that aren't available. Together they must be all of state.Means.
type LostRequest struct {
	Tried   []string `json:"tried"`             // the means by which nobody answered
	Lacking []string `json:"lacking,omitempty"` // the means that this site doesn't have
	Note    string   `json:"note,omitempty"`    // free text
}

// SiteLink is one link to another site.
type SiteLink struct {
	Node   string       `json:"node"`           // our node that has the link
	Bearer string       `json:"bearer"`         // the bearer's name
	Remote string       `json:"remote"`         // its other end
	Since  state.Millis `json:"since"`          // when it came up
	Down   state.Millis `json:"down,omitempty"` // when it broke (链路中断); 0: it is up
	Ready  bool         `json:"ready"`          // the other site has answered
	Rate   int64        `json:"rate"`           // bit/s
	Queue  []SiteQueue  `json:"queue"`          // what waits for it, by precedence
	Drain  int64        `json:"drain_ms"`       // time until the present queue is sent
	// Others says that the link leads to a foreign node, which forwards to the site. So its state doesn't
	// show whether the site itself can be reached.
	Others bool `json:"others"`
	OneWay bool `json:"one_way"` // the other side can't acknowledge
	Clear  bool `json:"clear"`   // unencrypted
	// Relays says that the site seems to reach a neighbour that doesn't answer us.
	Relays bool `json:"relays,omitempty"`
	// Trouble is why the link carries nothing: not_fetched (nobody empties the one-way directory),
	// disk_reserve, unwritable, site_unknown, unanswered (the site takes no letters), or no_echo (its daily
	// probe has failed).
	Trouble string `json:"trouble,omitempty"`
	// Thin says that it carries only small packets. Lowest is then the least urgent precedence that goes by it,
	// apart from calls for help.
	Thin   bool               `json:"thin,omitempty"`
	Lowest *fusion.Precedence `json:"lowest,omitempty"` // the lowest precedence that it carries
	// Frames says that it carries our own frames both ways: it is not thin, one-way, or for whole bundles.
	Frames bool `json:"frames,omitempty"`
	// Alone says that the server at its other end has no quorum, and does its site's work alone.
	Alone bool `json:"alone,omitempty"`
}

// Connected reports whether the link is up, and has Frames. Such a link ends when its site falls silent, so it proves
// that the site is alive.
func (l SiteLink) Connected() bool {
	ofOlderNode := l.Bearer == "internet" || l.Bearer == "vsat" // up to 0.3 a node tells only the bearer's name
	return l.Ready && l.Down == 0 && (l.Frames || ofOlderNode)
}

// SiteQueue counts what waits at one precedence.
type SiteQueue struct {
	Count  int   `json:"count"`  // how many ops wait
	Octets int64 `json:"octets"` // their size in bytes
	// Drain is, for a link, the time until the present queue at this precedence is sent.
	Drain int64 `json:"drain_ms,omitempty"`
}

// CarriageInfo is how far a message has come on its way to another site.
type CarriageInfo struct {
	Message fusion.ID           `json:"message"` // the message's ID
	Site    fusion.Site         `json:"site"`    // the site's number
	Name    string              `json:"name"`    // the site's name
	State   state.CarriageState `json:"state"`   // waiting, arrived, expired, evicted, not_enrolled
	At      state.Millis        `json:"at"`      // when it reached this state
	// With fold=1, one entry stands for 64 or more sites: Reached of Of sites have the message.
	Reached int `json:"reached,omitempty"`
	Of      int `json:"of,omitempty"` // the total that Reached is part of
	// Handed is, for a waiting message, the neighbour that has already taken it: the site itself or one that
	// forwards.
	Handed fusion.Site `json:"handed,omitempty"`
	// Hops are the bearers that carry it now or will. If there are none and Handed is 0, no bearer is
	// available.
	Hops []CarriageHop `json:"hops,omitempty"`
	// Passed are bearers that aren't used because they would be slower.
	Passed    []CarriageHop    `json:"passed,omitempty"`
	Explained string           `json:"explained,omitempty"` // why it takes this route, in one line
	Reports   []CarriageReport `json:"reports,omitempty"`   // unverified reports by foreign nodes
	// NeedsFast says that it is held although a thin link is up: it is too large, or not urgent enough.
	NeedsFast bool `json:"needs_fast,omitempty"`
	// Thin is set if it depends on a thin link.
	Thin *ThinWay `json:"thin,omitempty"`
}

// CarriageReport is a foreign node's status report on the bundle with the message (RFC 9171).
type CarriageReport struct {
	Node   string       `json:"node"`             // the node's ID
	What   string       `json:"what"`             // one of: received, forwarded, delivered, deleted
	Reason string       `json:"reason,omitempty"` // RFC 9171 9.5
	At     state.Millis `json:"at"`               // when it happened
}

// CarriageHop is a bearer on a message's route.
type CarriageHop struct {
	Site    fusion.Site  `json:"site"`            // where it leads
	Node    string       `json:"node"`            // our node that has the bearer
	Bearer  string       `json:"bearer"`          // the bearer's name
	Up      bool         `json:"up"`              // false: the message waits until it is up
	Ahead   int64        `json:"ahead"`           // octets that are sent first
	Arrives state.Millis `json:"arrives"`         // estimated
	Place   int          `json:"place,omitempty"` // in the line of a thin link, from 1
}

// Edits lists groups that are shared with other sites, and edits of groups by sites other than their home
// site.
type Edits struct {
	// Overlays are our edits of other sites' groups, until their home site has confirmed them (本地修改,
	// 待所属站点确认).
	Overlays []state.Overlay      `json:"overlays"`
	Requests []state.GroupRequest `json:"requests"` // other sites' last request for each group of ours
	// Shared tells which other sites have a group. Speech in groups that are patched to it is heard there
	// too.
	Shared []state.GroupSharing `json:"shared"`
	// Gaps list the sites that can't reach each other in a shared group: the gaps that involve this site, and
	// all gaps in the groups that it owns.
	Gaps []state.SharingGap `json:"gaps"`
	// Sites names the sites in Gaps, also those that aren't enrolled here.
	Sites []SiteName `json:"sites"`
}

// SiteName is another site's name.
type SiteName struct {
	Site fusion.Site `json:"site"` // the site's number
	Name string      `json:"name"` // the site's name
}

// EditAnswer accepts or refuses another site's request to edit a group.
type EditAnswer struct {
	ID     fusion.ID `json:"id"`             // the request's ID, in case there is a newer one
	Accept bool      `json:"accept"`         // false: the request is refused
	Note   string    `json:"note,omitempty"` // for the site that asked
}
