package onesite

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
	"github.com/guantong-net/guantong/testbed/check/hearing"
	"github.com/guantong-net/guantong/testbed/check/speech"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/peer"
)

// firefoxDrill is a console and a smartphone, each in its own copy of one Firefox.
type firefoxDrill struct {
	program        string
	server         *peer.Server
	admin          *peer.API
	console, phone *harness.Station
}

// RunFirefox runs the scenario firefox.
func RunFirefox(d *harness.Drill, fs *flag.FlagSet) harness.Run {
	s := &firefoxDrill{}
	fs.StringVar(&s.program, "browser", "firefox-esr", "the path of Firefox, version 115 or newer")
	return func(ctx context.Context) error { return harness.InTurnWith(ctx, d, s.logIn, s.enrol, s.talk, s.film) }
}

// browser returns a function that starts Firefox with the site's CA installed, as an administrator would.
func (s *firefoxDrill) browser(d *harness.Drill, width, height int) harness.Browser {
	ca := filepath.Join(s.server.Data(), "keys", "ca.pem")
	return d.Firefox(peer.FirefoxConfig{Program: s.program, Authority: ca, Sparing: true, Width: width, Height: height})
}

func (s *firefoxDrill) logIn(ctx context.Context, d *harness.Drill) (err error) {
	if s.server, s.admin, err = d.StartServer(ctx, peer.ServerConfig{}); err != nil {
		return err
	}
	account, err := harness.AddUser(ctx, s.server, s.admin, "chief", harness.Local(101), fusion.Dispatcher)
	if err != nil {
		return err
	}
	start := s.browser(d, 1366, 768)
	if s.console, err = d.LogIn(ctx, s.server, "chief", "dispatcher", harness.Local(101), account, start); err != nil {
		return err
	}
	agent, err1 := peer.Eval[string](ctx, s.console.Page, `navigator.userAgent`)
	tooOld, err2 := peer.Eval[bool](ctx, s.console.Page, `!!document.getElementById('too-old')`)
	d.Check("the console logs in", "without being told that the browser is too old", agent, !tooOld)
	return errors.Join(err1, err2, s.console.Tune(ctx, []fusion.Number{harness.Local(1)}, harness.Local(1)))
}

func (s *firefoxDrill) enrol(ctx context.Context, d *harness.Drill) error {
	var invited wire.PhoneInvitation
	request := wire.PhoneInvitationRequest{Groups: []fusion.Number{harness.Local(1)}}
	if err := s.admin.Call(ctx, http.MethodPost, "/phones/invitations", request, &invited); err != nil {
		return err
	}
	says, err := speech.Load("pilot") // a recorded sentence
	if err != nil {
		return err
	}
	start := s.browser(d, 390, 844)
	microphone := says.Loop(harness.ConsoleGap, 1)
	page, err := start(filepath.Join(d.Dir, "phone"), microphone)
	if err != nil {
		return err
	}
	d.AtEnd(page.Close)
	s.phone = &harness.Station{Name: "phone", Says: says, Page: page, Band: hearing.Wide()}
	err = (&smartphone{name: "phone", page: page}).enrol(ctx, "https://"+s.server.HTTP+"/m#"+invited.Code)
	d.Screenshot("phone", page)
	if err != nil {
		return fmt.Errorf("the phone enrols: %w", err)
	}
	d.Say("the phone is enrolled and connected")
	return nil
}

func (s *firefoxDrill) talk(ctx context.Context, d *harness.Drill) error {
	defer d.Screenshot("console", s.console.Page)
	return errors.Join(hearsSentence(ctx, d, s.phone, s.console), hearsSentence(ctx, d, s.console, s.phone))
}

// film checks that the console's wall shows its own camera as live. That needs a check in Firefox, since
// older browsers don't report a video's frames.
func (s *firefoxDrill) film(ctx context.Context, d *harness.Drill) error {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	page := s.console.Page
	err := harness.InTurnWith(ctx, page, harness.Click("nav-video"), harness.Click("film-camera"),
		harness.Click("film-start"),
		harness.Holds(`document.querySelector('[data-testid="onair-camera"]')?.dataset.source`))
	if err != nil {
		return err
	}
	source, err := page.Attribute(ctx, "onair-camera", "data-source")
	if err != nil {
		return err
	}
	err = harness.InTurnWith(ctx, page, harness.AttributeIs("source-"+source, "data-online", true),
		harness.Click("source-"+source),
		harness.AttributeIs("picture-"+source, "data-state", "live"))
	d.Screenshot("wall", page)
	if err != nil {
		return fmt.Errorf("the console shows its camera: %w", err)
	}
	d.Say("the console shows a live picture")
	return nil
}

// hearsSentence holds the talker's key until its microphone has repeated a whole sentence, and checks what the
// listener has played. It measures no times, so a busy machine will do.
func hearsSentence(ctx context.Context, d *harness.Drill, listener, talker *harness.Station) error {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	since := listener.Mark()
	twice := time.Duration(2*talker.Period()) * time.Millisecond
	err := errors.Join(talker.Page.MouseDown(ctx, "ptt"), harness.Pause(ctx, twice), talker.Page.MouseUp(ctx, "ptt"),
		harness.Pause(ctx, time.Second))
	if err != nil {
		return fmt.Errorf("%s talks: %w", talker.Name, err)
	}
	got, err := listener.Heard(ctx, since)
	if err != nil {
		return fmt.Errorf("%s listens: %w", listener.Name, err)
	}
	v := hearing.Compare(talker.Says, got.Sound, listener.Band)
	d.Check(listener.Name+" hears "+talker.Name, "the sentence", v.String(), v.Heard())
	return nil
}
