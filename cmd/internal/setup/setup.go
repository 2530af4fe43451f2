package setup

import (
	"cmp"
	"context"
	"fmt"
	"os"

	"github.com/guantong-net/guantong/cmd/internal/cmdline"
	"github.com/guantong-net/guantong/cmd/internal/language"
)

// Command declares "setup".
func Command() cmdline.Command {
	u := &session{language: language.Terminal()}
	return cmdline.Command{
		Name: "setup", Summary: "Set up a production site, or change one.",
		Details: "It asks questions, unless options give answers. A new site needs a number and a name.\n" +
			"It writes the file of -config; without one, the packaged file or guantong.yaml.",
		Example: "guantong setup -number 42 -name 青川县应急管理局 -backup /mnt/stick/guantong",
		Flags: []cmdline.Flag{
			cmdline.String(&u.number, "number N", "the site's number, 1 to 1676, unique in the province"),
			cmdline.String(&u.name, "name NAME", "the site's name"),
			cmdline.String(&u.key, "key FILE", "encrypt a new site with this key, which is made if it is missing"),
			cmdline.String(&u.backup, "backup DIR", "add a directory for backups"),
			cmdline.String(&u.listen, "listen HOST:PORT", "open the port for further servers and townships, such as [::]:7400"),
			cmdline.String(&u.separate, "separate-admins y|n",
				"administrators hear nothing, and need approval to hand out access (new sites: y)"),
			cmdline.Bool(&u.endTrial, "end-trial", "make a trial site a real one, for good"),
			cmdline.Language(&u.language),
		},
		Chinese: func() string { return u.text(helpInChinese, "") },
		Run:     u.run,
	}
}

// run asks its questions, unless flags give answers.
func (u *session) run(ctx context.Context, call cmdline.Call) error {
	u.program, u.out, u.data = call.Program, call.Out, call.Data
	u.file = cmp.Or(call.File, call.Program.File, "guantong.yaml")
	if file, isFile := call.In.(*os.File); isFile {
		u.atTerminal = language.IsTerminal(file)
	}
	if err := u.load(ctx); err != nil {
		return err
	}
	if u.number+u.name+u.key+u.backup+u.listen+u.separate == "" && !u.endTrial {
		if err := u.interview(ctx, call.In); err != nil {
			return err
		}
	}
	for _, q := range u.questions() {
		if err := q.accept(*q.answer); err != nil {
			return fmt.Errorf("%s: %w", q.flag, err)
		}
	}
	return u.apply(ctx)
}
