package api

import (
	"net/http"

	"github.com/guantong-net/guantong/fusion/dispatch"
)

// maskingWriter hides mobile numbers in a JSON reply, which is written in one piece.
type maskingWriter struct{ http.ResponseWriter }

func (w maskingWriter) Write(reply []byte) (int, error) {
	return w.ResponseWriter.Write(dispatch.MaskJSON(reply))
}

func (w maskingWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }
