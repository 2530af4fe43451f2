package state

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// PictureRequest (调取画面) asks a site for a still or a clip from one of its sources, for times when no link can
// carry live video. The answer is a message to a group in the asking unit's name, with the pictures attached.
// See DESIGN.md.
type PictureRequest struct {
	ID     fusion.ID     `json:"id"`     // of the message that will bring the pictures
	Source fusion.ID     `json:"source"` // the source's ID
	Site   fusion.Site   `json:"site"`   // the site that has the source; 0: ours
	Group  fusion.Number `json:"group"`  // recipient of the message
	Unit   fusion.Number `json:"unit"`   // the unit that asks, and sender of the message
	Text   string        `json:"text"`   // of the message
	// From is the start of the clip; for a still, the time of the request.
	From       Millis            `json:"from"`
	Seconds    int               `json:"seconds,omitempty"` // length of the clip; 0: a still
	Precedence fusion.Precedence `json:"precedence"`        // how urgent it is
	By         string            `json:"by"`                // the user who asked
	At         Millis            `json:"at"`                // when it was asked for
	State      PictureState      `json:"state"`             // how far it is
	Reason     string            `json:"reason,omitempty"`  // why it was refused, in snake_case
}

// PictureState is the state of a request.
type PictureState string

// The states of a request.
const (
	PicturesAsked   PictureState = "asked"
	PicturesSent    PictureState = "sent" // the message is in the record
	PicturesRefused PictureState = "refused"
)

// PictureReply ends a request, at the site that has the source. The command's ID is that of the request.
type PictureReply struct {
	Files  []Attachment `json:"files"`
	Reason string       `json:"reason,omitempty"` // if there are no files
}

// MaxPictureSeconds limits the length of a clip.
const MaxPictureSeconds = 60

// PictureRequests lists requests, the newest first.
func (v *View) PictureRequests() ([]PictureRequest, error) {
	all, err := all[PictureRequest](v, table.Picture.Key())
	slices.SortFunc(all, func(a, b PictureRequest) int {
		return cmp.Or(cmp.Compare(b.At, a.At), slices.Compare(a.ID[:], b.ID[:]))
	})
	return all, err
}

// PictureRequest returns a request. The error may be NotFound, request_unknown.
func (v *View) PictureRequest(id fusion.ID) (PictureRequest, error) {
	r, there, err := kv.Find[PictureRequest](v.r, table.Picture.OfID(id))
	if err == nil && !there {
		err = refuse.Missing("request_unknown", "nobody has asked for pictures %s", id)
	}
	return r, err
}
