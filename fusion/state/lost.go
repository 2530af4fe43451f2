package state

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// Lost records that a person considers another site lost (失联): every means was tried, and nobody there
// answered. If only the links are down, the console shows 通信中断 ("cut off") by itself. The status ends
// when the site is heard again in any way; the entry is kept until the next time.
type Lost struct {
	Site    fusion.Site `json:"site"`              // the site that is lost
	At      Millis      `json:"at"`                // when that was reported
	By      string      `json:"by"`                // the user who reported it
	Tried   []string    `json:"tried"`             // Means by which nobody answered
	Lacking []string    `json:"lacking,omitempty"` // Means that this site doesn't have
	Note    string      `json:"note,omitempty"`    // free text
	// Heard is when the site was heard again, or the status withdrawn; 0: still lost.
	Heard   Millis `json:"heard,omitempty"`
	EndedBy string `json:"ended_by,omitempty"` // the user who withdrew it; empty: the site was heard
}

// Open reports whether the site is considered lost now.
func (l Lost) Open() bool { return l.At != 0 && l.Heard == 0 }

// Means lists the means to try before a site may be called lost. The last two are to ask a neighbour or the
// parent site, and to send somebody.
func Means() []string {
	return []string{"phone", "satphone", "radio", "shortwave", "beidou", "neighbour", "messenger"}
}

// Lost lists the sites that were reported lost, by number, including those heard again since.
func (v *View) Lost() ([]Lost, error) { return all[Lost](v, table.Lost.Key()) }
