package state

import (
	"errors"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// fileSubject declares stored files, and those that are still to come from other sites.
func fileSubject() subject {
	return subject{
		commands: commands{
			command.FileStored: onCommand[Attachment]{
				run: (*change).storeFile, class: Holdable,
				files: func(x Attachment) []string { return []string{x.Hash} },
			},
			command.ContentHere: onCommand[ContentKey]{
				run:   (*change).contentHere,
				files: func(x ContentKey) []string { return []string{x.Hash} },
				class: FollowUp,
			},
			command.ContentAt:   onCommand[ContentProgress]{run: (*change).noteProgress, class: Passing},
			command.ContentGone: onCommand[ContentKey]{run: (*change).contentGone, class: FollowUp},
		},
		events:    events{"content": eventOf[Content]},
		retention: retainBy(fileAge, (*change).retainFiles, filesBefore),
	}
}

// FileWorth says how valuable a file is, according to the objects that name it.
type FileWorth struct {
	Urgent bool   // one of them has flash precedence or above
	Keep   bool   // one of them is flagged
	At     Millis // time of the newest one
}

// fileHolder is a kind of object that names files.
type fileHolder interface {
	filesIn(object any) ([]string, FileWorth)
	worthOf(r kv.Source, id fusion.ID) (w FileWorth, there bool)
	arrive(c *change, id fusion.ID) (there bool)
}

// holds declares that objects of type T name files.
type holds[T any] struct {
	key   func(fusion.ID) kv.Key
	files func(T) ([]string, FileWorth)
	// arrived completes an object whose file has come from another site, and reports whether there is such an
	// object. It may be nil.
	arrived func(*change, fusion.ID) bool
}

func (h holds[T]) filesIn(object any) ([]string, FileWorth) {
	if x, is := object.(T); is {
		return h.files(x)
	}
	return nil, FileWorth{}
}

func (h holds[T]) worthOf(r kv.Source, id fusion.ID) (FileWorth, bool) {
	x, there := kv.Get[T](r, h.key(id))
	_, w := h.files(x)
	return w, there
}

func (h holds[T]) arrive(c *change, id fusion.ID) bool { return h.arrived != nil && h.arrived(c, id) }

func hashesOf(files []Attachment) (hashes []string) {
	for _, a := range files {
		hashes = append(hashes, a.Hash)
	}
	return hashes
}

// FilesOf lists the files that a command names, each once. They must be on the disks of a majority before the
// command is proposed.
func FilesOf(cmd command.Command) ([]string, error) {
	inner, err := commandsIn(cmd)
	var names []string
	for _, x := range append(inner, cmd) {
		r, known := declared.commands[x.Type]
		if !known {
			continue
		}
		files, decodeErr := r.files(x)
		for _, name := range files {
			if !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
		err = errors.Join(err, decodeErr)
	}
	return names, err
}

// FilesIn lists the files that the object of an event names, and how valuable it makes them.
func FilesIn(e Event) ([]string, FileWorth) {
	for _, h := range declared.holders {
		if names, w := h.filesIn(e.Data); len(names) > 0 {
			return names, w
		}
	}
	return nil, FileWorth{}
}

// FileWorth returns how valuable a file is, and whether any object names it.
func (v *View) FileWorth(hash string) (w FileWorth, found bool, err error) {
	ids, err := v.FileRefs(hash, noLimit)
	if err != nil {
		return w, false, err
	}
	err = v.try(func(r kv.Source) {
		for _, id := range ids {
			if x, named := worthOf(r, id); named {
				w, found = FileWorth{Urgent: w.Urgent || x.Urgent, Keep: w.Keep || x.Keep, At: max(w.At, x.At)}, true
			}
		}
	})
	return w, found, err
}

func worthOf(r kv.Source, id fusion.ID) (FileWorth, bool) {
	for _, h := range declared.holders {
		if w, there := h.worthOf(r, id); there {
			return w, true
		}
	}
	return FileWorth{}, false
}

// storedFile describes a file whose content is synced.
type storedFile struct {
	Attachment
	At   Millis `json:"at"`
	Came Millis `json:"came,omitempty"` // from another site
}

// storeFile records that a file's content is synced. If it is stored again, its grace period starts again.
// That period counts from the latest stamp: a command that was held in an outbox may come late, with the
// message that names the file right behind it.
func (c *change) storeFile(a Attachment) error {
	c.target = a.Hash
	if err := c.checkAttachment(a); err != nil {
		return err
	}
	k := tFile.Named(a.Hash)
	old, there := kv.Get[storedFile](c, k)
	if there {
		c.Delete(fileTimeKey(old))
	}
	f := storedFile{Attachment: a, At: max(c.at(), Millis(c.counters.HLC>>hlcCounterBits)), Came: old.Came}
	c.Set(fileTimeKey(f), kv.Present)
	c.Save(k, f)
	return nil
}

func fileTimeKey(f storedFile) kv.Key { return tFileTime.Key().Time(int64(f.At)).Text(f.Hash) }

// watchFile makes retention check a stored file again, because an object that named it is being deleted.
func (c *change) watchFile(hash string) {
	f, there := kv.Get[storedFile](c, tFile.Named(hash))
	if !there {
		return
	}
	c.Set(fileTimeKey(f), kv.Present)
}

// retainFiles deletes stored files that no object has named in time. A file with references isn't watched any
// more, until one of them is deleted (watchFile).
func (c *change) retainFiles(until Millis, limit *int) {
	const hashOffset = 1 + 8 // in a fileTimeKey, after the table and the time
	c.EachUntil(tFileTime, int64(until-1), limit, nil, func(k kv.Key) {
		hash := string(k[hashOffset:])
		c.Delete(k)
		if !kv.Any(c, tFileRef.Named(hash)) {
			c.Delete(tFile.Named(hash))
		}
	})
}

func filesBefore(r kv.Source, until Millis, limit int) []kv.Key {
	return kv.Until(r, tFileTime, int64(until-1), limit, nil)
}
