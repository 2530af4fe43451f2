package adapter

import (
	"encoding/binary"
	"io"
	"strings"
	"sync"
	"testing"

	"golang.org/x/time/rate"

	"github.com/guantong-net/guantong/fusion/radio"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/transports/adapter/protocol"
)

// frameCounter is a listener that only counts.
type frameCounter struct{ frames int }

func (c *frameCounter) Carrier(radio.Call) {}
func (c *frameCounter) Speech([]byte, int) { c.frames++ }
func (c *frameCounter) Gone()              {}

// lineCounter sends a signal for each line that is written to it.
type lineCounter chan struct{}

func (c lineCounter) Write(line []byte) (int, error) {
	c <- struct{}{}
	return len(line), nil
}

func TestSpeechAllocatesNothingForAPacket(t *testing.T) {
	a, heard := newAdapter(Settings{Role: protocol.Radio}, quiet()), &frameCounter{}
	receiver := newReceiver(heard, a.health)
	receiver.frames.SetLimit(rate.Inf)
	receiver.attach(8000)
	defer receiver.detach()
	a.roles = roles{&radioRole{channels: map[protocol.Word]*channel{"": {receiver: receiver}}}}
	s := a.newSession(t.Context())
	close(s.greeted)

	in, program := io.Pipe()
	var reading sync.WaitGroup
	reading.Go(func() { s.read(in) })
	line := []byte(`{"type": "speech", "data": "` + strings.Repeat("0100", 160) + "\"}\n")
	if n := testing.AllocsPerRun(200, func() { _, _ = program.Write(line) }); n > 0 {
		t.Errorf("a received packet allocates %g times", n)
	}

	written, frame := make(lineCounter), make([]byte, frameOctets)
	go s.write(written)
	air := &transmitter{keyed: s, converter: newConverter(codec.PCMRate, binary.NativeEndian, 8000, binary.LittleEndian)}
	if n := testing.AllocsPerRun(200, func() { air.Send(frame); <-written }); n > 0 {
		t.Errorf("a sent packet allocates %g times", n)
	}
	_ = program.Close()
	if reading.Wait(); heard.frames < 200 {
		t.Errorf("the channel got %d frames", heard.frames)
	}
}
