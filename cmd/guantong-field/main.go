// Command guantong-field is a field terminal (野外终端): a unit with its own outbox and journal, which exchanges
// data with its home site over any link that is up. Package clients/field does the work; this program
// connects it to the disk, the bearers and the screen.
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"syscall"

	build "github.com/guantong-net/guantong/cmd/internal/version"
	"github.com/guantong-net/guantong/transports/serial/ptt"
)

// version is set by the linker. Otherwise main takes it from the build information.
var version string

const usage = `Guantong 贯通 field terminal 野外终端

  guantong-field enrol [-data DIR] FILE    take the credential that "guantong field enrol UNIT FILE" made at the home site
  guantong-field screen [-config FILE] [-data DIR] [-lang zh|en]   run the terminal, with its screen
  guantong-field run   [-config FILE] [-data DIR]   run it without a screen: the local HTTP API only (headless)
  guantong-field status [-data DIR]        how the running terminal stands
  guantong-field send  [-data DIR] NUMBER[,NUMBER...] TEXT [PRECEDENCE]   write a message by the running terminal
  guantong-field report [-data DIR] NUMBER[,NUMBER...] LINE [PHOTO...]   write an incident report, such as "洪水 失联7 道路中断 请派冲锋舟"
  guantong-field courier export|import [-data DIR] FILE   what the home site is owed, in a sealed file to be carried there (离线摆渡); and back
  guantong-field config show               the commented configuration, which is its manual
  guantong-field version
`

func main() {
	version = build.Of(version)
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := run(ctx, os.Args[1:], os.Stdout, os.Stderr); err != nil {
		fmt.Fprintln(os.Stderr, "guantong-field:", err)
		if errors.Is(err, errUsage) {
			os.Exit(2)
		}
		os.Exit(1)
	}
}

var errUsage = errors.New("see guantong-field help")

func run(ctx context.Context, args []string, out, errOut io.Writer) error {
	name := "help"
	if len(args) > 0 {
		name, args = args[0], args[1:]
	}
	switch name {
	case "enrol":
		return enrolCommand(args, out)
	case "screen":
		return screenCommand(ctx, args, os.Stdin, out)
	case "run":
		return runCommand(ctx, args, out, errOut)
	case "status":
		return statusCommand(ctx, args, out)
	case "send":
		return sendCommand(ctx, args, out)
	case "report":
		return reportCommand(ctx, args, out)
	case "courier":
		return courierCommand(ctx, args, out)
	case "scale":
		return scaleCommand(args, os.Stdin, out)
	case "config":
		_, err := out.Write(defaultConfig)
		return err
	case "version":
		_, err := fmt.Fprintln(out, "guantong-field", version)
		return err
	case "let-go": // internal: the helper process that releases a radio's PTT if the terminal dies
		return ptt.Main(args)
	case "help", "-h", "--help":
		_, err := fmt.Fprint(out, usage)
		return err
	}
	return fmt.Errorf("unknown command %q: %w", name, errUsage)
}
