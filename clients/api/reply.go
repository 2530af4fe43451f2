package api

import (
	"encoding/json"
	"net/http"
	"strconv"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/people/mask"
)

// empty is a reply without a body, or a request without one.
type empty struct{}

// raw describes a body that isn't JSON.
type raw struct {
	status    int    // of a reply
	mediaType string // "": no body
}

// mediaOctets is the media type of a file of any kind.
const mediaOctets = "application/octet-stream"

// multiForm is a reply that has several forms.
type multiForm interface {
	forms() []any // an example of each
	form() any    // the one to send
}

func formsOf(reply any) []any {
	if v, is := reply.(multiForm); is {
		return v.forms()
	}
	return []any{reply}
}

// holdable is the reply to a request that a node without a quorum may hold on its disk.
type holdable[T any] dispatch.Added[T]

func mayBeHeld[T any](x dispatch.Added[T], err error) (holdable[T], error) {
	return holdable[T](x), err
}

func (h holdable[T]) forms() []any { return []any{h.Recorded, wire.Held{}} }

func (h holdable[T]) form() any {
	if h.Held.IsZero() {
		return h.Recorded
	}
	return wire.Held{ID: h.Held, Held: true}
}

// replyStatus gives the HTTP status of one form of a reply.
func replyStatus(form any) int {
	switch x := form.(type) {
	case empty:
		return http.StatusNoContent
	case raw:
		return x.status
	case wire.Held:
		return http.StatusAccepted
	case wire.GivenOrder:
		if x.Unrecorded {
			return http.StatusAccepted
		}
	}
	return http.StatusOK
}

func writeReply(w http.ResponseWriter, reply any) {
	if v, is := reply.(multiForm); is {
		reply = v.form()
	}
	if status := replyStatus(reply); status == http.StatusNoContent {
		w.WriteHeader(status)
	} else {
		writeJSON(w, status, reply)
	}
}

func writeJSON(w http.ResponseWriter, code int, v any) {
	data, err := json.Marshal(v)
	if err != nil {
		code, data = http.StatusInternalServerError, []byte(`{"error":{"fault":"broken","reason":"internal"}}`)
	}
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Content-Length", strconv.Itoa(len(data)))
	w.WriteHeader(code)
	_, _ = w.Write(data) // it fails only if the client is gone
}

// maskingWriter hides the numbers of mobiles and ID cards in a reply.
type maskingWriter struct {
	http.ResponseWriter
	body mask.Writer
}

func (w *maskingWriter) Write(p []byte) (int, error) { return w.body.Write(p) }

func (w *maskingWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

// serveMasked masks every reply that is text. Archives and workbooks are masked as they are made.
func (h handler) serveMasked(w http.ResponseWriter, r *http.Request) error {
	masking := &maskingWriter{w, mask.Writer{To: w, Mask: mask.JSON}}
	if file, isRaw := h.replies[0].(raw); isRaw {
		switch file.mediaType {
		case "text/csv", "application/yaml":
			masking.body.Mask = mask.Plain
		case mediaGeoJSON:
		default:
			return h.serve(w, r)
		}
		r.Header.Del("Range") // a part of a number wouldn't be recognised
	}
	err := h.serve(masking, r)
	_ = masking.body.Flush() // it fails only if the client is gone
	return err
}
