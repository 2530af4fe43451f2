package wire

import "github.com/guantong-net/guantong/fusion/state"

// GivenOrder is the answer to POST /orders. The order's signal has begun.
type GivenOrder struct {
	state.RollCall
	// Unrecorded comes with status 202: only the node's memory has the order, until the record takes it.
	Unrecorded bool `json:"unrecorded,omitempty"`
}
