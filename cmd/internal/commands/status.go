package commands

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/mattn/go-isatty"

	"github.com/guantong-net/guantong/clients/doctor"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/cmd/internal/cmdline"
	"github.com/guantong-net/guantong/cmd/internal/config"
	"github.com/guantong-net/guantong/cmd/internal/controlapi"
	"github.com/guantong-net/guantong/cmd/internal/datadir"
	"github.com/guantong-net/guantong/cmd/internal/language"
	"github.com/guantong-net/guantong/fusion/duty/problem"
)

// statusStyle is how status and doctor print.
type statusStyle struct {
	json     bool
	language string
}

func (s *statusStyle) print(out io.Writer, value any, text string) error {
	if s.json {
		enc := json.NewEncoder(out)
		enc.SetIndent("", "  ")
		return enc.Encode(value)
	}
	_, err := io.WriteString(out, text)
	return err
}

func statusCommand() cmdline.Command {
	style := &statusStyle{language: language.Terminal()}
	asJSON := cmdline.Bool(&style.json, "json", "print JSON, as for a pipe or a file")
	return cmdline.Command{
		Name: "status", Summary: "Show the running server's nodes, disk and problems.",
		Example: "guantong status -lang zh",
		Flags:   []cmdline.Flag{asJSON, cmdline.Language(&style.language)},
		Run: cmdline.AtServer(func(ctx context.Context, c config.Config, call cmdline.Call) error {
			if file, isFile := call.Out.(*os.File); !asJSON.Given() {
				style.json = !isFile || !isatty.IsTerminal(file.Fd())
			}
			return style.status(ctx, c, call.Out)
		}),
	}
}

// readyCommand is a container's health check. Unlike status, it succeeds at a site's last server.
func readyCommand() cmdline.Command {
	return cmdline.Command{
		Name: "ready", Summary: "Fail unless the running server can do its work, as /readyz does.",
		Example: "guantong ready",
		Run: cmdline.AtServer(func(ctx context.Context, c config.Config, call cmdline.Call) error {
			return call.Print(controlapi.At(c.Data).Request(ctx, "ready"))
		}),
	}
}

var stillStarting = problem.Say("本节点正在启动，请过几秒再查。", "This node is still starting. Ask again in a few seconds.")

// status prints the running server's status, and fails if the server reports a fault.
func (s *statusStyle) status(ctx context.Context, c config.Config, out io.Writer) error {
	var st controlapi.Status
	if err := controlapi.At(c.Data).Ask(ctx, "status", &st); err != nil {
		return err
	}
	if st.Starting {
		return s.printStarting(out, st)
	}
	s.json = s.json || st.Problems == nil // an older server tells too little for the text
	if err := s.print(out, st, statusText(st, datadir.New(c, nil).RehearsedSite(), s.language)); err != nil {
		return err
	}
	if st.Record.Fault != "" {
		return fmt.Errorf("the server is not well: %s", st.Record.Fault)
	}
	return nil
}

// printStarting fails while the node can't serve yet, since scripts wait for status to succeed.
func (s *statusStyle) printStarting(out io.Writer, st controlapi.Status) error {
	words := stillStarting.In(s.language)
	if st.Record.Fault == "" {
		return s.print(out, st, words+"\n")
	}
	return cmp.Or(s.print(out, st, ""), errors.New(words))
}

func statusText(st controlapi.Status, site config.Site, language string) (text string) {
	line := func(zh, en string, details ...any) { text += problem.Say(zh, en).With(details...).In(language) + "\n" }
	gigabytes := func(octets int64) string { return fmt.Sprintf("%.1f GB", float64(octets)/(1<<30)) }
	own, number := st.Node, fmt.Sprint(site.Number)
	if site.Number == 0 { // the configuration has an error
		number = "?"
	}
	line("站点 {0} {1}，本机是 {2}，已运行 {3}", "Site {0} {1}. This is {2}, up for {3}",
		number, site.Name, own.Node, time.Duration(own.Uptime)*time.Second)
	for _, n := range st.Nodes {
		if n.Here {
			n.Status = &own
		}
		if n.State != "removed" {
			line("  {0}  {1}  {2}", "  {0}  {1}  {2}", n.Node, doctor.NodeState(n), cmp.Or(n.Status, &wire.Status{}).Version)
		}
	}
	line("本机磁盘剩余 {0}，共 {1}", "This disk has {0} of {1} free", gigabytes(own.DiskFree), gigabytes(own.DiskTotal))
	line("本机接入页面 {0}，话机 {1}，通话 {2}\n", "Pages here: {0}, telephones: {1}, calls: {2}\n",
		own.Consoles, own.Phones, own.Calls)
	return text + doctor.Text(st.Problems, language, time.Now())
}
