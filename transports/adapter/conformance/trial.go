package conformance

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"sync"
	"time"

	"github.com/guantong-net/guantong/transports/adapter/child"
	"github.com/guantong-net/guantong/transports/adapter/protocol"
)

// Trial says what to test.
type Trial struct {
	Role       protocol.Role
	Command    []string
	Listen     string        // in place of Command: the address to which the adapter connects
	Keys       string        // the directory for the keys of Listen
	Talkgroups string        // joined by commas; empty: it has one channel
	To         string        // the address or the handset that is sent to
	Echo       bool          // the far side sends everything back
	Wait       time.Duration // for something from the far side
	Slack      time.Duration // is added to each time limit, for a busy machine
}

// ErrFailed means that the report has a line with FAIL.
var ErrFailed = errors.New("the adapter doesn't keep the contract")

// Check returns an error for a Trial that can't be run.
func (t Trial) Check() error {
	switch host, _, _ := net.SplitHostPort(t.Listen); {
	case !t.Role.Valid():
		return errors.New("-role is packets, handsets or radio, or several with commas")
	case (len(t.Command) == 0) == (t.Listen == ""):
		return errors.New("name the program and its arguments, or else -listen")
	case t.Listen != "" && (host == "" || net.ParseIP(host).IsUnspecified()):
		return errors.New("-listen is the address and the port that the adapter connects to")
	case t.To == "" && (t.Role.Has(protocol.Packets) || t.Role.Has(protocol.Handsets)):
		return errors.New("-to names the address or handset that the test sends to")
	}
	return nil
}

func (t Trial) talkgroups() []string {
	return strings.FieldsFunc(t.Talkgroups, func(r rune) bool { return r == ',' || r == ' ' })
}

// scripts returns what is done in each run of the program.
func (t Trial) scripts() (list []func(*bench)) {
	if t.Role.Has(protocol.Packets) {
		list = append(list, (*bench).packets, (*bench).endBySignal)
	}
	if h := (&handsets{}); t.Role.Has(protocol.Handsets) {
		list = append(list, h.firstRun, h.secondRun, h.afterCrash)
	}
	if t.Role.Has(protocol.Radio) {
		list = append(list, (*bench).radio, (*bench).radioStopped)
	}
	if t.Role.Has(protocol.Radio) || t.Role.Has(protocol.Handsets) {
		list = append(list, (*bench).system)
	}
	if t.Listen != "" {
		list = append(list, (*bench).leavesSilentNode, (*bench).endBySignal)
	}
	return list
}

// Run runs the program several times, and writes a line about each check and the program's standard error.
func (t Trial) Run(ctx context.Context, out io.Writer) error {
	if err := t.Check(); err != nil {
		return err
	}
	t.Role = protocol.Join(t.Role)
	x := &test{Trial: t, ctx: ctx, out: out, start: func() (process, error) { return child.Start(t.Command, "") }}
	if t.Listen != "" {
		stop, err := x.listen()
		if err != nil {
			return err
		}
		defer stop()
	}
	x.runs(t.scripts()...)
	if err := ctx.Err(); err != nil {
		return err
	}
	x.printf("%d passed, %d failed, %d to note\n", x.passed, x.failed, x.noted)
	if x.failed > 0 {
		return ErrFailed
	}
	return nil
}

// test is a Trial under way.
type test struct {
	Trial
	ctx                   context.Context
	start                 func() (process, error)
	passed, failed, noted int

	mu  sync.Mutex
	out io.Writer
}

// runs starts the program anew for each script. The first run begins with what all roles share.
func (t *test) runs(scripts ...func(*bench)) {
	for i, script := range scripts {
		b, err := start(t)
		if err != nil {
			t.check("starts", err)
			return
		}
		greets := t.check(fmt.Sprintf("says hello (start %d)", i+1), b.greet())
		if greets && (i > 0 || b.basics()) {
			script(b)
		}
		b.close()
		t.check("writes only valid lines, and answers each ping", b.flaw())
		if t.failed > 0 { // later failures would mostly follow from this one
			return
		}
	}
}

func (t *test) printf(format string, args ...any) {
	t.mu.Lock()
	defer t.mu.Unlock()
	fmt.Fprintf(t.out, format, args...)
}

// Write adds the HTTP server's complaints to the report, such as that the adapter doesn't trust its certificate.
func (t *test) Write(line []byte) (int, error) {
	t.printf("%s", line)
	return len(line), nil
}

// check reports a rule, and whether it was kept.
func (t *test) check(rule string, err error) bool {
	if err != nil {
		t.failed++
		t.printf("FAIL  %s: %v\n", rule, err)
		return false
	}
	t.passed++
	t.printf("ok    %s\n", rule)
	return true
}

// advise is check for what not every device allows, or what the test couldn't try.
func (t *test) advise(rule string, err error) {
	if err == nil {
		t.check(rule, nil)
		return
	}
	t.noted++
	t.printf("note  %s: %v\n", rule, err)
}

// prompt tells the operator what the far side must do, unless that echoes.
func (t *test) prompt(what string) {
	if !t.Echo {
		t.printf("      Within %v, %s.\n", t.Wait, what)
	}
}
