package apply

import (
	"errors"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// FileSubject declares stored files, and those still to come from other sites (content.go). The record has only a
// file's hash and description. Retention deletes a file that no object refers to, after a grace period (fileGrace).
func FileSubject() Subject {
	return Subject{
		Commands: Commands{
			command.FileStored: OnCommand[state.Attachment]{
				Run: (*Change).StoreFile, Class: Holdable,
				Files: func(x state.Attachment) []string { return []string{x.Hash} },
			},
			command.ContentHere: OnCommand[state.ContentKey]{
				Run:   (*Change).contentHere,
				Files: func(x state.ContentKey) []string { return []string{x.Hash} },
				Class: FollowUp,
			},
			command.ContentAt:   OnCommand[state.ContentProgress]{Run: (*Change).noteProgress, Class: Passing},
			command.ContentGone: OnCommand[state.ContentKey]{Run: (*Change).contentGone, Class: FollowUp},
		},
		Events:    Events{"content": EventOf[state.Content]},
		Retention: RetainBy(fileAge, (*Change).retainFiles, filesBefore),
	}
}

// StoreFile records that a file is on disk, and starts its grace period anew. That counts from the site's latest stamp,
// not from the command's time: a command from an outbox may come late, just before the message that needs the file.
func (c *Change) StoreFile(a state.Attachment) error {
	c.Target = a.Hash
	if err := c.CheckAttachment(a); err != nil {
		return err
	}
	k := table.File.Named(a.Hash)
	old, there := kv.Get[state.StoredFile](c, k)
	if there {
		c.Delete(fileTimeKey(old))
	}
	f := state.StoredFile{Attachment: a, At: max(c.At(), state.Millis(c.Counters.HLC>>state.HLCCounterBits)), Came: old.Came}
	c.Set(fileTimeKey(f), kv.Present)
	c.Save(k, f)
	return nil
}

func fileTimeKey(f state.StoredFile) kv.Key {
	return table.FileTime.Key().Time(int64(f.At)).Text(f.Hash)
}

// WatchFile makes retention check a stored file again, because an object that referred to it is being deleted.
func (c *Change) WatchFile(hash string) {
	f, there := kv.Get[state.StoredFile](c, table.File.Named(hash))
	if !there {
		return
	}
	c.Set(fileTimeKey(f), kv.Present)
}

// retainFiles deletes the files whose grace period is over, unless an object refers to them. A file that is kept isn't
// checked again until WatchFile is called.
func (c *Change) retainFiles(until state.Millis, limit *int) {
	const hashOffset = 1 + 8 // in a fileTimeKey, after the table and the time
	c.EachUntil(table.FileTime, int64(until-1), limit, nil, func(k kv.Key) {
		hash := string(k[hashOffset:])
		c.Delete(k)
		if !kv.Any(c, table.FileRef.Named(hash)) {
			c.Delete(table.File.Named(hash))
		}
	})
}

func filesBefore(r kv.Source, until state.Millis, limit int) []kv.Key {
	return kv.Until(r, table.FileTime, int64(until-1), limit, nil)
}

// fileHolder is a kind of object that refers to files. Holds implements it.
type fileHolder interface {
	filesIn(object any) ([]string, state.FileWorth)
	worthOf(r kv.Source, id fusion.ID) (w state.FileWorth, there bool)
	arrive(c *Change, id fusion.ID) (there bool)
}

// Holds declares that objects of type T refer to files.
type Holds[T any] struct {
	Key   func(fusion.ID) kv.Key
	Files func(T) ([]string, state.FileWorth)
	// Arrived completes an object whose file has come from another site, and reports whether there is such an
	// object. It may be nil.
	Arrived func(*Change, fusion.ID) bool
}

func (h Holds[T]) filesIn(object any) ([]string, state.FileWorth) {
	if x, is := object.(T); is {
		return h.Files(x)
	}
	return nil, state.FileWorth{}
}

func (h Holds[T]) worthOf(r kv.Source, id fusion.ID) (state.FileWorth, bool) {
	x, there := kv.Get[T](r, h.Key(id))
	_, w := h.Files(x)
	return w, there
}

func (h Holds[T]) arrive(c *Change, id fusion.ID) bool { return h.Arrived != nil && h.Arrived(c, id) }

func HashesOf(files []state.Attachment) (hashes []string) {
	for _, a := range files {
		hashes = append(hashes, a.Hash)
	}
	return hashes
}

// FilesOf lists the files that a command refers to, each once. They must be on the disks of a majority before the
// command is proposed.
func (m *Machine) FilesOf(cmd command.Command) ([]string, error) {
	inner, err := commandsIn(cmd)
	var names []string
	for _, x := range append(inner, cmd) {
		r, known := m.commands[x.Type]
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

// FilesIn lists the files that an event's object refers to, and how important it is to keep them.
func (m *Machine) FilesIn(e state.Event) ([]string, state.FileWorth) {
	for _, h := range m.holders {
		if names, w := h.filesIn(e.Data); len(names) > 0 {
			return names, w
		}
	}
	return nil, state.FileWorth{}
}

// WorthOf implements state.Rules.
func (m *Machine) WorthOf(r kv.Source, id fusion.ID) (state.FileWorth, bool) {
	for _, h := range m.holders {
		if w, there := h.worthOf(r, id); there {
			return w, true
		}
	}
	return state.FileWorth{}, false
}
