package commands

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/guantong-net/guantong/clients/doctor"
	"github.com/guantong-net/guantong/cmd/internal/cmdline"
	"github.com/guantong-net/guantong/cmd/internal/config"
	"github.com/guantong-net/guantong/cmd/internal/controlapi"
	"github.com/guantong-net/guantong/cmd/internal/language"
	"github.com/guantong-net/guantong/fusion/duty/problem"
)

// ErrProblems ends "doctor" if it has listed problems.
var ErrProblems = errors.New("the site has problems")

func doctorCommand() cmdline.Command {
	style := &statusStyle{language: language.Terminal()}
	return cmdline.Command{
		Name: "doctor", Summary: "List the site's problems, and what to do about each.",
		Details: "It exits with status 1 if there is one.", Example: "guantong doctor -lang zh",
		Flags: []cmdline.Flag{cmdline.Bool(&style.json, "json", "print JSON"), cmdline.Language(&style.language)},
		Run:   style.doctor,
	}
}

func (s *statusStyle) doctor(ctx context.Context, call cmdline.Call) error {
	c, flaw := call.ConfigOrSalvage()
	if flaw != nil {
		advice := problem.Say("请先改正配置文件；改正前不要重启服务", "mend the configuration first, and don't restart until then")
		flaw = fmt.Errorf("%s: %w", advice.In(s.language), flaw)
		if c.Data == "" {
			return flaw
		}
	}
	return errors.Join(s.listProblems(ctx, c, flaw == nil, call), flaw)
}

var lookedOnlyIn = problem.Say("\n只检查了数据目录 {0}。如果服务启动时带有 -config 或 -data，请给 doctor 加上同样的选项。\n",
	"\nOnly the data directory {0} was tried. If the server was started with -config or -data, give doctor the same.\n")

func (s *statusStyle) listProblems(ctx context.Context, c config.Config, configValid bool, call cmdline.Call) error {
	var st controlapi.Status
	var note problem.Phrase
	if configValid && len(c.Problems.Mobiles)+len(c.Problems.Webhooks)+len(c.Problems.Robots) == 0 {
		note = problem.Say("\n出了问题不会通知任何人：请在配置中填写 problems.mobiles。\n",
			"\nNobody is told of new problems: set problems.mobiles in the configuration.\n")
	}
	switch err := controlapi.At(c.Data).Ask(ctx, "status", &st); {
	case err != nil:
		st.Problems = []problem.Problem{doctor.ServerDown(c.Node, err)}
		if call.Options() == "" {
			note = lookedOnlyIn.With(c.Data)
		}
	case st.Starting:
		return errors.New(stillStarting.In(s.language))
	case st.Problems == nil && st.Record.Fault != "":
		st.Problems = []problem.Problem{doctor.ServerDown(c.Node, errors.New(st.Record.Fault))}
	case st.Problems == nil:
		return errors.New("the server has no list of problems: it hangs, or runs release 0.2 or earlier")
	}
	text := doctor.Text(st.Problems, s.language, time.Now()) + note.In(s.language)
	if err := s.print(call.Out, st.Problems, text); err != nil || len(st.Problems) == 0 {
		return err
	}
	return ErrProblems
}
