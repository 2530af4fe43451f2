package api

import (
	"bytes"
	"cmp"
	"io"
	"mime"
	"net/http"
	"path"
	"strconv"
	"strings"
	"time"

	"github.com/guantong-net/guantong/clients/imports"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/people/identity"
)

// importRoutes serves imports of people from lists.
type importRoutes struct {
	base
	imports *imports.Service
}

func (s *importRoutes) subject() subject {
	return subject{
		routes: []route{
			{pattern: "GET /imports", handler: answer(s.listImports),
				summary: "The imports that are under way, and those whose account sheets aren't printed yet."},
			{pattern: "POST /imports", handler: upload(mediaOctets, answer(s.uploadList)),
				limit: maxList, timeout: uploadTimeout, query: "name",
				summary: "Upload a list of people: CSV or .xlsx, with up to 100,000 rows. It is checked in the " +
					"background, but not imported yet."},
			{pattern: "GET /imports/{id}", handler: answer(s.getImport),
				summary: "The progress of an import."},
			{pattern: "DELETE /imports/{id}", handler: answer(s.dropImport),
				summary: "Stop an import, or discard its list. Rows that were imported stay."},
			{pattern: "GET /imports/{id}/rows", handler: answer(s.listImportRows), query: "wrong cursor limit",
				summary: "The rows of a list, each with its result. `wrong=1` gives only rows with an error, a " +
					"warning or a question."},
			{pattern: "POST /imports/{id}/answers", handler: withBody(s.answerImport), limit: maxAnswers,
				summary: "Say whom the rows with a `question` mean. The list is then checked again."},
			{pattern: "POST /imports/{id}/groups", handler: withKey(s, s.addImportGroups),
				right: identity.AdminObjects, limit: 1 << 10,
				summary: "Create the `missing_groups` of a checked list, which is then checked again."},
			{pattern: "POST /imports/{id}/start", handler: answer(s.startImport), limit: 1 << 10,
				summary: "Import a checked list in the background."},
			{pattern: "GET /imports/{id}/sheets", handler: answer(s.listSheets), query: "cursor limit",
				summary: "The account sheets of an import, with passwords. They can be fetched until they are marked " +
					"as printed."},
			{pattern: "POST /imports/{id}/printed", handler: answer(s.markSheetsPrinted), limit: 1 << 10,
				summary: "Mark the account sheets as printed. Their passwords can't be fetched again."},
			{pattern: "POST /import", handler: upload("text/csv", answer(s.importNow)),
				limit: maxImport, timeout: importTimeout, query: "check own answers",
				summary: "Import units, contacts, users, extensions and memberships from a CSV file. Nothing is " +
					"imported if a row is wrong, or with `check=1`. If it isn't sure whom a row means, the row has a " +
					"`question`: send the file again with `answers=ID:NUMBER,ID:new`. `own=1` imports the parts " +
					"that you have the right to change, and names those left to another administrator."},
		},
		sweep: s.imports.Sweep,
		stop:  s.imports.Stop,
	}
}

const (
	maxList       = 32 << 20 // octets of a file that is imported in the background
	maxImport     = 2 << 20  // octets of one that is imported at once
	maxAnswers    = 4 << 20  // octets; enough for a question in each row
	importTimeout = 5 * time.Minute
	uploadTimeout = 15 * time.Minute // enough for 50 MB at 512 kbit/s
	// downloadTimeout and exportTimeout limit how long a slow client may take for a file.
	downloadTimeout = 30 * time.Minute
	exportTimeout   = time.Hour
)

func (s *importRoutes) uploadList(r *http.Request) (wire.Import, error) {
	id, err := s.requestID(r)
	if err != nil {
		return wire.Import{}, err
	}
	return s.imports.Upload(r.Context(), actorOf(r), id, fileName(r), func() ([]byte, error) { return readList(r) })
}

func readList(r *http.Request) ([]byte, error) {
	var file bytes.Buffer
	if r.ContentLength > 0 && r.ContentLength <= maxList {
		file.Grow(int(r.ContentLength) + bytes.MinRead)
	}
	if _, err := io.Copy(&file, r.Body); err != nil {
		return nil, readError(err)
	}
	return file.Bytes(), nil
}

// fileName gives the name of the list's file without folders, at most its last 40 characters.
func fileName(r *http.Request) string {
	q := query{r: r}
	name := []rune(path.Base(strings.ReplaceAll(input.Visible(q.text("name")), "\\", "/")))
	return string(name[max(0, len(name)-40):])
}

func (s *importRoutes) listImports(r *http.Request) (page[wire.Import], error) {
	all, err := s.imports.List(actorOf(r))
	return pageOf(all), err
}

// findImport finds the import that a request's path names.
func (s *importRoutes) findImport(r *http.Request) (imports.Import, error) {
	id, err := pathID(r, "id")
	if err != nil {
		return imports.Import{}, err
	}
	return s.imports.Find(actorOf(r), id)
}

func (s *importRoutes) getImport(r *http.Request) (wire.Import, error) {
	x, err := s.findImport(r)
	return x.Info, err
}

func (s *importRoutes) startImport(r *http.Request) (wire.Import, error) {
	x, err := s.findImport(r)
	if err != nil {
		return wire.Import{}, err
	}
	return x.Start()
}

func (s *importRoutes) dropImport(r *http.Request) (empty, error) {
	x, err := s.findImport(r)
	if err != nil {
		return empty{}, err
	}
	return empty{}, x.Drop()
}

func (s *importRoutes) addImportGroups(r *http.Request, id fusion.ID, q wire.ImportGroupsRequest) (wire.Import, error) {
	x, err := s.findImport(r)
	if err != nil {
		return wire.Import{}, err
	}
	return x.AddGroups(r.Context(), id, q)
}

func (s *importRoutes) answerImport(r *http.Request, q wire.ImportAnswers) (wire.Import, error) {
	x, err := s.findImport(r)
	if err != nil {
		return wire.Import{}, err
	}
	return x.Answer(q)
}

func (s *importRoutes) listImportRows(r *http.Request) (page[wire.ImportLine], error) {
	x, err := s.findImport(r)
	q := query{r: r}
	first, limit, onlyWrong := int(q.integer("cursor")), q.limit(), q.flag("wrong")
	if err = cmp.Or(err, q.err); err != nil {
		return page[wire.ImportLine]{}, err
	}
	return pageOfLines(x.Rows(first, limit, onlyWrong))
}

func (s *importRoutes) listSheets(r *http.Request) (page[wire.AccountSheet], error) {
	x, err := s.findImport(r)
	q := query{r: r}
	after, limit := int(q.integer("cursor")), q.limit()
	if err = cmp.Or(err, q.err); err != nil {
		return page[wire.AccountSheet]{}, err
	}
	return pageOfLines(x.Sheets(after, limit))
}

// pageOfLines makes a page whose cursor is a line of the list. next is 0 after the last page.
func pageOfLines[T any](items []T, next int, err error) (page[T], error) {
	out := pageOf(items)
	if next > 0 {
		out.Next = strconv.Itoa(next)
	}
	return out, err
}

func (s *importRoutes) markSheetsPrinted(r *http.Request) (empty, error) {
	x, err := s.findImport(r)
	if err != nil {
		return empty{}, err
	}
	return empty{}, x.MarkPrinted(r.Context())
}

const workbookType = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"

func (s *importRoutes) importNow(r *http.Request) (wire.ImportReply, error) {
	if err := imports.Allowed(actorOf(r)); err != nil {
		return wire.ImportReply{}, err
	}
	kind, _, err := mime.ParseMediaType(r.Header.Get("Content-Type"))
	if err != nil || (kind != "text/csv" && kind != workbookType) {
		return wire.ImportReply{}, bad("bad_content_type", "the Content-Type must be text/csv or %s", workbookType)
	}
	id, err := s.requestID(r)
	if err != nil {
		return wire.ImportReply{}, err
	}
	file, err := io.ReadAll(r.Body)
	if err != nil {
		return wire.ImportReply{}, readError(err)
	}
	q := query{r: r}
	o := imports.Options{CheckOnly: q.flag("check"), OwnParts: q.flag("own"), Answers: map[string]string{}}
	for pair := range strings.SplitSeq(strings.Join(r.URL.Query()["answers"], ","), ",") {
		question, answer, _ := strings.Cut(pair, ":")
		o.Answers[question] = answer
	}
	return s.imports.AtOnce(r.Context(), actorOf(r), id, file, o)
}
