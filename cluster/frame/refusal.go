package frame

import "github.com/guantong-net/guantong/fusion"

// maxDetail is how many octets of an error's text another node gets.
const maxDetail = 512

// Refusal is an error on its way to another node. An answer embeds it, and numbers its own fields from 4.
type Refusal struct {
	Fault  fusion.Fault `cbor:"1,keyasint,omitempty"`
	Reason string       `cbor:"2,keyasint,omitempty"` // empty if the request succeeded
	Detail string       `cbor:"3,keyasint,omitempty"`
}

// RefusalOf returns the Refusal for an error.
func RefusalOf(err error) Refusal {
	return Refusal{fusion.FaultOf(err), fusion.ReasonOf(err), fusion.Shorten(fusion.DetailOf(err), maxDetail)}
}

// Err returns the other node's error, or nil if the request succeeded.
func (r Refusal) Err() error {
	if r.Reason == "" {
		return nil
	}
	return &fusion.Error{Fault: r.Fault, Reason: r.Reason, Detail: r.Detail}
}
