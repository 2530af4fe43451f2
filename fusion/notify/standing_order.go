package notify

import (
	"strings"
	"time"
	"unicode/utf8"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// An order to evacuate stands until it is called off. An all-clear (the end of a warning) must not send its people
// home, so this file adds to such a text the order and the warnings that still apply to the reader.

// OrderStands goes with an all-clear for somebody under an order: "The order to evacuate stands. Don't return."
const OrderStands = "撤离令仍然有效，请勿返回。"

// CallOffText tells an order's people that it is called off. The quotation comes second, so that a hurried reader
// doesn't obey it: "The order to evacuate of … is called off (it read: …). Other warnings and orders are not affected."
func CallOffText(order state.RollCall) string {
	const quoted = 24 // characters, so that the whole fits into one SMS
	words := []rune(strings.Join(strings.Fields(order.Order), " "))
	if len(words) > quoted {
		words = append(words[:quoted-1], '…')
	}
	given := time.UnixMilli(int64(order.Start)).In(fusion.Beijing())
	return given.Format("1月2日15:04") + "的撤离令已解除（原令：" + string(words) + "）。" + OthersStand
}

// orderOutlasts reports whether a notice ends a warning or an order, while an order still stands for the addressee.
func orderOutlasts(v *state.View, n state.Notice, part int, to fusion.Number) bool {
	isOver := n.Kind == state.WarningCancelled || n.Kind == state.WarningExpired || !n.CallsOff.IsZero()
	if !isOver && !n.Part(part).AllClear {
		return false
	}
	under, _ := v.UnderOrder(to, n.Exercise, n.At) // the all-clear goes out even if the orders can't be read
	return under
}

// withStandingOrder puts OrderStands before an all-clear for a group under an order. A dispatcher's recording gives
// way, since it doesn't say so.
func (s *Sender) withStandingOrder(x Speech, n state.Notice, part int, group fusion.Number) Speech {
	_ = s.deps.Record.View(func(v *state.View) error {
		if orderOutlasts(v, n, part, group) {
			x.Text, x.Recording = OrderStands+x.Text, ""
		}
		return nil
	})
	return x
}

// IsPartnersOrder reports whether a message is the order of a joint group's other side.
func IsPartnersOrder(v *state.View, m state.Message) bool {
	return m.IsPartnersOrder() || isPartnersOrderWithoutField(v, m)
}

// isPartnersOrderWithoutField recognises a partner's order by OrderMark in its text. A message that another site has
// passed on lacks the field that says so. This rule is frozen: don't extend it.
func isPartnersOrderWithoutField(v *state.View, m state.Message) bool {
	site, _ := v.Site()
	from, _ := v.Unit(m.From)
	lacksField := m.From.Site() != site.Number
	return lacksField && from.IsPartners() && m.Precedence == fusion.Flash && strings.Contains(m.Text, OrderMark)
}

// prepare loads into p what a text or a call needs: the contact, and the orders and warnings that still apply.
func (l *openNotice) prepare(v *state.View, p *person) error {
	p.latestOrder, _ = v.LatestOrderText(l.order, p.Unit) // the call list goes out even if later orders can't be read
	p.stillWarned = stillWarned(v, l.Notice, p.Unit)
	if p.underOrder = orderOutlasts(v, l.Notice, p.Part, p.Unit); p.underOrder {
		p.stillWarned = OrderStands + p.stillWarned
	}
	return p.loadContact(v)
}

// corrected returns a notice as the person is to be told it: with what still applies, and with any later order.
func (p *person) corrected(n state.Notice) state.Notice {
	n.Text = p.stillWarned + state.WithLatestOrder(n.Text, p.latestOrder)
	return ForReader(n, p.Recipient)
}

// shortText words a person's text within a number of characters. If room is short, it drops the warnings that still
// apply before a standing order. If an order and a later one don't both fit, it gives only the later.
func (p *person) shortText(n state.Notice, characters int) shortWording {
	for _, outlasting := range []string{p.stillWarned, p.orderWords()} { // the order alone if there is little room
		if room := characters - utf8.RuneCountInString(outlasting) - 1; outlasting != "" && room >= minForExtras {
			return shortWording{words: withOutlasting(ShortText(n, p.Recipient, room), outlasting)}
		}
	}
	text := wordShortly(p.corrected(n), p.Recipient, characters)
	// If the name of the lifted warning was cut off, leave out the warnings that still apply.
	if lifted, _ := headedText(n, p.Part); p.stillWarned != p.orderWords() && !strings.Contains(text.words, lifted.name) {
		brief := *p // "Lifted: the red flood warning still applies" would mislead
		brief.stillWarned = p.orderWords()
		return brief.shortText(n, characters)
	}
	if strings.Contains(text.words, p.latestOrder) {
		return text
	}
	n.Title, n.Text = "最新命令："+p.latestOrder, "" // "the latest order: …"
	return wordShortly(n, p.Recipient, characters)
}

// withOutlasting joins the text of an all-clear (ending) and the words about what still applies (outlasting). An order
// that stands comes first, since a short display cuts the end off.
func withOutlasting(ending, outlasting string) string {
	ending, isExercise := strings.CutPrefix(ending, state.ExerciseHeading)
	warnings, underOrder := strings.CutPrefix(outlasting, OrderStands)
	text := strings.TrimSuffix(ending, "。") + "。" + warnings
	if underOrder {
		text = OrderStands + text
	}
	if isExercise {
		return state.ExerciseHeading + text
	}
	return text
}

func (p *person) orderWords() string {
	if p.underOrder {
		return OrderStands
	}
	return ""
}
