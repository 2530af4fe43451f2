package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"net"
	"net/url"
	"os"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/transports"
)

// gatewayCommand lists the site's gateways, or tests one of this node.
func gatewayCommand(ctx context.Context, args []string, out io.Writer) error {
	if len(args) == 0 {
		return fmt.Errorf("gateway: %w", errUsage)
	}
	var t transports.Trial
	var report string
	c, rest, err := parseCommand("gateway "+args[0], args[1:], func(fs *flag.FlagSet) {
		fs.DurationVar(&t.Listen, "for", 5*time.Second, "how long what comes in is watched")
		fs.BoolVar(&t.Transmit, "transmit", false, "also transmit")
		fs.StringVar(&report, "report", "", "file for the report")
	})
	switch {
	case err != nil:
		return err
	case args[0] == "list" && len(rest) == 0:
		var list []wire.GatewayState
		if err := c.ask(ctx, controlLimit, "gateways", &list); err != nil {
			return err
		}
		return printGateways(out, list)
	case args[0] != "test" || len(rest) != 1 || t.Listen < time.Second || t.Listen > time.Minute:
		return fmt.Errorf("gateway test [-for 1s to 1m] [-transmit] [-report FILE] NAME: %w", errUsage)
	}
	news, err := testGateway(ctx, c, rest[0], t, out)
	if err != nil {
		return err
	}
	if report != "" {
		f, err := os.OpenFile(report, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o644)
		if err != nil {
			return err
		}
		if err := errors.Join(printTestReport(f, news), f.Close()); err != nil {
			return err
		}
	}
	return printTestReport(out, news)
}

// testReply is one line of the server's answer: progress, the result, or an error.
type testReply struct {
	Line    string               `json:"line,omitempty"`
	Error   string               `json:"error,omitempty"`
	Done    bool                 `json:"done,omitempty"`
	At      time.Time            `json:"at,omitzero"`
	Version string               `json:"version,omitempty"`
	Gateway wire.GatewayState    `json:"gateway"`
	Found   []transports.Finding `json:"found,omitempty"`
}

// testGateway asks the running server to test a gateway, and prints the progress.
func testGateway(ctx context.Context, c config, name string, t transports.Trial,
	out io.Writer) (news testReply, err error) {
	conn, err := c.dialControl(ctx, fmt.Sprintf("try %s %s %t", url.QueryEscape(name), t.Listen, t.Transmit))
	if err != nil {
		return news, err
	}
	defer func() { _ = conn.Close() }()
	for dec := json.NewDecoder(conn); ; {
		news = testReply{}
		if err := dec.Decode(&news); err != nil {
			return news, fmt.Errorf("the test was interrupted: %w", err)
		}
		switch {
		case news.Error != "":
			return news, errors.New(news.Error)
		case news.Done:
			return news, nil
		}
		if _, err := fmt.Fprintln(out, news.Line); err != nil {
			return news, err
		}
	}
}

// printTestReport writes the report of a test.
func printTestReport(w io.Writer, n testReply) error {
	g := n.Gateway
	good := true
	var b strings.Builder
	fmt.Fprintf(&b, "gateway %s (%s) at %s, %s, guantong %s\n%s\n", g.Name, g.Kind, g.Node, n.At.Format(time.RFC3339), n.Version, g.Port)
	for _, f := range g.Facts {
		fmt.Fprintf(&b, "  %s: %s\n", f.Name, f.Value)
	}
	for _, f := range n.Found {
		mark := "good"
		if !f.Good {
			mark, good = "LOOK", false
		}
		fmt.Fprintf(&b, "%s  %s: %s\n", mark, f.Name, f.Value)
		if f.Advice != "" {
			fmt.Fprintf(&b, "      %s\n", f.Advice)
		}
	}
	if good {
		b.WriteString("all of it is as it should be\n")
	}
	_, err := io.WriteString(w, b.String())
	return err
}

func printGateways(out io.Writer, list []wire.GatewayState) error {
	w := tabwriter.NewWriter(out, 0, 8, 2, ' ', 0)
	for _, g := range list {
		how := "up"
		if !g.Up {
			how = "down"
		}
		groups := make([]string, 0, len(g.Channels))
		for _, c := range g.Channels {
			groups = append(groups, strings.Trim(fmt.Sprint(c.Groups), "[]"))
		}
		// Flush returns the error.
		_, _ = fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\t%s\t%s\n", g.Name, g.Node, g.Kind, how, g.Port, strings.Join(groups, "; "), g.Why)
	}
	return w.Flush()
}

// testGateway tests a gateway of this node for an operator's program. It stops when that program ends.
func (c *control) testGateway(ctx context.Context, conn net.Conn, words []string) error {
	if err := conn.SetDeadline(time.Time{}); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	go func() {
		_, _ = io.Copy(io.Discard, conn) // returns when the operator's program has ended
		cancel()
	}()
	said := json.NewEncoder(conn)
	gw, t, err := c.parseGatewayTest(words)
	if err != nil {
		return said.Encode(testReply{Error: err.Error()})
	}
	c.server.log.InfoContext(ctx, "a gateway is tested", "gateway", gw.Name(), "transmits", t.Transmit)
	// The goroutine above notices if the program has ended.
	found, err := gw.(transports.Tester).Test(ctx, t, func(line string) { _ = said.Encode(testReply{Line: line}) })
	if err != nil {
		return said.Encode(testReply{Error: err.Error()})
	}
	return said.Encode(testReply{Done: true, At: time.Now(), Version: version, Gateway: c.server.gateways.State(gw),
		Found: found})
}

// parseGatewayTest finds the gateway to test. The words are "try NAME DURATION TRANSMIT".
func (c *control) parseGatewayTest(words []string) (gw transports.Gateway, t transports.Trial, err error) {
	if len(words) != 4 {
		return nil, t, errUsage
	}
	name, err := url.QueryUnescape(words[1])
	if err != nil {
		return nil, t, err
	}
	if t.Listen, err = time.ParseDuration(words[2]); err != nil || t.Listen < time.Second || t.Listen > time.Minute {
		return nil, t, errUsage
	}
	t.Transmit = words[3] == "true"
	if gw = c.server.gateways.Find(name); gw == nil {
		return nil, t, fmt.Errorf("this node has no gateway %q", name)
	}
	if _, ok := gw.(transports.Tester); !ok {
		return nil, t, fmt.Errorf("%s: a gateway of this kind has no test: guantong gateway list says how it is", name)
	}
	return gw, t, nil
}
