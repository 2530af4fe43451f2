package escalation

import (
	"time"

	lru "github.com/hashicorp/golang-lru/v2"
	"golang.org/x/time/rate"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// Alerts may use the disk's whole reserve, so each sender's texts are limited in length and number.
const (
	maxPleaOctets   = 1500
	pleaBurst       = 20
	pleaEvery       = 10 * time.Minute
	rememberedPleas = 50_000
)

// RefusedPleas turns texts that may call for help into alerts when the disk refuses them. Unlike a message, an
// alert is shown without the record, and waits in memory until there is room.
type RefusedPleas struct {
	raise   func(device, key string, alert func() state.Alert)
	raised  *lru.Cache[fusion.ID, struct{}] // IDs of texts, since their senders repeat them
	senders *lru.Cache[string, *rate.Limiter]
}

// NewRefusedPleas makes RefusedPleas. raise is Alarms.RaiseOf.
func NewRefusedPleas(raise func(device, key string, alert func() state.Alert)) *RefusedPleas {
	p := &RefusedPleas{raise: raise}
	p.raised, _ = lru.New[fusion.ID, struct{}](rememberedPleas) // fails only for a size below 1
	p.senders, _ = lru.New[string, *rate.Limiter](rememberedPleas)
	return p
}

// Raise raises an alert with a message's text, once for each ID.
func (p *RefusedPleas) Raise(id fusion.ID, m state.Message) {
	sender := "text of " + m.From.String()
	if m.Outside != nil {
		sender = state.OutsideText + m.Outside.Number
		m.Text = m.Outside.Name + m.Text // an alert can't name somebody who is only in the address book
	}
	if p.raised.Contains(id) || !p.allow(sender) {
		return
	}
	p.raised.Add(id, struct{}{})
	alert := state.Alert{ID: id.Derive("refused plea"), Unit: m.From, Device: sender, Exercise: m.Exercise,
		Text: fusion.Shorten(m.Text, maxPleaOctets) + "（磁盘已满，消息转为求救）"}
	p.raise(sender, id.String(), func() state.Alert { return alert })
}

func (p *RefusedPleas) allow(sender string) bool {
	limiter := rate.NewLimiter(rate.Every(pleaEvery), pleaBurst)
	if old, known, _ := p.senders.PeekOrAdd(sender, limiter); known {
		limiter = old
	}
	return limiter.Allow()
}
