package scenario

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/check/delivery"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/federation"
)

// Each play method carries out a deed: what an event of a scenario's timeline does (see scenario.go). d.At
// names the site. p.tally holds what was sent and measured, for the checks at the end.

// play cuts the power of all nodes of a site, or starts them again.
func (d Power) play(ctx context.Context, p *player, _ Event) error {
	for _, name := range d.Sites {
		s := p.siteNamed(name)
		if !d.On {
			if err := s.Blackout(); err != nil {
				return err
			}
			continue
		}
		began := time.Now()
		for _, n := range s.Nodes {
			if err := errors.Join(n.Remount(ctx), n.Up(ctx)); err != nil {
				return err
			}
		}
		p.tally.add("restart", time.Since(began).Seconds())
		if err := p.afterRestart(ctx, name); err != nil {
			return err
		}
	}
	return nil
}

// afterRestart is called when the first node of a site is back.
func (p *player) afterRestart(ctx context.Context, site string) error {
	if err := p.setClock(site); err != nil {
		return err
	}
	for i, x := range p.People {
		// The telephone notices that its call is over, and calls again.
		if a := p.actors[x.Name]; a.phone != nil && x.At == site {
			a.phone.Close()
			if err := p.connectTelephone(ctx, i, a); err != nil {
				return fmt.Errorf("%s calls again: %w", x.Name, err)
			}
		}
	}
	return nil
}

const stopGrace = 15 * time.Second

// play kills, stops or starts one node. The site's people use node 1, so only its start needs
// afterRestart.
func (d Turn) play(ctx context.Context, p *player, _ Event) error {
	n := p.siteNamed(d.At).Nodes[d.Node-1]
	switch d.Way {
	case "kill":
		n.Kill()
		return nil
	case "stop":
		return n.Stop(stopGrace)
	}
	// The remaining value is "start".
	if err := n.Up(ctx); err != nil || d.Node > 1 {
		return err
	}
	return p.afterRestart(ctx, d.At)
}

// play backs a site up, or replaces all its data by the backup.
func (d Restore) play(ctx context.Context, p *player, _ Event) error {
	n, dir := p.firstNode(d.At), filepath.Join(p.Dir, fmt.Sprint("backup-", p.siteNumber(d.At)))
	if restores := d.Back; !restores {
		output, err := n.Tool(ctx, "backup", "-to", dir)
		p.Book.Say("%.120s", output)
		return err
	}
	if err := errors.Join(n.Stop(stopGrace), os.RemoveAll(n.Data())); err != nil {
		return err
	}
	output, err := n.Tool(ctx, "restore", "-from", dir)
	if err != nil {
		return err
	}
	p.Book.Say("%.200s", output)
	n.Trust = nil           // forget the pinned certificate, which may have changed
	p.mendedAt = time.Now() // a later Wait measures from here
	if err := n.Up(ctx); err != nil {
		return err
	}
	return p.afterRestart(ctx, d.At)
}

// randomPrecedence returns a random level. Most messages are routine, as in a real emergency.
func (p *player) randomPrecedence() fusion.Precedence {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch n := p.rand.IntN(100); {
	case n < 1:
		return fusion.FlashOverride
	case n < 3:
		return fusion.Flash
	case n < 10:
		return fusion.Immediate
	case n < 30:
		return fusion.Priority
	}
	return fusion.Routine
}

func (p *player) randomInt(n int) int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.rand.IntN(n)
}

// play lets several people write at the same time, each one message after the other.
func (d Write) play(ctx context.Context, p *player, e Event) error {
	pause := p.pace(e, d.Messages) * time.Duration(d.Writers) // spreads the messages over the event
	var next atomic.Int64
	var writing errgroup.Group
	began := time.Now()
	for range d.Writers {
		writing.Go(func() (err error) {
			for err == nil && next.Add(1) <= int64(d.Messages) {
				err = p.writeOne(ctx, d)
				if pause > 0 && err == nil {
					err = delivery.Pause(ctx, pause-time.Duration(p.randomInt(int(pause/2+1)))+pause/4) // 0.75 to 1.25 times pause
				}
			}
			return err
		})
	}
	if err := writing.Wait(); err != nil {
		return err
	}
	p.Book.Say("%d messages were written at %s within %.1f s", d.Messages, d.At, time.Since(began).Seconds())
	return nil
}

func (p *player) writeOne(ctx context.Context, d Write) error {
	m := wire.MessageRequest{To: []fusion.Number{p.groupNumber(d.Group)},
		Text: delivery.Filler(fmt.Sprintf("%s %d", d.At, p.tally.nextNumber()), p.randomInt(d.Size))}
	if d.Urgency != nil {
		m.Precedence = *d.Urgency
	} else {
		m.Precedence = p.randomPrecedence()
	}
	began := time.Now()
	if _, err := p.tally.Send(ctx, m, p.firstNode(d.At).Admin); err != nil {
		return fmt.Errorf("%s: %w", d.At, err)
	}
	p.tally.add("write", time.Since(began).Seconds()*1000)
	return nil
}

// play sends photos of random octets, spread over the event's duration.
func (d Photo) play(ctx context.Context, p *player, e Event) error {
	for range d.Photos {
		p.mu.Lock()
		content := delivery.Noise(p.rand, d.Size)
		p.mu.Unlock()
		m := wire.MessageRequest{To: []fusion.Number{p.groupNumber(d.Group)}, Text: fmt.Sprintf("现场照片 %x", content[:min(8, len(content))]), Precedence: fusion.Routine}
		if _, err := p.tally.SendFile(ctx, m, "现场.jpg", content, p.firstNode(d.At).Admin); err != nil {
			return fmt.Errorf("%s: %w", d.At, err)
		}
		if err := delivery.Pause(ctx, p.pace(e, d.Photos)); err != nil {
			return err
		}
	}
	return nil
}

// play lets a person talk several times. The telephones of the same site in the same group must hear it.
func (d Talk) play(ctx context.Context, p *player, e Event) error {
	a := p.actors[d.Who]
	pause := max(p.pace(e, d.Bursts)-time.Duration(d.Seconds*float64(time.Second)), 300*time.Millisecond)
	for range d.Bursts {
		before := make(map[*actor]int64) // the packets that each telephone has heard so far
		for _, x := range p.actors {
			if x.Phone && x.At == a.At && x.Group == a.Group {
				before[x] = x.heard.Load()
			}
		}
		burst, access, err := p.speak(ctx, a, d.Seconds)
		if err != nil {
			return err
		}
		p.tally.add("access", access.Seconds()*1000) // from key to grant
		if err := p.tally.Acknowledged(delivery.Entry{Kind: delivery.Burst, ID: burst.String(), To: p.groupNumber(a.Group)}); err != nil {
			return err
		}
		for x, n := range before {
			// A telephone is deaf if it got less than half of the burst's packets.
			if float64(x.heard.Load()-n) < 0.5*d.Seconds/federation.FrameTime.Seconds() {
				p.tally.markDeaf(x.Name)
			}
		}
		if err := delivery.Pause(ctx, pause); err != nil {
			return err
		}
	}
	return nil
}

// group returns a group as a site knows it.
func (p *player) group(ctx context.Context, site, group string) (state.Group, error) {
	list, err := peer.List[state.Group](ctx, p.firstNode(site).Admin(), "/groups")
	if i := slices.IndexFunc(list, func(g state.Group) bool { return g.Number == p.groupNumber(group) }); i >= 0 {
		return list[i], err
	}
	return state.Group{}, errors.Join(err, fmt.Errorf("%s does not have %s", site, group))
}

// play renames a group. Patiently retries the request.
func (d Rename) play(ctx context.Context, p *player, _ Event) error {
	return delivery.Patiently(ctx, func(attempt context.Context) error {
		g, err := p.group(attempt, d.At, d.Group)
		if err != nil {
			return err
		}
		g.Name = d.To
		return p.firstNode(d.At).Admin().Call(attempt, http.MethodPut, "/groups/"+g.Number.String(), g, nil)
	})
}

// edits returns what a site knows about edits of groups.
func (p *player) edits(ctx context.Context, site string) (e wire.Edits, err error) {
	err = p.firstNode(site).Admin().Call(ctx, http.MethodGet, "/groups/edits", nil, &e)
	return e, err
}

// play has a group's home site answer the edit request of site d.Of, once that has arrived.
func (d Answer) play(ctx context.Context, p *player, _ Event) error {
	home, n, from := p.sharers(d.Group)[0], p.groupNumber(d.Group), p.siteNumber(d.Of)
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	return p.until(ctx, "the request of "+d.Of, func() (bool, string) {
		e, err := p.edits(ctx, home)
		i := slices.IndexFunc(e.Requests, func(r state.GroupRequest) bool {
			return r.Site == from && r.Group == n && r.State == state.EditPending
		})
		if err != nil || i < 0 {
			return false, fmt.Sprint("there is none at ", home, " ", err)
		}
		err = p.firstNode(home).Admin().Call(ctx, http.MethodPost, fmt.Sprintf("/groups/%d/requests/%d", n, from),
			wire.EditAnswer{ID: e.Requests[i].ID, Accept: d.Accept}, nil)
		return err == nil, fmt.Sprint(err)
	})
}

// play adds a person to a group or, with Out, removes the person.
func (d Member) play(ctx context.Context, p *player, _ Event) error {
	a := p.actors[d.Who]
	path := fmt.Sprintf("/groups/%d/members/%d", p.groupNumber(d.Group), a.unit)
	return delivery.Patiently(ctx, func(attempt context.Context) error {
		if d.Out {
			return p.firstNode(d.At).Admin().Call(attempt, http.MethodDelete, path, nil, nil)
		}
		return p.firstNode(d.At).Admin().Call(attempt, http.MethodPut, path,
			state.Member{Group: p.groupNumber(d.Group), Unit: a.unit, Talk: true}, nil)
	})
}

// play raises alarms, and ends the first d.End of them.
func (d Alarm) play(ctx context.Context, p *player, _ Event) error {
	api := p.firstNode(d.At).Admin()
	for i := range d.Alarms {
		var alert state.Alert
		err := api.Call(ctx, http.MethodPost, "/alerts",
			wire.AlertRequest{Group: p.groupNumber(d.Group), Text: fmt.Sprintf("%s 告警 %d", d.At, i+1)}, &alert)
		if err == nil && i < d.End {
			err = api.Call(ctx, http.MethodPost, "/alerts/"+alert.ID.String()+"/clear", nil, nil)
		}
		if err != nil {
			return fmt.Errorf("an alarm at %s: %w", d.At, err)
		}
		p.tally.addAlarm(alert.ID, d.At, d.Group, i < d.End)
	}
	return nil
}

// recordBacklog records how much the sites owe each other when links come back.
func (p *player) recordBacklog() {
	ctx, cancel := context.WithTimeout(p.life, 5*time.Second)
	defer cancel()
	p.owedAtMend = 0
	for _, s := range p.Sites {
		n, _ := p.waiting(ctx, s.Name)
		p.owedAtMend += n
	}
	p.Book.Say("links come back; %d entries are owed", p.owedAtMend)
}
