package onesite

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"syscall"
	"time"

	"github.com/guantong-net/guantong/testbed/rig/load"
)

// childRequest is a line from the drill to its child process; answer is the line that comes back.
type childRequest struct {
	Do      string  `json:"do"` // one of the cases in LegsCommand or ScreensCommand
	Seconds float64 `json:"seconds,omitempty"`
}

type answer struct {
	Error string     `json:"error,omitempty"`
	Sent  int        `json:"sent,omitempty"`
	Heard load.Heard `json:"heard"`
	Seen  load.Seen  `json:"seen"`
}

// serve runs a child process. The first line of its input is its configuration, each further line a request.
func serve[C any](in io.Reader, out io.Writer,
	start func(C) (handle func(childRequest) (answer, error), end func(), err error)) error {
	lines := json.NewDecoder(in)
	var c C
	if err := lines.Decode(&c); err != nil {
		return fmt.Errorf("child: configuration: %w", err)
	}
	handle, end, startErr := start(c)
	if startErr == nil {
		defer end()
	}
	reply := json.NewEncoder(out)
	for lines.More() {
		var o childRequest
		if err := lines.Decode(&o); err != nil {
			return fmt.Errorf("child: %w", err)
		}
		a, err := answer{}, startErr // after a failed start, every request is answered with that error
		if err == nil {
			a, err = handle(o)
		}
		if err != nil {
			a.Error = err.Error()
		}
		if err := reply.Encode(a); err != nil {
			return fmt.Errorf("child: %w", err)
		}
	}
	return nil
}

// LegsCommand is the child process that simulates the listeners and the talker.
func LegsCommand(ctx context.Context, in io.Reader, out io.Writer) error {
	return serve(in, out, func(c load.LegsConfig) (func(childRequest) (answer, error), func(), error) {
		legs, err := load.NewLegs(ctx, c)
		if err != nil {
			return nil, nil, err
		}
		return func(o childRequest) (a answer, err error) {
			switch o.Do {
			case "join":
				err = legs.Join(ctx)
			case "talker":
				err = legs.JoinTalker(ctx)
			case "talk":
				a.Sent, err = legs.Talk(ctx, o.Seconds)
			case "reset":
				legs.Reset()
			case "count":
				a.Heard = legs.Count()
			}
			return a, err
		}, legs.Close, nil
	})
}

// child is a child process of the drill.
type child struct {
	cmd *exec.Cmd
	in  io.WriteCloser
	out *json.Decoder
}

// spawn starts a hidden command of this program, and sends it its configuration.
func spawn(ctx context.Context, name string, config any) (*child, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, fmt.Errorf("child: %w", err)
	}
	c := &child{cmd: exec.CommandContext(ctx, self, name)}
	c.cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
	c.cmd.Stderr = os.Stderr
	c.cmd.WaitDelay = 2 * time.Second
	if c.in, err = c.cmd.StdinPipe(); err != nil {
		return nil, fmt.Errorf("child: %w", err)
	}
	out, err := c.cmd.StdoutPipe()
	if err != nil {
		return nil, fmt.Errorf("child: %w", err)
	}
	c.out = json.NewDecoder(out)
	if err := c.cmd.Start(); err != nil {
		return nil, fmt.Errorf("child: %w", err)
	}
	return c, c.send(config)
}

// send sends one line of JSON.
func (c *child) send(v any) error {
	if err := json.NewEncoder(c.in).Encode(v); err != nil {
		return fmt.Errorf("child: %w", err)
	}
	return nil
}

// do sends a request and waits for the answer.
func (c *child) do(o childRequest) (answer, error) {
	var a answer
	if err := c.send(o); err != nil {
		return a, err
	}
	if err := c.out.Decode(&a); err != nil {
		return a, fmt.Errorf("child: no answer to %q: %w", o.Do, err)
	}
	if a.Error != "" {
		return a, fmt.Errorf("%s: %.2000s", o.Do, a.Error)
	}
	return a, nil
}

// close ends the child process.
func (c *child) close() {
	_ = c.in.Close() // the child ends with its input
	_ = c.cmd.Wait() // its result doesn't matter any more
}
