package api

import (
	"context"
	"errors"
	"net/http"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/fusion/quota"
)

var (
	errLogin    = fusion.E(fusion.NotAllowed, "login", "log in first")
	errNotFound = fusion.E(fusion.NotFound, "no_such_call", "there is nothing at this address")
)

// wordedError has a text for the reader of a page.
type wordedError interface {
	error
	Said() problem.Phrase
}

// wireFault turns any error into a fault. It leaves out the details of internal errors, which could reveal
// too much.
func wireFault(err error) wire.Fault {
	var e *fusion.Error
	switch {
	case errors.As(err, &e) && e.Fault != fusion.Broken:
		f := wire.Fault{Fault: e.Fault.String(), Reason: e.Reason, Detail: wire.Explain(e.Reason, e.Detail)}
		if worded, ok := errors.AsType[wordedError](err); ok {
			f.Said = worded.Said()
		}
		return f
	case errors.As(err, &e):
		return wire.Fault{Fault: e.Fault.String(), Reason: e.Reason}
	case errors.Is(err, context.DeadlineExceeded), errors.Is(err, context.Canceled):
		return wire.Fault{Fault: fusion.CutOff.String(), Reason: "timeout", Detail: "the request took too long; it may still be carried out: ask again with the same key"}
	}
	return wire.Fault{Fault: fusion.Broken.String(), Reason: "internal"}
}

// statusOf gives the HTTP status of a fault, as in manual/integrate/http-api.md.
func statusOf(f wire.Fault) int {
	switch f.Fault {
	case "bad_request":
		if f.Reason == "too_large" {
			return http.StatusRequestEntityTooLarge
		}
		return http.StatusBadRequest
	case "not_allowed":
		if f.Reason == "login" {
			return http.StatusUnauthorized
		}
		return http.StatusForbidden
	case "not_found":
		return http.StatusNotFound
	case "conflict":
		return http.StatusConflict
	case "busy":
		return http.StatusTooManyRequests
	case "cut_off":
		return http.StatusServiceUnavailable
	case "full":
		return http.StatusInsufficientStorage
	}
	return http.StatusInternalServerError
}

// refuse answers with an error.
func (s *Server) refuse(w http.ResponseWriter, r *http.Request, err error) {
	f := wireFault(err)
	code := statusOf(f)
	s.counters.refused.WithLabelValues(f.Fault).Inc()
	switch code {
	case http.StatusTooManyRequests:
		w.Header().Set("Retry-After", strconv.Itoa(retryAfter(err)))
	case http.StatusServiceUnavailable:
		w.Header().Set("Retry-After", "1")
	case http.StatusInternalServerError:
		s.deps.Log.Error("request failed", "method", r.Method, "path", loggedPath(r), "error", err)
	}
	writeJSON(w, code, wire.Refusal{Error: f})
}

func retryAfter(err error) int {
	if w, ok := errors.AsType[quota.Wait](err); ok {
		return max(1, w.Seconds)
	}
	return 1
}

// loggedPath gives a request's path for the log, without the ticket that would let the log's readers in.
func loggedPath(r *http.Request) string {
	if ticket := r.PathValue("ticket"); ticket != "" {
		return strings.Replace(r.URL.Path, ticket, "…", 1)
	}
	return r.URL.Path
}
