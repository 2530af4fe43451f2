package apply

import (
	"path"
	"slices"
	"unicode/utf8"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file checks a message's text and attachments against their limits, and shortens file names for other sites.

func (c *Change) checkMessageText(text string) error {
	if utf8.RuneCountInString(text) > state.MaxText || !utf8.ValidString(text) {
		return refuse.Bad("bad_text", "the text is longer than %d characters or not UTF-8", state.MaxText)
	}
	return state.CheckCharacters(text)
}

// CheckFiles checks that a message's attachments are stored, and adds the references that keep them.
func (c *Change) CheckFiles(m state.Message) error {
	if len(m.Attachments) > state.MaxFiles {
		return refuse.Bad("too_many_files", "a message carries at most %d files", state.MaxFiles)
	}
	for _, a := range m.Attachments {
		if err := c.CheckAttachment(a); err != nil {
			return err
		}
		if !kv.Has(c, table.File.Named(a.Hash)) {
			return refuse.Missing("file_unknown", "file %s is not stored", a.Hash)
		}
		c.Set(table.FileRef.Named(a.Hash).ID(m.ID), kv.Present)
	}
	return nil
}

func (c *Change) CheckAttachments(list []state.Attachment) error {
	if len(list) > state.MaxFiles {
		return refuse.Bad("too_many_files", "a message carries at most %d files", state.MaxFiles)
	}
	for _, a := range list {
		if err := c.CheckAttachment(a); err != nil {
			return err
		}
	}
	return nil
}

func (c *Change) CheckAttachment(a state.Attachment) error {
	if err := CheckHash(a.Hash); err != nil {
		return err
	}
	if a.Name == "" || !state.Printable(a.Name, state.MaxFileName) {
		return refuse.Bad("bad_name", "a file's name has 1 to %d octets of printable text", state.MaxFileName)
	}
	if err := state.CheckLabel("media type", a.Type); err != nil {
		return err
	}
	if a.Size < 0 || a.Size > state.MaxFileSize {
		return fusion.E(fusion.BadRequest, "bad_size", "a file has at most %d octets", state.MaxFileSize)
	}
	return nil
}

// relayedAttachments returns the attachments with names of at most MaxName octets. A terminal of
// release 0.1 would refuse the whole message for a longer one.
func relayedAttachments(m state.Message) []state.Attachment {
	list := slices.Clone(m.Attachments)
	for i := range list {
		list[i].Name = shortName(list[i].Name)
	}
	return list
}

// shortName shortens a file's name but keeps its extension, which says what opens the file. All nodes must
// get the same name, so only a new cluster version may change this.
func shortName(name string) string {
	if len(name) <= state.MaxName {
		return name
	}
	ext := path.Ext(name)
	if len(ext) > state.MaxName/8 { // too long for an extension
		ext = ""
	}
	stem := name[:state.MaxName-len(ext)]
	for !utf8.ValidString(stem) {
		stem = stem[:len(stem)-1]
	}
	return stem + ext
}
