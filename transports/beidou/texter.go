package beidou

import (
	"fmt"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify/handset"
	"github.com/guantong-net/guantong/fusion/people/owners"
)

// warningCharacters limits a warning to two messages of a common card, which sends one message a minute.
const warningCharacters = 70

// Offer queues a text for a handset, as Send does. Beidou doesn't report whether it arrives.
func (t *Terminal) Offer(x handset.Text) (cancel func(), err error) {
	var card Number
	if _, err := fmt.Sscan(strings.TrimLeft(x.To, "0"), &card); err != nil {
		return nil, fusion.E(fusion.BadRequest, "beidou_number", "%q is not the number of a card", x.To)
	}
	return t.Send(Message{To: card, Text: x.Text, Level: x.Level, Expires: x.Expires, Done: x.Done})
}

// Texter returns a handset.Texter that sends warnings to these people through the terminal.
func (t *Terminal) Texter(people owners.System) handset.Texter {
	up := func() bool { return t.Status().Condition == Ready }
	return handset.Texter{Gateway: t.Name(), Owners: people, Characters: warningCharacters, Up: up, Offer: t.Offer}
}
