package imports

import (
	"context"

	"github.com/guantong-net/guantong/clients/roster"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/input"
)

// maxRowsAtOnce limits a list whose import a request waits for.
const maxRowsAtOnce = 2000

// Options say how AtOnce treats a list.
type Options struct {
	CheckOnly bool
	OwnParts  bool              // skip the parts of a row that the caller may not change, and don't refuse them
	Answers   map[string]string // by the questions' IDs
}

// AtOnce imports a short list, and returns when it is in the record. It imports nothing if a row is wrong.
func (s *Service) AtOnce(
	ctx context.Context, c *dispatch.Actor, id fusion.ID, file []byte, o Options,
) (wire.ImportReply, error) {
	if err := s.Rules.CheckKeyUnused(id); err != nil {
		return wire.ImportReply{}, err
	}
	list, err := roster.Read(file, maxRowsAtOnce, func(int) {}) // nobody watches the progress
	if err != nil {
		return wire.ImportReply{}, err
	}
	if len(list.Ignored) > 0 {
		return wire.ImportReply{}, fusion.E(fusion.BadRequest, "unknown_column",
			"no column %q; there are number, name, kind, org, department, "+
				"duty, mobile, user, roles, extension, class, groups, division, deputy, superior, radio, beidou",
			input.Excerpt(list.Ignored[0]))
	}
	im := s.newImport(c, id, list)
	im.OwnParts, im.Answers = o.OwnParts, o.Answers
	return s.importRows(ctx, c, im, o.CheckOnly)
}

// importRows checks a list, and imports it if nothing is wrong.
func (s *Service) importRows(
	ctx context.Context, c *dispatch.Actor, im roster.Import, checkOnly bool,
) (out wire.ImportReply, err error) {
	collect := func(results []roster.Result) {
		for _, x := range results {
			out.Rows = append(out.Rows, x.Row)
			if x.Row.Error != "" {
				out.Errors++
			}
		}
	}
	// A check isn't audited, so it must not reveal the passwords of an earlier import.
	collectRedacted := func(results []roster.Result) {
		for i := range results {
			results[i].Row.Password, results[i].Row.Secret = "", ""
		}
		collect(results)
	}
	out.Rows, out.Omitted = []wire.ImportRow{}, im.List.Omitted()
	if err := im.Check(ctx, collectRedacted); err != nil || out.Errors > 0 || checkOnly {
		return out, err
	}
	out = wire.ImportReply{Rows: []wire.ImportRow{}, Applied: true, Omitted: out.Omitted}
	err = im.Apply(ctx, nil, collect)
	s.Audit.Action(c, "import", "", "")
	return out, err
}
