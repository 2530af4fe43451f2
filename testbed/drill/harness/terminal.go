package harness

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/fault/powercut"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/site"
)

// Terminal is a real field terminal.
type Terminal struct {
	binary, Dir string
	Disk        *powercut.Disk // holds its data; nil: the data is in Dir
	life        context.Context
	Process     *peer.Process
	Unit        fusion.Number
	More        string // additional lines of its configuration
	Peak        int64  // the most resident memory in any of its runs, in octets
}

// NewTerminal prepares a terminal in a folder of this name. The first call builds its program.
func (d *Drill) NewTerminal(ctx context.Context, folder string, unit fusion.Number) (*Terminal, error) {
	if d.fieldProgram == "" {
		var err error
		if d.fieldProgram, err = peer.Build(ctx, d.Dir, "guantong-field"); err != nil {
			return nil, err
		}
	}
	t := &Terminal{binary: d.fieldProgram, Dir: filepath.Join(d.Dir, folder), life: d.Life, Unit: unit}
	d.AtEnd(func() {
		if t.Process != nil {
			t.Process.Kill()
		}
	})
	return t, os.MkdirAll(t.Dir, 0o700)
}

// Enrol gets a credential from the home site and enrols the terminal, by the commands that people use. The
// terminal dials the addresses in via, or those in the credential.
func (t *Terminal) Enrol(ctx context.Context, home *site.Site, via ...string) error {
	wait, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	var credential string
	var last error
	if err := home.Await(wait, "its cluster version", func() bool {
		credential, last = home.Nodes[0].Command(wait, fmt.Sprintf("field enrol %04d", t.Unit.Local()))
		return last == nil
	}); err != nil {
		return errors.Join(err, last)
	}
	file := filepath.Join(t.Dir, "credential")
	conf := fmt.Sprintf("data: %s\nlisten: 127.0.0.1:0\nhome: [%s]\nlog: info\n%s", t.data(), strings.Join(via, ", "),
		t.More)
	if err := errors.Join(os.WriteFile(file, []byte(credential), 0o600), os.WriteFile(t.config(), []byte(conf), 0o600)); err != nil {
		return err
	}
	return errors.Join(t.Operate(ctx, "enrol", file), os.Remove(file))
}

// Operate runs a command of the terminal's program, such as "courier export", on a file.
func (t *Terminal) Operate(ctx context.Context, command, file string) error {
	out, err := exec.CommandContext(ctx, t.binary, append(strings.Fields(command), "-config", t.config(), file)...).CombinedOutput()
	if err != nil {
		return fmt.Errorf("%s: %w: %s", command, err, out)
	}
	return nil
}

func (t *Terminal) data() string {
	if t.Disk != nil {
		return filepath.Join(t.Disk.Path(), "data")
	}
	return filepath.Join(t.Dir, "data")
}

func (t *Terminal) config() string { return filepath.Join(t.Dir, "field.yaml") }

// Up starts the terminal and waits until it answers.
func (t *Terminal) Up(ctx context.Context) (err error) {
	address := filepath.Join(t.data(), "api-address")
	if err := os.Remove(address); err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	if t.Process, err = peer.StartProcess(t.life, t.Dir, nil, t.binary, "run", "-config", t.config()); err != nil {
		return err
	}
	for {
		if t.call(ctx, http.MethodGet, "/v1/status", nil, nil) == nil { // fails until the address is written
			return nil
		}
		if !t.Process.Running() {
			return fmt.Errorf("the terminal has ended: %s", t.Process.Log().Tail(2000))
		}
		if err := Pause(ctx, 5*time.Millisecond); err != nil {
			return fmt.Errorf("the terminal does not answer: %w: %s", err, t.Process.Log().Tail(2000))
		}
	}
}

// Kill ends the terminal by kill -9.
func (t *Terminal) Kill() {
	t.NotePeak()
	t.Process.Kill()
}

// NotePeak notes the peak memory of the process, which is unknown after its end.
func (t *Terminal) NotePeak() {
	status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", t.Process.PID())) // empty if the process has ended
	_, rest, _ := strings.Cut(string(status), "VmHWM:")
	var kb int64
	if _, err := fmt.Sscan(rest, &kb); err == nil {
		t.Peak = max(t.Peak, kb<<10)
	}
}

// call sends JSON to the terminal's local API.
func (t *Terminal) call(ctx context.Context, method, path string, body, answer any) error {
	data, err := json.Marshal(body)
	if err != nil {
		return err
	}
	return t.Request(ctx, method, path, data, answer)
}

// Request sends any data to the terminal's local API. The answer is JSON; nil drops it.
func (t *Terminal) Request(ctx context.Context, method, path string, data []byte, answer any) error {
	return peer.AskTerminal(ctx, t.data(), method, path, data, answer)
}

// TerminalMessage is a message as the terminal's API shows it.
type TerminalMessage struct {
	ID       fusion.ID       `json:"id"`
	From     fusion.Number   `json:"from"`
	Text     string          `json:"text"`
	Where    string          `json:"where"`
	Receipts []state.Receipt `json:"receipts"`
	HLC      uint64          `json:"hlc"`
	Seq      uint64          `json:"seq"`
}

// Send writes a message on the terminal. It repeats the request under the same ID until there is an answer.
func (t *Terminal) Send(ctx context.Context, id fusion.ID, to fusion.Number, text string, p fusion.Precedence) error {
	m := map[string]any{"id": id, "to": []fusion.Number{to}, "text": text, "precedence": p}
	return Poll(ctx, 10*time.Millisecond, func() (bool, error) {
		err := t.call(ctx, http.MethodPost, "/v1/messages", m, nil)
		if errors.Is(err, peer.ErrTerminalRefused) {
			return false, err
		}
		return err == nil, nil
	})
}

// All returns the terminal's messages, and how many appear more than once.
func (t *Terminal) All(ctx context.Context) (out map[fusion.ID]TerminalMessage, duplicates int, err error) {
	out = make(map[fusion.ID]TerminalMessage)
	texts := make(map[string]bool)
	cursor := ""
	for {
		var page struct {
			Items []TerminalMessage `json:"items"`
		}
		if err := t.call(ctx, http.MethodGet, "/v1/messages?limit=500"+cursor, nil, &page); err != nil {
			return nil, 0, err
		}
		for _, m := range page.Items {
			if _, twice := out[m.ID]; twice || texts[m.Text] {
				duplicates++
			}
			out[m.ID], texts[m.Text] = m, true
		}
		if len(page.Items) < 500 {
			return out, duplicates, nil
		}
		last := page.Items[len(page.Items)-1]
		cursor = fmt.Sprintf("&before_hlc=%d&before_seq=%d", last.HLC, last.Seq)
	}
}

// Waiting returns how many of the terminal's ops its home site has not acknowledged.
func (t *Terminal) Waiting(ctx context.Context) (int, error) {
	var s struct {
		Home struct {
			Waiting int `json:"waiting"`
		} `json:"home"`
	}
	err := t.call(ctx, http.MethodGet, "/v1/status", nil, &s)
	return s.Home.Waiting, err
}
