package conformance

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"strings"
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

// channel is a talkgroup, a private call, or an adapter's only channel.
type channel struct {
	*bench
	address protocol.Message // the Talkgroup or the Call of its lines
	name    string
}

func (b *bench) on(address protocol.Message, name string) channel { return channel{b, address, name} }

func (b *bench) channels() (list []channel) {
	for _, number := range b.talkgroups() {
		list = append(list, b.on(protocol.Message{Talkgroup: protocol.Word(number)}, "in talkgroup "+number))
	}
	if len(list) == 0 {
		list = append(list, b.on(protocol.Message{}, ""))
	}
	return list
}

func (c channel) line(lineType string) protocol.Message {
	m := c.address
	m.Type = lineType
	return m
}

func (c channel) ofType(lineType string) filter {
	return func(m protocol.Message) bool {
		return m.Type == lineType && m.Talkgroup == c.address.Talkgroup && m.Call == c.address.Call
	}
}

func (c channel) check(rule string, err error) bool {
	return c.bench.check(strings.TrimSpace(rule+" "+c.name), err)
}

func (c channel) key() error {
	m := c.line(protocol.Key)
	if m.From, m.Name, m.Precedence = "10101", "测试", "routine"; m.Call == "" {
		m.Group = "10001"
	}
	return c.ask(m, protocol.KeyWithin)
}

func (c channel) unkey() error { return c.ask(c.line(protocol.Unkey), protocol.AnswerWithin) }

func (c channel) exchangesSpeech() bool {
	if !c.check("answers unkey while the transmitter is off", c.unkey()) || !c.check("keys", c.key()) ||
		!c.check("answers key while the transmitter is on", c.key()) {
		return false
	}
	c.sendTone()
	refused := c.line(protocol.Refused)
	refused.Why = "busy"
	c.tell(refused)
	if !c.check("takes speech and unkeys", c.unkey()) {
		return false
	}
	c.prompt(strings.TrimSpace("talk at a radio for a second " + c.name))
	return c.check("brings a burst", c.hearsBurst())
}

func (b *bench) radio() {
	defer b.endByClosingStdin()
	defer b.acknowledgeFirst()
	b.prompt("press a radio's red key if it has one")
	for _, c := range b.channels() {
		if !c.exchangesSpeech() {
			return
		}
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
	} else if c := b.channels()[0]; c.check("keys", c.key()) {
		c.sendTone()
		_, err := b.await("the end of the echo", time.Now(), min(b.Wait, repeatWithin), c.ofType(protocol.End))
		if err != nil {
			err = fmt.Errorf("%w: the test sees that the transmitter is off only by the end of its echo", err)
		}
		b.check(rule, err)
	}
}

func (c channel) sendTone() {
	sent := 0
	for range jobs.Every(c.ctx, frameTime) {
		var frame []byte
		for range c.hello.SampleRate / 50 {
			v := 8000 * math.Sin(2*math.Pi*toneHz*float64(sent)/float64(c.hello.SampleRate))
			frame, sent = binary.LittleEndian.AppendUint16(frame, uint16(int16(v))), sent+1
		}
		m := c.line(protocol.Speech)
		m.Data = frame
		c.tell(m)
		if c.lengthOf(sent) >= toneLength {
			return
		}
	}
}

func (b *bench) lengthOf(samples int) time.Duration {
	return time.Duration(samples) * time.Second / time.Duration(b.hello.SampleRate)
}

// hearsBurst judges the first burst.
func (c channel) hearsBurst() error {
	first, err := c.await(strings.TrimSpace("speech "+c.name), time.Time{}, c.Wait, c.ofType(protocol.Speech))
	if err != nil {
		return err
	}
	end, err := c.await("a line of the type end", first.at, c.Wait, c.ofType(protocol.End))
	if err != nil {
		return err
	}
	if talks := c.lines(time.Time{}, c.ofType(protocol.Talk)); len(talks) == 0 || talks[0].at.After(first.at) {
		return errors.New("a line of the type talk must come before the speech")
	}
	var sound []byte
	for _, h := range c.lines(first.at, c.ofType(protocol.Speech)) {
		if !h.at.After(end.at) {
			sound = append(sound, h.Data...)
		}
	}
	return c.judgeSound(sound, end.at.Sub(first.at))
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
