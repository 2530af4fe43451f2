package smsgate

import (
	"cmp"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/input/xmlfile"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/transports/httpgate"
)

// usualReasonFields are the fields in which operators explain a refusal.
var usualReasonFields = []string{"detail", "msg", "message", "Message", "errmsg", "errorMsg", "description", "desc"}

// maxPlainParts is how many parts of a plain answer can be named.
const maxPlainParts = 32

// checkAnswer reads an answer at any HTTP status, and returns the ID that reports will name. Some operators
// refuse with status 200, and others say only in the body that a refusal is temporary.
func (g *Gateway) checkAnswer(a httpgate.Answer, httpError error, ourID string) (id string, err error) {
	if a.Status == 0 { // no response came
		return "", httpError
	}
	want, answer := g.cfg.Answer, parseAnswer(a.Body)
	status := field(answer, want.Status)
	taken := slices.Contains(want.Taken, status)
	// A log-in page or a captive portal may have answered instead of the operator.
	if page := g.Client.WebPage(a); page != nil && (!taken || httpError != nil) {
		return "", page
	}
	if want.Status == "" { // no status field is configured
		_, refused := httpgate.RefusalIn(a.Body)
		taken = want.HTTP || !refused // want.HTTP: the HTTP status alone decides
	}
	if httpError == nil && taken {
		if want.ID == "" {
			return ourID, nil
		}
		return field(answer, want.ID), nil
	}
	explanation := cmp.Or(g.operator.meanings[status], field(answer, want.Words))
	for _, name := range usualReasonFields {
		explanation = cmp.Or(explanation, field(answer, name))
	}
	if explanation == "" {
		explanation, _ = input.Text(a.Body)
	} else {
		explanation = status + " " + explanation
	}
	explanation = g.Client.Quote(explanation, g.secret, g.callbackToken)
	switch {
	case isOfFamily(status, g.operator.numberLimits):
		return "", fusion.E(fusion.BadRequest, notify.NumberLimited, "%s answered: %s; %v", g.Name(), explanation,
			notify.NumberPause(g.operator.numberPause))
	case isOfFamily(status, want.Later):
		return "", fusion.E(fusion.Busy, "sms_later", "%s answered: %s", g.Name(), explanation)
	case httpError == nil, status != "" && fusion.FaultOf(httpError) == fusion.BadRequest:
		return "", fusion.E(fusion.BadRequest, "sms_refused", "%s answered: %s", g.Name(), explanation)
	}
	return "", fusion.E(fusion.FaultOf(httpError), fusion.ReasonOf(httpError), "%s answered %d %s: %s",
		g.Client.Host(), a.Status, http.StatusText(a.Status), explanation)
}

// isOfFamily reports whether a code is one of some, or begins with one and a dot, as Throttling.User does.
func isOfFamily(code string, families []string) bool {
	return slices.ContainsFunc(families, func(f string) bool { return code == f || strings.HasPrefix(code, f+".") })
}

// parseAnswer reads JSON, XML or plain text into the values that field looks through.
func parseAnswer(body []byte) any {
	text, _ := input.Text(body) // the readable part may have the fields
	switch text = strings.TrimSpace(text); {
	case strings.HasPrefix(text, "{"), strings.HasPrefix(text, "["):
		value, _ := parseJSON(body)
		return value
	case strings.HasPrefix(text, "<"):
		root, _, err := xmlfile.Parse(body)
		if err != nil {
			return nil
		}
		if len(root.Children) > 0 {
			return valueOf(root)
		}
		text = root.Text()
	}
	return parsePlain(strings.Trim(text, `"`))
}

func valueOf(e *xmlfile.Element) any {
	if len(e.Children) == 0 {
		return e.Text()
	}
	fields := make(map[string]any)
	for _, child := range slices.Backward(e.Children) { // the first of a name counts
		fields[child.Name] = valueOf(child)
	}
	return fields
}

// parsePlain names each part of "0,123" by its position, and those of "result=0&id=123" also by their keys.
func parsePlain(text string) map[string]any {
	fields, n := make(map[string]any), 0
	separates := func(r rune) bool { return unicode.IsSpace(r) || strings.ContainsRune(",;:|&", r) }
	for part := range strings.FieldsFuncSeq(text, separates) {
		if key, value, ok := strings.Cut(part, "="); ok {
			fields[key] = value
		}
		fields[strconv.Itoa(n)] = part
		n++
		if n == maxPlainParts {
			break
		}
	}
	return fields
}
