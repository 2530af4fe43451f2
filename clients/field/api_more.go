package field

import (
	"cmp"
	"errors"
	"io"
	"net/http"
	"net/url"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

var (
	errNoTalk    = fusion.E(fusion.NotFound, "no_speech", "no log-in for speech is configured")
	errNoCourier = fusion.E(fusion.NotFound, "no_courier", "files are not carried by hand here")
)

func (a *API) talkState(*http.Request) (any, error) {
	if a.extras.Talk == nil {
		return nil, errNoTalk
	}
	return a.extras.Talk.State(), nil
}

type pressRequest struct {
	Group     fusion.Number `json:"group"`
	Emergency bool          `json:"emergency"`
}

func (a *API) press(r *http.Request) (any, error) {
	if a.extras.Talk == nil {
		return nil, errNoTalk
	}
	return withBody(func(_ *http.Request, q pressRequest) (any, error) { return a.extras.Talk.Press(q.Group, q.Emergency) })(r)
}

func (a *API) release(r *http.Request) (any, error) {
	if a.extras.Talk == nil {
		return nil, errNoTalk
	}
	return a.extras.Talk.Release(r.Context())
}

// file returns the content of an attachment. If it isn't here yet, it is requested from the home site.
func (a *API) file(w http.ResponseWriter, r *http.Request) {
	f, err := a.terminal.File(r.Context(), r.PathValue("hash"))
	if err != nil {
		a.refuse(w, r, err)
		return
	}
	defer func() { _ = f.Close() }() // it was only read
	w.Header().Set("Content-Type", "application/octet-stream")
	http.ServeContent(w, r, "", time.Time{}, f)
}

// photo makes a picture small enough for the link, and sends it with a message.
func (a *API) photo(r *http.Request) (any, error) {
	if err := a.terminal.checkDiskSpace(); err != nil {
		return nil, err
	}
	q := r.URL.Query()
	draft, err := a.photoDraft(q)
	if err != nil {
		return nil, err
	}
	if text := q.Get("id"); text != "" {
		if draft.ID, err = fusion.ParseID(text); err != nil {
			return nil, fusion.E(fusion.BadRequest, "bad_id", "%v", err)
		}
	}
	by, err := userName(q.Get("by"))
	if err != nil {
		return nil, err
	}
	budget := PhotoBudget(a.terminal.rate())
	command := make([]string, len(a.extras.Scale))
	for i, word := range a.extras.Scale {
		command[i] = strings.ReplaceAll(word, "{octets}", strconv.Itoa(budget))
	}
	data, err := ScaleApart(r.Context(), command, r.Body)
	if err != nil {
		return nil, err
	}
	return a.terminal.Send(r.Context(), by, draft, Enclosed{Name: "照片.jpg", Type: "image/jpeg", Data: data})
}

// photoDraft returns the message that carries a photo: that of a report, or the one that the query describes.
func (a *API) photoDraft(q url.Values) (Draft, error) {
	if q.Has("report") {
		id, err := fusion.ParseID(q.Get("report"))
		if err != nil {
			return Draft{}, fusion.E(fusion.BadRequest, "bad_id", "%v", err)
		}
		return a.terminal.reportPhotoDraft(id)
	}
	draft := Draft{Text: q.Get("text"), Precedence: fusion.Routine}
	for word := range strings.SplitSeq(q.Get("to"), ",") {
		n, err := strconv.ParseUint(word, 10, 24)
		if err != nil || n == 0 {
			return draft, fusion.E(fusion.BadRequest, "bad_recipients", "to is a list of full numbers")
		}
		draft.To = append(draft.To, fusion.Number(n))
	}
	if err := draft.Precedence.UnmarshalText([]byte(q.Get("precedence"))); err != nil {
		return draft, fusion.E(fusion.BadRequest, "bad_precedence", "%v", err)
	}
	return draft, nil
}

type reportRequest struct {
	Report
	By string `json:"by"`
}

func (a *API) report(r *http.Request, q reportRequest) (any, error) {
	by, err := userName(q.By)
	if err != nil {
		return nil, err
	}
	return a.terminal.Report(r.Context(), by, q.Report)
}

// rate returns the rate of the best link that is up, in bit/s, or 0 if there is none.
func (t *Terminal) rate() int64 {
	s, err := t.Status()
	best := int64(0)
	for _, l := range s.Home.Links {
		if err == nil && l.Ready {
			best = max(best, l.Rate)
		}
	}
	return best
}

// exportCourier writes the file that is carried by hand. It completes the file before it sends anything, because
// half a file is useless.
func (a *API) exportCourier(w http.ResponseWriter, r *http.Request) {
	if a.extras.Courier == nil {
		a.refuse(w, r, errNoCourier)
		return
	}
	room, err := strconv.ParseInt(cmp.Or(r.URL.Query().Get("room"), strconv.Itoa(maxCourierFile)), 10, 64)
	if err != nil || room < 0 {
		a.refuse(w, r, fusion.E(fusion.BadRequest, "bad_courier", "room must be a number of bytes"))
		return
	}
	f, err := os.CreateTemp("", "guantong-courier-*")
	if err != nil {
		a.refuse(w, r, err)
		return
	}
	// The temporary file isn't needed any more.
	defer func() { _ = errors.Join(f.Close(), os.Remove(f.Name())) }()
	n, err := a.extras.Courier.Export(r.Context(), f, room)
	if err == nil {
		_, err = f.Seek(0, io.SeekStart)
	}
	if err != nil {
		a.refuse(w, r, err)
		return
	}
	w.Header().Set("Content-Type", "application/octet-stream")
	w.Header().Set("Guantong-Bundles", strconv.Itoa(n))
	_, _ = io.Copy(w, f) // fails only if the client has gone
}

func (a *API) importCourier(r *http.Request) (any, error) {
	if a.extras.Courier == nil {
		return nil, errNoCourier
	}
	in, err := a.extras.Courier.Import(r.Context(), r.Body)
	return in, err
}
