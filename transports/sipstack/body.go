package sipstack

import (
	"bytes"
	"errors"
	"io"
	"mime"
	"mime/multipart"
	"strings"

	"github.com/emiago/sipgo/sip"
)

// ErrOtherBody says that a message's body must be understood (RFC 5621) but isn't of the wanted kind.
var ErrOtherBody = errors.New("the body is of another kind")

const (
	maxParts  = 16 // parts that are read of one multipart body
	maxNested = 3  // levels of multipart bodies in each other
)

// Kind reports whether a body is of the kind that the caller wants. The media type is in lower case and may
// be missing.
type Kind func(media string, text []byte) bool

// SDP is the Kind of a session description.
func SDP(media string, text []byte) bool {
	if media == "" {
		return bytes.HasPrefix(bytes.TrimSpace(text), []byte("v=0"))
	}
	return media == "application/sdp"
}

// Body returns the body of a message, or the part of it that is of the wanted kind, or nil if there is no
// body. Emergency calls bring the caller's location beside the session description, and exchanges bring data
// of the public network.
func Body(m sip.Message, wanted Kind) ([]byte, error) {
	if len(bytes.TrimSpace(m.Body())) == 0 {
		return nil, nil
	}
	return find(Value(m, "Content-Type"), Value(m, "Content-Disposition"), m.Body(), wanted, maxNested)
}

// find searches a body and the bodies inside it.
func find(typ, disposition string, body []byte, wanted Kind, depth int) ([]byte, error) {
	media, params, _ := mime.ParseMediaType(typ)
	switch {
	case strings.HasPrefix(media, "multipart/"):
		if depth > 0 {
			return findPart(multipart.NewReader(bytes.NewReader(body), params["boundary"]), wanted, depth-1)
		}
	case wanted(media, body):
		return body, nil
	}
	if strings.Contains(strings.ToLower(disposition), "handling=optional") {
		return nil, nil
	}
	return nil, ErrOtherBody
}

// findPart reads parts until one can't be read. Some senders leave out the last boundary, so a missing end is
// no error.
func findPart(parts *multipart.Reader, wanted Kind, depth int) ([]byte, error) {
	for range maxParts {
		p, err := parts.NextRawPart()
		if err != nil {
			break
		}
		body, err := io.ReadAll(p) // the message's own limit bounds it
		if err != nil && !errors.Is(err, io.ErrUnexpectedEOF) {
			break
		}
		found, err := find(p.Header.Get("Content-Type"), p.Header.Get("Content-Disposition"), body, wanted, depth)
		if err == nil && found != nil {
			return found, nil
		}
	}
	return nil, ErrOtherBody
}
