package field

import (
	"context"
	"crypto/sha256"
	"crypto/subtle"
	_ "embed"
	"encoding/json"
	"errors"
	"io"
	"log/slog"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay"
	"github.com/guantong-net/guantong/fusion/state"
)

// OpenAPI is the description of the API.
//
//go:embed openapi.yaml
var OpenAPI []byte

// The limits of the API.
const (
	maxCourierFile = 1 << 30
	courierTimeout = time.Hour
	maxBody        = 64 << 10
	maxWait        = 25 * time.Second // for events that haven't happened yet
	maxPage        = 500
	maxNumber      = 1<<24 - 1 // of a unit or group
)

// Courier writes and reads files that are carried by hand (离线摆渡).
type Courier interface {
	// Export writes the bundles that the home site is owed, the most urgent that fit into room octets, and counts them.
	Export(ctx context.Context, w io.Writer, room int64) (bundles int, err error)
	// Import reads the bundles for this terminal from a file.
	Import(ctx context.Context, r io.Reader) (relay.Imported, error)
}

// Extras are the optional parts of a terminal. Each may be nil.
type Extras struct {
	Talk    *Talk
	Courier Courier
	Scale   []string // the command that makes photos smaller; {octets} is replaced by the largest size
}

// API is the terminal's HTTP interface for programs on the same machine. Every request needs the token,
// except the one for the API's description.
type API struct {
	terminal  *Terminal
	extras    Extras
	tokenHash [sha256.Size]byte
	log       *slog.Logger
	mux       *http.ServeMux
}

// NewAPI creates the interface.
func NewAPI(t *Terminal, token string, extras Extras, log *slog.Logger) *API {
	a := &API{terminal: t, extras: extras, tokenHash: sha256.Sum256([]byte(token)), log: log, mux: http.NewServeMux()}
	for pattern, f := range a.calls() {
		a.mux.HandleFunc(pattern, a.jsonHandler(f))
	}
	a.mux.HandleFunc("GET /v1/courier", a.exportCourier)
	a.mux.HandleFunc("GET /v1/files/{hash}", a.file)
	a.mux.HandleFunc("GET /openapi.yaml", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/yaml")
		_, _ = w.Write(OpenAPI) // fails only if the client has gone
	})
	return a
}

// calls returns the handlers by method and path.
func (a *API) calls() map[string]func(*http.Request) (any, error) {
	return map[string]func(*http.Request) (any, error){
		"GET /v1/status":              a.status,
		"GET /v1/inbox":               a.inbox,
		"GET /v1/messages":            a.listMessages,
		"POST /v1/messages":           withBody(a.postMessage),
		"POST /v1/reports":            withBody(a.report),
		"GET /v1/messages/{id}":       a.getMessage,
		"POST /v1/messages/{id}/read": a.mark(state.Read),
		"POST /v1/messages/{id}/sign": a.mark(state.Signed),
		"POST /v1/alerts":             withBody(a.raiseAlert),
		"GET /v1/alerts":              a.alerts,
		"GET /v1/units":               a.units,
		"PUT /v1/position":            withBody(a.setFix),
		"GET /v1/events":              a.events,
		"GET /v1/talk":                a.talkState,
		"POST /v1/talk/press":         a.press,
		"POST /v1/talk/release":       a.release,
		"POST /v1/photos":             a.photo,
		"POST /v1/courier":            a.importCourier,
	}
}

// Calls returns the method and path of each call that needs the token.
func (a *API) Calls() []string {
	return append(slices.Sorted(maps.Keys(a.calls())), "GET /v1/courier", "GET /v1/files/{hash}")
}

// ServeHTTP implements http.Handler. Web pages of other origins can't call the API, because the token is
// never in a cookie.
func (a *API) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	token, hasScheme := strings.CutPrefix(r.Header.Get("Authorization"), "Bearer ")
	sum := sha256.Sum256([]byte(token))
	authorised := hasScheme && subtle.ConstantTimeCompare(sum[:], a.tokenHash[:]) == 1
	if r.URL.Path != "/openapi.yaml" && !authorised {
		a.refuse(w, r, fusion.E(fusion.NotAllowed, "token", "the token in the file api-token of the terminal's directory is asked for"))
		return
	}
	limit := int64(maxBody)
	switch r.URL.Path {
	case "/v1/photos":
		limit = MaxPhoto + 1
	case "/v1/courier":
		limit = maxCourierFile
		until := time.Now().Add(courierTimeout)
		c := http.NewResponseController(w)
		// Fails only if the connection has no deadlines.
		_ = errors.Join(c.SetReadDeadline(until), c.SetWriteDeadline(until))
	}
	r.Body = http.MaxBytesReader(w, r.Body, limit)
	a.mux.ServeHTTP(w, r)
}

func (a *API) jsonHandler(f func(*http.Request) (any, error)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		v, err := f(r)
		if err != nil {
			a.refuse(w, r, err)
			return
		}
		reply(w, http.StatusOK, v)
	}
}

func reply(w http.ResponseWriter, code int, v any) {
	data, err := json.Marshal(v)
	if err != nil {
		code, data = http.StatusInternalServerError, []byte(`{"error":{"fault":"broken","reason":"internal"}}`)
	}
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(code)
	_, _ = w.Write(data) // fails only if the client has gone
}

var statuses = map[fusion.Fault]int{fusion.BadRequest: http.StatusBadRequest, fusion.NotAllowed: http.StatusForbidden, fusion.NotFound: http.StatusNotFound,
	fusion.Conflict: http.StatusConflict, fusion.Busy: http.StatusTooManyRequests, fusion.CutOff: http.StatusServiceUnavailable, fusion.Full: http.StatusInsufficientStorage}

// refuse answers with the error. Defects of the terminal itself are described only in the log.
func (a *API) refuse(w http.ResponseWriter, r *http.Request, err error) {
	var e *fusion.Error
	if !errors.As(err, &e) || e.Fault == fusion.Broken {
		a.log.ErrorContext(r.Context(), "request failed", "method", r.Method, "path", r.URL.Path, "error", err)
		e = fusion.E(fusion.Broken, fusion.ReasonOf(err), "")
	}
	code, ok := statuses[e.Fault]
	if !ok {
		code = http.StatusInternalServerError
	}
	reply(w, code, map[string]any{"error": map[string]string{"fault": e.Fault.String(), "reason": e.Reason, "detail": e.Detail}})
}

// withBody reads the JSON object of a request for f.
func withBody[T any](f func(*http.Request, T) (any, error)) func(*http.Request) (any, error) {
	return func(r *http.Request) (any, error) {
		var v T
		d := json.NewDecoder(r.Body)
		d.DisallowUnknownFields()
		if err := d.Decode(&v); err != nil {
			return nil, fusion.E(fusion.BadRequest, "bad_json", "the body cannot be read: %v", err)
		}
		return f(r, v)
	}
}

func pathID(r *http.Request) (fusion.ID, error) {
	id, err := fusion.ParseID(r.PathValue("id"))
	if err != nil {
		return id, fusion.E(fusion.BadRequest, "bad_id", "%v", err)
	}
	return id, nil
}

// queryUint parses a query parameter. It returns 0 if the parameter is absent.
func queryUint(r *http.Request, name string, maxValue uint64) (uint64, error) {
	text := r.URL.Query().Get(name)
	if text == "" {
		return 0, nil
	}
	n, err := strconv.ParseUint(text, 10, 64)
	if err != nil || n > maxValue {
		return 0, fusion.E(fusion.BadRequest, "bad_query", "%s is a number up to %d", name, maxValue)
	}
	return n, nil
}

func (a *API) status(*http.Request) (any, error) { return a.terminal.Status() }

func (a *API) listMessages(r *http.Request) (any, error) {
	limit, err1 := queryUint(r, "limit", maxPage)
	with, err2 := queryUint(r, "with", maxNumber)
	// A page continues behind the message with this hybrid logical clock (HLC) stamp and sequence number.
	hlc, err3 := queryUint(r, "before_hlc", 1<<63)
	seq, err4 := queryUint(r, "before_seq", 1<<63)
	if err := errors.Join(err1, err2, err3, err4); err != nil {
		return nil, err
	}
	items, err := a.terminal.Messages(state.MessageFilter{With: fusion.Number(with), BeforeHLC: hlc, BeforeSeq: seq, Limit: int(limit)})
	return map[string]any{"items": nonNil(items)}, err
}

func (a *API) inbox(*http.Request) (any, error) {
	items, err := a.terminal.Inbox()
	return map[string]any{"items": nonNil(items)}, err
}

func nonNil[T any](list []T) []T {
	if list == nil {
		return []T{}
	}
	return list
}

// messageRequest is a Draft as callers send it. Without a precedence it is routine.
type messageRequest struct {
	ID         fusion.ID          `json:"id"`
	To         []fusion.Number    `json:"to"`
	Text       string             `json:"text"`
	Precedence *fusion.Precedence `json:"precedence"`
	Lifetime   int                `json:"lifetime"`
	Sign       bool               `json:"sign"`
	By         string             `json:"by"`
}

func (a *API) postMessage(r *http.Request, q messageRequest) (any, error) {
	d := Draft{ID: q.ID, To: q.To, Text: q.Text, Precedence: fusion.Routine, Lifetime: q.Lifetime, Sign: q.Sign}
	if q.Precedence != nil {
		d.Precedence = *q.Precedence
	}
	by, err := userName(q.By)
	if err != nil {
		return nil, err
	}
	return a.terminal.Write(r.Context(), by, d)
}

// userName checks the user's name in a request. An empty name becomes "field", which stands for the person
// who holds the terminal.
func userName(name string) (string, error) {
	if name == "" {
		return "field", nil
	}
	isControlOrAt := func(c rune) bool { return c < 0x20 || c == '@' || c == 0x7f }
	if len(name) > 64 || strings.ContainsFunc(name, isControlOrAt) {
		return "", fusion.E(fusion.BadRequest, "bad_name", "a name has at most 64 bytes, and no @")
	}
	return name, nil
}

func (a *API) getMessage(r *http.Request) (any, error) {
	id, err := pathID(r)
	if err != nil {
		return nil, err
	}
	return a.terminal.Entry(id)
}

func (a *API) mark(to state.ReceiptState) func(*http.Request) (any, error) {
	return func(r *http.Request) (any, error) {
		id, err := pathID(r)
		if err != nil {
			return nil, err
		}
		by, err := userName(r.URL.Query().Get("by"))
		if err == nil {
			err = a.terminal.Mark(r.Context(), by, id, to)
		}
		if err != nil {
			return nil, err
		}
		return a.terminal.Entry(id)
	}
}

type alertRequest struct {
	ID    fusion.ID     `json:"id"`
	Group fusion.Number `json:"group"`
	Text  string        `json:"text"`
	Lat   *float64      `json:"lat"`
	Lon   *float64      `json:"lon"`
	By    string        `json:"by"`
}

func (a *API) raiseAlert(r *http.Request, q alertRequest) (any, error) {
	by, err := userName(q.By)
	if err != nil {
		return nil, err
	}
	alert, err := a.terminal.Raise(r.Context(), by, q.ID, state.Alert{Group: q.Group, Text: q.Text, Lat: q.Lat, Lon: q.Lon})
	if err != nil {
		return nil, err
	}
	status, _ := a.terminal.Status() // the alert is stored, so its answer mustn't fail
	return struct {
		state.Alert
		Help
	}{alert, status.Help}, nil
}

func (a *API) alerts(*http.Request) (any, error) {
	return listItems(a, func(v *state.View) ([]state.Alert, error) { return v.Alerts(state.AlertFilter{Limit: maxPage}) })
}

// listItems reads a list from the record and wraps it as a response.
func listItems[T any](a *API, get func(*state.View) ([]T, error)) (any, error) {
	items, err := state.Look(a.terminal.record, get)
	return map[string]any{"items": nonNil(items)}, err
}

func (a *API) units(*http.Request) (any, error) { return listItems(a, (*state.View).Units) }

type fixRequest struct {
	Lat      *float64     `json:"lat"`
	Lon      *float64     `json:"lon"`
	Accuracy float64      `json:"accuracy"`
	At       state.Millis `json:"at"`
}

func (a *API) setFix(r *http.Request, q fixRequest) (any, error) {
	if q.Lat == nil || q.Lon == nil {
		return nil, fusion.E(fusion.BadRequest, "bad_position", "lat and lon are asked for")
	}
	if err := a.terminal.SetFix(r.Context(), "field", state.Fix{Lat: *q.Lat, Lon: *q.Lon, Accuracy: q.Accuracy, At: q.At}); err != nil {
		return nil, err
	}
	return map[string]any{}, nil
}

// events returns what has changed after a given event. It waits until there is something.
func (a *API) events(r *http.Request) (any, error) {
	after, err := queryUint(r, "after", 1<<63)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(r.Context(), maxWait)
	defer cancel()
	if err := a.terminal.record.Wait(ctx, after); err != nil && ctx.Err() == nil {
		return nil, err
	}
	return listItems(a, func(v *state.View) ([]state.Event, error) { return v.Events(after, maxPage) })
}
