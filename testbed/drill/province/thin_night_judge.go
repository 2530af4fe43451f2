package province

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion/relay/compact/text"
	"github.com/guantong-net/guantong/testbed/rig/virtual"
)

// nightGoals are the limits of the waits for one kind of card, in seconds.
type nightGoals struct{ text, answer, leading, help, toldTrue float64 }

var nightGoalsOf = map[int]nightGoals{
	virtual.CardOctets:      {text: 110, answer: 120, leading: 125, help: 70, toldTrue: 0.95},
	virtual.OlderCardOctets: {text: 300, answer: 400, leading: 190, help: 70, toldTrue: 0.9},
}

const maxWaitRatio = 1.6

// nightFigures pools the nights of one weather.
type nightFigures struct {
	waits                map[sayingKind][]time.Duration
	best                 []time.Duration
	told, toldTrue       int
	countySM, townshipSM float64 // in a mean night
	lost, doubled        int
}

// thinNights plays the night on both kinds of card, with single losses and with fades.
func (d *drill) thinNights(ctx context.Context) error {
	coder, lost, doubled := text.NewCoder(), 0, 0
	for _, octets := range []int{virtual.CardOctets, virtual.OlderCardOctets} {
		for _, fades := range []bool{false, true} {
			w, nights := nightWeather{octets, fades}, d.nights
			if fades {
				nights = (nights + 3) / 4 // they have no goal, and their waits vary less
			}
			f := &nightFigures{waits: make(map[sayingKind][]time.Duration)}
			for i := range nights {
				n, err := d.playNight(ctx, w, d.Seed+uint64(i), coder)
				if err == nil {
					err = f.add(n, nights)
				}
				if err != nil {
					return fmt.Errorf("the night of seed %d with %+v: %w", d.Seed+uint64(i), w, err)
				}
			}
			d.judgeNights(w, f)
			lost, doubled = lost+f.lost, doubled+f.doubled
		}
	}
	d.AtMost("night_lost", float64(lost), 0)
	d.AtMost("night_doubled", float64(doubled), 0)
	return nil
}

func (f *nightFigures) add(n *thinNight, nights int) error {
	for _, x := range n.said {
		f.waits[x.kind] = slices.AppendSeq(f.waits[x.kind], maps.Values(x.waits))
		for at, told := range x.told {
			if f.told++; (x.waits[at] - told).Abs() <= time.Minute {
				f.toldTrue++
			}
		}
	}
	f.best = append(f.best, n.bestWaits()...)
	f.countySM += float64(n.cards[thinCounty].Sent) / float64(nights)
	for _, s := range n.living {
		f.townshipSM += float64(n.cards[s].Sent) / float64(nights*len(n.living))
	}
	lost, doubled, err := n.faults()
	f.lost, f.doubled = f.lost+lost, f.doubled+doubled
	return err
}

func p95(lists ...[]time.Duration) float64 {
	all := slices.Sorted(slices.Values(slices.Concat(lists...)))
	return all[len(all)*95/100].Seconds()
}

func (d *drill) judgeNights(w nightWeather, f *nightFigures) {
	texts, best := p95(f.waits[aText], f.waits[anAnswer], f.waits[aPlea]), p95(f.best)
	suffix, goals := fmt.Sprint("_", w.octets), nightGoalsOf[w.octets]
	if w.fades {
		d.Figure("fades_text_wait_s"+suffix, texts)
		d.Figure("fades_wait_ratio_p95"+suffix, texts/best)
		return
	}
	d.AtMost("text_wait_s"+suffix, texts, goals.text)
	d.AtMost("answer_wait_s"+suffix, p95(f.waits[anAnswer]), goals.answer)
	d.AtMost("order_wait_s"+suffix, p95(f.waits[anOrder]), goals.leading)
	d.AtMost("warning_wait_s"+suffix, p95(f.waits[aWarning]), goals.leading)
	d.AtMost("help_wait_s"+suffix, p95(f.waits[anSOS], f.waits[aPlea]), goals.help)
	d.AtLeast("told_true_share"+suffix, float64(f.toldTrue)/float64(f.told), goals.toldTrue)
	d.Figure("best_wait_s"+suffix, best)
	d.Figure("night_county_sm"+suffix, f.countySM)
	d.Figure("night_township_sm"+suffix, f.townshipSM)
	if w.octets == virtual.CardOctets {
		d.AtMost("wait_ratio_p95", texts/best, maxWaitRatio)
	}
}
