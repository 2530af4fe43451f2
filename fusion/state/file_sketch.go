package state

import (
	"slices"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// No attachment crosses a thin link. A photo or a voice note sends its sketch instead: a picture of 160 pixels, or
// speech in Codec 2. The other site shows that until it has the original. See fusion/relay/THIN.md.

// The kinds of attachment that have a sketch.
const (
	PhotoSketch = "photo"
	VoiceSketch = "voice"
)

// SketchKind returns the kind of sketch of a media type, or "" if it has none.
func SketchKind(mediaType string) string {
	switch {
	case slices.Contains([]string{"image/jpeg", "image/png", "image/webp"}, mediaType):
		return PhotoSketch
	case strings.HasPrefix(mediaType, "audio/"):
		return VoiceSketch
	}
	return ""
}

// FilePart names one attachment of a message.
type FilePart struct {
	Message fusion.ID `cbor:"1,keyasint"`
	Index   uint8     `cbor:"2,keyasint,omitempty"`
}

// SketchID is the ID under which the carriages of the attachment's sketch are stored.
func (p FilePart) SketchID() fusion.ID {
	return p.Message.Derive("sketch " + strconv.Itoa(int(p.Index)))
}

// Find returns the attachment, with its message.
func (p FilePart) Find(r kv.Source) (_ Message, _ Attachment, there bool) {
	m, _ := kv.Get[Message](r, table.Message.OfID(p.Message))
	if int(p.Index) >= len(m.Attachments) {
		return m, Attachment{}, false
	}
	return m, m.Attachments[p.Index], true
}

// FileSketch is the sketch of an attachment, or the reason why there is none.
type FileSketch struct {
	FilePart
	Data []byte `cbor:"3,keyasint,omitempty"`
	Cut  bool   `cbor:"4,keyasint,omitempty"` // it has only the beginning of a long voice note
	Why  string `cbor:"5,keyasint,omitempty"` // SketchNoProgram or SketchUnreadable
}

// The reasons why an attachment has no sketch.
const (
	SketchNoProgram  = "no_program"
	SketchUnreadable = "unreadable"
)

// OwedSketch is a sketch that is still to be made.
type OwedSketch struct {
	FilePart
	Sites tree.Set `cbor:"3,keyasint"`
	Asked tree.Set `cbor:"4,keyasint,omitempty"` // those for which a dispatcher has asked
}

// ContentSketch is what this site has of the sketch of a file that hasn't arrived.
type ContentSketch struct {
	// State is one of: asked (a dispatcher has asked for it), here, none (its site can't make one).
	State string `json:"state"`
	Cut   bool   `json:"cut,omitempty"` // it has only the beginning of a long voice note
	Data  []byte `json:"-" cbor:"data,omitempty"`
}

// The values of ContentSketch.State.
const (
	SketchAsked = "asked"
	SketchHere  = "here"
	SketchNone  = "none"
)

// OwedSketches lists the sketches that are still to be made.
func (v *View) OwedSketches() ([]OwedSketch, error) {
	return all[OwedSketch](v, table.FileSketch.Named("o"))
}

// Attachment returns one attachment of a message. It is empty if there is none.
func (v *View) Attachment(p FilePart) (Attachment, error) {
	return kv.Ask(v.r, func(r kv.Source) Attachment {
		_, a, _ := p.Find(r)
		return a
	})
}

// SketchWay is how far an attachment of our message has come towards a neighbour that only a thin link reaches.
type SketchWay struct {
	FilePart
	Kind  string // as SketchKind
	Site  fusion.Site
	Owed  bool
	State CarriageState // of its sketch; empty: none was sent
	Why   string        // as in FileSketch
}

// SketchWays lists the ways of a message's attachments. There are none on fast links, or after one has
// brought the message.
func (v *View) SketchWays(m Message) ([]SketchWay, error) {
	if len(m.Attachments) == 0 {
		return nil, nil
	}
	carriages, err := v.Carriages(m.ID)
	if err != nil {
		return nil, err
	}
	return kv.Ask(v.r, func(r kv.Source) (ways []SketchWay) {
		sites, _ := kv.Get[tree.Set](r, WithoutFilesKey(m.ID))
		thin := SitesOnThinLinks(r)
		for _, c := range carriages {
			if thin.Has(c.Site) && (c.State != Arrived || !IsUpgraded(r)) {
				sites.Add(c.Site)
			}
		}
		sites = sites.Minus(RoutesOf(r).Fast)
		for i, a := range m.Attachments {
			p := FilePart{m.ID, uint8(i)}
			owed, _ := kv.Get[OwedSketch](r, OwedSketchKey(p))
			why, _ := kv.Get[string](r, NoSketchKey(p))
			for s := range sites.All() {
				c, _ := kv.Get[Carriage](r, table.Carriage.OfID(p.SketchID()).Site(s))
				ways = append(ways, SketchWay{p, SketchKind(a.Type), s, owed.Sites.Has(s), c.State, why})
			}
		}
		return ways
	})
}

// SitesOnThinLinks returns the neighbours that no fast way reaches, but one of our thin links.
func SitesOnThinLinks(r kv.Source) tree.Set {
	self, _ := kv.Get[Site](r, table.Site.Key())
	thin := ThinNeighbours(r, self.Number)
	if thin.Empty() {
		return thin
	}
	return thin.Minus(RoutesOf(r).Fast)
}

func OwedSketchKey(p FilePart) kv.Key { return table.FileSketch.Named("o").ID(p.SketchID()) } // OwedSketch
func NoSketchKey(p FilePart) kv.Key   { return table.FileSketch.Named("n").ID(p.SketchID()) } // FileSketch.Why

// WithoutFilesKey has the tree.Set of the sites to which a thin link takes a message, and so not its attachments.
func WithoutFilesKey(message fusion.ID) kv.Key { return table.FileSketch.Named("t").ID(message) }
