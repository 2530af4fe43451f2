package satphone

import "github.com/guantong-net/guantong/fusion/notify/handset"

// warningCharacters fill five messages. A longer text would hold up everybody behind it.
const warningCharacters = 335

// Texter returns what sends warnings to the people with handsets and, if mobiles is set, to any mobile
// number.
func (p *Phone) Texter(people []handset.Person, mobiles bool) handset.Texter {
	return handset.Texter{
		Gateway: p.cfg.Name, People: people, Mobiles: mobiles, Characters: warningCharacters,
		Up:    func() bool { return p.Status().Condition == Ready },
		Offer: func(t handset.Text) (func(), error) { return p.Offer(Message(t)) },
	}
}
