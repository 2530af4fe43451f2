package main

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/sdk/media"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/testbed/check/speech"
	"github.com/guantong-net/guantong/testbed/peer"
)

// A phone enrols by its link and talks to a console. The console sends the same speech back, and the phone plays it.
func TestSpeechGoesThroughThePhonesPageBothWays(t *testing.T) {
	t.Parallel()
	r := newRealSite(t)
	n := r.found()
	var invited wire.PhoneInvitation
	request := wire.PhoneInvitationRequest{Groups: []fusion.Number{everybody}}
	if err := n.session.Load().Call(t.Context(), http.MethodPost, "/phones/invitations", request, &invited); err != nil {
		t.Fatal(err)
	}
	said, err := speech.Load("pilot")
	if err != nil {
		t.Fatal(err)
	}
	c := peer.ChromiumConfig{Dir: t.TempDir(), Microphone: said.Loop(0, 30), Trust: n.Trust, Width: 390, Height: 844, Touch: true, Deaf: true}
	phone, err := peer.StartChromium(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(phone.Close)
	ctx, cancel := context.WithTimeout(t.Context(), 4*time.Minute)
	defer cancel()
	must := func(errs ...error) {
		t.Helper()
		if err := errors.Join(errs...); err != nil {
			t.Fatalf("%v\n%s", err, phone.Describe(t.Context()))
		}
	}
	must(phone.Open(ctx, "https://"+n.HTTP+"/m#"+invited.Code), phone.Type(ctx, "enrol-name", "Wang"), phone.Click(ctx, "enrol-go"),
		phone.Until(ctx, `document.querySelector('[data-testid="ptt"].ready')`))
	console, err := newParrot(ctx, t, n)
	must(err)

	must(phone.MouseDown(ctx, "ptt"), console.learn(ctx), phone.MouseUp(ctx, "ptt"), console.await(ctx, talk.Idle))

	talking, done := context.WithCancel(ctx)
	over := make(chan error, 1)
	go func() { over <- console.repeat(talking) }()
	_, err = peer.Eval[bool](ctx, phone, played)
	done()
	must(err, <-over)
}

// played resolves when the page shows a talker and has played more than silence.
const played = `(async () => {
	for (;;) {
		const loud = (await __drill.stats()).flat().some(s => s.type === 'inbound-rtp' && s.totalAudioEnergy > 0.001)
		if (loud && document.querySelector('[data-testid="talker"].on')) return true
		await new Promise(next => setTimeout(next, 50))
	}
})()`

// parrot is a console that repeats what it has heard.
type parrot struct {
	session *sdk.Session
	media   *media.Conn
	floor   chan talk.Indication
	packets chan []byte
	learnt  [][]byte
}

func newParrot(ctx context.Context, t *testing.T, n *siteNode) (*parrot, error) {
	p := &parrot{floor: make(chan talk.Indication, 256), packets: make(chan []byte, 256)}
	roots := x509.NewCertPool()
	roots.AddCert(n.Trust)
	c := sdk.New("https://"+n.HTTP, sdk.Options{TLS: &tls.Config{RootCAs: roots}, Dial: peer.DialPatiently})
	_, err := c.Login(ctx, n.User, n.Pass, "")
	if err != nil {
		return nil, err
	}
	up := make(chan bool, 8)
	if p.session, err = c.Open(ctx, -1, sdk.Handler{Media: keepNewest(up), Floor: keepNewest(p.floor)}); err != nil {
		return nil, err
	}
	t.Cleanup(func() { _ = p.session.Close() })
	hear := func(x media.Packet) { keepNewest(p.packets)(bytes.Clone(x.Payload)) }
	if p.media, err = media.Dial(ctx, media.Config{Receive: hear}, p.session.Offer); err != nil {
		return nil, err
	}
	t.Cleanup(func() { _ = p.media.Close() })
	select {
	case <-up:
	case <-ctx.Done():
		return nil, fmt.Errorf("the console's media: %w", ctx.Err())
	}
	_, err = p.session.Join(ctx, fusion.GroupTalk(everybody), false)
	return p, err
}

// learn listens for three seconds of speech, and forgets what the floor said before.
func (p *parrot) learn(ctx context.Context) error {
	for len(p.learnt) < 150 {
		select {
		case x := <-p.packets:
			p.learnt = append(p.learnt, x)
		case <-p.floor:
		case <-ctx.Done():
			return fmt.Errorf("the console heard %d packets: %w", len(p.learnt), ctx.Err())
		}
	}
	return nil
}

func (p *parrot) await(ctx context.Context, want talk.Kind) error {
	for {
		select {
		case i := <-p.floor:
			if i.Kind == want {
				return nil
			}
		case <-ctx.Done():
			return fmt.Errorf("the console waits for the floor to be %v: %w", want, ctx.Err())
		}
	}
}

// repeat takes the floor and sends what it has learnt, again and again until ctx ends.
func (p *parrot) repeat(ctx context.Context) error {
	if _, err := p.session.Press(ctx, sdk.Press{Talks: []fusion.Talk{fusion.GroupTalk(everybody)}}); err != nil {
		return err
	}
	if err := p.await(ctx, talk.Granted); err != nil {
		return err
	}
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	for i := 0; ctx.Err() == nil; i++ {
		if err := p.media.Send(p.learnt[i%len(p.learnt)], 960, i == 0); err != nil {
			return err
		}
		<-tick.C
	}
	return nil
}
