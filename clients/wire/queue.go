package wire

import (
	"github.com/guantong-net/guantong/fusion/duty/queue"
	"github.com/guantong-net/guantong/fusion/state/matter"
)

// Queue is the answer to GET /queue: a page of what needs a human, the most urgent first.
type Queue struct {
	Items  []queue.QueueItem  `json:"items"`
	Next   string             `json:"next,omitempty"` // the cursor of the next page; absent on the last one
	Total  int                `json:"total"`          // the items of all pages
	Counts map[queue.Kind]int `json:"counts"`         // the parts of all those items, by kind
}

// Matter is a stored matter, with the names of the users that it mentions.
type Matter struct {
	matter.Matter
	Names map[string]string `json:"names"` // by user; another site's has that site's name before it
}

// MatterTaking is the body of POST /matters/{id}/take.
type MatterTaking struct {
	News int `json:"news,omitempty"` // the matter's count as you saw it; what came later stays unread. 0 takes all
}

// MatterPassing is the body of POST /matters/{id}/pass.
type MatterPassing struct {
	To string `json:"to,omitempty"` // the dispatcher's log-in name; empty: yourself
}

// MatterEnding is the body of POST /matters/{id}/end.
type MatterEnding struct {
	News   int    `json:"news,omitempty"`   // the matter's count as you saw it; needed if anything is unread
	Result string `json:"result,omitempty"` // what came of it, for the duty log and the caller
}
