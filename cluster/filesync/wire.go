package filesync

import (
	"fmt"
	"io"

	"github.com/guantong-net/guantong/cluster/frame"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/journal"
)

const (
	maxFrame = 64 << 10 // octets of one frame
	// MaxNames is the most files or bursts that one request may name.
	MaxNames = 256
	// MaxRange is the largest range of one fetch in octets. A larger range takes several requests, so that
	// the reader can stop in between.
	MaxRange = 4 << 20
)

// sizeMissing stands in answer.Sizes for a file that the node lacks.
const sizeMissing = -1

// kind is the type of a request.
type kind uint8

const (
	askPing      kind = 1 // → an empty answer
	askHave      kind = 2 // Names → Sizes; Touch protects the files from pruning
	askFetch     kind = 3 // Names[0], Offset, Length → Size, Length, followed by that many octets
	askPush      kind = 4 // Names[0], Size → Offset; then the octets from there, if any, and a second answer
	askCopies    kind = 5 // Bursts → Copies
	askParts     kind = 6 // Names → Sizes of incomplete files
	askFetchPart kind = 7 // like askFetch, for an incomplete file
	askFetchMap  kind = 8 // like askFetch, for the base map whose ID is Names[0]
)

// Requests and answers are CBOR after a length of four octets, big-endian. A connection carries one request
// at a time.
type request struct {
	Kind       kind        `cbor:"1,keyasint"`
	Names      []string    `cbor:"2,keyasint,omitempty"`
	Size       int64       `cbor:"3,keyasint,omitempty"`
	Offset     int64       `cbor:"4,keyasint,omitempty"`
	Length     int64       `cbor:"5,keyasint,omitempty"`
	Touch      bool        `cbor:"6,keyasint,omitempty"`
	Background bool        `cbor:"7,keyasint,omitempty"` // nobody waits for it
	Bursts     []fusion.ID `cbor:"8,keyasint,omitempty"`
}

type answer struct {
	frame.Refusal
	Sizes  []int64        `cbor:"4,keyasint,omitempty"`
	Size   int64          `cbor:"5,keyasint,omitempty"`
	Offset int64          `cbor:"6,keyasint,omitempty"`
	Length int64          `cbor:"7,keyasint,omitempty"`
	Copies []journal.Held `cbor:"8,keyasint,omitempty"`
}

func (r request) check() error {
	needsOneName := r.Kind == askFetch || r.Kind == askPush || r.Kind == askFetchPart || r.Kind == askFetchMap
	switch {
	case len(r.Names) > MaxNames || len(r.Bursts) > MaxNames:
		return fmt.Errorf("%w: it asks after too much", frame.ErrInvalid)
	case needsOneName && len(r.Names) != 1:
		return fmt.Errorf("%w: it names %d contents", frame.ErrInvalid, len(r.Names))
	case r.Size < 0 || r.Offset < 0 || r.Length < 0:
		return fmt.Errorf("%w: less than nothing", frame.ErrInvalid)
	}
	return nil
}

func writeFrame(w io.Writer, v any) error { return frame.Write(w, v, maxFrame) }

func readFrame(r io.Reader, v any) error { return frame.Read(r, v, maxFrame) }

// refusal turns an error into an answer.
func refusal(err error) answer { return answer{Refusal: frame.RefusalOf(err)} }
