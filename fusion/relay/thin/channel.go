package thin

import (
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/compact/post"
)

// Channel cuts frames into packets of one format and joins received ones: see End.Direct and End.Net. The device, such as
// a Beidou card or a modem, has at most one of its packets at a time.
type Channel struct {
	end      *End
	parts    fragmenter
	post     *post.Machine // parts, if that is a post.Machine; nil on a path that keeps the order
	atDevice *Packet
	dropping []uint64 // transfers in that packet which need not go on
}

// Packet is a packet for the device.
type Packet struct {
	Data  []byte
	Level fusion.Precedence
	Net   bool // it is for the radio net
}

// Next returns a packet, which is then with the device until Sent or TakenBack. It may be nil.
func (c *Channel) Next(now time.Time) *Packet {
	if c.atDevice != nil {
		return nil
	}
	if data, level := c.parts.Next(now); data != nil {
		c.atDevice = &Packet{Data: data, Level: level, Net: c == c.end.Net}
	}
	return c.atDevice
}

// Due returns when Next will have a packet if nothing else happens.
func (c *Channel) Due(now time.Time) (time.Time, bool) { return c.parts.Due(now) }

// Overtaken reports whether the device's packet should be taken back: it is outdated, or a more urgent one waits.
func (c *Channel) Overtaken() bool {
	return c.atDevice != nil && (len(c.dropping) > 0 || c.parts.More(c.atDevice.Level))
}

// TakenBack says that the device won't send its packet.
func (c *Channel) TakenBack() {
	c.parts.Back()
	c.release()
}

// Sent says that the device has sent its packet.
func (c *Channel) Sent() {
	c.release()
	c.reportDone()
}

func (c *Channel) release() {
	dropping := c.dropping
	c.atDevice, c.dropping = nil, nil
	for _, number := range dropping {
		c.drop(number)
	}
}

// drop abandons a frame. If the device has a packet with a piece of it, that waits until the packet is released.
func (c *Channel) drop(number uint64) {
	_, isTransfer := c.end.transfers[number] // End.SendNote reuses its number at once, so a note can't wait
	if isTransfer && c.atDevice != nil && c.post != nil && c.post.InLastPacket(number) {
		c.dropping = append(c.dropping, number)
	} else if c.parts.Drop(number) {
		c.end.left(number)
	}
}

func (c *Channel) reportDone() {
	for _, transfer := range c.parts.Done() {
		c.end.left(transfer)
	}
}

// Receive returns the frames that a packet completes. A stream's packet counts as one.
func (c *Channel) Receive(now time.Time, packet []byte) [][]byte {
	if c.post != nil && hasRecords(packet) {
		return [][]byte{packet}
	}
	frames := c.parts.Receive(now, packet)
	if c.post == nil { // on an ordered path, a frame is done when the other end reports its arrival
		c.reportDone()
	}
	return frames
}

// full reports whether a further frame should stay in the queue, where it can still be ranked and replaced.
func (c *Channel) full(octets int) bool {
	if c.post == nil {
		return octets >= turnOctets
	}
	return c.atDevice != nil || c.post.Full()
}
