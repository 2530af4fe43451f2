package notify

import (
	"strings"
	"unicode/utf8"

	"github.com/guantong-net/guantong/fusion/state"
)

// prepare reads what a text or a call to a person needs.
func (l *openNotice) prepare(v *state.View, p *person) error {
	if len(l.laterOrders) > 0 {
		p.latestOrder = l.laterOrders.LatestFor(v, l.Notice, p.Unit)
	}
	p.stillWarned = stillWarned(v, l.Notice, p.Unit)
	return p.loadContact(v)
}

// corrected returns a notice as the person is to be told it.
func (p *person) corrected(n state.Notice) state.Notice {
	n.Text = p.stillWarned + state.WithLatestOrder(n.Text, p.latestOrder)
	return ForReader(n, p.Recipient)
}

// shortText returns a person's text. If it has no room for both orders, it has the latest alone.
func (p *person) shortText(n state.Notice, characters int) string {
	if room := characters - utf8.RuneCountInString(p.stillWarned) - 1; p.stillWarned != "" && room >= minForExtras {
		return strings.TrimSuffix(ShortText(n, p.Recipient, room), "。") + "。" + p.stillWarned
	}
	if text := ShortText(p.corrected(n), p.Recipient, characters); strings.Contains(text, p.latestOrder) {
		return text
	}
	n.Title, n.Text = "最新命令："+p.latestOrder, "" // "the latest order: …"
	return ShortText(n, p.Recipient, characters)
}
