package httpgate

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input"
)

// Link is the part of a gateway that posts to a peer and records the results in its Health.
type Link struct {
	*Health
	Client *Client
}

// NewLink returns a link to a peer. kind is the kind of its gateway.
func NewLink(p Peer, kind string, log *slog.Logger) (Link, error) {
	c, err := NewClient(p)
	if err != nil {
		return Link{}, err
	}
	return Link{NewHealth(p.Name, kind, c.Host(), log), c}, nil
}

// Run implements transports.Gateway. It only closes the connections at the end.
func (l Link) Run(ctx context.Context) error {
	<-ctx.Done()
	l.Client.Close()
	return nil
}

// Post posts one message, and counts it as sent or refused.
func (l Link) Post(ctx context.Context, header http.Header, body []byte) error {
	answer, err := l.Client.Post(ctx, header, body)
	// A temporary (Passing) error is kept whatever the body says, so that the caller tries again.
	if message, refused := RefusalIn(answer.Body); refused && !Passing(err) {
		err = fusion.E(fusion.BadRequest, "peer_refused", "%s refused: %s", l.Client.Host(), l.Client.Quote(message))
	}
	err = cmp.Or(l.Client.WebPage(answer), err) // a redirect or a log-in page means that nothing arrived
	l.Sent(ctx, err)
	return err
}

// RefusalIn finds a refusal in the body of an answer, where many services put it even with status 200. A field
// "code" counts only if it is an HTTP error status, because services use different values for success.
func RefusalIn(body []byte) (message string, refused bool) {
	text, _ := input.Text(body)
	var answer struct {
		Errcode, Code, Status, Success, OK json.RawMessage
		Errmsg, Msg, Message               string
	}
	_ = json.Unmarshal([]byte(text), &answer) // other answers leave the fields empty
	message = cmp.Or(answer.Errmsg, answer.Msg, answer.Message)
	value := func(field json.RawMessage) string { return strings.ToLower(strings.Trim(string(field), `"`)) }
	if code := value(answer.Errcode); strings.Trim(code, "0") != "" && code != "null" { // present and not zero
		return "errcode " + code + " " + message, true
	}
	if code, _ := strconv.Atoi(value(answer.Code)); code >= 400 && code < 600 {
		return fmt.Sprint("code ", code, " ", message), true
	}
	return message, value(answer.Success) == "false" || value(answer.OK) == "false" || value(answer.Status) == "error"
}

// Sent records the result of one message, unless the caller cancelled it.
func (l Link) Sent(ctx context.Context, err error) {
	switch {
	case err == nil:
		l.Count("sent")
	case errors.Is(ctx.Err(), context.Canceled):
		return
	default:
		l.Refused("a message", err)
	}
	l.Result(err)
}
