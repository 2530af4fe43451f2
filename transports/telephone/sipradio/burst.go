package sipradio

import (
	"encoding/binary"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion/radio"
)

// channel is the receiving side of a radio.Channel.
type channel interface {
	Carrier(radio.Call)
	Speech(payload []byte, missing int)
	Gone()
	EndQuietBursts(after time.Duration, end func())
}

const (
	preRollFrames = 10 // from before the squelch opens, since they may belong to the first syllable
	// The floor takes a talker's name only with the request. So with ptt_id a burst waits this many frames for each
	// digit, and at most maxKeptFrames in all.
	digitWaitFrames = 25
	maxKeptFrames   = 100
	talkerLife      = 3 * time.Second // a number names the burst that begins within this time
)

// burst passes what the squelch lets through to the channel, under the talker's number.
type burst struct {
	channel  channel
	awaitsID bool

	begun     bool // false between bursts
	announced bool // the channel knows of it
	waited    int  // frames since it began, or since the last digit
	kept      []keptFrame
	talker    uint32
	talkerAt  time.Time
	raw       [2 * len(frame{})]byte
}

type keptFrame struct {
	pcm   frame
	level float64 // dBm0
}

// take takes a frame, and whether the squelch is open.
func (b *burst) take(pcm *frame, level float64, open bool) {
	if !open && b.begun {
		b.end()
	}
	if b.announced {
		b.pass(pcm)
		return
	}
	b.kept = append(b.kept, keptFrame{*pcm, level})
	if !open {
		b.kept = slices.Delete(b.kept, 0, max(0, len(b.kept)-preRollFrames))
		return
	}
	if !b.begun {
		b.begun, b.waited = true, 0
		if time.Since(b.talkerAt) > talkerLife {
			b.talker = 0
		}
	}
	b.waited++
	if !b.awaitsID || b.talker != 0 || b.waited >= digitWaitFrames || len(b.kept) >= maxKeptFrames {
		b.announce()
	}
}

// announce requests the floor, and passes the kept frames on. Silence at their beginning would only delay the talker.
func (b *burst) announce() {
	b.announced = true
	b.channel.Carrier(radio.Call{Unit: b.talker})
	audible := false
	for i := range b.kept {
		if audible = audible || b.kept[i].level >= inaudible; audible {
			b.pass(&b.kept[i].pcm)
		}
	}
	b.kept = b.kept[:0]
}

func (b *burst) pass(pcm *frame) {
	for i, v := range pcm {
		binary.NativeEndian.PutUint16(b.raw[2*i:], uint16(v))
	}
	const noneMissing = 0 // the call has concealed lost packets
	b.channel.Speech(b.raw[:], noneMissing)
}

// name takes the talker's number. If it comes late, only the gateway's state shows it.
func (b *burst) name(talker uint32) {
	b.talker, b.talkerAt = talker, time.Now()
	b.keepAlive()
}

// keepAlive tells the channel that the burst goes on, and who talks.
func (b *burst) keepAlive() {
	if b.announced {
		b.channel.Carrier(radio.Call{Unit: b.talker})
	}
}

// end ends the burst, if there is one.
func (b *burst) end() {
	if b.begun {
		if !b.announced {
			b.announce()
		}
		b.channel.Gone()
		b.talker = 0
	}
	b.begun, b.announced, b.kept = false, false, b.kept[:0]
}
