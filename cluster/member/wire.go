package member

import (
	"io"

	"github.com/guantong-net/guantong/cluster/frame"
	"github.com/guantong-net/guantong/fusion"
)

// maxFrame is the largest request or answer in octets.
const maxFrame = 64 << 10

// Request is what a new node sends: one CBOR value after a length of four octets, big-endian.
type Request struct {
	Version     uint8       `cbor:"1,keyasint"`
	Site        fusion.Site `cbor:"2,keyasint"`
	Secret      []byte      `cbor:"3,keyasint"` // of the token
	Node        string      `cbor:"4,keyasint"` // the ID that it wants to have
	Address     string      `cbor:"5,keyasint"` // where the others reach it, host:port
	Certificate []byte      `cbor:"6,keyasint"` // certificate request, PKCS #10, DER
	At          int64       `cbor:"7,keyasint"` // its clock, milliseconds UTC
	Knows       uint32      `cbor:"8,keyasint"` // the highest cluster version that its program knows
	// AsksSettings asks only for Grant.Settings and Grant.FreeName, and doesn't use the token up.
	AsksSettings bool `cbor:"9,keyasint,omitempty"`
}

// Grant is the site's answer. It holds everything that the new node needs.
type Grant struct {
	frame.Refusal

	Chain       []byte      `cbor:"4,keyasint,omitempty"` // the node's certificate and the CA's, PEM
	CA          []byte      `cbor:"5,keyasint,omitempty"` // PEM
	CAKey       []byte      `cbor:"6,keyasint,omitempty"` // PEM; every node can issue certificates
	Site        fusion.Site `cbor:"7,keyasint,omitempty"`
	SiteName    string      `cbor:"8,keyasint,omitempty"`
	Realm       string      `cbor:"9,keyasint,omitempty"`
	Incarnation uint64      `cbor:"10,keyasint,omitempty"`
	// The last log entry of the previous incarnation that this one includes.
	FromIndex uint64 `cbor:"11,keyasint,omitempty"`
	FromTerm  uint64 `cbor:"12,keyasint,omitempty"`

	Settings []byte `cbor:"13,keyasint,omitempty"` // those that all nodes of the site share, YAML
	FreeName string `cbor:"14,keyasint,omitempty"` // for the new node
}

// Version is the version of the protocol, together with its ALPN name.
const Version = 1

// maxSkew is how far a new node's clock may be off, in ms. Beyond it, certificates and the order of messages
// would suffer.
const maxSkew = 5 * 60 * 1000

func writeFrame(w io.Writer, v any) error { return frame.Write(w, v, maxFrame) }

func readFrame(r io.Reader, v any) error { return frame.Read(r, v, maxFrame) }
