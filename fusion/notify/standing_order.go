package notify

import (
	"strings"
	"time"
	"unicode/utf8"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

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

// orderOutlasts reports whether a part of a notice is an all-clear or a call-off for somebody who must stay away.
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

// isPartnersOrderWithoutField is frozen. It reads the mark of a message that can't have the field: another
// site has passed the message on.
func isPartnersOrderWithoutField(v *state.View, m state.Message) bool {
	site, _ := v.Site()
	from, _ := v.Unit(m.From)
	lacksField := m.From.Site() != site.Number
	return lacksField && from.IsPartners() && m.Precedence == fusion.Flash && strings.Contains(m.Text, OrderMark)
}

// prepare reads what a text or a call to a person needs.
func (l *openNotice) prepare(v *state.View, p *person) error {
	p.latestOrder, _ = v.LatestOrderText(l.order, p.Unit) // the call list goes out even if later orders can't be read
	p.stillWarned = stillWarned(v, l.Notice, p.Unit)
	if p.underOrder = orderOutlasts(v, l.Notice, p.Part, p.Unit); p.underOrder {
		p.stillWarned = OrderStands + p.stillWarned
	}
	return p.loadContact(v)
}

// corrected returns a notice as the person is to be told it.
func (p *person) corrected(n state.Notice) state.Notice {
	n.Text = p.stillWarned + state.WithLatestOrder(n.Text, p.latestOrder)
	return ForReader(n, p.Recipient)
}

// shortText returns a person's text. If it has no room for both orders, it has the latest alone.
func (p *person) shortText(n state.Notice, characters int) shortWording {
	for _, outlasting := range []string{p.stillWarned, p.orderWords()} { // the order alone if there is little room
		if room := characters - utf8.RuneCountInString(outlasting) - 1; outlasting != "" && room >= minForExtras {
			return shortWording{words: withOutlasting(ShortText(n, p.Recipient, room), outlasting)}
		}
	}
	text := wordShortly(p.corrected(n), p.Recipient, characters)
	if lifted, _ := headedText(n, p.Part); p.stillWarned != p.orderWords() && !strings.Contains(text.words, lifted.name) {
		brief := *p // 解除：山洪红色预警仍有效 would seem to lift the warning that stands
		brief.stillWarned = p.orderWords()
		return brief.shortText(n, characters)
	}
	if strings.Contains(text.words, p.latestOrder) {
		return text
	}
	n.Title, n.Text = "最新命令："+p.latestOrder, "" // "the latest order: …"
	return wordShortly(n, p.Recipient, characters)
}

// withOutlasting adds what outlasts an ending. An order that stands comes first, since a short display cuts the end off.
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
