package typhoon

import (
	"context"
	"encoding/binary"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/radio"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/voice"
	"github.com/guantong-net/guantong/fusion/voice/codec"
)

const (
	frequency               = "hf-7050" // carries both speech and data
	patched   fusion.Number = 10001     // the group that is connected to the radio, at both sites
	packetOf                = 60 * time.Millisecond
)

// desk is a site's group with a dispatcher who talks there, and the radio that is connected to the group.
type desk struct {
	s     *storm
	i     int
	nets  *radio.Nets
	sw    *voice.Switch
	x     *talk.Exchange
	ch    *radio.Channel
	seat  talk.Seat
	on    bool         // the transmitter is on; for Key and Unkey
	said  atomic.Int64 // packets
	heard atomic.Int64
	ids   atomic.Uint64
}

func (d *desk) newID() (id fusion.ID) {
	id[0] = byte(d.i + 1)
	binary.BigEndian.PutUint64(id[8:], d.ids.Add(1))
	return id
}

// newDesk creates the group of a site.
func newDesk(s *storm, i int) (*desk, error) {
	d := &desk{s: s, i: i, nets: radio.NewNets("n1"), sw: voice.New(voice.Config{}, voice.Deps{})}
	d.x = talk.New(talk.Deps{
		Switch: d.sw, Recorder: unrecorded{}, Groups: func(fusion.Number) (talk.GroupConfig, bool) { return talk.GroupConfig{Prec: fusion.Routine}, true },
		Exercise: func() string { return "" }, NewID: d.newID, Note: func(talk.FloorEvent) {}, Self: "n1", Site: fusion.Site(i + 1), Log: slog.New(slog.DiscardHandler),
	})
	var err error
	d.ch, err = radio.NewChannel(radio.Config{
		Name: "短波电台", Routes: []radio.Route{{Group: patched, Net: frequency}}, Format: codec.AMBE2, Frame: packetOf, Lead: 200 * time.Millisecond, Wait: 40 * time.Second,
	}, radio.Deps{Talks: d.x, Nets: d.nets, NewID: d.newID, Log: slog.New(slog.DiscardHandler)}, d)
	return d, err
}

// sit runs the radio, and lets the dispatcher join the group.
func (d *desk) sit(ctx context.Context) (err error) {
	d.s.running.Go(func() { _ = d.ch.Run(ctx) })
	d.ch.Up(true)
	d.seat, err = d.x.Join(ctx, fusion.GroupTalk(patched), d, talk.JoinOptions{Name: "值班员", MayTalk: true})
	return err
}

func (d *desk) close() {
	d.x.Close()
	d.sw.Close()
}

// say lets the dispatcher speak for this long.
func (d *desk) say(long time.Duration) {
	d.seat.Request(talk.Request{ID: d.newID(), Ordinary: true})
	p := voice.Packet{Codec: codec.AMBE2, Marker: true, Payload: make([]byte, 27)}
	for range long / packetOf {
		p.Arrived = time.Now()
		d.seat.Push(&p)
		d.said.Add(1)
		p.Seq, p.Time, p.Marker = p.Seq+1, p.Time+480, false
		time.Sleep(packetOf)
	}
	d.seat.Release()
}

// Key implements radio.Air. The other site's radio receives a carrier.
func (d *desk) Key(radio.Transmission) error {
	if !d.on {
		d.on = true
		d.s.modems[d.i].Speak(true)
		d.s.desks[1-d.i].ch.Carrier(radio.Call{})
	}
	return nil
}

// Send implements radio.Air.
func (d *desk) Send(payload []byte) {
	if !d.s.air.Jams() {
		d.s.desks[1-d.i].ch.Speech(payload, 0)
	}
}

// Unkey implements radio.Air.
func (d *desk) Unkey() {
	if d.on {
		d.on = false
		d.s.modems[d.i].Speak(false)
		d.s.desks[1-d.i].ch.Gone()
	}
}

// The dispatcher is also a listener, and hears the radio.

func (d *desk) Unit() fusion.Number          { return fusion.Number(10101 + d.i) }
func (d *desk) Format() codec.Params         { return codec.Params{ID: codec.AMBE2} }
func (d *desk) SingleStream() bool           { return false }
func (d *desk) Outlet() voice.Outlet         { return d }
func (d *desk) Begin(voice.Info) (int, bool) { return 1, true }
func (d *desk) End(voice.Info, int)          {}
func (d *desk) Indicate(talk.Indication)     {}

func (d *desk) Deliver(p *voice.Packet, _ []voice.Target) {
	d.heard.Add(int64(len(p.Payload) / 27))
}

type unrecorded struct{}

func (unrecorded) Begin(talk.BurstInfo) talk.Recording { return unrecorded{} }
func (unrecorded) Packet(*voice.Packet)                {}
func (unrecorded) End(string, time.Time)               {}

// chat lets both dispatchers talk with each other until stop is called. Stop returns the share of the speech
// that the other one heard.
func (s *storm) chat() (stop func() float64) {
	over, ended := make(chan struct{}), sync.WaitGroup{}
	ended.Go(func() {
		for n := 0; ; n++ {
			select {
			case <-over:
				return
			default:
			}
			s.desks[n%2].say(time.Duration(4+n*7%12) * time.Second)
			time.Sleep(time.Second) // then the other one answers
		}
	})
	return func() float64 {
		close(over)
		ended.Wait()
		time.Sleep(time.Minute) // late speech arrives
		said, heard := s.desks[0].said.Load()+s.desks[1].said.Load(), s.desks[0].heard.Load()+s.desks[1].heard.Load()
		return float64(heard) / float64(said)
	}
}
