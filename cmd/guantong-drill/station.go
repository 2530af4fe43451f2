package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/testbed/hearing"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/speech"
)

// station is a person at a real device: a console in a browser, or a baresip telephone.
type station struct {
	name    string
	unit    fusion.Number
	says    speech.Sound
	page    *peer.Page    // only for a console
	phone   *peer.Baresip // only for a telephone
	band    hearing.Band
	account peer.Account
	lead    float64 // ms from the key to the first sound of a console's sentence
	dir     string  // for a telephone's files
}

// These sounds are played into the devices. A console's microphone repeats a sentence with silence between. A
// telephone's hears silence, and the sentence when its key is pressed.
const (
	consoleGap = 2.0 // in s
	phoneGap   = 20.0
	phoneFile  = 900.0 // in s; the silence must last longer than the drill, since baresip stops at its end

	phoneSays, phoneRests = "says.wav", "rests.wav"
)

// period returns the length of the console's microphone loop in ms.
func (s *station) period() float64 { return (s.says.Seconds() + consoleGap) * 1000 }

// newConsole logs a person in at a console in Chromium, and waits until it can talk.
func (d *drill) newConsole(ctx context.Context, s *peer.Server, name, sentence string, unit fusion.Number, a peer.Account) (*station, error) {
	return d.logIn(ctx, s, name, sentence, unit, a, d.chromium(peer.ChromiumConfig{Trust: s.Trust, Camera: "fps=10"}))
}

// browser starts a browser with its files in dir, and returns its page.
type browser func(dir string, microphone speech.Sound) (*peer.Page, error)

func (d *drill) chromium(c peer.ChromiumConfig) browser {
	return func(dir string, microphone speech.Sound) (*peer.Page, error) {
		c.Dir, c.Microphone = dir, microphone
		b, err := peer.StartChromium(d.life, c)
		if err != nil {
			return nil, err
		}
		return b.Page, nil
	}
}

func (d *drill) firefox(c peer.FirefoxConfig) browser {
	return func(dir string, microphone speech.Sound) (*peer.Page, error) {
		c.Dir, c.Microphone = dir, microphone
		b, err := peer.StartFirefox(d.life, c)
		if err != nil {
			return nil, err
		}
		return b.Page, nil
	}
}

// logIn starts a browser whose microphone repeats a sentence, and logs a person in.
func (d *drill) logIn(ctx context.Context, s *peer.Server, name, sentence string, unit fusion.Number, a peer.Account, start browser) (*station, error) {
	says, err := speech.Load(sentence)
	if err != nil {
		return nil, err
	}
	page, err := start(filepath.Join(d.dir, name), says.Loop(consoleGap, 1))
	if err != nil {
		return nil, err
	}
	d.atEnd(page.Close)
	st := &station{name: name, unit: unit, says: says, page: page, band: hearing.Wide(), account: a, lead: leadTime}
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute) // a page starts slowly on a busy machine
	defer cancel()
	if err = enter(ctx, page, "https://"+s.HTTP+"/", a); err != nil {
		d.picture(name, page)
		return st, fmt.Errorf("%s logs in: %w", name, err)
	}
	d.say("%s is at a console; its clock is known to ±%.2f ms", name, page.Clock().Doubt)
	return st, nil
}

// enter opens the console at a URL, logs in, and waits until it is ready to talk.
func enter(ctx context.Context, page *peer.Page, url string, a peer.Account) error {
	return inTurnWith(ctx, page,
		open(url), typeInto("login-user", a.User), typeInto("login-password", a.Password), click("login-submit"),
		holds(loggedIn), attributeIs("media-state", "data-connected", true), appears("ptt"))
}

// loggedIn is true once the page has left the login. It presses the button again if the server was too busy.
const loggedIn = `(() => {
	const button = document.querySelector('[data-testid="login-submit"]')
	if (button && !button.disabled) button.click()
	return !button
})()`

// picture saves a screenshot in the run's folder, for debugging.
func (d *drill) picture(name string, page *peer.Page) {
	ctx, cancel := context.WithTimeout(d.life, 5*time.Second)
	defer cancel()
	if png, err := page.Screenshot(ctx); err == nil {
		_ = os.WriteFile(filepath.Join(d.dir, name+".png"), png, 0o600) // only a help for debugging
	}
}

// newPhone starts a telephone and waits until it has registered.
func (d *drill) newPhone(ctx context.Context, s *peer.Server, name, sentence string, unit fusion.Number, a peer.Account) (*station, error) {
	says, err := speech.Load(sentence)
	if err != nil {
		return nil, err
	}
	dir := filepath.Join(d.dir, name)
	rests := filepath.Join(dir, phoneRests)
	err = errors.Join(os.MkdirAll(dir, 0o700), speech.SaveWAV(rests, speech.Sound{Rate: 8000, Samples: make([]float64, phoneFile*8000)}),
		speech.SaveWAV(filepath.Join(dir, phoneSays), says.Resample(8000).Loop(phoneGap, 1)))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	phone, err := d.startBaresip(ctx, dir, peer.Phone{User: a.User, Password: a.Password, Server: s.SIP, Source: rests})
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	d.say("%s is at a telephone", name)
	return &station{name: name, unit: unit, says: says, phone: phone, band: hearing.Telephone(), account: a, dir: dir}, nil
}

// startBaresip starts a telephone with its files in dir, and waits until it has registered.
func (d *drill) startBaresip(ctx context.Context, dir string, p peer.Phone) (*peer.Baresip, error) {
	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	phone, err := peer.StartBaresip(ctx, d.life, dir, p)
	if err == nil {
		d.atEnd(phone.Kill)
	}
	return phone, err
}

// tune has a console listen to exactly these groups and select them for talking.
func (s *station) tune(ctx context.Context, all []fusion.Number, listen ...fusion.Number) error {
	ctx, cancel := context.WithTimeout(ctx, 40*time.Second)
	defer cancel()
	for _, g := range all {
		want, card := slices.Contains(listen, g), "group-"+g.String()
		there, err := s.page.Has(ctx, card)
		if err == nil && !there && want {
			err = fmt.Errorf("%s: the console shows no group %s", s.name, g)
		}
		if err == nil && there {
			err = inTurnWith(ctx, s.page, toggle(card, "listen", "data-listening", want), toggle(card, "select", "data-selected", want))
		}
		if err == nil && want {
			err = attributeIs(card, "data-joined", true)(ctx, s.page)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// toggle clicks a button on a group's card unless the card's attribute is as wanted, and waits until it is.
func toggle(card, button, attribute string, want bool) pageStep {
	return func(ctx context.Context, p *peer.Page) error {
		now, err := p.Attribute(ctx, card, attribute)
		if err != nil || (now == "true") == want {
			return err
		}
		return inTurnWith(ctx, p, click(card+"-"+button), attributeIs(card, attribute, want))
	}
}

// dial ends the telephone's call and calls a number.
func (s *station) dial(ctx context.Context, n fusion.Number) error {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	for range 2 { // an alert may ring at a duty telephone meanwhile: that call is ended too
		if err := errors.Join(s.phone.Command("hangup"), pause(ctx, 250*time.Millisecond)); err != nil {
			return err
		}
	}
	if err := s.phone.Dial(ctx, n.String()); err != nil {
		return fmt.Errorf("%s calls %s: %w", s.name, n, err)
	}
	return pause(ctx, 3*time.Second) // the telephone may hear a prompt first
}

// mark is a moment in the sound that a station hears.
type mark struct {
	at   float64 // ms of the monotonic clock
	file string
	size int64
}

func (s *station) mark() mark {
	m := mark{at: peer.Monotonic()}
	if s.phone != nil {
		if files := s.phone.Heard(); len(files) > 0 {
			m.file = files[len(files)-1]
			if info, err := os.Stat(m.file); err == nil {
				m.size = info.Size()
			}
		}
	}
	return m
}

// heard returns what a station's device has played since the mark.
func (s *station) heard(ctx context.Context, since mark) (peer.Capture, error) {
	if s.phone != nil {
		if now := s.mark(); now.file != since.file {
			since = mark{at: since.at, file: now.file} // a new call has begun, and all of it counts
		}
		return since.read()
	}
	var best peer.Capture
	all, err := s.slots(ctx, since)
	for _, c := range all {
		if c.Loud > best.Loud {
			best = c
		}
	}
	return best, err
}

// slots returns what each receive slot of a console has played since the mark.
func (s *station) slots(ctx context.Context, since mark) (all []peer.Capture, err error) {
	for slot := range 8 {
		c, err := s.page.Slot(ctx, slot, since.at, since.at+600000)
		if err != nil {
			return nil, err
		}
		all = append(all, c)
	}
	return all, nil
}

// read returns the new part of a telephone's recording. It has no gaps for lost packets, since sndfile writes
// none.
func (m mark) read() (peer.Capture, error) {
	if m.file == "" {
		return peer.Capture{}, errors.New("the telephone has recorded nothing yet: it is in no call")
	}
	raw, err := os.ReadFile(m.file)
	if err != nil {
		return peer.Capture{}, fmt.Errorf("recording: %w", err)
	}
	const head = 44 // WAV header as libsndfile writes it
	from := max(m.size, head)
	out := peer.Capture{Sound: speech.Sound{Rate: 8000}}
	for i := from &^ 1; i+1 < int64(len(raw)); i += 2 {
		v := float64(int16(uint16(raw[i])|uint16(raw[i+1])<<8)) / 32768
		out.Sound.Samples = append(out.Sound.Samples, v)
		if v > 0.003 || v < -0.003 {
			out.Loud += 0.125
		}
	}
	return out, nil
}
