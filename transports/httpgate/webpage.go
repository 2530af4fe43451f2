package httpgate

import (
	"bytes"
	"net/http"
	"regexp"

	"github.com/guantong-net/guantong/fusion"
)

var (
	// htmlMark matches tags of a web page, such as "<html>", "<form " or "<meta http-equiv". The body decides
	// instead of the Content-Type, because many receivers label a plain "ok" as text/html.
	htmlMark = regexp.MustCompile(`(?i)<(!doctype\s+html|html|script|form|i?frame)[\s>]|<meta\s[^>]*http-equiv`)
	// A page that only says "ok" or "success" is an acknowledgement: "<html><body>OK</body></html>".
	okPage = regexp.MustCompile(`(?i)^(</?(!doctype html|html|body|h1|p)>|\s)*(ok|success)(</(html|body|h1|p)>|\s)*$`)
)

// WebPage returns an error if the answer to a POST is a redirect or a page for people. A log-in page or a
// captive portal answers so, and the peer then hasn't got the message.
func (c *Client) WebPage(a Answer) error {
	switch {
	case a.Status/100 == 3 && a.Header.Get("Location") != "":
		return fusion.E(fusion.BadRequest, "peer_redirected", "%s redirects to another address (%d %s)",
			c.Host(), a.Status, http.StatusText(a.Status))
	case a.Status/100 == 2 && isWebPage(a.Body):
		return fusion.E(fusion.BadRequest, "peer_web_page", "%s sent a web page, such as a log-in page", c.Host())
	}
	return nil
}

func isWebPage(body []byte) bool {
	body = bytes.TrimSpace(bytes.TrimPrefix(body, []byte("\ufeff")))
	isJSON := len(body) > 0 && bytes.ContainsAny(body[:1], `{["`)
	return !isJSON && htmlMark.Match(body) && !okPage.Match(body)
}
