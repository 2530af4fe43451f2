package commands

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/guantong-net/guantong/cmd/internal/cmdline"
	"github.com/guantong-net/guantong/cmd/internal/config"
	"github.com/guantong-net/guantong/cmd/internal/setup"
	"github.com/guantong-net/guantong/transports/serial/ptt"
)

// Server runs the server until ctx ends.
type Server func(ctx context.Context, c config.Config, start Start, out, errOut io.Writer) error

// Start says what a server does if its data directory has no site.
type Start struct {
	Invitation string // a join code, a township's file, or TOKEN@HOST:PORT of a site to join
	NoTrial    bool   // fail, instead of setting up a trial site
}

func serveCommand(server Server) cmdline.Command {
	var start Start
	return cmdline.Command{
		Name: "serve", Summary: "Run the server.",
		Details: "With an empty data directory it sets up a trial site, whose first page also takes a join code.",
		Example: "guantong serve -config /etc/guantong/guantong.yaml -no-trial",
		Flags: []cmdline.Flag{
			cmdline.Bool(&start.NoTrial, "no-trial", "exit with status 3 instead"),
			cmdline.String(&start.Invitation, "join CODE", "take a join code, a township's file, or a node's TOKEN@HOST:7400 instead"),
		},
		Run: cmdline.Configured(func(ctx context.Context, c config.Config, call cmdline.Call) error {
			err := server(ctx, c, start, call.Out, call.Err)
			if errors.Is(err, setup.ErrNoSite) && call.Options() != "" {
				err = fmt.Errorf("%w\n  Add to each 以上命令均须加上:%s", err, call.Options())
			}
			return err
		}),
	}
}

func letGoCommand() cmdline.Command {
	return cmdline.Command{
		Name: "let-go", Words: "HOST:PORT", Hidden: true,
		Summary: "Release a radio's push-to-talk when the server dies. The server starts this itself.",
		Example: "guantong let-go 127.0.0.1:4532",
		Run:     func(_ context.Context, call cmdline.Call) error { return ptt.Main(call.Words) },
	}
}
