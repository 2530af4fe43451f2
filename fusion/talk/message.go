package talk

import (
	"encoding/binary"
	"errors"
	"fmt"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/floor"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
)

// errMessage reports an invalid message or frame from another node.
var errMessage = errors.New("talk: bad message from another node")

// nodeMessage is one message between the exchanges of two nodes. One of its parts is set.
type nodeMessage struct {
	Epoch uint64 `cbor:"1,keyasint,omitempty"` // the arbiter's epoch, if the message belongs to one
	// Inventory goes from a node to the arbiter, the node that decides who gets the floor.
	Inventory *inventory     `cbor:"2,keyasint,omitempty"`
	Input     *floorRequest  `cbor:"3,keyasint,omitempty"` // a node to the arbiter: what happened at a seat
	Floor     []floorMessage `cbor:"4,keyasint,omitempty"` // the arbiter to a node: what the floor says
	States    *stateList     `cbor:"5,keyasint,omitempty"` // the arbiter to all
	Begin     *burstStart    `cbor:"6,keyasint,omitempty"` // the talker's node to all
	End       *burstEnd      `cbor:"7,keyasint,omitempty"` // the talker's node to all
	Journal   *journalEntry  `cbor:"8,keyasint,omitempty"` // a node to all, for the journal
	// Refuse says that the sender isn't the arbiter of that epoch. The recipient sends its inventory again
	// later.
	Refuse bool `cbor:"9,keyasint,omitempty"`

	// Query asks for the seats and bursts of a conversation that the sender has only just learned of.
	Query *fusion.Talk `cbor:"10,keyasint,omitempty"`
}

// seatInfo describes a seat for other nodes.
type seatInfo struct {
	ID           fusion.ID     `cbor:"1,keyasint"`
	Talk         fusion.Talk   `cbor:"2,keyasint"`
	Unit         fusion.Number `cbor:"3,keyasint"`
	Name         string        `cbor:"4,keyasint"`
	Via          string        `cbor:"5,keyasint"`
	Terminal     fusion.ID     `cbor:"6,keyasint"`
	Priority     uint8         `cbor:"7,keyasint,omitempty"`
	MayTalk      bool          `cbor:"8,keyasint,omitempty"`
	MayEmergency bool          `cbor:"9,keyasint,omitempty"`
	Dispatcher   bool          `cbor:"10,keyasint,omitempty"`
	Monitor      bool          `cbor:"11,keyasint,omitempty"`
	Deaf         bool          `cbor:"12,keyasint,omitempty"` // speech would not reach it now
	Site         fusion.Site   `cbor:"13,keyasint,omitempty"` // the other site that the seat represents
	Hearing      int           `cbor:"14,keyasint,omitempty"` // how many hear there
	TalkerName   string        `cbor:"15,keyasint,omitempty"` // the present talker's name
	Net          string        `cbor:"16,keyasint,omitempty"` // the radio net that the seat represents
	Yields       bool          `cbor:"17,keyasint,omitempty"`
}

// inventory tells the arbiter about all seats and bursts of a node.
type inventory struct {
	Seats   []seatInfo     `cbor:"1,keyasint,omitempty"`
	OnAir   []floorRequest `cbor:"2,keyasint,omitempty"` // bursts of its seats that are on the air
	Pending []floorRequest `cbor:"3,keyasint,omitempty"` // requests without a final answer
	// Hears lists the other nodes that the sender hears from. They may have bursts on the air, too.
	Hears []string `cbor:"4,keyasint,omitempty"`
}

// floorRequest is a floor.Input on its way to the arbiter.
type floorRequest struct {
	Kind       floor.Kind        `cbor:"1,keyasint"`
	Seat       fusion.ID         `cbor:"2,keyasint"`
	Talk       fusion.Talk       `cbor:"3,keyasint"`
	Info       *seatInfo         `cbor:"4,keyasint,omitempty"` // with Join; sent again when it changes
	Burst      fusion.ID         `cbor:"5,keyasint"`
	Precedence fusion.Precedence `cbor:"6,keyasint"`
	Emergency  bool              `cbor:"7,keyasint,omitempty"`
	Resume     fusion.ID         `cbor:"8,keyasint"`
	// Age, with floor.Carry (adopt a burst that is already on the air), is the burst's age in milliseconds.
	// A start time wouldn't do, as the nodes' clocks may differ.
	Age int64 `cbor:"9,keyasint,omitempty"`
	// Unit is, with floor.EmergencyClear, the unit whose emergency ends, or 0 for all. For another site's seat
	// it is the talker there.
	Unit  fusion.Number  `cbor:"10,keyasint,omitempty"`
	Ended floor.EndCause `cbor:"11,keyasint,omitempty"` // for a site's seat: why its burst ended
	Site  fusion.Site    `cbor:"12,keyasint,omitempty"` // for a site's seat: the talker's site
}

func (i floorRequest) toInput(now time.Time) floor.Input {
	in := floor.Input{Kind: i.Kind, Seat: i.Seat, Burst: i.Burst, Precedence: i.Precedence, Emergency: i.Emergency,
		Resume: i.Resume, Unit: i.Unit, Ended: i.Ended, Site: i.Site}
	if i.Kind == floor.Carry {
		in.Since = now.Add(-time.Duration(i.Age) * time.Millisecond)
	}
	return in
}

// floorMessage is a floor.Output for seats of another node.
type floorMessage struct {
	Type floor.Type `cbor:"1,keyasint"`
	// The recipients; for BurstStart and BurstEnd the talker's seat.
	To         []fusion.ID       `cbor:"2,keyasint"`
	Burst      fusion.ID         `cbor:"3,keyasint"`
	Unit       fusion.Number     `cbor:"4,keyasint,omitempty"`
	Name       string            `cbor:"5,keyasint,omitempty"` // the talker's name
	Precedence fusion.Precedence `cbor:"6,keyasint"`
	Emergency  bool              `cbor:"7,keyasint,omitempty"`
	Deny       floor.DenyCause   `cbor:"8,keyasint,omitempty"`
	Revoked    floor.RevokeCause `cbor:"9,keyasint,omitempty"`
	Ended      floor.EndCause    `cbor:"10,keyasint,omitempty"`
	Cut        bool              `cbor:"11,keyasint,omitempty"`
	Left       time.Duration     `cbor:"12,keyasint,omitempty"` // remaining talk time
	Position   int               `cbor:"13,keyasint,omitempty"` // in the queue
	Hearing    int               `cbor:"14,keyasint,omitempty"` // with FloorGranted: the number of listeners
	// Turn is the grant number, with BurstStart and FloorGranted.
	Turn uint64      `cbor:"15,keyasint,omitempty"`
	Site fusion.Site `cbor:"16,keyasint,omitempty"` // the talker's site
}

// output is the reverse of floorMessageOf, for one of the seats.
func (o *floorMessage) output(to fusion.ID) floor.Output {
	return floor.Output{
		Type: o.Type, To: to, Talker: to, Burst: o.Burst, Unit: o.Unit, Precedence: o.Precedence, Emergency: o.Emergency,
		Deny: o.Deny, Revoked: o.Revoked, Ended: o.Ended, Cut: o.Cut, Left: o.Left, Position: o.Position, Site: o.Site,
	}
}

// burstStart announces a burst to the other nodes.
type burstStart struct {
	Burst      fusion.ID         `cbor:"1,keyasint"`
	Talk       fusion.Talk       `cbor:"2,keyasint"`
	Seat       fusion.ID         `cbor:"3,keyasint"`
	Terminal   fusion.ID         `cbor:"4,keyasint"`
	Talker     fusion.Number     `cbor:"5,keyasint"`
	Name       string            `cbor:"6,keyasint"`
	Precedence fusion.Precedence `cbor:"7,keyasint"`
	Emergency  bool              `cbor:"8,keyasint,omitempty"`
	Exercise   string            `cbor:"9,keyasint,omitempty"`
	Codec      codec.ID          `cbor:"10,keyasint"`
	Press      fusion.ID         `cbor:"11,keyasint"`
	Turn       uint64            `cbor:"12,keyasint"` // the grant number; the higher one wins
	Age        int64             `cbor:"13,keyasint"` // milliseconds
	Via        string            `cbor:"14,keyasint,omitempty"`
	Site       fusion.Site       `cbor:"15,keyasint,omitempty"`
	Net        string            `cbor:"16,keyasint,omitempty"`
	From       fusion.Site       `cbor:"17,keyasint,omitempty"`
	Hops       uint8             `cbor:"18,keyasint,omitempty"`
	Yields     bool              `cbor:"19,keyasint,omitempty"`
}

// burstEnd is the end of a burst. Without Cut its last packets may still come.
type burstEnd struct {
	Burst fusion.ID `cbor:"1,keyasint"`
	Cause string    `cbor:"2,keyasint"`
	Cut   bool      `cbor:"3,keyasint,omitempty"`
}

// journalEntry is an entry for the journals of other nodes.
type journalEntry struct {
	At    int64      `cbor:"1,keyasint"` // milliseconds UTC
	Event FloorEvent `cbor:"2,keyasint"`
}

// stateList tells the states of conversations.
type stateList struct {
	List []sharedState `cbor:"1,keyasint,omitempty"`
	All  bool          `cbor:"2,keyasint,omitempty"` // conversations that aren't listed are empty
}

// sharedState is a State as it is sent to other nodes.
type sharedState struct {
	State State `cbor:"1,keyasint"`
	Age   int64 `cbor:"2,keyasint,omitempty"` // milliseconds since the burst began
}

func encodeMessage(msg nodeMessage) ([]byte, error) { return command.Marshal(msg) }

func decodeMessage(b []byte) (msg nodeMessage, err error) {
	if err := command.UnmarshalLoose(b, &msg); err != nil {
		return msg, fmt.Errorf("%w: %w", errMessage, err)
	}
	return msg, nil
}

// A frame of speech between nodes has a header with these fields, followed by the payload.
const (
	frameBurstIDSize = 16
	frameCodecOffset = frameBurstIDSize
	frameFlagsOffset = frameCodecOffset + 1
	frameSeqOffset   = frameFlagsOffset + 1
	frameTimeOffset  = frameSeqOffset + 2
	frameHeaderSize  = frameTimeOffset + 4

	frameMarker = 1 // the flag for Packet.Marker
)

func appendFrame(b []byte, burstID fusion.ID, p *voice.Packet) []byte {
	b = append(b, burstID[:]...)
	flags := byte(0)
	if p.Marker {
		flags = frameMarker
	}
	b = append(b, byte(p.Codec), flags)
	b = binary.BigEndian.AppendUint16(b, p.Seq)
	b = binary.BigEndian.AppendUint32(b, p.Time)
	return append(b, p.Payload...)
}

// parseFrame reads a frame into p, skipping its burst ID. The packet's payload aliases b.
func parseFrame(b []byte, p *voice.Packet) error {
	if len(b) < frameHeaderSize {
		return fmt.Errorf("%w: a frame of %d bytes", errMessage, len(b))
	}
	p.Codec, p.Marker = codec.ID(b[frameCodecOffset]), b[frameFlagsOffset]&frameMarker != 0
	p.Seq = binary.BigEndian.Uint16(b[frameSeqOffset:])
	p.Time = binary.BigEndian.Uint32(b[frameTimeOffset:])
	p.Payload = b[frameHeaderSize:]
	return nil
}
