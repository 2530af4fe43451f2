package server

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"github.com/guantong-net/guantong/cluster/power"
	"github.com/guantong-net/guantong/cmd/internal/commands"
	"github.com/guantong-net/guantong/cmd/internal/config"
	"github.com/guantong-net/guantong/cmd/internal/datadir"
	"github.com/guantong-net/guantong/cmd/internal/setup"
	"github.com/guantong-net/guantong/cmd/internal/watchdog"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/notify/escalation"
	"github.com/guantong-net/guantong/fusion/notify/order"
)

// serve runs the server until ctx ends. When the first page has taken a code, it goes on with the code's site.
func serve(ctx context.Context, c config.Config, start commands.Start, out, errOut io.Writer) (err error) {
	source := siteSource{invitation: start.Invitation, noTrial: start.NoTrial}
	if setup.IsCode(start.Invitation) || datadir.New(c, nil).HasDraft() {
		if c, err = takeCode(ctx, c, start.Invitation, out); err != nil {
			return err
		}
		source.invitation = ""
	}
	siteCtx, leave := context.WithCancel(ctx)
	defer leave()
	source.leaveTrial = leave
	err = serveSite(siteCtx, c, source, out, errOut)
	if ctx.Err() != nil || !datadir.New(c, nil).HasDraft() {
		return err
	}
	return serve(ctx, c, commands.Start{}, out, errOut)
}

// takeCode sets the data directory up by a code or a draft, and returns the configuration with the given settings.
func takeCode(ctx context.Context, c config.Config, join string, out io.Writer) (config.Config, error) {
	defer watchdog.Excuse(ctx)()
	err := setup.TakeCode(ctx, c, join, out)
	_, notByCode := os.Stat(filepath.Join(c.Data, config.GivenToSite))
	if errors.Is(err, setup.ErrHasSite) && notByCode == nil { // the flag may stand in a service's command for good
		return c, nil
	}
	if err != nil {
		return c, err
	}
	return c.Program.Load(c.Path)
}

func serveSite(ctx context.Context, c config.Config, source siteSource, out, errOut io.Writer) error {
	siteMustExist := source.noTrial && source.invitation == ""
	if _, err := os.Stat(filepath.Join(c.Data, "keys", "ca.pem")); siteMustExist && errors.Is(err, fs.ErrNotExist) {
		// Fail before anything is written, because only a node with an empty directory can join a site later.
		return fmt.Errorf("%s: %w", c.Data, setup.ErrNoSite)
	}
	log, err := c.Log.Logger(errOut)
	if err != nil {
		return err
	}
	if err := c.CheckUnused(); err != nil {
		log.Warn("a part of the configuration is not used", "error", err)
	}
	reloads, stop := allowReloads(c)
	defer stop()
	pending := backlog{reloads: reloads}
	return keepServing(ctx, log, func(ctx context.Context) error {
		defer watchdog.Excuse(ctx)()
		return power.Await(ctx, power.Config{UPS: c.Power.UPS, Log: log}, c.Power.Settle)
	}, func(ctx context.Context, first bool) (bool, error) {
		served, err := serveOnce(ctx, reloads.apply(c), source, log, out, first, &pending)
		if fence, fenced := errors.AsType[datadir.FenceError](err); fenced { // the site goes on without this node
			defer watchdog.Excuse(ctx)()
			log.ErrorContext(ctx, "this node serves nobody", "error", err)
			err = standAside(ctx, datadir.New(c, log), fence)
		}
		return served, err
	})
}

// restartAfter is the pause before a failed server starts again.
const restartAfter = time.Second

// keepServing restarts a server that failed while it served: a disk that hung for a moment must not silence a
// site until somebody comes. After a stop for lack of power it calls awaitPower first. If the very
// first start fails, it returns the error, because the operator must act.
func keepServing(ctx context.Context, log *slog.Logger, awaitPower func(context.Context) error,
	serve func(ctx context.Context, first bool) (served bool, err error)) error {
	for first := true; ; first = false {
		served, err := serve(ctx, first)
		neverStarted := first && !served
		if ctx.Err() != nil || err == nil || neverStarted {
			return err
		}
		if errors.Is(err, power.ErrEmpty) {
			if err := awaitPower(ctx); err != nil {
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

// backlog survives a restart within the process: orders and alarms that aren't in the record yet, and reloads.
type backlog struct {
	orders  order.Backlog
	alarms  escalation.Unrecorded
	reloads *reloadSource
}

// serveOnce creates a server and serves until ctx ends or a part fails.
func serveOnce(ctx context.Context, c config.Config, source siteSource, log *slog.Logger, out io.Writer, first bool,
	pending *backlog) (served bool, err error) {
	started := watchdog.Excuse(ctx)
	s, err := newServerOrRepair(ctx, c, log, func() (*server, error) {
		return newServer(ctx, c, source, pending.reloads, log, out)
	})
	started()
	if err != nil {
		return false, err
	}
	if first {
		if _, err := fmt.Fprintf(out,
			"Guantong 贯通 %s: site %d %s\n  console %s\n  site CA certificate %s (SHA-256 %s)\n%s",
			c.Program.Version, s.cfg.Site.Number, s.cfg.Site.Name, s.console.URL(),
			filepath.Join(c.Data, "keys", "ca.pem"),
			s.data.Authority.Fingerprint(), s.console.trust.hint()); err != nil {
			return false, errors.Join(err, s.close())
		}
	}
	s.orders.giver.Resume(pending.orders)
	s.help.alarms.Resume(pending.alarms)
	err = s.run(jobs.WithPulse(ctx))
	pending.orders, pending.alarms = s.orders.giver.Backlog(), s.help.alarms.Unrecorded()
	return true, errors.Join(err, s.close())
}
