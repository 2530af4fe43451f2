package capin

import (
	"cmp"
	"crypto/sha256"
	"net/mail"
	"net/url"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion/input/xmlfile"
	"github.com/guantong-net/guantong/fusion/warning"
)

type digest = [sha256.Size]byte

// entry is an entry of an Atom or RSS feed that links to a warning.
type entry struct {
	link    string
	version digest // changes with the entry, because some feeds put new warnings at the same link
	date    time.Time
}

// isFeed reports whether a file is Atom, RSS 2.0 or RSS 1.0.
func isFeed(root *xmlfile.Element) bool { return root.Is("feed") || root.Is("rss") || root.Is("RDF") }

// entriesOf returns the entries of a feed, the newest first. It leaves out those that contain their warning.
func entriesOf(root *xmlfile.Element, base *url.URL) (list []entry) {
	for _, e := range slices.Concat(root.All("entry"), root.All("item"), root.Child("channel").All("item")) {
		link, err := base.Parse(linkOf(e))
		if err != nil || linkOf(e) == "" || containsWarning(e) {
			continue
		}
		date := cmp.Or(e.Text("updated"), e.Text("pubDate"), e.Text("published"), e.Text("date"))
		version := strings.Join([]string{link.String(), date, e.Text("id"), e.Text("guid"), e.Text("title")}, "\x00")
		list = append(list, entry{link: link.String(), version: sha256.Sum256([]byte(version)), date: parseDate(date)})
	}
	slices.SortStableFunc(list, func(a, b entry) int { return b.date.Compare(a.date) })
	return list
}

func containsWarning(e *xmlfile.Element) bool {
	return e.Child("alert") != nil || e.Child("content").Child("alert") != nil
}

// linkOf picks the link to the CAP file. Many entries also link to a page for people.
func linkOf(e *xmlfile.Element) (best string) {
	const otherLink, nonHTMLLink, capExtension, capMediaType = 1, 2, 3, 4 // ranks; the highest wins
	bestRank := 0
	for _, l := range slices.Concat(e.All("link"), e.All("enclosure"), e.All("id"), e.All("guid")) {
		link, kind := cmp.Or(l.Attribute("href"), l.Attribute("url"), l.Text()), strings.ToLower(l.Attribute("type"))
		u, err := url.Parse(link)
		rank := otherLink
		isID := l.Is("id") || l.Is("guid") // counts as a link only if it is a web address
		switch {
		case err != nil || link == "" || (isID && !strings.HasPrefix(u.Scheme, "http")):
			continue
		case strings.Contains(kind, "cap+xml"), strings.Contains(kind, "common-alerting-protocol"):
			rank = capMediaType
		case slices.Contains([]string{".cap", ".xml", ".zip"}, strings.ToLower(path.Ext(u.Path))):
			rank = capExtension
		case l.Is("link") && !strings.Contains(kind, "html"):
			rank = nonHTMLLink
		}
		if rank > bestRank {
			best, bestRank = link, rank
		}
	}
	return best
}

// parseDate returns zero for a date that it can't read. Dates only order the entries.
func parseDate(s string) time.Time {
	if t, ok := warning.ParseTime(s, warning.Beijing()); ok {
		return t
	}
	t, _ := mail.ParseDate(s)
	return t
}
