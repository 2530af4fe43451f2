package commands

import (
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/guantong-net/guantong/cmd/internal/cmdline"
	"github.com/guantong-net/guantong/cmd/internal/config"
	"github.com/guantong-net/guantong/cmd/internal/controlapi"
	"github.com/guantong-net/guantong/fusion/storage/osdir"
)

func fieldCommand() cmdline.Command {
	return requests("field", "Enrol, revoke and list field terminals.", []cmdline.Command{{
		Name: "enrol", Words: "UNIT FILE [HOST:7400 ...]",
		Summary: "Write a field terminal's credential. This revokes the unit's earlier one.",
		Example: "guantong field enrol 201 /mnt/stick/terminal-201", Run: cmdline.AtServer(enrolTerminal),
	}, {
		Name: "cut", Words: "UNIT", Summary: "Revoke a field terminal's keys, and disable its log-in.",
		Example: "guantong field cut 201",
	}, {
		Name: "list", Summary: "List the field terminals and their links.", Example: "guantong field list",
	}}...)
}

// enrolTerminal writes the credential to a file that only its owner can read, since it holds the terminal's keys.
func enrolTerminal(ctx context.Context, c config.Config, call cmdline.Call) error {
	unit, file, addresses := call.Words[0], call.Words[1], call.Words[2:]
	err := writeCredential(file, func() (string, error) {
		return controlapi.At(c.Data).Request(ctx, append([]string{"field", "enrol", unit}, addresses...)...)
	})
	const advice = " is written: carry it to the terminal by hand, guantong-field enrol FILE, and leave no copy"
	return call.Print(file+advice, err)
}

// writeCredential creates the file before it enrols, because enrolling revokes the unit's current terminal.
func writeCredential(file string, enrol func() (string, error)) error {
	f, err := os.OpenFile(file, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return fmt.Errorf("nothing is enrolled; name a new file for the credential: %w", err)
	}
	credential, err := enrol()
	if err != nil {
		return errors.Join(err, f.Close(), os.Remove(file))
	}
	_, err = f.WriteString(credential)
	if err := errors.Join(err, osdir.Close(f)); err != nil {
		return fmt.Errorf("the terminal is enrolled, but its credential is not written; enrol it again: %w", err)
	}
	return nil
}
