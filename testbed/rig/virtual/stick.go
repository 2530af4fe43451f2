package virtual

import (
	"bytes"
	"context"
	"crypto/ecdh"
	"crypto/ed25519"
	"errors"
	"math"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/transports/courier"
)

// CarryStick writes a stick for one site, and reads it at that or another one.
func (s *Site) CarryStick(to, at *Site) {
	file, _, err := s.WriteStick(to, math.MaxInt64)
	s.net.fail(err)
	_, err = at.ReadStick(file)
	s.net.fail(err)
}

// WriteStick does what "guantong courier export" does on a stick with some octets of room.
func (s *Site) WriteStick(to *Site, room int64) (file []byte, summary string, _ error) {
	stick, party := s.courier()
	peers, err := stick.Receivers(context.Background(), []fusion.Site{to.Number})
	if err != nil {
		return nil, "", err
	}
	var out bytes.Buffer
	w, err := party.Begin(&out)
	if err != nil {
		return nil, "", err
	}
	summary, err = stick.Write(context.Background(), w, peers, room)
	err = errors.Join(err, w.Close())
	return out.Bytes(), summary, err
}

// ReadStick does what "guantong courier import" does.
func (s *Site) ReadStick(file []byte) (relay.Imported, error) {
	_, party := s.courier()
	got, _, err := party.Read(context.Background(), bytes.NewReader(file))
	return got, err
}

// courier uses a relay without links on the site's record, like one more node.
func (s *Site) courier() (courier.Stick, courier.Party) {
	node := &stickNode{Site: s}
	stick := courier.Stick{Record: s, Relay: relay.New(relay.Config{Self: s.Number, Key: s.Key, Box: s.Box(),
		Record: node, Now: func() time.Time { return s.net.Now }})}
	return stick, stick.Party(s.Number, node, func(from fusion.Site) (ed25519.PublicKey, error) {
		p, err := s.State().Peer(from)
		return p.Key, err
	})
}

// stickNode implements relay.Record and courier.Authority.
type stickNode struct {
	*Site
	payload any // of the command that is proposed next
}

func (n *stickNode) LetterKey() (ed25519.PrivateKey, error) { return ed25519.PrivateKey(n.Key), nil }
func (n *stickNode) BoxKey() (*ecdh.PrivateKey, error)      { return n.Box(), nil }
func (n *stickNode) Wait(context.Context, uint64) error     { return errors.ErrUnsupported }

func (n *stickNode) Command(t command.Type, _ fusion.ID, _ string, payload any) (command.Command, error) {
	n.payload = payload
	return command.Command{Type: t}, nil
}

func (n *stickNode) Propose(_ context.Context, c command.Command) (state.Result, error) {
	_, err := n.Try(c.Type, n.payload)
	return state.Result{}, err
}
