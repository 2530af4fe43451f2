package telephone

import (
	"context"
	"fmt"
	"html"
	"mime"
	"regexp"
	"strings"
	"time"

	"github.com/emiago/sipgo/sip"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/help"
	"github.com/guantong-net/guantong/fusion/inbox"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/transports/sipstack"
)

const (
	sayTimeout     = 20 * time.Second // a telephone gives its request up after 32 s
	maxClaimOctets = 60
)

// onMessage takes a text (RFC 3428). Telephones can't chat, so it is accepted only if it may call for help, follows
// such a call, or is for an emergency number. The sender of any other text sees that it has failed.
func (s *Server) onMessage(req *sip.Request, tx sip.ServerTransaction) {
	acc, t, ok := s.identifyCaller(req, tx)
	if !ok {
		return
	}
	code, reason := 488, "Only Calls For Help Are Accepted"
	switch text := textOf(req); {
	case text == "":
		code, reason = 415, "Unsupported Media Type"
	case t != nil && s.hearOutsider(req, t, text), t == nil && s.say(req, acc, text):
		code, reason = 200, "OK"
	}
	s.respond(tx, sip.NewResponseFromRequest(req, code, reason, nil))
}

// say hands an extension's text to its inbox, and reports whether the duty room gets it.
func (s *Server) say(req *sip.Request, acc Account, text string) bool {
	if s.deps.Say == nil {
		return false
	}
	ctx, cancel := context.WithTimeout(context.Background(), sayTimeout)
	defer cancel()
	in := inbox.Incoming{Text: text, Misaddressed: !s.isEmergency(sipstack.User(req.Recipient))}
	o, _ := s.deps.Say(ctx, acc.Unit, in) // an alert that isn't stored yet sounds, and is tried again
	return o.Alerted || o.Posted
}

func (s *Server) hearOutsider(req *sip.Request, t *trunk, text string) bool {
	from := fusion.Label(sipstack.User(req.From().Address), maxClaimOctets)
	return s.hear(help.Call{Device: "text by trunk " + t.name(), Claims: "外线 " + from, Text: text}) // "outside line"
}

// hearLoggedOut hears a text for help, or an emergency call, of a telephone whose log-in is refused. The telephone must
// be in a private network or have logged in from its address before, and must have got our challenge there.
func (s *Server) hearLoggedOut(req *sip.Request, user string) {
	from := sourceOf(req).Addr().Unmap()
	unit, wasOurs := s.loggedIn.Get(failKey{from, user})
	isNear := from.IsPrivate() || from.IsLoopback() || from.IsLinkLocalUnicast()
	if (!wasOurs && !isNear) || s.nonces.Shown(s.now(), req, sourceOf(req).Addr()) != sipstack.Good {
		return
	}
	c := help.Call{Device: "ended telephone " + from.String(), Unit: unit,
		Claims: fmt.Sprintf("电话 %s %s", fusion.Label(user, maxClaimOctets), from),
		Note:   "该电话登录失败，可能打不通，请设法联系"} // "its log-in fails, so it may not ring; find a way to reach it"
	switch dialled := sipstack.User(req.Recipient); {
	case req.Method == sip.MESSAGE:
		c.Text = textOf(req)
		c.Key = c.Text != "" && s.isEmergency(dialled)
	case req.Method == sip.INVITE && s.isEmergency(dialled):
		c.Key, c.Text = true, "拨打 "+fusion.Label(dialled, maxClaimOctets)+" 没有接通" // "the call to … has failed"
	}
	s.hear(c)
}

func (s *Server) hear(c help.Call) bool { return s.deps.Help != nil && s.deps.Help(c) }

func (s *Server) isEmergency(dialled string) bool {
	return s.deps.Emergency != nil && s.deps.Emergency(dialled)
}

var (
	// cpimText finds the text behind the two blocks of headers of RFC 3862.
	cpimText = regexp.MustCompile(`(?is)content-type: *text/plain.*?\r?\n\r?\n(.*)`)
	htmlTag  = regexp.MustCompile(`<[^>]*>`)
)

// textOf returns what a person has written. It is empty for a notice of typing or of delivery.
func textOf(req *sip.Request) string {
	body := req.Body()
	switch media, _, _ := mime.ParseMediaType(sipstack.Value(req, "Content-Type")); media {
	case "", "text/plain":
	case "text/html":
		body = []byte(html.UnescapeString(string(htmlTag.ReplaceAll(body, nil))))
	case "message/cpim":
		found := cpimText.FindSubmatch(body)
		if found == nil {
			return ""
		}
		body = found[1]
	default:
		return ""
	}
	text, isPlain := input.PlainText(body)
	if !isPlain {
		text = string(body)
	}
	return strings.TrimSpace(fusion.Shorten(inbox.Printable(text), inbox.MaxOutsideText))
}
