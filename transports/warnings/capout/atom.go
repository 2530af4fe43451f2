package capout

import (
	"cmp"
	"encoding/xml"
	"net/url"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/transports/httpgate"
)

// atomXML is a feed as in RFC 4287.
type atomXML struct {
	XMLName xml.Name   `xml:"http://www.w3.org/2005/Atom feed"`
	ID      string     `xml:"id"`
	Title   string     `xml:"title"`
	Updated string     `xml:"updated"`
	Author  string     `xml:"author>name"`
	Link    linkXML    `xml:"link"`
	Entries []entryXML `xml:"entry"`
}

type entryXML struct {
	ID      string  `xml:"id"`
	Title   string  `xml:"title"`
	Updated string  `xml:"updated"`
	Link    linkXML `xml:"link"`
}

type linkXML struct {
	Relation string `xml:"rel,attr"`
	Type     string `xml:"type,attr"`
	To       string `xml:"href,attr"`
}

// atom returns the same octets for the same messages, so that conditional requests work.
func (f *Feed) atom(items []Item, origin string) ([]byte, error) {
	self := origin + httpgate.Prefix + url.PathEscape(f.Name())
	feed := atomXML{
		ID: self, Title: f.deps.Site + " 预警", Author: f.deps.Site, Link: linkXML{"self", "application/atom+xml", self},
		Updated: time.Unix(0, 0).UTC().Format(time.RFC3339),
	}
	slices.SortStableFunc(items, func(a, b Item) int { return b.Warning.ID.Sent.Compare(a.Warning.ID.Sent) })
	for _, x := range items {
		title := ""
		if len(x.Warning.Parts) > 0 {
			title = x.Warning.Parts[0].Text().Title()
		}
		title = cmp.Or(title, "解除预警") // "warning lifted": a cancellation may have no parts
		if x.Exercise != "" {
			title = notify.MarkedText(title)
		}
		feed.Entries = append(feed.Entries, entryXML{
			ID: "urn:guantong:warning:" + x.ID.String(), Title: title, Updated: x.Warning.ID.Sent.UTC().Format(time.RFC3339),
			Link: linkXML{"alternate", capType, self + "/" + x.ID.String() + ".xml"},
		})
	}
	if len(feed.Entries) > 0 {
		feed.Updated = feed.Entries[0].Updated
	}
	text, err := xml.MarshalIndent(feed, "", "  ")
	return slices.Concat([]byte(xml.Header), text, []byte("\n")), err
}
