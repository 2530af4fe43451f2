package satphone

import "github.com/guantong-net/guantong/fusion/notify/handset"

// warningCharacters is the length of five short messages. A longer text would delay the other recipients.
const warningCharacters = 335

// Texter returns a sender of warnings to the people with handsets and, if mobiles is set, to any mobile
// number.
func (p *Phone) Texter(people []handset.Person, mobiles bool) handset.Texter {
	return handset.Texter{
		Gateway: p.cfg.Name, People: people, Mobiles: mobiles, Characters: warningCharacters,
		Up: func() bool { return p.Status().Condition == Ready },
		Offer: func(t handset.Text) (func(), error) {
			return p.Offer(Message{To: t.To, Text: t.Text, Level: t.Level, Expires: t.Expires, Done: t.Done, Delivered: t.Delivered})
		},
	}
}
