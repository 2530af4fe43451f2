package commands

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/cmd/internal/cmdline"
	"github.com/guantong-net/guantong/cmd/internal/config"
	"github.com/guantong-net/guantong/cmd/internal/controlapi"
	"github.com/guantong-net/guantong/fusion/state"
)

func gatewayCommand() cmdline.Command {
	return cmdline.Command{Name: "gateway", Summary: "List, test and capture the radios and other connected devices.",
		Commands: []cmdline.Command{{
			Name: "list", Summary: "List the radios and other connected devices, with their states.",
			Example: "guantong gateway list", Run: cmdline.AtServer(listGateways),
		}, gatewayTrialCommand(), gatewayCaptureCommand()}}
}

func listGateways(ctx context.Context, c config.Config, call cmdline.Call) error {
	var list []wire.GatewayState
	if err := controlapi.At(c.Data).Ask(ctx, "gateways", &list); err != nil {
		return err
	}
	return printGateways(call.Out, list)
}

func printGateways(out io.Writer, list []wire.GatewayState) error {
	w := tabwriter.NewWriter(out, 0, 8, 2, ' ', 0)
	for _, g := range list {
		status := "up"
		if !g.Up {
			status = "down"
		} else if g.Idle {
			status = "idle"
		}
		groups := make([]string, 0, len(g.Channels))
		for _, c := range g.Channels {
			groups = append(groups, strings.Trim(fmt.Sprint(c.Groups), "[]"))
		}
		// Flush returns the error.
		_, _ = fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\t%s\t%s\n",
			g.Name, g.Node, g.Kind, status, g.Port, strings.Join(groups, "; "), g.Why)
	}
	for _, g := range list {
		printStations(w, g, time.Now())
	}
	return w.Flush()
}

// printStations writes a radio's table of who hears whom to a tabwriter, whose Flush returns any error.
func printStations(w io.Writer, g wire.GatewayState, now time.Time) {
	if len(g.Stations) == 0 {
		return
	}
	ago := func(at state.Millis) string {
		if at == 0 {
			return "-"
		}
		return max(now.Sub(time.UnixMilli(int64(at))), 0).Round(time.Second).String() + " ago"
	}
	_, _ = fmt.Fprintf(w, "\nstations of %s at %s\ncall\tnumber\twe heard it\tit heard us\tit hears\n", g.Name, g.Node)
	for _, s := range g.Stations {
		heardUs := ago(s.HeardUs)
		if s.Silent {
			heardUs = "no answer"
		}
		hears := cmp.Or(strings.Trim(fmt.Sprint(s.Hears), "[]"), "-")
		_, _ = fmt.Fprintf(w, "%s\t%d\t%s\t%s\t%s\n", s.Call, s.Site, ago(s.Heard), heardUs, hears)
	}
}
