package forward

import (
	"io"

	"github.com/guantong-net/guantong/cluster/frame"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// MaxFrame is the largest frame in octets: a command and the fields around it.
const MaxFrame = command.MaxSize + 1024

// kind is the type of a request.
type kind uint8

const (
	askPropose  kind = 1 // body: command.Encode → state.Result
	askIndex    kind = 2 // no body → uint64
	askProgress kind = 3 // no body → Progress
	askRoute    kind = 4 // body: command.Encode → state.Result; the node forwards it to the leader
	askCommit   kind = 5 // body: command.Encode → Committed; from cluster version 2 on
)

// Requests and answers are CBOR after a length of four octets, big-endian. Seq pairs them.
type request struct {
	Seq  uint64 `cbor:"1,keyasint"`
	Kind kind   `cbor:"2,keyasint"`
	Body []byte `cbor:"3,keyasint,omitempty"`
}

type answer struct {
	Seq uint64 `cbor:"1,keyasint"`
	refusalFields
	Body []byte `cbor:"5,keyasint,omitempty"`
}

// refusalFields is frame.Refusal with this protocol's numbers, in which 1 is taken.
type refusalFields struct {
	Fault  fusion.Fault `cbor:"2,keyasint,omitempty"`
	Reason string       `cbor:"3,keyasint,omitempty"`
	Detail string       `cbor:"4,keyasint,omitempty"`
}

// Progress is the progress and the condition of a node. Later versions may add fields.
type Progress struct {
	Applied uint64 `cbor:"1,keyasint"` // last index in the state
	Last    uint64 `cbor:"2,keyasint"` // last index in the log
	Term    uint64 `cbor:"3,keyasint"`
	Knows   uint32 `cbor:"4,keyasint,omitempty"` // the highest cluster version that its program knows
	Fsync   uint64 `cbor:"5,keyasint,omitempty"` // p99 of its log's writes in the last minute, µs
	Appends uint64 `cbor:"6,keyasint,omitempty"` // number of those writes
	Low     bool   `cbor:"7,keyasint,omitempty"` // its battery is nearly empty
	Full    bool   `cbor:"8,keyasint,omitempty"` // its disk is at or near its reserve

	Digest *Digest `cbor:"9,keyasint,omitempty"` // nil if its program doesn't compare states
}

// Digest is the hash of a node's state at a log entry. Index 0 asks the leader to choose an entry.
type Digest struct {
	Index uint64 `cbor:"1,keyasint,omitempty"`
	Sum   []byte `cbor:"2,keyasint,omitempty"`
}

// Committed is the result of a command with its index and term in the log. The proposer's node thus learns at
// once that the log is committed up to there. Index 0: unknown.
type Committed struct {
	Result state.Result `cbor:"1,keyasint"`
	Index  uint64       `cbor:"2,keyasint,omitempty"`
	Term   uint64       `cbor:"3,keyasint,omitempty"` // of the entry and of the leader that reports it
}

func encodeFrame(v any) ([]byte, error) { return frame.Encode(v, MaxFrame) }

func readFrame(r io.Reader, v any) error { return frame.Read(r, v, MaxFrame) }

// refusal turns an error into an answer.
func refusal(seq uint64, err error) answer {
	return answer{Seq: seq, refusalFields: refusalFields(frame.RefusalOf(err))}
}

func (a answer) err() error { return frame.Refusal(a.refusalFields).Err() }
