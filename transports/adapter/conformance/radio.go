package conformance

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/transports/adapter/protocol"
)

const (
	frameTime  = 20 * time.Millisecond
	toneLength = time.Second
	toneHz     = 440
)

var errNeedsEcho = errors.New("not tried, since that needs -echo: try it with the radio")

func (b *bench) key() error {
	m := protocol.Message{Type: protocol.Key, From: "10101", Name: "测试", Group: "10001", Precedence: "routine"}
	return b.ask(m, protocol.KeyWithin)
}

func (b *bench) unkey() error {
	return b.ask(protocol.Message{Type: protocol.Unkey}, protocol.AnswerWithin)
}

func (b *bench) radio() {
	defer b.endByClosingStdin()
	if !b.check("answers unkey while the transmitter is off", b.unkey()) || !b.check("keys", b.key()) ||
		!b.check("answers key while the transmitter is on", b.key()) {
		return
	}
	b.sendTone()
	b.tell(protocol.Message{Type: protocol.Refused, Why: "busy"})
	if !b.check("takes speech and unkeys", b.unkey()) {
		return
	}
	b.prompt("press a radio's red key if it has one, and then talk for a second")
	if !b.check("brings a burst", b.hearsBurst()) {
		return
	}
	if alarms := b.lines(time.Time{}, ofType(protocol.SOS)); len(alarms) > 0 {
		b.keepsUntilStored(alarms[0].Message)
	} else {
		b.advise("repeats a red key until it is stored", errors.New("not tried, since no line of the type sos came"))
	}
}

// radioStopped plays a server that hangs while the transmitter is on.
func (b *bench) radioStopped() {
	const rule = "unkeys by itself after 2 s without speech"
	defer b.endBySignal()
	defer b.acknowledgeFirst()
	if !b.Echo {
		b.advise(rule, errNeedsEcho)
	} else if b.check("keys", b.key()) {
		b.sendTone()
		_, err := b.await("the end of the echo", time.Now(), min(b.Wait, repeatWithin), ofType(protocol.End))
		if err != nil {
			err = fmt.Errorf("%w: the test sees that the transmitter is off only by the end of its echo", err)
		}
		b.check(rule, err)
	}
}

func (b *bench) sendTone() {
	sent := 0
	for range jobs.Every(b.ctx, frameTime) {
		var frame []byte
		for range b.hello.SampleRate / 50 {
			v := 8000 * math.Sin(2*math.Pi*toneHz*float64(sent)/float64(b.hello.SampleRate))
			frame, sent = binary.LittleEndian.AppendUint16(frame, uint16(int16(v))), sent+1
		}
		b.tell(protocol.Message{Type: protocol.Speech, Data: frame})
		if b.lengthOf(sent) >= toneLength {
			return
		}
	}
}

func (b *bench) lengthOf(samples int) time.Duration {
	return time.Duration(samples) * time.Second / time.Duration(b.hello.SampleRate)
}

// hearsBurst judges the first burst.
func (b *bench) hearsBurst() error {
	first, err := b.await("speech", time.Time{}, b.Wait, ofType(protocol.Speech))
	if err != nil {
		return err
	}
	end, err := b.await("a line of the type end", first.at, b.Wait, ofType(protocol.End))
	if err != nil {
		return err
	}
	if talks := b.lines(time.Time{}, ofType(protocol.Talk)); len(talks) == 0 || talks[0].at.After(first.at) {
		return errors.New("a line of the type talk must come before the speech")
	}
	var sound []byte
	for _, h := range b.lines(first.at, ofType(protocol.Speech)) {
		if !h.at.After(end.at) {
			sound = append(sound, h.Data...)
		}
	}
	return b.judgeSound(sound, end.at.Sub(first.at))
}

func (b *bench) judgeSound(sound []byte, took time.Duration) error {
	length, roughness := b.lengthOf(len(sound)/2), roughnessOf(sound, binary.LittleEndian)
	switch {
	case length > 2*took+5*time.Second:
		return fmt.Errorf("%v of speech came within %v: pass it on as it is spoken", length, took.Round(time.Millisecond))
	case roughness > 4*roughnessOf(sound, binary.BigEndian) && roughness > 5000:
		return errors.New("the samples seem to be big-endian, and must be little-endian")
	case b.Echo && (length < toneLength*7/10 || length > toneLength*3/2):
		return fmt.Errorf("a tone of %v came back with %v: is sample_rate right?", toneLength, length)
	case b.Echo && roughness < 100:
		return errors.New("the tone came back as silence")
	}
	return nil
}

// roughnessOf is the mean step between two samples. Sound with its octets swapped is far rougher.
func roughnessOf(sound []byte, order binary.ByteOrder) (mean float64) {
	for i := 2; i+1 < len(sound); i += 2 {
		step := float64(int16(order.Uint16(sound[i:]))) - float64(int16(order.Uint16(sound[i-2:])))
		mean += math.Abs(step) / float64(len(sound)/2)
	}
	return mean
}
