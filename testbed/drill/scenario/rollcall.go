package scenario

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/check/delivery"
	"github.com/guantong-net/guantong/testbed/peer"
)

// rollLimit is the time limit for a roll-call.
const rollLimit = 20 * time.Minute

// play lets a site call its telephones, and compares the site's list with the people who were there to
// answer.
func (d RollCall) play(ctx context.Context, p *player, e Event) error {
	answers := make(map[fusion.Number]bool)
	var units []fusion.Number
	for _, x := range p.People {
		if x.At == d.At && x.Phone && x.Group == "" { // a telephone with a group is in a call already
			a := p.actors[x.Name]
			answers[a.unit] = !x.Away
			units = append(units, a.unit)
		}
	}
	began := time.Now()
	var r state.RollCall
	api := p.firstNode(d.At).Admin()
	if err := api.CallAs(ctx, sdk.NewID(), http.MethodPost, "/roll-calls", map[string]any{"group": p.groupNumber(d.Group), "units": units, "lines": d.Lines}, &r); err != nil {
		return fmt.Errorf("a roll-call at %s: %w", d.At, err)
	}
	limited, cancel := context.WithTimeout(ctx, rollLimit)
	defer cancel()
	err := p.until(limited, "the roll-call", func() (bool, string) {
		_ = delivery.Pause(limited, pollInterval)
		all, err := peer.List[state.RollCall](limited, api, "/roll-calls")
		if i := slices.IndexFunc(all, func(x state.RollCall) bool { return x.ID == r.ID }); err == nil && i >= 0 {
			r = all[i]
		}
		return r.End != 0, fmt.Sprintf("%d of %d have answered; %v", r.Answered(), len(r.Called), err)
	})
	if err != nil {
		return err
	}
	wrong := 0
	for _, e := range r.Called {
		if (e.State == state.RollAnswered) != answers[e.Unit] {
			p.Book.Say("%s is %s on the list of the roll-call", e.Unit, e.State)
			wrong++
		}
	}
	took := time.Since(began).Minutes()
	p.tally.add("roll_called", float64(len(r.Called)))
	p.tally.add("roll_minutes", took)
	p.tally.add("roll_wrong", float64(wrong))
	p.Book.Event(e.At, fmt.Sprintf("%d 路线路点名 %d 部电话：%d 部应答，%d 部无人接听，用时 %.1f 分钟", d.Lines, len(r.Called), r.Answered(), len(r.Called)-r.Answered(), took), false)
	return nil
}
