package telephones

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/fusion/voice/tone"
)

// pressed is how long a key is held.
const pressed = 120 * time.Millisecond

// Press presses a key: 0 to 9, * or #.
func (c *Call) Press(ctx context.Context, key byte) error {
	switch c.p.c.Keys {
	case ByInfo:
		m := c.request("INFO")
		m.Add("content-type", "application/dtmf-relay")
		m.Body = fmt.Sprintf("Signal=%c\r\nDuration=%d\r\n", key, pressed.Milliseconds())
		_, _, err := c.p.ask(ctx, m, &c.seq)
		return err
	case ByTone:
		p, err := tone.DTMF(string(key), pressed, pressed)
		if err != nil {
			return err
		}
		sound, frames := tone.NewGenerator(p), make([][]int16, 2*pressed/(20*time.Millisecond))
		for i := range frames {
			frames[i] = make([]int16, codec.FrameSamples)
			sound.Read(frames[i])
		}
		return c.Say(ctx, frames)
	}
	return c.event(ctx, byte(strings.IndexByte("0123456789*#", key)))
}

// event sends a key press according to RFC 4733 §2.5: updates while it is held, then three ends, all with the
// same timestamp.
func (c *Call) event(ctx context.Context, code byte) error {
	const updates, ends = 6, 3
	tick := time.NewTicker(pressed / updates)
	defer tick.Stop()
	for i := range updates + ends {
		length, end := 160*min(i+1, updates), byte(0)
		if i >= updates {
			end = 0x80
		}
		c.mu.Lock()
		if c.speech.key.number == 0 {
			c.mu.Unlock()
			return fmt.Errorf("the server takes no keys")
		}
		c.send(c.speech.key.number, i == 0, []byte{code, end | 10, byte(length >> 8), byte(length)})
		c.mu.Unlock()
		if i >= updates {
			continue
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	c.mu.Lock()
	c.speech.stamp += 160 * updates
	c.mu.Unlock()
	return nil
}
