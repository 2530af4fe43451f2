package telephones

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/fusion/voice/tone"
)

// keyDuration is how long a key is held.
const keyDuration = 120 * time.Millisecond

// Press presses a key: 0 to 9, * or #.
func (c *Call) Press(ctx context.Context, key byte) error {
	switch c.phone.cfg.Keys {
	case ByInfo:
		m := c.request("INFO")
		m.Add("content-type", "application/dtmf-relay")
		m.Body = fmt.Sprintf("Signal=%c\r\nDuration=%d\r\n", key, keyDuration.Milliseconds())
		_, _, err := c.phone.sendRequest(ctx, m, &c.seq)
		return err
	case ByTone:
		p, err := tone.DTMF(string(key), keyDuration, keyDuration)
		if err != nil {
			return err
		}
		sound, frames := tone.NewGenerator(p), make([][]int16, 2*keyDuration/(20*time.Millisecond))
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
	const endBit, volume, samplesPerUpdate = 0x80, 10, 160
	tick := time.NewTicker(keyDuration / updates)
	defer tick.Stop()
	for i := range updates + ends {
		length, end := samplesPerUpdate*min(i+1, updates), byte(0)
		if i >= updates {
			end = endBit
		}
		c.mu.Lock()
		if c.speech.key.number == 0 { // no payload type was agreed for key presses
			c.mu.Unlock()
			return fmt.Errorf("the server takes no keys")
		}
		c.send(c.speech.key.number, i == 0, []byte{code, end | volume, byte(length >> 8), byte(length)})
		c.mu.Unlock()
		if i >= updates {
			continue // the ends follow each other without a pause
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	c.mu.Lock()
	c.speech.stamp += samplesPerUpdate * updates
	c.mu.Unlock()
	return nil
}
