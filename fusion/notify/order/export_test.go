package order

import "github.com/guantong-net/guantong/fusion"

// SignalOf returns the burst ID of an order's signal.
func SignalOf(id fusion.ID) fusion.ID { return id.Derive("signal") }
