package province

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/fake/hf"
)

const (
	netTownships = 6
	netQuiet     = 30 * time.Second
)

// thinNet is a county and six townships on one frequency. Only the first and the last township hear each other.
type thinNet struct {
	*thinTree
	air     *hf.Channel
	skyWave bool // Mercury's DATAC3 with 10 % loss, in place of 300 bit/s without
}

func station(s fusion.Site) int { return int(s - thinCounty) }

func (t thinNet) play(ctx context.Context) error {
	s, devices := shapeOf(1, 1, netTownships), make(map[fusion.Site]string)
	channel, modem, folder := hf.ChannelConfig{Stations: 1 + netTownships}, "rate: 300", "net"
	if t.skyWave {
		channel, modem, folder = hf.MercuryChannel(1+netTownships), "rate: 1000000, keying: 3.6s", "datac3"
		channel.Loss = 0.1
	}
	channel.Seed = t.d.Seed
	t.air = hf.NewChannel(channel)
	defer t.air.Close()
	stations := s.all[thinCounty-1:]
	for _, at := range stations {
		port, err := t.air.Listen(station(at))
		if err != nil {
			return err
		}
		var others []string
		for _, to := range stations {
			if to != at {
				others = append(others, fmt.Sprintf("{site: %d, call: BA%dAA}", to, to))
				t.air.Cut(station(at), station(to), min(at, to) != thinCounty)
			}
		}
		devices[at] = fmt.Sprintf("shortwave: [{name: 短波, port: %q, call: BA%dAA, %s, stations: [%s]}]\n",
			port, at, modem, strings.Join(others, ", ")) + debugLog
	}
	t.air.Cut(station(darkTownship), station(s.farTownship()), false)
	if err := t.start(ctx, folder, s, s.farTownship(), devices); err != nil {
		return err
	}
	if t.skyWave {
		return harness.InTurn(ctx, t.cutFibres, t.up)
	}
	return harness.InTurn(ctx, t.cutFibres, t.down, t.up, t.relay)
}

func (t thinNet) cutFibres(ctx context.Context) (err error) {
	for _, s := range t.townships {
		t.uplinks[s].Cut()
	}
	for _, s := range t.townships {
		err = cmp.Or(err, t.awaitLinks(ctx, thinCounty, s, "shortwave"), t.awaitLinks(ctx, s, thinCounty, "shortwave"))
	}
	return err
}

// measure times a scene that begins on a quiet frequency.
func (t thinNet) measure(ctx context.Context, name string, limit float64, scene func() error) error {
	for last, end := -1, time.Now().Add(4*patience); last != t.air.Traffic().Packets; {
		if last = t.air.Traffic().Packets; time.Now().After(end) || harness.Pause(ctx, netQuiet) != nil {
			return fmt.Errorf("%s: the frequency doesn't fall quiet", name)
		}
	}
	began, before := time.Now(), t.air.Traffic()
	if err := scene(); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	t.d.AtMost(name+"_s", time.Since(began).Seconds(), limit)
	t.d.Figure(name+"_packets", float64(t.air.Traffic().Packets-before.Packets))
	return nil
}

// flash writes to all sites, and waits until some show it.
func (t thinNet) flash(ctx context.Context, from fusion.Site, text string, to ...fusion.Site) error {
	var sent state.Message
	request := wire.MessageRequest{To: []fusion.Number{everybody}, Text: text, Precedence: fusion.Flash}
	err := t.nodes[from].Admin().Call(ctx, http.MethodPost, "/messages", request, &sent)
	for i := 0; err == nil && i < len(to); i++ {
		err = awaitAt(ctx, t.thinTree, to[i], "/messages", func(m state.Message) bool { return m.ID == sent.ID })
	}
	return err
}

func (t thinNet) down(ctx context.Context) error {
	return t.measure(ctx, "net_down", 30, func() error {
		return t.flash(ctx, thinCounty, "台风今夜登陆，沿海各乡镇立即转移群众，完成后报告。", t.townships...)
	})
}

func (t thinNet) up(ctx context.Context) error {
	name := "net_up"
	if t.skyWave {
		name = "datac3_up"
	}
	return t.measure(ctx, name, 90, func() error {
		var all errgroup.Group
		for _, s := range t.townships {
			all.Go(func() error {
				return t.flash(ctx, s, fmt.Sprintf("本镇%d个村已全部转移，安置点缺少棉被、饮水和食品。", s), thinCounty)
			})
		}
		return all.Wait()
	})
}

// relay lets the first township lose the county.
func (t thinNet) relay(ctx context.Context) error {
	return t.measure(ctx, "relay", 120, func() error {
		t.air.Cut(station(darkTownship), station(thinCounty), true)
		return t.flash(ctx, darkTownship, "海塘出现管涌，请求支援。", thinCounty)
	})
}
