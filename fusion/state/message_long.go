package state

import (
	"path"
	"slices"
	"unicode/utf8"

	"github.com/guantong-net/guantong/fusion"
)

// MaxFileName limits the octets of an attachment's name, as file systems do.
const MaxFileName = 255

// longSince is the cluster version since which a message may have MaxText characters in any script, and a
// file's name MaxFileName octets. Before, the limits were MaxText and MaxName octets.
const longSince = 6

// long reports whether a release before longSince would refuse the message's text.
func (m Message) long() bool { return len(m.Text) > MaxText }

// relayedAttachments returns the attachments with names of at most MaxName octets. A site or terminal before
// longSince would refuse the whole message for a longer one.
func (m Message) relayedAttachments() []Attachment {
	list := slices.Clone(m.Attachments)
	for i := range list {
		list[i].Name = shortName(list[i].Name)
	}
	return list
}

// shortName shortens a file's name but keeps its extension, which says what opens the file. All nodes must
// get the same name, so only a new cluster version may change this.
func shortName(name string) string {
	if len(name) <= MaxName {
		return name
	}
	ext := path.Ext(name)
	if len(ext) > MaxName/8 { // too long for an extension
		ext = ""
	}
	stem := name[:MaxName-len(ext)]
	for !utf8.ValidString(stem) {
		stem = stem[:len(stem)-1]
	}
	return stem + ext
}

func (c *change) acceptsLong() bool { return clusterVersion(c) >= longSince }

// deferIfLong makes another site's long message wait until every node of this site accepts it. A site of an
// older release does the same, because it doesn't know the field Long.
func (c *change) deferIfLong(long bool) error {
	if long && !c.acceptsLong() {
		return errNeedsUpgrade
	}
	return nil
}

// checkMessageText checks the text of a message.
func (c *change) checkMessageText(text string) error {
	if !c.acceptsLong() {
		return checkText(text)
	}
	if utf8.RuneCountInString(text) > MaxText || !utf8.ValidString(text) {
		return bad("bad_text", "the text is longer than %d characters or not UTF-8", MaxText)
	}
	return checkCharacters(text)
}

func (c *change) checkAttachment(a Attachment) error {
	if err := checkHash(a.Hash); err != nil {
		return err
	}
	if !c.acceptsLong() {
		if err := checkName("file's name", a.Name); err != nil {
			return err
		}
	} else if a.Name == "" || !printable(a.Name, MaxFileName) {
		return bad("bad_name", "a file's name has 1 to %d octets of printable text", MaxFileName)
	}
	if err := checkLabel("media type", a.Type); err != nil {
		return err
	}
	if a.Size < 0 || a.Size > MaxFileSize {
		return fusion.E(fusion.BadRequest, "bad_size", "a file has at most %d octets", MaxFileSize)
	}
	return nil
}
