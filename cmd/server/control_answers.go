package server

import (
	"context"
	"net"
	"time"

	"github.com/guantong-net/guantong/cmd/internal/controlapi"
)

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

// openControl opens the control socket, and says which part answers which command.
func (s *server) openControl(ctx context.Context) error {
	s.control = &control{core: &s.core, answers: controlAnswers{
		reports: map[string]func() any{
			"status":   func() any { return s.operatorStatus() },
			"gateways": func() any { return s.equipment.gateways.All() },
		},
		streams: map[string]streamHandler{
			"backup": s.backups.answerBackup, "try": s.equipment.answerGatewayTest,
			"capture": s.equipment.answerCapture,
		},
		commands: map[string]commandHandler{
			"state":   afterName(s.storage.answerState),
			"reload":  s.equipment.answerReload,
			"unknown": s.people.unknownNumbers,
			"backups": afterName(s.backups.answerBackups),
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
	}}
	return s.control.open(ctx)
}
