package vocoder

import (
	"errors"

	"github.com/guantong-net/guantong/fusion/voice/codec"
)

// ErrBusy reports that all chips are in use.
var ErrBusy = errors.New("vocoder: all are in use")

// Bank lends a node's vocoder chips to streams. Each chip can encode one stream and decode another at the same
// time. Bank is the codec.Coders of the voice switch.
type Bank struct {
	codec.Builtin
	ports []*Port
}

// NewBank makes a Bank. Without ports it has only the built-in codecs.
func NewBank(ports ...*Port) *Bank { return &Bank{ports: ports} }

// Ports returns the chips in the order given to NewBank. The Bank doesn't run them.
func (b *Bank) Ports() []*Port { return b.ports }

// NewEncoder implements codec.Coders. For AMBE+2 it fails with codec.ErrNoVocoder if no chip is connected.
// The encoder takes a chip only when there is speech, and fails with ErrBusy while all are in use.
func (b *Bank) NewEncoder(p codec.Params) (codec.Encoder, error) {
	if p.ID != codec.AMBE2 || !anyUp(b.ports) {
		return b.Builtin.NewEncoder(p)
	}
	return newEncoder(b.ports)
}

// NewDecoder implements codec.Coders in the same way as NewEncoder.
func (b *Bank) NewDecoder(id codec.ID) (codec.Decoder, error) {
	if id != codec.AMBE2 || !anyUp(b.ports) {
		return b.Builtin.NewDecoder(id)
	}
	return newDecoder(b.ports)
}
