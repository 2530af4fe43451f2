package province

import (
	"cmp"
	"context"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/compact/text"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/rig/virtual"
)

const (
	nightTownships = 20
	nightLength    = 12 * time.Hour
	nightMembers   = 15 // of each township, without accounts
	nightLoss      = 0.1
	fadeLength     = 5 * time.Minute
)

// nightWeather is what a night's cards are like.
type nightWeather struct {
	octets int  // of a short message
	fades  bool // the losses come in fades, instead of one by one
}

// thinNight is a county whose townships have only Beidou, in virtual time. DESIGN.md gives its traffic.
type thinNight struct {
	*virtualTree
	nightWeather
	random  *rand.Rand
	coder   *text.Coder
	cards   map[fusion.Site]*virtual.Card
	living  []fusion.Site               // all townships but the dead one
	fadesAt map[fusion.Site][]time.Time // when a township's fades begin
	said    []*saying
	unshown map[fusion.Site][]*saying
	err     error
}

// saying is a text, an SOS, an order or a warning, with the waits of its readers behind a card.
type saying struct {
	kind    sayingKind
	id      fusion.ID
	from    fusion.Site
	at      time.Time
	octets  int // of its coded words
	rank    int // the lowest is the most urgent
	readers []fusion.Site
	waits   map[fusion.Site]time.Duration
	told    map[fusion.Site]time.Duration // what the card's site has told of the readers at its far end
}

type sayingKind int

const (
	aText sayingKind = iota
	anAnswer
	aPlea
	anSOS
	anOrder
	aWarning
)

func (k sayingKind) isText() bool { return k <= aPlea }

// playNight plays one night, and then lets the fibre return.
func (d *drill) playNight(ctx context.Context, w nightWeather, seed uint64, coder *text.Coder) (*thinNight, error) {
	n := &thinNight{virtualTree: d.newVirtualTree(minSites), nightWeather: w, random: rand.New(rand.NewPCG(seed, 0)),
		coder: coder, cards: make(map[fusion.Site]*virtual.Card), fadesAt: make(map[fusion.Site][]time.Time),
		unshown: make(map[fusion.Site][]*saying)}
	n.shape = shapeOf(1, 1, nightTownships)
	n.living = n.townships[:nightTownships-1]
	if err := n.prepare(ctx); err != nil {
		return nil, err
	}
	n.watch = func(_, at fusion.Site, _ state.RelayLetter) { n.After(0, func() { n.look(at) }) }
	n.planTraffic()
	n.Leisurely = true
	if err := n.pass(ctx, nightLength); err != nil {
		return nil, err
	}
	n.Leisurely = false
	for _, s := range n.townships {
		n.Sites[s].Connect(n.Sites[thinCounty])
	}
	return n, cmp.Or(n.pass(ctx, 5*time.Minute), n.err)
}

// deskGroup is shared by the county and one township.
func deskGroup(township fusion.Site) fusion.Number {
	return fusion.NewNumber(thinCounty, uint16(700+township))
}

func (n *thinNight) prepare(ctx context.Context) error {
	if err := n.build(ctx); err != nil {
		return err
	}
	county := n.Sites[thinCounty]
	n.addCard(thinCounty).Broadcast = true
	for _, s := range n.townships {
		n.addCard(s).Connect(n.cards[thinCounty])
		county.Do(command.GroupSet, state.Group{Number: deskGroup(s), Name: siteName(s), Kind: state.TalkGroup, Open: true})
		county.Do(command.GroupShare, state.GroupSharing{Group: deskGroup(s), Sites: []fusion.Site{s}})
		for i := range nightMembers {
			n.Sites[s].Do(command.UnitSet, state.Unit{Number: gridWorker(s, i), Name: "网格员", Kind: state.PersonUnit})
			n.Sites[s].Do(command.MemberSet, state.Member{Group: everybody, Unit: gridWorker(s, i), Talk: true})
		}
	}
	err := n.pass(ctx, time.Minute)
	for _, s := range n.townships {
		n.Sites[s].Disconnect(county)
		n.planLosses(s)
	}
	return cmp.Or(err, n.pass(ctx, time.Minute))
}

func gridWorker(s fusion.Site, i int) fusion.Number { return fusion.NewNumber(s, uint16(1000+i)) }

func (n *thinNight) addCard(s fusion.Site) *virtual.Card {
	n.cards[s] = n.Sites[s].AddCard(n.coder)
	n.cards[s].Octets = n.octets
	return n.cards[s]
}

// planLosses makes a township lose a tenth of what it sends and of what it should hear.
func (n *thinNight) planLosses(s fusion.Site) {
	const clear = float64(fadeLength) * (1 - nightLoss) / nightLoss
	for at := n.Now; n.fades && at.Before(n.Now.Add(2*nightLength)); at = at.Add(fadeLength) {
		at = at.Add(time.Duration(n.random.ExpFloat64() * clear))
		n.fadesAt[s] = append(n.fadesAt[s], at)
	}
	n.cards[s].Lose = func() bool { return n.loses(s, n.Now) }
	n.cards[s].Hears = func() bool { return !n.loses(s, n.Now) }
}

func (n *thinNight) loses(township fusion.Site, at time.Time) bool {
	switch {
	case !slices.Contains(n.living, township):
		return true
	case n.fades:
		return slices.ContainsFunc(n.fadesAt[township], func(f time.Time) bool {
			return !at.Before(f) && at.Sub(f) < fadeLength
		})
	}
	return n.random.Float64() < nightLoss
}

// look notes what a site has begun to show.
func (n *thinNight) look(at fusion.Site) {
	n.unshown[at] = slices.DeleteFunc(n.unshown[at], func(x *saying) bool {
		shown := x.isShown(n.Sites[at].State())
		if shown {
			x.waits[at] = n.Now.Sub(x.at)
		}
		return shown
	})
}

// isShown wants more of an order than its words: without its list, no telephone rings.
func (x *saying) isShown(v *state.View) bool {
	var err error
	switch x.kind {
	case anSOS:
		_, err = v.Alert(x.id)
	case aWarning:
		_, err = v.Notice(x.id)
	case anOrder:
		_, there, _ := v.RollCall(x.id)
		return there
	default:
		_, err = v.Message(x.id)
	}
	return err == nil
}

// faults counts what a reader lacks in the morning, and the texts that a township has more than once.
func (n *thinNight) faults() (lost, doubled int, _ error) {
	texts := make(map[fusion.Site]int)
	for _, x := range n.said {
		readers := append(slices.Clip(x.readers), x.from)
		if len(x.readers) > 1 { // it was for all, so the dead township has it now too
			readers = append(readers, n.townships[nightTownships-1])
		}
		for _, s := range readers {
			if !x.isShown(n.Sites[s].State()) {
				lost++
			}
			if x.kind.isText() || x.kind == anOrder {
				texts[s]++
			}
		}
	}
	for _, s := range n.townships {
		all, err := n.Sites[s].State().Messages(state.MessageFilter{Limit: state.MaxLimit})
		if err != nil {
			return 0, 0, err
		}
		doubled += max(0, len(all)-texts[s])
	}
	return lost, doubled, nil
}
