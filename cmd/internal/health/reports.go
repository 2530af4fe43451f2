package health

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/guantong-net/guantong/cmd/internal/config"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/fusion/duty/problem/board"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/nodes/gossip"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/storage/sealed"
	"github.com/guantong-net/guantong/transports/warnings/grouprobot"
	"github.com/guantong-net/guantong/transports/warnings/webhook"
)

const webhookTextLength = 2000 // characters

// Reports tells mobiles, webhooks and group robots of new and mended problems.
type Reports struct {
	Node
	Texters  func() []notify.Texter
	reporter *board.Reporter
}

// NewReports creates the reports to the configured recipients.
func NewReports(n Node, texters func() []notify.Texter, topics gossip.Open) *Reports {
	x := &Reports{Node: n, Texters: texters}
	x.reporter = board.NewReporter(board.ReporterConfig{
		Node: n.Config.Node, SiteName: n.Config.Site.Name, After: n.Config.Problems.After,
		Recipients: x.recipients(), Open: topics,
		Store: sealed.JSON[map[string]board.Sent]{Vault: n.Data.Vault, Name: n.Data.KeyFile("problem-reports.json")},
	})
	return x
}

// Problems names the recipients whom a report doesn't reach.
func (x *Reports) Problems() []problem.Problem { return x.reporter.Problems() }

// LastSent returns when a mobile was last sent a report.
func (x *Reports) LastSent(mobile string) time.Time { return x.reporter.LastSent(lastDigits(mobile)) }

// Run reports the changes of a list until ctx ends.
func (x *Reports) Run(ctx context.Context, problems func() []problem.Problem) error {
	for range jobs.Every(ctx, faultsEvery) {
		if list := problems(); list != nil {
			x.reporter.Step(ctx, time.Now(), list)
		}
	}
	return nil
}

func (x *Reports) recipients() (list []board.Recipient) {
	for _, w := range x.Config.Problems.Webhooks {
		send := func(ctx context.Context, r board.Report) error {
			hook, err := webhook.New(w.Settings(), x.Log) // here, since a missing secret mustn't stop the server
			if err != nil {
				return err
			}
			defer hook.Client.Close()
			text := r.Text(x.Config.Problems.Language, webhookTextLength)
			return hook.PostEvent(ctx, x.reportID(r, w.Name, text).String(), map[string]any{
				"type": "problems.changed", "timestamp": time.Now().UTC(), "data": map[string]any{
					"site": x.Config.Site.Number, "text": text, "problems": r.All(), "new": len(r.New),
					"gone": r.Mended,
				},
			})
		}
		list = append(list, board.Recipient{Address: "webhook " + w.Name, Name: w.Name, Send: send})
	}
	for _, typed := range x.Config.Problems.Mobiles {
		mobile := input.Telephone(typed)
		list = append(list, board.Recipient{Address: lastDigits(mobile), Name: "…" + mobile[len(mobile)-4:],
			Send: func(ctx context.Context, r board.Report) error { return x.textProblems(ctx, mobile, r) }})
	}
	return append(list, x.robots()...)
}

// reportID is the same when a report is tried again, so that a receiver can skip it.
func (x *Reports) reportID(r board.Report, to, text string) fusion.ID {
	return fusion.ID{}.Derive(fmt.Sprintln(x.Config.Site.Number, x.Started.UnixNano(), r.Number, to, text))
}

// textProblems tries each text gateway in turn, since the problem may be one of them.
func (x *Reports) textProblems(ctx context.Context, mobile string, r board.Report) error {
	err := errors.New("no text gateway reaches mobiles")
	delivered := func(ok bool) {
		if !ok {
			r.Undelivered()
		}
	}
	deadline, _ := ctx.Deadline()
	texters := x.Texters()
	for i, t := range texters {
		to, characters := t.Address(notify.Person{Mobiles: []string{mobile}}, "")
		if to == "" {
			continue
		}
		text := notify.Text{To: to, Text: r.Text(x.Config.Problems.Language, characters), Level: fusion.Routine,
			Delivered: delivered, Purpose: notify.ForProblem}
		text.ID = x.reportID(r, to, text.Text)
		// A gateway that hangs must leave time for the next.
		text.Expires = time.Now().Add(time.Until(deadline) / time.Duration(min(2, len(texters)-i)))
		try, cancel := context.WithDeadline(ctx, text.Expires)
		err = t.Send(try, text)
		if cancel(); err == nil {
			break
		}
	}
	return err
}

// lastDigits leaves out a country's code, which a reply may have or lack.
func lastDigits(mobile string) string { return mobile[max(0, len(mobile)-config.MobileDigits):] }

const robotTextLength = 600 // characters: one message for any robot

func (x *Reports) robots() (list []board.Recipient) {
	for _, settings := range x.Config.Problems.Robots {
		send := func(ctx context.Context, r board.Report) error {
			robot, err := grouprobot.New(settings, x.Log) // here, since a missing secret mustn't stop the server
			if err != nil {
				return err
			}
			defer robot.Client.Close()
			return robot.Say(ctx, r.Text(x.Config.Problems.Language, robotTextLength))
		}
		list = append(list, board.Recipient{Address: "robot " + settings.Name, Name: settings.Name, Send: send})
	}
	return list
}
