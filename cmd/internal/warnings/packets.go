package warnings

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"github.com/guantong-net/guantong/cmd/internal/cmdline"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/storage/osdir"
	"github.com/guantong-net/guantong/fusion/warning"
	"github.com/guantong-net/guantong/transports/warnings/broadcast"
)

// packetOptions are the flags of "convert -to ebm".
type packetOptions struct {
	envelope                   broadcast.Envelope
	keyFile, soundFile, folder string

	// These replace what the warning says or lacks.
	hazard    warning.Hazard
	divisions []warning.Division
	duration  time.Duration
}

func (o *packetOptions) flags() []cmdline.Flag {
	e := &o.envelope
	return []cmdline.Flag{
		cmdline.Func(func(s string) (err error) { e.From, err = parseResource(s); return err },
			"from ID", "the sender's resource ID of 23 digits"),
		cmdline.Func(func(s string) (err error) { e.To, err = parseResource(s); return err },
			"dest ID", "the platform's resource ID"),
		// Packet numbers have zeros in front, so a flag for numbers would read them as octal.
		cmdline.Func(func(s string) (err error) { e.Number, err = strconv.ParseUint(input.Code(s), 10, 64); return err },
			"number N", "the first packet's number; use each number once"),
		cmdline.String(&o.keyFile, "key FILE", "an SM2 private key without a password"),
		cmdline.String(&e.Signer.Certificate, "cert-sn SN", "the serial number of that key's certificate"),
		cmdline.String((*string)(&e.Layout), "layout gdj", "write the layout of GD/J 081 to 083"),
		cmdline.String((*string)(&e.Signer.Covers), "signs WHAT",
			"with gdj, what a signature covers: file, file_time or file_time_number"),
		cmdline.Func(func(s string) error { e.Cancels = input.Code(s); return nil },
			"cancels ID", "the message ID of the broadcast that a cancellation stops"),
		cmdline.Func(o.setHazard, "event CODE", "replace the event code, such as 11B03"),
		cmdline.Func(o.addDivisions, "area CODE,...", "replace the divisions"),
		cmdline.Duration(&o.duration, "for DURATION", "replace the period, which then begins now"),
		cmdline.String(&o.soundFile, "sound FILE", "add an MP3 file with the spoken text"),
		cmdline.String(&o.folder, "out DIR", "the folder for the packets; by default the current one"),
	}
}

func (o *packetOptions) setHazard(s string) error {
	var ok bool
	if o.hazard, ok = warning.ParseHazard(input.Compact(s)); !ok {
		return errors.New("give a national event code such as 11B03")
	}
	return nil
}

func (o *packetOptions) addDivisions(s string) error {
	divisions, unreadable := warning.ParseDivisions(input.Plain(s))
	o.divisions = append(o.divisions, divisions...)
	if len(divisions) == 0 || len(unreadable) > 0 {
		return errors.New("give division codes of 6, 9 or 12 digits, with commas between them")
	}
	return nil
}

func parseResource(s string) (broadcast.Resource, error) {
	r, err := broadcast.ParseResource(s)
	if err != nil {
		return "", errors.New(errorText(err))
	}
	return r, nil
}

// remedies name the flag that helps against an error of broadcast.Write.
var remedies = map[string]string{
	"no_hazard":     "; give it with -event",
	"no_divisions":  "; give them with -area",
	"no_end":        "; give a duration with -for",
	"no_message_id": "; give it with -cancels",
}

func (c *converter) writePackets(w warning.Warning, o packetOptions) (err error) {
	e := o.envelope
	switch {
	case e.From == "" || e.To == "" || e.Number == 0 || o.keyFile == "" || e.Signer.Certificate == "":
		return cmdline.Usagef("-to ebm needs -from, -dest, -number (1 or more), -key and -cert-sn")
	case o.duration != 0 && o.duration < time.Second:
		return cmdline.Usagef("-for needs a duration such as 30m")
	case len(w.Parts) > 1 && o.divisions != nil:
		return fmt.Errorf("the warning has %d parts, and -area would play all of them in one area", len(w.Parts))
	}
	if err := e.Layout.Check(e.Signer); err != nil {
		return err
	}
	e.Now, e.Signer.Random = c.now, c.random
	if e.Signer.Key, err = readKey(o.keyFile, broadcast.ParsePrivateKey); err != nil {
		return err
	}
	if o.soundFile != "" {
		if e.Sound, err = readFile(o.soundFile); err != nil {
			return err
		}
	}
	packets, notes, err := broadcast.Write(o.apply(w, c.now), e)
	if err != nil {
		return errors.New(errorText(err) + remedies[fusion.ReasonOf(err)])
	}
	c.printNotes(notes)
	if err := osdir.MkdirAll(o.folder, 0o755); err != nil {
		return err
	}
	for _, p := range packets {
		path := filepath.Join(o.folder, p.Name)
		if err := create(path, p.Data); err != nil {
			return err
		}
		if _, err := fmt.Fprintf(c.Out, "%s has message %s\n", path, p.MessageID); err != nil {
			return err
		}
	}
	return nil
}

func (o *packetOptions) apply(w warning.Warning, now time.Time) warning.Warning {
	w.Parts = slices.Clone(w.Parts)
	for i := range w.Parts {
		p := &w.Parts[i]
		if o.hazard != "" {
			p.Hazard = o.hazard
		}
		if o.divisions != nil {
			p.Area = warning.Area{{Divisions: o.divisions}}
		}
		if o.duration != 0 {
			p.Period = warning.Period{Effective: now, Expires: now.Add(o.duration)}
		}
	}
	return w
}

// create writes a new file. An existing one has the same packet number, which must not be used twice.
func create(path string, data []byte) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
	if errors.Is(err, os.ErrExist) {
		return fmt.Errorf("%s exists; give a -number that wasn't used yet", path)
	}
	if err != nil {
		return err
	}
	_, err = f.Write(data)
	if err = errors.Join(err, osdir.Close(f)); err != nil {
		return errors.Join(err, os.Remove(path))
	}
	return nil
}
