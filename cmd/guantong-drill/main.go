package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/drill/onesite"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	passed, err := command(ctx, os.Args[1:], os.Stdin, os.Stdout, os.Stderr)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "guantong-drill:", err)
	}
	if err != nil || !passed {
		os.Exit(1)
	}
}

func command(ctx context.Context, args []string, in io.Reader, out, errOut io.Writer) (passed bool, err error) {
	if len(args) == 0 {
		return false, harness.ErrUsage
	}
	switch args[0] {
	case "list":
		for _, s := range scenarios {
			if _, err := fmt.Fprintf(out, "%-5s %-13s %s\n", s.Kind, s.Name, s.What); err != nil {
				return false, err
			}
		}
		return true, nil
	case "legs": // this and the next two are child processes that benchmarks start
		return true, onesite.LegsCommand(ctx, in, out)
	case "screens":
		return true, onesite.ScreensCommand(ctx, in, out)
	case "bare":
		return true, onesite.BareCommand(ctx, in, out)
	case "visit":
		return true, onesite.VisitCommand(ctx, args[1:], in, out)
	case "run", "bench":
		if len(args) < 2 {
			return false, harness.ErrUsage
		}
		for _, s := range scenarios {
			if s.Kind == args[0] && s.Name == args[1] {
				return harness.RunScenario(ctx, s, args[2:], out, errOut)
			}
		}
	}
	return false, fmt.Errorf("no %q: %w", strings.Join(args[:min(2, len(args))], " "), harness.ErrUsage)
}
