package state

import (
	"fmt"
	"math"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// unbounded is a count that is never reached.
const unbounded = math.MaxInt

// noteCut tells the duty log that a limit has left something out, where a refusal would be worse. The same words are
// written at most once an hour.
func (c *change) noteCut(exercise, format string, args ...any) {
	const hour = 3600_000
	text := fmt.Sprintf(format, args...)
	id := fusion.ID{}.Derive(fmt.Sprint("cut ", c.self().Number, c.at()/hour, exercise, text))
	if !kv.Has(c, tEntry.OfID(id)) {
		c.putEntry(Entry{ID: id, Kind: NoteEntry, At: c.at(), By: "system", Text: text, Exercise: exercise})
	}
}

// fitReaders returns as many of the duty room's readers as a message has room for.
func (c *change) fitReaders(readers []fusion.Number, room int) []fusion.Number {
	if len(readers) <= room {
		return readers
	}
	// "No position is taken. A message for the duty room named only some dispatchers; the others see it at the console."
	c.noteCut("", "席位无人值守。发给值班室的消息最多列出 %d 个接收方，其余调度员请在调度台查看。", MaxRecipients)
	return readers[:room]
}
