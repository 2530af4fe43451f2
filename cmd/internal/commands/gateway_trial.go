package commands

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"
	"strings"
	"time"

	"github.com/guantong-net/guantong/cmd/internal/cmdline"
	"github.com/guantong-net/guantong/cmd/internal/config"
	"github.com/guantong-net/guantong/cmd/internal/controlapi"
	"github.com/guantong-net/guantong/fusion/storage/osdir"
	"github.com/guantong-net/guantong/transports"
)

func gatewayTrialCommand() cmdline.Command {
	trial := transports.Trial{Listen: 5 * time.Second}
	var reportFile string
	return cmdline.Command{
		Name: "test", Words: "NAME",
		Summary: "Test a radio's levels, squelch and push-to-talk, a USRP bridge, an SMPP or CMPP connection, or a group robot.",
		Example: "guantong gateway test -for 10s -transmit radio-1",
		Flags: []cmdline.Flag{
			cmdline.Duration(&trial.Listen, "for DURATION", "how long to listen, from 1s to 1m; by default 5s"),
			cmdline.Bool(&trial.Transmit, "transmit", "also transmit"),
			cmdline.String(&reportFile, "report FILE", "write the result into a new file"),
		},
		Run: cmdline.AtServer(func(ctx context.Context, c config.Config, call cmdline.Call) error {
			if trial.Listen < time.Second || trial.Listen > time.Minute {
				return cmdline.Usagef("-for takes 1s to 1m")
			}
			reply, err := testGateway(ctx, c, call.Words[0], trial, call.Out)
			if err == nil && reportFile != "" {
				err = saveTestReport(reportFile, reply)
			}
			if err != nil {
				return err
			}
			return printTestReport(call.Out, reply)
		}),
	}
}

func saveTestReport(file string, reply controlapi.TestReply) error {
	f, err := os.OpenFile(file, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}
	return errors.Join(printTestReport(f, reply), osdir.Close(f))
}

// testGateway asks the running server to test a gateway, and prints the progress.
func testGateway(ctx context.Context, c config.Config, name string, t transports.Trial,
	out io.Writer) (reply controlapi.TestReply, err error) {
	conn, err := controlapi.At(c.Data).Dial(ctx, fmt.Sprintf("try %s %s %t", url.QueryEscape(name), t.Listen, t.Transmit))
	if err != nil {
		return reply, err
	}
	defer func() { _ = conn.Close() }()
	for dec := json.NewDecoder(conn); ; {
		reply = controlapi.TestReply{}
		if err := dec.Decode(&reply); err != nil {
			return reply, fmt.Errorf("the test was interrupted: %w", err)
		}
		switch {
		case reply.Error != "":
			return reply, errors.New(reply.Error)
		case reply.Done:
			return reply, nil
		}
		if _, err := fmt.Fprintln(out, reply.Line); err != nil {
			return reply, err
		}
	}
}

// printTestReport writes the report of a test.
func printTestReport(w io.Writer, reply controlapi.TestReply) error {
	g := reply.Gateway
	allGood := true
	var b strings.Builder
	fmt.Fprintf(&b, "gateway %s (%s) at %s, %s, guantong %s\n%s\n",
		g.Name, g.Kind, g.Node, reply.At.Format(time.RFC3339), reply.Version, g.Port)
	for _, f := range g.Facts {
		fmt.Fprintf(&b, "  %s: %s\n", f.Name, f.Value)
	}
	for _, f := range reply.Found {
		mark := "good"
		if !f.Good {
			mark, allGood = "LOOK", false
		}
		fmt.Fprintf(&b, "%s  %s: %s\n", mark, f.Name, f.Value)
		if f.Advice != "" {
			fmt.Fprintf(&b, "      %s\n", f.Advice)
		}
	}
	if allGood {
		b.WriteString("all of it is as it should be\n")
	}
	_, err := io.WriteString(w, b.String())
	return err
}
