package harness

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/testbed/check/hearing"
	"github.com/guantong-net/guantong/testbed/check/speech"
	"github.com/guantong-net/guantong/testbed/peer"
)

// Station is a person at a real device: a console in a browser, or a baresip telephone.
type Station struct {
	Name    string
	Unit    fusion.Number
	Says    speech.Sound
	Page    *peer.Page    // only for a console
	Phone   *peer.Baresip // only for a telephone
	Band    hearing.Band
	Account peer.Account
	Lead    float64 // ms from the key to the first sound of a console's sentence
	dir     string  // for a telephone's files
}

// These sounds are played into the devices. A console's microphone repeats a sentence with silence between. A
// telephone's hears silence, and the sentence when its key is pressed.
const (
	ConsoleGap       = 2.0 // in s
	phoneGap         = 20.0
	phoneFileSeconds = 900.0 // the silence must last longer than the drill, since baresip stops at its end

	speechFile, silenceFile = "says.wav", "rests.wav"
)

// Period returns the length of the console's microphone loop in ms.
func (s *Station) Period() float64 { return (s.Says.Seconds() + ConsoleGap) * 1000 }

// NewConsole logs a person in at a console in Chromium, and waits until it can talk.
func (d *Drill) NewConsole(ctx context.Context, s *peer.Server, name, sentence string, unit fusion.Number,
	a peer.Account) (*Station, error) {
	return d.LogIn(ctx, s, name, sentence, unit, a, d.Chromium(peer.ChromiumConfig{Trust: s.Trust, Camera: "fps=10"}))
}

// Browser starts a browser with its files in dir, and returns its page.
type Browser func(dir string, microphone speech.Sound) (*peer.Page, error)

func (d *Drill) Chromium(c peer.ChromiumConfig) Browser {
	return func(dir string, microphone speech.Sound) (*peer.Page, error) {
		c.Dir, c.Microphone = dir, microphone
		b, err := peer.StartChromium(d.Life, c)
		if err != nil {
			return nil, err
		}
		return b.Page, nil
	}
}

func (d *Drill) Firefox(c peer.FirefoxConfig) Browser {
	return func(dir string, microphone speech.Sound) (*peer.Page, error) {
		c.Dir, c.Microphone = dir, microphone
		b, err := peer.StartFirefox(d.Life, c)
		if err != nil {
			return nil, err
		}
		return b.Page, nil
	}
}

// LogIn starts a browser whose microphone repeats a sentence, and logs a person in.
func (d *Drill) LogIn(ctx context.Context, s *peer.Server, name, sentence string, unit fusion.Number, a peer.Account,
	start Browser) (*Station, error) {
	says, err := speech.Load(sentence)
	if err != nil {
		return nil, err
	}
	page, err := start(filepath.Join(d.Dir, name), says.Loop(ConsoleGap, 1))
	if err != nil {
		return nil, err
	}
	d.AtEnd(page.Close)
	st := &Station{Name: name, Unit: unit, Says: says, Page: page, Band: hearing.Wide(), Account: a, Lead: LeadTime}
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute) // a page starts slowly on a busy machine
	defer cancel()
	if err = EnterConsole(ctx, page, "https://"+s.HTTP+"/", a); err != nil {
		d.Screenshot(name, page)
		return st, fmt.Errorf("%s logs in: %w", name, err)
	}
	d.Say("%s is at a console; its clock is known to ±%.2f ms", name, page.Clock().Doubt)
	return st, nil
}

// EnterConsole opens the console at a URL, logs in, and waits until it is ready to talk.
func EnterConsole(ctx context.Context, page *peer.Page, url string, a peer.Account) error {
	return InTurnWith(ctx, page,
		Open(url), TypeInto("login-user", a.User), TypeInto("login-password", a.Password), Click("login-submit"),
		Holds(loggedIn), AttributeIs("media-state", "data-connected", true), Appears("ptt"))
}

// loggedIn is true once the page has left the login. It presses the button again if the server was too busy.
const loggedIn = `(() => {
	const button = document.querySelector('[data-testid="login-submit"]')
	if (button && !button.disabled) button.click()
	return !button
})()`

// Screenshot saves a screenshot in the run's folder, for debugging.
func (d *Drill) Screenshot(name string, page *peer.Page) {
	ctx, cancel := context.WithTimeout(d.Life, 5*time.Second)
	defer cancel()
	if png, err := page.Screenshot(ctx); err == nil {
		_ = os.WriteFile(filepath.Join(d.Dir, name+".png"), png, 0o600) // only a help for debugging
	}
}

// NewPhone starts a telephone and waits until it has registered.
func (d *Drill) NewPhone(ctx context.Context, s *peer.Server, name, sentence string, unit fusion.Number,
	a peer.Account, options ...func(*peer.Phone)) (*Station, error) {
	says, err := speech.Load(sentence)
	if err != nil {
		return nil, err
	}
	dir := filepath.Join(d.Dir, name)
	silence := filepath.Join(dir, silenceFile)
	err = errors.Join(os.MkdirAll(dir, 0o700), speech.SaveWAV(silence, speech.Sound{Rate: 8000, Samples: make([]float64, phoneFileSeconds*8000)}),
		speech.SaveWAV(filepath.Join(dir, speechFile), says.Resample(8000).Loop(phoneGap, 1)))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	settings := peer.Phone{User: a.User, Password: a.Password, Server: s.SIP, Source: silence}
	for _, set := range options {
		set(&settings)
	}
	phone, err := d.startBaresip(ctx, dir, settings)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	d.Say("%s is at a telephone", name)
	return &Station{Name: name, Unit: unit, Says: says, Phone: phone, Band: hearing.Telephone(), Account: a, dir: dir},
		nil
}

// startBaresip starts a telephone with its files in dir, and waits until it has registered.
func (d *Drill) startBaresip(ctx context.Context, dir string, p peer.Phone) (*peer.Baresip, error) {
	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	phone, err := peer.StartBaresip(ctx, d.Life, dir, p)
	if err == nil {
		d.AtEnd(phone.Kill)
	}
	return phone, err
}

// Tune has a console listen to exactly these groups and select them for talking.
func (s *Station) Tune(ctx context.Context, all []fusion.Number, listen ...fusion.Number) error {
	ctx, cancel := context.WithTimeout(ctx, 40*time.Second)
	defer cancel()
	for _, g := range all {
		want, card := slices.Contains(listen, g), "group-"+g.String()
		shown, err := s.Page.Has(ctx, card)
		if err == nil && !shown && want {
			err = fmt.Errorf("%s: the console shows no group %s", s.Name, g)
		}
		if err == nil && shown {
			err = InTurnWith(ctx, s.Page, toggle(card, "listen", "data-listening", want),
				toggle(card, "select", "data-selected", want))
		}
		if err == nil && want {
			err = AttributeIs(card, "data-joined", true)(ctx, s.Page)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// toggle clicks a button on a group's card unless the card's attribute is as wanted, and waits until it is.
func toggle(card, button, attribute string, want bool) PageStep {
	return func(ctx context.Context, p *peer.Page) error {
		now, err := p.Attribute(ctx, card, attribute)
		if err != nil || (now == "true") == want {
			return err
		}
		return InTurnWith(ctx, p, Click(card+"-"+button), AttributeIs(card, attribute, want))
	}
}

// Dial ends the telephone's call and calls a number.
func (s *Station) Dial(ctx context.Context, n fusion.Number) error {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	for range 2 { // an alert may ring at a duty telephone meanwhile: that call is ended too
		if err := errors.Join(s.Phone.Command("hangup"), Pause(ctx, 250*time.Millisecond)); err != nil {
			return err
		}
	}
	if err := s.Phone.Dial(ctx, n.String()); err != nil {
		return fmt.Errorf("%s calls %s: %w", s.Name, n, err)
	}
	return Pause(ctx, 3*time.Second) // the telephone may hear a prompt first
}

// Mark is a moment in the sound that a station hears.
type Mark struct {
	At   float64 // ms of the monotonic clock
	File string  // a telephone's current recording
	size int64   // of File at that moment
}

func (s *Station) Mark() Mark {
	m := Mark{At: peer.Monotonic()}
	if s.Phone != nil {
		if files := s.Phone.Heard(); len(files) > 0 {
			m.File = files[len(files)-1]
			if info, err := os.Stat(m.File); err == nil {
				m.size = info.Size()
			}
		}
	}
	return m
}

// Heard returns what a station's device has played since the mark. For a console that is the receive slot
// (audio track) with the most sound.
func (s *Station) Heard(ctx context.Context, since Mark) (peer.Capture, error) {
	if s.Phone != nil {
		if now := s.Mark(); now.File != since.File {
			since = Mark{At: since.At, File: now.File} // a new call has begun, and all of it counts
		}
		return since.read()
	}
	var best peer.Capture
	all, err := s.Slots(ctx, since)
	for _, c := range all {
		if c.Loud > best.Loud {
			best = c
		}
	}
	return best, err
}

// Slots returns what each receive slot of a console has played since the mark.
func (s *Station) Slots(ctx context.Context, since Mark) (all []peer.Capture, err error) {
	const slots, tenMinutesMS = 8, 600_000
	for slot := range slots {
		c, err := s.Page.Slot(ctx, slot, since.At, since.At+tenMinutesMS)
		if err != nil {
			return nil, err
		}
		all = append(all, c)
	}
	return all, nil
}

// Until returns what a telephone has recorded between two marks.
func (m Mark) Until(end Mark) (speech.Sound, error) {
	got, err := m.read()
	return got.Sound.Cut(0, float64(end.size-m.size)/2/8000), err
}

// read returns the new part of a telephone's recording. It has no gaps for lost packets, since sndfile writes
// none.
func (m Mark) read() (peer.Capture, error) {
	if m.File == "" {
		return peer.Capture{}, errors.New("the telephone has recorded nothing yet: it is in no call")
	}
	raw, err := os.ReadFile(m.File)
	if err != nil {
		return peer.Capture{}, fmt.Errorf("recording: %w", err)
	}
	const head = 44                // WAV header as libsndfile writes it
	from := max(m.size, head) &^ 1 // rounded down to a whole sample
	out := peer.Capture{Sound: speech.Sound{Rate: 8000}}
	for i := from; i+1 < int64(len(raw)); i += 2 {
		v := float64(int16(uint16(raw[i])|uint16(raw[i+1])<<8)) / 32768
		out.Sound.Samples = append(out.Sound.Samples, v)
		const audible, sampleMS = 0.003, 0.125 // amplitude; ms per sample at 8 kHz
		if v > audible || v < -audible {
			out.Loud += sampleMS
		}
	}
	return out, nil
}
