package commands

import (
	"context"
	"slices"
	"strconv"
	"time"

	"github.com/guantong-net/guantong/cmd/internal/cmdline"
	"github.com/guantong-net/guantong/cmd/internal/config"
	"github.com/guantong-net/guantong/cmd/internal/controlapi"
)

// request returns an action that sends these words and the operator's to the running server, and prints its reply.
func request(words ...string) cmdline.Action {
	return cmdline.AtServer(func(ctx context.Context, c config.Config, call cmdline.Call) error {
		return call.Print(controlapi.At(c.Data).Request(ctx, slices.Concat(words, call.Words)...))
	})
}

// requests returns a group whose commands are requests of the same name, unless they have an action.
func requests(name, summary string, commands ...cmdline.Command) cmdline.Command {
	for i, c := range commands {
		if c.Run == nil {
			commands[i].Run = request(name, c.Name)
		}
	}
	return cmdline.Command{Name: name, Summary: summary, Commands: commands}
}

func tokenCommand() cmdline.Command {
	valid := time.Hour
	return cmdline.Command{
		Name: "token", Summary: "Print a token with which one more node can join.",
		Example: "guantong token -valid 24h",
		Flags:   []cmdline.Flag{cmdline.Duration(&valid, "valid DURATION", "how long it is valid: 1h, or up to a week")},
		Run: func(ctx context.Context, call cmdline.Call) error {
			return request("token", strconv.Itoa(int(valid/time.Second)))(ctx, call)
		},
	}
}

func handoverCommand() cmdline.Command {
	return cmdline.Command{
		Name: "handover", Words: "[NODE]", Summary: "Give leadership to another node. Run it at the leader.",
		Example: "guantong handover node-2", Run: request("handover"),
	}
}

func nodeCommand() cmdline.Command {
	return requests("node", "Drain, remove or find a node of this site.", []cmdline.Command{{
		Name: "drain", Words: "NODE", Summary: "Stop a node from leading.", Example: "guantong node drain node-2",
	}, {
		Name: "serve", Words: "NODE", Summary: "Allow a node to lead again.", Example: "guantong node serve node-2",
	}, {
		Name: "remove", Words: "NODE", Summary: "Remove a node from the site.", Example: "guantong node remove node-2",
	}, {
		Name: "address", Words: "NODE HOST:7400",
		Summary: "Say where another node is now, after all nodes have changed their addresses.",
		Example: "guantong node address node-2 192.0.2.12:7400",
	}}...)
}

func stateCommand() cmdline.Command {
	patiently := func(verb string) cmdline.Action {
		return cmdline.AtServer(func(ctx context.Context, c config.Config, call cmdline.Call) error {
			return call.Print(controlapi.At(c.Data).Within(controlapi.BackupTimeout).Request(ctx, "state", verb))
		})
	}
	return requests("state", "Check, compare or purge this node's stored data.", []cmdline.Command{{
		Name: "hash", Summary: "Print this node's last applied log entry and the hash of its state.",
		Details: "Nodes that have applied the same entries have the same hash.", Example: "guantong state hash",
	}, {
		Name: "verify", Summary: "Read all stored data now, and repair what is damaged.",
		Details: "The server does this slowly each day.", Example: "guantong state verify", Run: patiently("verify"),
	}, {
		Name: "purge", Summary: "Write the record anew, so that deleted data leaves this node's disk now.",
		Details: "The server does this each week.", Example: "guantong state purge", Run: patiently("purge"),
	}}...)
}
