package wire

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// JoinCodeRequest asks for a code with which a fresh server becomes a township, or a further node of this site.
type JoinCodeRequest struct {
	Township *TownshipRequest `json:"township,omitempty"` // absent: the code is for a further node
}

// TownshipRequest describes a new township.
type TownshipRequest struct {
	Name       string      `json:"name"`                  // the site's name
	Code       string      `json:"code"`                  // of its division: 9 digits for a township
	DutyNumber string      `json:"duty_number,omitempty"` // the public telephone number of its duty room
	Site       fusion.Site `json:"site,omitempty"`        // its number; 0: the next free one
	File       bool        `json:"file,omitempty"`        // also make a file, for a server without a link to this site
	// Replace cuts out the site that has this division and is offline, and gives the new server its number.
	Replace bool `json:"replace,omitempty"`
}

// JoinCode describes a code, without its secret.
type JoinCode struct {
	ID      fusion.ID    `json:"id"`
	State   string       `json:"state"`          // one of: open, used, expired, revoked
	Site    fusion.Site  `json:"site,omitempty"` // the invited site; 0: the code is for a node
	Name    string       `json:"name,omitempty"` // of the township, or of the node that has used the code
	By      string       `json:"by"`             // the user who made it
	At      state.Millis `json:"at"`             // when it was made
	Expires state.Millis `json:"expires"`        // when it ends
}

// NewJoinCode has a code's secret, which is shown once.
type NewJoinCode struct {
	Code   JoinCode `json:"code"`           // as it is listed
	Text   string   `json:"text"`           // what the fresh server is given
	File   string   `json:"file,omitempty"` // the text of the file, with the code and the township's people
	People int      `json:"people"`         // how many people of the address book the township gets
}

// TownshipReply is what a township without a link has written for the site above.
type TownshipReply struct {
	Text string `json:"text"` // it begins with GTR1.
}

// DivisionRequest sets the code of this site's division.
type DivisionRequest struct {
	Code string `json:"code"` // 6 digits for a county
}

// FirstPage says whether a server takes a join code.
type FirstPage struct {
	Open bool `json:"open"` // it has only a trial site that nobody has used
}

// JoinRequest gives a fresh server its code.
type JoinRequest struct {
	Code     string `json:"code"`              // a join code, or the text of a township's file
	Password string `json:"password"`          // of the user admin, as the first start printed it
	Address  string `json:"address,omitempty"` // HOST or HOST:PORT at which other servers reach it; empty: its own
}

// JoinReply says what a fresh server has become.
type JoinReply struct {
	Site      fusion.Site `json:"site"`                 // the site's number
	Name      string      `json:"name"`                 // the site's name
	Node      string      `json:"node"`                 // the server's name
	Encrypted bool        `json:"encrypted"`            // its data is encrypted
	User      string      `json:"user,omitempty"`       // a township's administrator
	Password  string      `json:"password,omitempty"`   // that user's first password
	BackupKey string      `json:"backup_key,omitempty"` // a restore needs it
	People    int         `json:"people,omitempty"`     // in a township's address book
	Reply     string      `json:"reply,omitempty"`      // set if the site above wasn't reached: carry it there
}

// Sharing says with which sites one of our groups is shared.
type Sharing struct {
	Group  fusion.Number `json:"group"`            // the group's number
	Name   string        `json:"name"`             // the group's name
	All    bool          `json:"all,omitempty"`    // with all sites below this one, also those that join later
	Named  []fusion.Site `json:"named,omitempty"`  // the sites that were chosen one by one
	Others []fusion.Site `json:"others,omitempty"` // the sites that have it because they lie in a chosen subtree
}
