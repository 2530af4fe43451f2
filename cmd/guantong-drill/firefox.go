package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"net/http"
	"path/filepath"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/testbed/hearing"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/speech"
)

// firefoxDrill is a console and a smartphone, each in its own copy of one Firefox.
type firefoxDrill struct {
	program        string
	server         *peer.Server
	admin          *peer.API
	console, phone *station
}

// runFirefox runs the scenario firefox.
func runFirefox(d *drill, fs *flag.FlagSet) run {
	s := &firefoxDrill{}
	fs.StringVar(&s.program, "browser", "firefox-esr", "the path of Firefox, version 115 or newer")
	return func(ctx context.Context) error { return inTurnWith(ctx, d, s.logIn, s.enrol, s.talk, s.film) }
}

// browser starts Firefox with the site's CA installed, as an administrator would.
func (s *firefoxDrill) browser(d *drill, width, height int) browser {
	ca := filepath.Join(s.server.Data(), "keys", "ca.pem")
	return d.firefox(peer.FirefoxConfig{Program: s.program, Authority: ca, Sparing: true, Width: width, Height: height})
}

func (s *firefoxDrill) logIn(ctx context.Context, d *drill) (err error) {
	if s.server, s.admin, err = d.startServer(ctx, peer.ServerConfig{}); err != nil {
		return err
	}
	account, err := addUser(ctx, s.server, s.admin, "chief", local(101), fusion.Dispatcher)
	if err != nil {
		return err
	}
	start := s.browser(d, 1366, 768)
	if s.console, err = d.logIn(ctx, s.server, "chief", "dispatcher", local(101), account, start); err != nil {
		return err
	}
	agent, err1 := peer.Eval[string](ctx, s.console.page, `navigator.userAgent`)
	told, err2 := peer.Eval[bool](ctx, s.console.page, `!!document.getElementById('too-old')`)
	d.check("the console logs in", "without being told that the browser is too old", agent, !told)
	return errors.Join(err1, err2, s.console.tune(ctx, []fusion.Number{local(1)}, local(1)))
}

func (s *firefoxDrill) enrol(ctx context.Context, d *drill) error {
	var invited wire.PhoneInvitation
	request := wire.PhoneInvitationRequest{Groups: []fusion.Number{local(1)}}
	if err := s.admin.Call(ctx, http.MethodPost, "/phones/invitations", request, &invited); err != nil {
		return err
	}
	says, err := speech.Load("pilot")
	if err != nil {
		return err
	}
	page, err := s.browser(d, 390, 844)(filepath.Join(d.dir, "phone"), says.Loop(consoleGap, 1))
	if err != nil {
		return err
	}
	d.atEnd(page.Close)
	s.phone = &station{name: "phone", says: says, page: page, band: hearing.Wide()}
	err = (&smartphone{name: "phone", page: page}).enrol(ctx, "https://"+s.server.HTTP+"/m#"+invited.Code)
	d.picture("phone", page)
	if err != nil {
		return fmt.Errorf("the phone enrols: %w", err)
	}
	d.say("the phone is enrolled and connected")
	return nil
}

func (s *firefoxDrill) talk(ctx context.Context, d *drill) error {
	defer d.picture("console", s.console.page)
	return errors.Join(hearsSentence(ctx, d, s.phone, s.console), hearsSentence(ctx, d, s.console, s.phone))
}

// film shows the console's own camera on its wall, since older browsers don't report a video's frames.
func (s *firefoxDrill) film(ctx context.Context, d *drill) error {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	page := s.console.page
	err := inTurnWith(ctx, page, click("nav-video"), click("film-camera"), click("film-start"),
		holds(`document.querySelector('[data-testid="onair-camera"]')?.dataset.source`))
	if err != nil {
		return err
	}
	source, err := page.Attribute(ctx, "onair-camera", "data-source")
	if err != nil {
		return err
	}
	err = inTurnWith(ctx, page, attributeIs("source-"+source, "data-online", true), click("source-"+source),
		attributeIs("picture-"+source, "data-state", "live"))
	d.picture("wall", page)
	if err != nil {
		return fmt.Errorf("the console shows its camera: %w", err)
	}
	d.say("the console shows a live picture")
	return nil
}

// hearsSentence holds the talker's key until its microphone has repeated a whole sentence, and checks what the
// listener has played. It measures no times, so a busy machine will do.
func hearsSentence(ctx context.Context, d *drill, listener, talker *station) error {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	since := listener.mark()
	twice := time.Duration(2*talker.period()) * time.Millisecond
	err := errors.Join(talker.page.MouseDown(ctx, "ptt"), pause(ctx, twice), talker.page.MouseUp(ctx, "ptt"),
		pause(ctx, time.Second))
	if err != nil {
		return fmt.Errorf("%s talks: %w", talker.name, err)
	}
	got, err := listener.heard(ctx, since)
	if err != nil {
		return fmt.Errorf("%s listens: %w", listener.name, err)
	}
	v := hearing.Compare(talker.says, got.Sound, listener.band)
	d.check(listener.name+" hears "+talker.name, "the sentence", v.String(), v.Heard())
	return nil
}
