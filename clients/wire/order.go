package wire

import "github.com/guantong-net/guantong/fusion/state"

// GivenOrder is the answer to POST /orders. The order's signal has begun.
type GivenOrder struct {
	state.RollCall
	// Unrecorded comes with status 202: the order is only in the node's memory, not yet committed to the
	// record.
	Unrecorded bool `json:"unrecorded,omitempty"`
}
