package srt

import (
	"context"
	"crypto/subtle"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"

	gosrt "github.com/datarhei/gosrt"
	"github.com/datarhei/gosrt/packet"

	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/video/sound"
	"github.com/guantong-net/guantong/transports"
)

const (
	maxStreamID      = 512 // octets
	handshakeVersion = 5
	// The library ends a stalled stream as it does a closed one, so the switch must have found the flaw by then.
	stallTimeout = video.PictureTimeout + 4*time.Second
	unknownBars  = -1 // see transports.GatewayState.Bars
)

// Expected is one stream that may call us.
type Expected struct {
	Stream string // its stream ID, given alone or as r=… in the access-control syntax
	// 10 to 80 characters; empty: not encrypted, and accepted only from the addresses in From.
	Passphrase string
	From       []netip.Prefix // where it may come from; empty: anywhere
	Info       video.Info
}

// Check returns an error if the configuration can't work.
func (e Expected) Check() error {
	switch {
	case e.Stream == "" || len(e.Stream) > maxStreamID:
		return errors.New("stream: it needs a stream ID")
	case e.Passphrase == "" && len(e.From) == 0:
		return errors.New("it needs a passphrase, or a list of addresses that it comes from")
	}
	return checkPassphrase(e.Passphrase)
}

// DoorConfig says where a Door listens.
type DoorConfig struct {
	Listen  string        // host:port for UDP
	Latency time.Duration // as in Config
	Streams []Expected
	Ears    *sound.Helper // decodes AAC; nil: microphones with AAC can't be heard
	Log     *slog.Logger
}

// Door is the SRT listener for senders that call us. It is a transports.Gateway, and so is each of its Streams.
type Door struct {
	cfg     DoorConfig
	streams []*Stream

	mu     sync.Mutex
	ln     gosrt.Listener
	since  time.Time
	err    error
	denied map[string]uint64
}

// NewDoor adds the streams to the switch. They are online while they arrive.
func NewDoor(c DoorConfig, sw *video.Switch) (*Door, error) {
	d := &Door{cfg: c, denied: make(map[string]uint64)}
	for _, e := range c.Streams {
		if err := errors.Join(e.Check(), checkLatency(c.Latency)); err != nil {
			return nil, err
		}
		e.Info.Online = false
		s := &Stream{expected: e, port: c.Listen, videoSwitch: sw, log: c.Log, bad: make(map[string]uint64)}
		var err error
		if s.source, err = sw.Add(e.Info, s); err != nil {
			return nil, err
		}
		s.demuxer = newDemuxer(s.source, c.Ears, s.count)
		d.streams = append(d.streams, s)
	}
	return d, nil
}

// Streams returns the gateway of each stream.
func (d *Door) Streams() []*Stream { return d.streams }

// Run implements transports.Gateway.
func (d *Door) Run(ctx context.Context) error {
	o := options(d.cfg.Latency)
	o.PeerIdleTimeout = stallTimeout
	ln, err := gosrt.Listen("srt", d.cfg.Listen, o)
	d.setState(ln, err)
	if err != nil {
		return err
	}
	stop := context.AfterFunc(ctx, ln.Close)
	defer stop()
	var receivers sync.WaitGroup
	defer receivers.Wait()
	defer ln.Close()
	for {
		req, err := ln.Accept2()
		if ctx.Err() != nil {
			return nil
		}
		if err != nil {
			d.setState(nil, err)
			return err
		}
		if s, conn := d.admit(req); conn != nil {
			receivers.Go(func() { s.receive(ctx, conn) })
		}
	}
}

func (d *Door) setState(ln gosrt.Listener, err error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.ln, d.err, d.since = ln, err, time.Now()
}

// Addr returns the address that it listens at, or nil.
func (d *Door) Addr() net.Addr {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.ln == nil {
		return nil
	}
	return d.ln.Addr()
}

// admit accepts an expected stream with the right passphrase or address. It refuses handshakes of version 4,
// which have no stream ID.
func (d *Door) admit(req gosrt.ConnRequest) (*Stream, gosrt.Conn) {
	deny := func(s *Stream, why string, code packet.RejectionReason) (*Stream, gosrt.Conn) {
		req.Reject(code)
		d.mu.Lock()
		d.denied[why]++
		d.mu.Unlock()
		if s != nil {
			s.noteRefusal(why, req.RemoteAddr())
		}
		return nil, nil
	}
	i := slices.IndexFunc(d.streams, func(s *Stream) bool {
		return subtle.ConstantTimeCompare([]byte(s.expected.Stream), []byte(resource(req.StreamId()))) == 1
	})
	if i < 0 || req.Version() != handshakeVersion {
		return deny(nil, "unknown_stream", packet.REJX_NOTFOUND)
	}
	s := d.streams[i]
	switch e := s.expected; {
	case len(e.From) > 0 && !comesFrom(e.From, req.RemoteAddr()):
		return deny(s, "wrong_address", packet.REJX_FORBIDDEN)
	case req.IsEncrypted() != (e.Passphrase != ""):
		return deny(s, "encryption_differs", packet.REJ_UNSECURE)
	case e.Passphrase != "" && req.SetPassphrase(e.Passphrase) != nil:
		return deny(s, "wrong_passphrase", packet.REJ_BADSECRET)
	}
	conn, err := req.Accept()
	if err != nil {
		return deny(s, "broken_handshake", packet.REJ_SYSTEM)
	}
	return s, conn
}

// resource returns the name in a stream ID: the whole ID, or r=… of "#!::r=…,m=publish".
func resource(id string) string {
	keys, structured := strings.CutPrefix(id, "#!::")
	if !structured {
		return id
	}
	for kv := range strings.SplitSeq(keys, ",") {
		if r, ok := strings.CutPrefix(kv, "r="); ok {
			return r
		}
	}
	return ""
}

func comesFrom(list []netip.Prefix, a net.Addr) bool {
	at, err := netip.ParseAddrPort(a.String())
	return err == nil && slices.ContainsFunc(list, func(p netip.Prefix) bool { return p.Contains(at.Addr().Unmap()) })
}

// Name implements transports.Gateway.
func (d *Door) Name() string { return "srt" }

// State implements transports.Gateway.
func (d *Door) State() transports.GatewayState {
	d.mu.Lock()
	defer d.mu.Unlock()
	st := transports.GatewayState{Name: d.Name(), Kind: "srt_door", Port: d.cfg.Listen, Up: d.ln != nil, Since: d.since,
		Bars: unknownBars, Bad: make(map[string]uint64, len(d.denied))}
	maps.Copy(st.Bad, d.denied)
	if d.err != nil {
		st.Fault, st.Why = transports.FaultUnplugged, d.err.Error()
	}
	st.Facts = []transports.Fact{{Name: "cameras", Value: fmt.Sprint(len(d.streams))}}
	return st
}
