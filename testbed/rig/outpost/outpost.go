package outpost

import (
	"context"
	"crypto/ecdh"
	"crypto/ed25519"
	"crypto/sha256"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/guantong-net/guantong/clients/field"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/transports"
)

// Site is one small site that runs in memory, inside a test's process.
type Site struct {
	Number     fusion.Site
	Record     *field.Record
	Relay      *relay.Relay
	signingKey ed25519.PrivateKey
	boxKey     *ecdh.PrivateKey
}

// New returns a site with one person. Its keys are derived from its number.
func New(n fusion.Site, texts *relay.Texts, log *slog.Logger) (*Site, error) {
	seed := sha256.Sum256(fmt.Append(nil, "outpost ", n))
	s := &Site{Number: n, signingKey: ed25519.NewKeyFromSeed(seed[:])}
	var err error
	if s.boxKey, err = ecdh.X25519().NewPrivateKey(seed[:]); err != nil {
		return nil, err
	}
	if s.Record, err = field.OpenRecord(&store{}, time.Now, 0, rand.NewChaCha8(seed)); err != nil {
		return nil, err
	}
	incarnation := 1<<32 | uint64(seed[0]) // a counter in the upper 32 bits, random bits below
	for _, x := range []struct {
		typ     command.Type
		payload any
	}{
		{command.VersionRaise, state.VersionChange{Version: state.ClusterVersion}},
		{command.SiteSet, state.Site{Number: n, Name: fmt.Sprint("站点", n), Realm: "guantong",
			Incarnation: incarnation}},
		{command.UnitSet, state.Unit{Number: s.Person(), Name: fmt.Sprint("值班员", n), Kind: state.PersonUnit}},
		{command.GroupSet, state.Group{Number: s.Group(), Name: fmt.Sprint("指挥", n), Kind: state.TalkGroup}},
	} {
		if err := s.Do(x.typ, x.payload); err != nil {
			return nil, err
		}
	}
	s.Relay = relay.New(relay.Config{Self: n, Key: op.Key(s.signingKey), Box: s.boxKey, Record: s.Record,
		Texts: texts, Log: log})
	return s, nil
}

// Person returns the number of the site's person.
func (s *Site) Person() fusion.Number { return fusion.NewNumber(s.Number, 1) }

// Group returns the site's group, in which Write sends messages.
func (s *Site) Group() fusion.Number { return fusion.NewNumber(s.Number, 100) }

// Do applies a command.
func (s *Site) Do(t command.Type, payload any) error {
	_, err := s.Record.Do(context.Background(), t, fusion.ID{}, "drill", payload)
	return err
}

// Enrol enrols two sites with each other.
func Enrol(a, b *Site) error {
	for _, pair := range [][2]*Site{{a, b}, {b, a}} {
		here, other := pair[0], pair[1]
		p := state.Peer{Site: other.Number, Name: fmt.Sprint("站点", other.Number), CA: []byte{1},
			Key: other.signingKey.Public().(ed25519.PublicKey), Box: other.boxKey.PublicKey().Bytes()}
		if err := here.Do(command.PeerSet, p); err != nil {
			return err
		}
	}
	return nil
}

// Share shares the site's group with another one.
func (s *Site) Share(with *Site) error {
	return s.Do(command.GroupShare, state.GroupSharing{Group: s.Group(), Sites: []fusion.Site{with.Number}})
}

// Run exchanges data with other sites through the bearers until ctx ends.
func (s *Site) Run(ctx context.Context, thin ...transports.ThinBearer) error {
	var running sync.WaitGroup
	defer running.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	return s.Relay.Run(ctx, func(ctx context.Context) {
		for _, b := range thin {
			running.Go(func() { _ = b.Run(ctx, func(l transports.ThinLink) { s.Relay.UpThin(l) }) })
		}
	})
}

// Write sends a message to the site's group.
func (s *Site) Write(level fusion.Precedence, text string) (fusion.ID, error) {
	return s.Record.Do(context.Background(), command.MessagePost, fusion.ID{}, "drill", state.Message{From: s.Person(), To: []fusion.Number{s.Group()}, Text: text, Precedence: level})
}

// Has reports whether the site has a message, and returns the message's text.
func (s *Site) Has(id fusion.ID) (text string, ok bool) {
	_ = s.Record.View(func(v *state.View) error {
		m, err := v.Message(id)
		text, ok = m.Text, err == nil
		return nil
	})
	return text, ok
}
