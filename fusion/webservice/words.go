package webservice

import (
	"encoding/json"
	"fmt"
	"html"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input"
)

const maxQuote = 200 // octets

var (
	// reasonField matches the names of the JSON fields in which services explain a refusal.
	reasonField = regexp.MustCompile(`(?i)msg|message|detail|title|reason|desc|resolve|^error$|^info$`)
	notWords    = regexp.MustCompile(`(?is)<(style|script)\b.*?</(style|script)>|<[^>]*>`)
	// longWord matches what may be a key, a signature or a telephone number.
	longWord = regexp.MustCompile(`[\w+%-]{8,}`)
)

// Words returns what a service says in an answer of JSON, XML, HTML or plain text. It leaves out the longer words
// that repeat the request, since they may be secret.
func (c *Client) Words(q Request, body []byte) string {
	text, err := input.Text(body[:min(len(body), maxRefusal)])
	if err != nil {
		return "" // unreadable octets say nothing
	}
	var value any
	if json.Unmarshal([]byte(text), &value) != nil {
		text = html.UnescapeString(notWords.ReplaceAllString(text, " "))
	} else if reasons := reasonsIn(value); len(reasons) > 0 {
		text = strings.Join(slices.Compact(reasons), " ")
	}
	sent := fmt.Sprint(q.URL, q.Header) + string(q.Body)
	plain, _ := url.QueryUnescape(sent) // it is empty if the request has a stray percent sign
	return Quote(longWord.ReplaceAllStringFunc(hide(text, c.Secrets), func(word string) string {
		if strings.Contains(sent, word) || strings.Contains(plain, word) {
			return "…"
		}
		return word
	}))
}

func reasonsIn(value any) (reasons []string) {
	switch v := value.(type) {
	case []any:
		for _, item := range v {
			reasons = append(reasons, reasonsIn(item)...)
		}
	case map[string]any:
		for _, name := range slices.Sorted(maps.Keys(v)) {
			if text, _ := v[name].(string); text != "" && reasonField.MatchString(name) {
				reasons = append(reasons, text)
			}
			reasons = append(reasons, reasonsIn(v[name])...)
		}
	}
	return reasons
}

// Quote makes a service's text fit for a page or a log: one short line without our secrets.
func Quote(text string, secrets ...string) string {
	return fusion.Shorten(input.Visible(strings.Join(strings.Fields(hide(text, secrets)), " ")), maxQuote)
}

func hide(text string, secrets []string) string {
	for _, secret := range secrets {
		if secret != "" {
			text = strings.ReplaceAll(text, secret, "…")
		}
	}
	return text
}
