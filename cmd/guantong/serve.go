package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"github.com/guantong-net/guantong/cluster/power"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/notify/escalation"
	"github.com/guantong-net/guantong/fusion/notify/order"
)

func serveCommand(ctx context.Context, args []string, out, errOut io.Writer) error {
	var from siteSource
	c, rest, err := parseCommand("serve", args, func(fs *flag.FlagSet) {
		fs.StringVar(&from.invitation, "join", "", "TOKEN@HOST:PORT")
		fs.BoolVar(&from.noTrial, "no-trial", false, "end when there is no site yet, instead of setting a trial site up")
	})
	if err != nil {
		return err
	}
	if len(rest) > 0 {
		return fmt.Errorf("serve: %q: %w", rest[0], errUsage)
	}
	if _, err := os.Stat(filepath.Join(c.Data, "keys", "ca.pem")); from.noTrial && from.invitation == "" && errors.Is(err, fs.ErrNotExist) {
		// Before anything is written there, because only an empty directory can join a site.
		return fmt.Errorf("%s: %w", c.Data, errNoSite)
	}
	log, err := logger(errOut, c.Log)
	if err != nil {
		return err
	}
	if err := c.checkUnused(); err != nil {
		log.Warn("a part of the configuration is not used", "error", err)
	}
	var kept backlog
	return keepServing(ctx, log, func(ctx context.Context) error {
		return power.Await(ctx, power.Config{UPS: c.Power.UPS, Log: log}, c.Power.Settle)
	}, func(ctx context.Context, first bool) (bool, error) {
		return serveOnce(ctx, c, from, log, out, first, &kept)
	})
}

// restartAfter is the pause before a failed server starts again.
const restartAfter = time.Second

// keepServing restarts a server that failed while it served: a disk that hung for a moment must not silence a
// site until somebody comes. After a stop for lack of power it first waits until powered returns. If the very
// first start fails, it returns the error, because the operator must act.
func keepServing(ctx context.Context, log *slog.Logger, powered func(context.Context) error, serve func(ctx context.Context, first bool) (served bool, err error)) error {
	for first := true; ; first = false {
		served, err := serve(ctx, first)
		if ctx.Err() != nil || err == nil || first && !served {
			return err
		}
		if errors.Is(err, power.ErrEmpty) {
			if err := powered(ctx); err != nil {
				return err
			}
			continue
		}
		log.Error("the server starts over", "error", err)
		if !jobs.Pause(ctx, restartAfter) {
			return nil
		}
	}
}

// backlog is what a server has in memory only, and hands to the next one when it starts over.
type backlog struct {
	orders order.Backlog
	alarms escalation.Unrecorded
}

// serveOnce creates a server and serves until ctx ends or a part fails.
func serveOnce(ctx context.Context, c config, from siteSource, log *slog.Logger, out io.Writer, first bool,
	kept *backlog) (served bool, err error) {
	s, err := newServer(ctx, c, from, log, out)
	if err != nil {
		return false, err
	}
	if first {
		if _, err := fmt.Fprintf(out, "Guantong 贯通 %s: site %d %s\n  console %s\n  site CA certificate %s (SHA-256 %s)\n",
			version, c.Site.Number, c.Site.Name, s.console.URL(), filepath.Join(c.Data, "keys", "ca.pem"),
			s.authority.Fingerprint()); err != nil {
			return false, errors.Join(err, s.close())
		}
	}
	s.orders.Resume(kept.orders)
	s.alarms.Resume(kept.alarms)
	err = s.run(ctx)
	*kept = backlog{s.orders.Backlog(), s.alarms.Unrecorded()}
	return true, errors.Join(err, s.close())
}
