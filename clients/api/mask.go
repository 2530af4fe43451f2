package api

import (
	"net/http"
	"slices"

	"github.com/guantong-net/guantong/fusion/people/mask"
)

// maskingWriter hides the mobile numbers in a reply.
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
		if !slices.Contains([]string{"text/csv", "application/yaml"}, file.mediaType) {
			return h.serve(w, r)
		}
		masking.body.Mask = mask.Plain
	}
	err := h.serve(masking, r)
	_ = masking.body.Flush() // it fails only if the client is gone
	return err
}
