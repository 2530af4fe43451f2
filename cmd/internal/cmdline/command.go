package cmdline

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/cmd/internal/config"
)

// Command is a command, a group of commands, or both.
type Command struct {
	Name    string
	Words   string // as help shows them, such as "UNIT FILE [HOST:7400 ...]"; their count is checked
	Summary string // one short sentence, for the list of commands
	Details string
	Example string // a whole command line, or one on each line
	Flags   []Flag
	Run     Action // nil for a mere group

	Commands []Command
	Hidden   bool                    // only programs call it
	Mend     func([]string) []string // repairs the words before they are counted
	Chinese  func() string           // the help for a reader of Chinese; it returns "" for other readers
}

// Action carries out a command.
type Action func(context.Context, Call) error

// Call is what the operator has asked for, besides the command's own flags.
type Call struct {
	Words    []string
	In       io.Reader
	Out, Err io.Writer
	Program  config.Program
	File     string // of -config
	Data     string // of -data
}

// Config loads the configuration that the command line names.
func (c Call) Config() (config.Config, error) {
	c.Program.Data = c.Data
	return c.Program.Load(c.File)
}

// Print prints a line unless err is set, so that it can take the results of a request.
func (c Call) Print(line string, err error) error {
	if err == nil {
		_, err = fmt.Fprintln(c.Out, line)
	}
	return err
}

// Configured returns an action that runs only with a valid configuration.
func Configured(run func(context.Context, config.Config, Call) error) Action {
	return func(ctx context.Context, call Call) error {
		c, err := call.Config()
		if err != nil {
			return err
		}
		return run(ctx, c, call)
	}
}

// ErrUsage marks a wrong command line.
var ErrUsage = errors.New("see guantong help")

// Usagef says what is wrong with a command line. Run adds the command's name.
func Usagef(format string, args ...any) error {
	return fmt.Errorf("%s: %w", fmt.Sprintf(format, args...), ErrUsage)
}

// Find returns the command that the names lead to from c.
func (c Command) Find(names ...string) (Command, bool) {
	for _, name := range names {
		i := slices.IndexFunc(c.Commands, func(sub Command) bool { return sub.Name == name })
		if i < 0 {
			return Command{}, false
		}
		c = c.Commands[i]
	}
	return c, true
}

// checkWords fails if the words are too few or too many for c.Words, or name no command of a group.
func (c Command) checkWords(words []string) error {
	required, _, _ := strings.Cut(c.Words, "[")
	least := len(strings.Fields(strings.TrimSuffix(required, "...")))
	endless := strings.Contains(c.Words, " ...")
	switch {
	case len(c.Commands) > 0 && len(words) > 0:
		return c.unknown(words[0])
	case c.Run == nil:
		return Usagef("name one of %s", strings.Join(c.names(), ", "))
	case len(words) > 0 && c.Words == "":
		return Usagef("it takes no words, such as %q", words[0])
	case len(words) < least, len(words) > len(strings.Fields(c.Words)) && !endless:
		return Usagef("it takes %s", c.Words)
	}
	return nil
}

// names returns the names of a group's commands.
func (c Command) names() (names []string) {
	for _, sub := range c.Commands {
		if !sub.Hidden {
			names = append(names, sub.Name)
		}
	}
	return names
}
