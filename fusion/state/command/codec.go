package command

import (
	"errors"
	"fmt"

	"github.com/fxamacker/cbor/v2"

	"github.com/guantong-net/guantong/fusion"
)

// Commands, their payloads and stored records are all encoded here, as deterministic CBOR: equal values give equal
// octets on every node. Decoding refuses unknown fields, since a node that ignored one would reach another state.

// Limits of an encoded command. Encode and Decode refuse anything beyond them.
const (
	MaxSize    = 1 << 20 // octets, including the envelope
	MaxNesting = 8       // levels, separately in the envelope and the payload
	maxItems   = 1 << 16 // elements of one array or pairs of one map
	maxText    = 256     // octets of By and of From
)

// Errors of an encoded command.
var (
	ErrTooLarge = errors.New("command: larger than 1 MiB")
	ErrVersion  = errors.New("command: unknown envelope version")
	ErrInvalid  = errors.New("command: malformed")
)

// Encode encodes a command as deterministic CBOR (RFC 8949 §4.2.1).
func Encode(c Command) ([]byte, error) {
	if err := c.check(); err != nil {
		return nil, err
	}
	data, err := Marshal(c)
	if err != nil {
		return nil, fmt.Errorf("encode command: %w", err)
	}
	if len(data) > MaxSize {
		return nil, ErrTooLarge
	}
	return data, nil
}

// Decode decodes a command, also from untrusted input. If that is malformed, too large, has a duplicate key
// or another version, it returns an error and never panics.
func Decode(data []byte) (Command, error) {
	if len(data) > MaxSize {
		return Command{}, ErrTooLarge
	}
	var c Command
	if err := Unmarshal(data, &c); err != nil {
		return Command{}, fmt.Errorf("%w: %w", ErrInvalid, err)
	}
	if err := c.check(); err != nil {
		return Command{}, err
	}
	return c, nil
}

func (c *Command) check() error {
	switch {
	case c.Version != Version:
		return fmt.Errorf("%w %d", ErrVersion, c.Version)
	case c.Type == 0:
		return fmt.Errorf("%w: no type", ErrInvalid)
	case c.ID.IsZero():
		return fmt.Errorf("%w: no request ID", ErrInvalid)
	case len(c.By) > maxText || len(c.From) > maxText:
		return fmt.Errorf("%w: a name is longer than %d octets", ErrInvalid, maxText)
	case len(c.Payload) > MaxSize:
		return ErrTooLarge
	}
	return nil
}

// New makes a command with the payload that its type needs. The time at is in milliseconds UTC. New fails
// only if CBOR can't encode the payload.
func New(t Type, id fusion.ID, hlc uint64, at int64, by string, payload any) (Command, error) {
	data, err := Marshal(payload)
	if err != nil {
		return Command{}, fmt.Errorf("encode payload of command %d: %w", t, err)
	}
	return Command{Version: Version, Type: t, ID: id, HLC: hlc, At: at, By: by, Payload: data}, nil
}

// ErrUnknownField means that the payload has a field that this program doesn't know, from a newer version.
var ErrUnknownField = errors.New("command: payload has a field that this version does not know")

// These modes are immutable. Making them fails only if their options contradict one another, which any test
// would show.
var (
	encoding, errEncoding = cbor.CoreDetEncOptions().EncMode()
	decoding, errDecoding = cbor.DecOptions{
		DupMapKey:         cbor.DupMapKeyEnforcedAPF,
		IndefLength:       cbor.IndefLengthForbidden,
		TagsMd:            cbor.TagsForbidden,
		MaxNestedLevels:   MaxNesting,
		MaxArrayElements:  maxItems,
		MaxMapPairs:       maxItems,
		ExtraReturnErrors: cbor.ExtraDecErrorUnknownField,
	}.DecMode()
	loose, errLoose = cbor.DecOptions{
		DupMapKey:        cbor.DupMapKeyEnforcedAPF,
		IndefLength:      cbor.IndefLengthForbidden,
		TagsMd:           cbor.TagsForbidden,
		MaxNestedLevels:  MaxNesting,
		MaxArrayElements: maxItems,
		MaxMapPairs:      maxItems,
	}.DecMode()
)

// Marshal encodes a value as deterministic CBOR. Payloads, stored records and hashed data have this form.
func Marshal(v any) ([]byte, error) {
	if errEncoding != nil {
		return nil, errEncoding
	}
	return encoding.Marshal(v)
}

// Unmarshal decodes what Marshal has encoded, within the limits of this package. If v lacks a field, the
// error is ErrUnknownField.
func Unmarshal(data []byte, v any) error {
	if errDecoding != nil {
		return errDecoding
	}
	err := decoding.Unmarshal(data, v)
	if _, ok := errors.AsType[*cbor.UnknownFieldError](err); ok {
		return fmt.Errorf("%w: %w", ErrUnknownField, err)
	}
	return err
}

// UnmarshalLoose is Unmarshal, but ignores fields that v lacks. It is for messages between nodes of different
// versions that nobody stores.
func UnmarshalLoose(data []byte, v any) error {
	if errLoose != nil {
		return errLoose
	}
	return loose.Unmarshal(data, v)
}
