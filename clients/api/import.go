package api

import (
	"context"
	"io"
	"mime"
	"net/http"
	"time"

	"github.com/guantong-net/guantong/clients/roster"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/people/identity"
)

const (
	maxImport     = 2 << 20 // octets
	maxRows       = 2000
	importTimeout = 5 * time.Minute
	uploadTimeout = 15 * time.Minute // enough for 50 MB at 512 kbit/s
	// downloadTimeout and exportTimeout limit how long a slow client may take for a file.
	downloadTimeout = 30 * time.Minute
	exportTimeout   = time.Hour
)

// importNow imports a list and answers when it is in the record. startImport imports larger ones in the
// background.
func (s *importRoutes) importNow(r *http.Request) (wire.ImportReply, error) {
	c := actorOf(r)
	if err := mayImport(c); err != nil {
		return wire.ImportReply{}, err
	}
	kind, _, err := mime.ParseMediaType(r.Header.Get("Content-Type"))
	if err != nil || (kind != "text/csv" && kind != workbookType) {
		return wire.ImportReply{}, bad("bad_content_type", "the Content-Type must be text/csv or %s", workbookType)
	}
	id, err := s.requestID(r)
	if err == nil {
		err = s.importRules.CheckKeyUnused(id)
	}
	if err != nil {
		return wire.ImportReply{}, err
	}
	file, err := io.ReadAll(r.Body)
	if err != nil {
		return wire.ImportReply{}, readError(err)
	}
	list, err := roster.Read(file, maxRows, func(int) {}) // nobody watches the progress
	if err != nil {
		return wire.ImportReply{}, err
	}
	if len(list.Ignored) > 0 {
		return wire.ImportReply{}, bad("unknown_column",
			"no column %q; there are number, name, kind, org, department, "+
				"duty, mobile, user, roles, extension, class, groups, division, deputy, superior",
			input.Excerpt(list.Ignored[0]))
	}
	q := query{r: r}
	im := s.newImport(c, id, list)
	im.OwnParts = q.flag("own") // skip the parts of a row that the caller may not change, and don't refuse them
	return s.importRows(r.Context(), c, im, q.flag("check"))
}

const workbookType = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"

func mayImport(c *dispatch.Actor) error {
	if !c.May(identity.AdminObjects) && !c.May(identity.AdminUsers) {
		return dispatch.Lacks(identity.AdminObjects)
	}
	return nil
}

// importRows checks a list, and imports it if nothing is wrong.
func (s *importRoutes) importRows(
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
	s.audit.Action(c, "import", "", "")
	return out, err
}
