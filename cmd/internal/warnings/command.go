package warnings

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// Command is "guantong warning", with its output streams, clock and source of randomness.
type Command struct {
	Out, Err io.Writer
	Now      time.Time
	Random   io.Reader
	Usage    error // wrapped by the error for a wrong command line
}

// Run runs "check" or "convert".
func (c Command) Run(args []string) error {
	switch {
	case len(args) > 0 && args[0] == "check":
		return c.check(args[1:])
	case len(args) > 0 && args[0] == "convert":
		return c.convert(args[1:])
	}
	return c.usageError("say check or convert")
}

func (c Command) usageError(format string, args ...any) error {
	return fmt.Errorf("warning: %s: %w", fmt.Sprintf(format, args...), c.Usage)
}

// parse parses the flags and returns the file names. Flags may also come after file names.
func (c Command) parse(flags *flag.FlagSet, args []string) (files []string, err error) {
	flags.SetOutput(io.Discard)
	for len(args) > 0 {
		if err := flags.Parse(args); err != nil {
			return nil, c.usageError("%v", err)
		}
		left := flags.Args()
		consumed := len(args) - len(left)
		flagsEnded := consumed > 0 && args[consumed-1] == "--"
		if len(left) == 0 || flagsEnded {
			return append(files, left...), nil
		}
		files, args = append(files, left[0]), left[1:]
	}
	return files, nil
}

// errorText returns an error's message without its machine-readable code.
func errorText(err error) string {
	if e, ok := errors.AsType[*fusion.Error](err); ok {
		return e.Detail
	}
	return err.Error()
}
