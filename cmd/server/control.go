package server

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/guantong-net/guantong/cmd/internal/cmdline"
	"github.com/guantong-net/guantong/cmd/internal/controlapi"
	"github.com/guantong-net/guantong/fusion/jobs"
)

// control answers operators' commands on this machine.
type control struct {
	*core
	answers  controlAnswers
	listener net.Listener
}

func (c *control) open(ctx context.Context) error {
	path := filepath.Join(c.cfg.Data, controlapi.Socket)
	// A crash may leave the socket behind. We hold the data directory's lock, so no other server uses it.
	if err := os.Remove(path); err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	var lc net.ListenConfig
	l, err := lc.Listen(ctx, "unix", path)
	if err != nil {
		return err
	}
	c.listener = l
	return os.Chmod(path, 0o600)
}

// Run answers until ctx ends. Each connection sends one line and gets one answer. Commands under way, such as
// a backup, have ended when Run returns.
func (c *control) Run(ctx context.Context) error {
	var answers sync.WaitGroup
	defer answers.Wait()
	return jobs.Accept(ctx, c.listener, "operators", func(conn net.Conn) {
		answers.Go(func() { c.answer(ctx, conn) })
	})
}

// answerGrace is how long an operator's program has to read the answer when the server stops.
const answerGrace = time.Second

// maxLine limits the length of an operator's command, in octets.
const maxLine = 16 << 10

func (c *control) answer(ctx context.Context, conn net.Conn) {
	defer func() { _ = conn.Close() }()
	if conn.SetDeadline(time.Now().Add(controlapi.Timeout)) != nil {
		return
	}
	defer context.AfterFunc(ctx, func() { _ = conn.SetDeadline(time.Now().Add(answerGrace)) })()
	line, err := bufio.NewReader(io.LimitReader(conn, maxLine)).ReadString('\n')
	if err != nil {
		return
	}
	words := strings.Fields(line)
	name := cmp.Or(words...)
	if stream, ok := c.answers.streams[name]; ok {
		if err := stream(ctx, conn, words); err != nil {
			c.log.InfoContext(ctx, "an operator's command has gone before its answer", "command", name, "error", err)
		}
		return
	}
	if report, ok := c.answers.reports[name]; ok && len(words) == 1 {
		_ = json.NewEncoder(conn).Encode(report()) // fails only if the operator's program has ended
		return
	}
	timeout := cmp.Or(c.answers.timeouts[name], controlapi.Timeout)
	if conn.SetDeadline(time.Now().Add(timeout)) != nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	if name == "upgrade" { // a confirmation that was interrupted must not take effect later
		var watch sync.WaitGroup
		watch.Go(func() { _, _ = conn.Read(make([]byte, 1)); cancel() })
		defer func() { _ = conn.SetReadDeadline(time.Now()); watch.Wait() }()
	}
	_ = json.NewEncoder(conn).Encode(c.execute(ctx, words)) // fails only if the operator's program has ended
}

// execute carries out an operator's command.
func (c *control) execute(ctx context.Context, words []string) controlapi.Reply {
	if len(words) == 0 {
		return controlapi.Reply{Error: cmdline.ErrUsage.Error()}
	}
	handler, known := c.answers.commands[words[0]]
	if !known {
		handler = c.answers.other
	}
	text, err := handler(ctx, words)
	if errors.Is(err, errNoPort) && c.rehearsal { // a copy restored with -rehearse opens no node port
		err = errRehearsal
	}
	if err != nil {
		return controlapi.Reply{Error: err.Error()}
	}
	return controlapi.Reply{Text: text}
}

var errRehearsal = errors.New("this is a rehearsal of a restore: it has no gateways, other nodes, sites, terminals or couriers")

// controlAnswers are the handlers of the control socket, by a command's first word.
type controlAnswers struct {
	reports  map[string]func() any // take no further words
	streams  map[string]streamHandler
	commands map[string]commandHandler
	other    commandHandler
	timeouts map[string]time.Duration // of the commands that need more than Timeout
}

// commandHandler returns the text of a reply.
type commandHandler func(ctx context.Context, words []string) (string, error)

// streamHandler reports its progress, so it writes to conn itself.
type streamHandler func(ctx context.Context, conn net.Conn, words []string) error

// afterName gives a handler only the words after the command's name.
func afterName(h commandHandler) commandHandler {
	return func(ctx context.Context, words []string) (string, error) { return h(ctx, words[1:]) }
}

// openControlSocket comes before the record is opened, which may take seconds. An operator's command then waits for its
// answer, and isn't told that no server runs.
func (s *server) openControlSocket(ctx context.Context) error {
	s.control = &control{core: &s.core}
	return s.control.open(ctx)
}

// openControl says which part answers which command.
func (s *server) openControl(context.Context) error {
	s.control.answers = controlAnswers{
		reports: map[string]func() any{
			"status":   func() any { return s.operatorStatus() },
			"gateways": func() any { return s.equipment.gateways.All() },
		},
		streams: map[string]streamHandler{
			"backup": s.backups.answerBackup, "try": s.equipment.answerGatewayTest,
			"capture": s.equipment.answerCapture,
		},
		commands: map[string]commandHandler{
			"ready":   func(context.Context, []string) (string, error) { return "ready", s.ready() },
			"state":   afterName(s.storage.answerState),
			"reload":  s.equipment.answerReload,
			"unknown": s.people.unknownNumbers,
			"backups": afterName(s.backups.answerBackups),
			"key":     s.backups.answerKey,
			"upgrade": afterName(s.upgrade.answerUpgrade),
			"site":    afterName(s.enrolment.answerSite),
			"ca":      afterName(s.console.limitCA),
			"setup":   afterName(s.people.answerSetup),
			"checkup": afterName(s.answerCheckup),
			"user":    afterName(s.console.answerUser),
			"field":   afterName(s.enrolment.answerField),
			"courier": afterName(s.enrolment.answerCourier),
		},
		other: s.nodes.answerNode,
		timeouts: map[string]time.Duration{
			"courier": controlapi.CourierTimeout, "backups": controlapi.BackupTimeout,
			"upgrade": controlapi.BackupTimeout, "state": controlapi.BackupTimeout,
		},
	}
	return nil
}
