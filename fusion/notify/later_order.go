package notify

import (
	"cmp"

	"github.com/guantong-net/guantong/fusion/state"
)

// prepare reads what a text or a call to a person needs.
func (l *openNotice) prepare(v *state.View, p *person) error {
	if len(l.laterOrders) > 0 {
		p.correctedText = l.laterOrders.TextFor(v, l.Notice, p.Unit)
	}
	return p.loadContact(v)
}

// corrected returns a notice as the person is to be told it.
func (p *person) corrected(n state.Notice) state.Notice {
	n.Text = cmp.Or(p.correctedText, n.Text)
	return n
}
