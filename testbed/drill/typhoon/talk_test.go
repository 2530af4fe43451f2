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
	frequency                   = "hf-7050" // carries both speech and data
	radioGroup    fusion.Number = 10001     // the group that is connected to the radio, at both sites
	packetTime                  = 60 * time.Millisecond
	packetSize                  = 27 // octets of AMBE+2
	packetSamples               = 480
)

// desk is a site's group with a dispatcher who talks there, and the radio that is connected to the group.
type desk struct {
	storm        *storm
	index        int // in storm.sites
	nets         *radio.Nets
	voiceSwitch  *voice.Switch
	exchange     *talk.Exchange
	channel      *radio.Channel
	seat         talk.Seat
	transmitting bool
	sent         atomic.Int64 // packets
	heard        atomic.Int64
	ids          atomic.Uint64
}

func (d *desk) newID() (id fusion.ID) {
	id[0] = byte(d.index + 1)
	binary.BigEndian.PutUint64(id[8:], d.ids.Add(1))
	return id
}

// newDesk creates the group of a site.
func newDesk(s *storm, i int) (*desk, error) {
	d := &desk{storm: s, index: i, nets: radio.NewNets("n1"), voiceSwitch: voice.New(voice.Config{}, voice.Deps{})}
	d.exchange = talk.New(talk.Deps{
		Switch: d.voiceSwitch, Recorder: noopRecorder{},
		Groups:   func(fusion.Number) (talk.GroupConfig, bool) { return talk.GroupConfig{Prec: fusion.Routine}, true },
		Exercise: func() string { return "" }, NewID: d.newID, Note: func(talk.FloorEvent) {}, Self: "n1", Site: fusion.Site(i + 1), Log: slog.New(slog.DiscardHandler),
	})
	var err error
	d.channel, err = radio.NewChannel(radio.Config{
		Name: "短波电台", Routes: []radio.Route{{Group: radioGroup, Net: frequency}}, Format: codec.AMBE2,
		Frame: packetTime, Lead: 200 * time.Millisecond, Wait: 40 * time.Second,
	}, radio.Deps{Talks: d.exchange, Nets: d.nets, NewID: d.newID, Log: slog.New(slog.DiscardHandler)}, d)
	return d, err
}

// start runs the radio, and lets the dispatcher join the group.
func (d *desk) start(ctx context.Context) (err error) {
	d.storm.running.Go(func() { _ = d.channel.Run(ctx) })
	d.channel.Up(true)
	d.seat, err = d.exchange.Join(ctx, fusion.GroupTalk(radioGroup), d, talk.JoinOptions{Name: "值班员", MayTalk: true})
	return err
}

func (d *desk) close() {
	d.exchange.Close()
	d.voiceSwitch.Close()
}

// say lets the dispatcher speak for this long.
func (d *desk) say(duration time.Duration) {
	d.seat.Request(talk.Request{ID: d.newID(), Ordinary: true})
	p := voice.Packet{Codec: codec.AMBE2, Marker: true, Payload: make([]byte, packetSize)}
	for range duration / packetTime {
		p.Arrived = time.Now()
		d.seat.Push(&p)
		d.sent.Add(1)
		p.Seq, p.Time, p.Marker = p.Seq+1, p.Time+packetSamples, false
		time.Sleep(packetTime)
	}
	d.seat.Release()
}

// Key implements radio.Air. The other site's radio receives a carrier.
func (d *desk) Key(radio.Transmission) error {
	if !d.transmitting {
		d.transmitting = true
		d.storm.modems[d.index].Speak(true)
		d.storm.desks[1-d.index].channel.Carrier(radio.Call{})
	}
	return nil
}

// Send implements radio.Air.
func (d *desk) Send(payload []byte) {
	if !d.storm.air.Jams() {
		d.storm.desks[1-d.index].channel.Speech(payload, 0)
	}
}

// Unkey implements radio.Air.
func (d *desk) Unkey() {
	if d.transmitting {
		d.transmitting = false
		d.storm.modems[d.index].Speak(false)
		d.storm.desks[1-d.index].channel.Gone()
	}
}

// The dispatcher is also a listener, and hears the radio.

func (d *desk) Unit() fusion.Number          { return fusion.Number(10101 + d.index) }
func (d *desk) Format() codec.Params         { return codec.Params{ID: codec.AMBE2} }
func (d *desk) SingleStream() bool           { return false }
func (d *desk) Outlet() voice.Outlet         { return d }
func (d *desk) Begin(voice.Info) (int, bool) { return 1, true }
func (d *desk) End(voice.Info, int)          {}
func (d *desk) Indicate(talk.Indication)     {}

func (d *desk) Deliver(p *voice.Packet, _ []voice.Target) {
	d.heard.Add(int64(len(p.Payload) / packetSize))
}

type noopRecorder struct{}

func (noopRecorder) Begin(talk.BurstInfo) talk.Recording { return noopRecorder{} }
func (noopRecorder) Packet(*voice.Packet)                {}
func (noopRecorder) End(string, time.Time)               {}

// chat lets both dispatchers talk with each other until stop is called. Stop returns the share of the speech
// that the other one heard.
func (s *storm) chat() (stop func() float64) {
	done, ended := make(chan struct{}), sync.WaitGroup{}
	ended.Go(func() {
		for n := 0; ; n++ {
			select {
			case <-done:
				return
			default:
			}
			s.desks[n%2].say(time.Duration(4+n*7%12) * time.Second)
			time.Sleep(time.Second) // then the other one answers
		}
	})
	return func() float64 {
		close(done)
		ended.Wait()
		time.Sleep(time.Minute) // late speech arrives
		sent, heard := s.desks[0].sent.Load()+s.desks[1].sent.Load(), s.desks[0].heard.Load()+s.desks[1].heard.Load()
		return float64(heard) / float64(sent)
	}
}
