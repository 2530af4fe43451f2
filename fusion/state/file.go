package state

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// Attachments and recordings are files outside the record, named by their hash. The record knows which of them are
// here, which are still awaited from other sites, and which objects refer to them.

// Content is a file that an object of another site names and that isn't here yet (附件传送中). Its octets travel
// beside the record; the record knows which site has it, and how urgent it is.
type Content struct {
	Hash       string            `json:"hash"`           // names the file
	Name       string            `json:"name,omitempty"` // of an attachment; empty for a recording
	Type       string            `json:"type,omitempty"` // media type
	Size       int64             `json:"size"`           // bytes
	From       fusion.Site       `json:"from"`           // the site that has it
	Precedence fusion.Precedence `json:"precedence"`     // how urgent it is
	Since      Millis            `json:"since"`          // since when it is awaited
	// Have is how many octets had arrived at the last ContentProgress.
	Have int64 `json:"have"`
	Gone bool  `json:"gone,omitempty"` // From no longer has it
	// Of lists the messages and bursts that name it, at most maxListedObjects.
	Of []fusion.ID `json:"of"`
	// Sketch is the small form of a photo or a voice note that crosses a thin link: see GET /files/{hash}/sketch.
	Sketch *ContentSketch `json:"sketch,omitempty"`
}

// ContentKey names a file by its hash.
type ContentKey struct {
	Hash string `json:"hash"`
}

// ContentProgress records how much of some files has arrived.
type ContentProgress struct {
	Items []ContentOctets `json:"items"`
}

// ContentOctets is the progress of one file.
type ContentOctets struct {
	Hash string `json:"hash"`
	Have int64  `json:"have"`
}

const maxListedObjects = 16 // objects that Content.Of lists; more may name the file

// contentPrefix begins the name of every file.
const contentPrefix = "sha256:"

// FileIsHere reports whether a file is on this site's disks. The record has an entry for a file, or a reference to it,
// only if it is.
func FileIsHere(r kv.Source, hash string) bool {
	return kv.Has(r, table.File.Named(hash)) || kv.Any(r, table.FileRef.Named(hash))
}

// AwaitedBy lists the messages and bursts that wait for a file, at most maxListedObjects.
func AwaitedBy(r kv.Source, hash string) []fusion.ID {
	return IDsUnder(r, table.AwaitOf.Named(hash), maxListedObjects)
}

// EachContent visits the files of other sites that haven't arrived, by hash, until f returns false. It leaves
// Content.Of empty, since there may be very many files.
func (v *View) EachContent(f func(Content) bool) error {
	return v.try(func(r kv.Source) {
		kv.Each(r, AwaitKey(contentPrefix), nil, kv.Ascending, func(_ kv.Key, x Content) bool { return f(x) })
	})
}

// Contents lists at most limit files of other sites that haven't arrived (0: all).
func (v *View) Contents(limit int) ([]Content, error) {
	return kv.Ask(v.r, func(r kv.Source) (out []Content) {
		kv.Each(r, AwaitKey(contentPrefix), nil, kv.Ascending, func(_ kv.Key, x Content) bool {
			out = append(out, x)
			return limit == 0 || len(out) < limit
		})
		for i := range out {
			out[i].Of = AwaitedBy(r, out[i].Hash)
		}
		return out
	})
}

// Content returns a file that hasn't arrived, and whether there is such a file.
func (v *View) Content(hash string) (x Content, there bool, err error) {
	x, err = kv.Ask(v.r, func(r kv.Source) Content {
		if x, there = kv.Get[Content](r, AwaitKey(hash)); there {
			x.Of = AwaitedBy(r, hash)
		}
		return x
	})
	return x, there, err
}

// FileWorth says how valuable a file is, according to the objects that refer to it.
type FileWorth struct {
	Urgent bool   // one of them has flash precedence or above
	Keep   bool   // one of them is flagged, so that retention keeps it
	At     Millis // time of the newest one
}

// FileWorth returns how valuable a file is, and whether any object refers to it.
func (v *View) FileWorth(hash string) (w FileWorth, found bool, err error) {
	ids, err := v.FileRefs(hash, kv.NoLimit)
	if err != nil {
		return w, false, err
	}
	err = v.try(func(r kv.Source) {
		for _, id := range ids {
			if x, named := v.rules.WorthOf(r, id); named {
				w, found = FileWorth{Urgent: w.Urgent || x.Urgent, Keep: w.Keep || x.Keep, At: max(w.At, x.At)}, true
			}
		}
	})
	return w, found, err
}

// StoredFile describes a file whose content is synced.
type StoredFile struct {
	Attachment
	At   Millis `json:"at"`
	Came Millis `json:"came,omitempty"` // from another site
}

func AwaitKey(hash string) kv.Key { return table.Await.Named(hash) } // Content
