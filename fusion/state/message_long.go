package state

import (
	"path"
	"slices"
	"unicode/utf8"

	"github.com/guantong-net/guantong/fusion"
)

// MaxFileName limits the octets of an attachment's name, as file systems do.
const MaxFileName = 255

// long reports whether release 0.1 would refuse the message's text.
func (m Message) long() bool { return len(m.Text) > MaxText }

// relayedAttachments returns the attachments with names of at most MaxName octets. A terminal of
// release 0.1 would refuse the whole message for a longer one.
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

// checkMessageText checks the text of a message.
func (c *change) checkMessageText(text string) error {
	if utf8.RuneCountInString(text) > MaxText || !utf8.ValidString(text) {
		return bad("bad_text", "the text is longer than %d characters or not UTF-8", MaxText)
	}
	return checkCharacters(text)
}

func (c *change) checkAttachment(a Attachment) error {
	if err := checkHash(a.Hash); err != nil {
		return err
	}
	if a.Name == "" || !printable(a.Name, MaxFileName) {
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
