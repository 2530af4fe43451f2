package datadir

import (
	"errors"
	"os"
	"path/filepath"

	"github.com/guantong-net/guantong/cmd/internal/config"
	"github.com/guantong-net/guantong/fusion/storage/osdir"
)

// A code sets its site up in a draft: a whole data directory within the real one. So a refused code leaves nothing
// behind, and a trial site can serve the first page meanwhile. The draft's name says how far it has come, so that the
// next start goes on after a crash.
const (
	draftBegun    = ".joining"
	draftComplete = ".joined" // it is to replace what the directory has
	draftMoving   = ".moving" // the old content is gone
)

// NewDraft opens an empty draft with its settings. The caller has locked the directory of c.
func NewDraft(c config.Config, given config.Given) (*Dir, error) {
	c.Data = filepath.Join(c.Data, draftBegun)
	d := New(c, nil)
	err := os.RemoveAll(c.Data)
	if err == nil {
		err = d.Open()
	}
	if err == nil {
		err = errors.Join(os.Mkdir(d.KeyFile(""), 0o700),
			osdir.WriteFile(filepath.Join(c.Data, config.GivenToSite), given.Site),
			osdir.WriteFile(filepath.Join(c.Data, config.GivenToNode), given.Node))
	}
	if err != nil {
		return nil, d.EndDraft(err)
	}
	return d, nil
}

// EndDraft closes a draft. It marks it as complete, or deletes it after a failure, which it returns.
func (d *Dir) EndDraft(failure error) error {
	if err := errors.Join(failure, d.Close()); err != nil {
		return errors.Join(err, os.RemoveAll(d.Config.Data))
	}
	return renameDraft(filepath.Dir(d.Config.Data), draftBegun, draftComplete)
}

func renameDraft(data, from, to string) error {
	return errors.Join(os.Rename(filepath.Join(data, from), filepath.Join(data, to)), osdir.Sync(data))
}

func (d *Dir) has(name string) bool {
	_, err := os.Stat(filepath.Join(d.Config.Data, name))
	return err == nil
}

// HasSite reports whether a site was founded or joined here. It needs no open record.
func (d *Dir) HasSite() bool { return d.has("keys/ca.pem") || d.has("record") }

// HasDraft reports whether a complete draft waits for AdoptDraft.
func (d *Dir) HasDraft() bool { return d.has(draftComplete) || d.has(draftMoving) }

// AdoptDraft replaces the site of a locked directory by its complete draft.
func (d *Dir) AdoptDraft() error {
	data := d.Config.Data
	if d.has(draftComplete) {
		if err := d.removeOldSite(); err != nil {
			return err
		}
		if err := renameDraft(data, draftComplete, draftMoving); err != nil {
			return err
		}
	}
	entries, err := os.ReadDir(filepath.Join(data, draftMoving))
	for _, e := range entries {
		if e.Name() != LockFile && err == nil {
			err = os.Rename(filepath.Join(data, draftMoving, e.Name()), filepath.Join(data, e.Name()))
		}
	}
	if err == nil {
		err = osdir.Sync(data)
	}
	if err != nil {
		return err
	}
	return os.RemoveAll(filepath.Join(data, draftMoving))
}

// removeOldSite names what it deletes, since -data may name a directory that has other files too.
func (d *Dir) removeOldSite() error {
	if !d.HasSite() {
		return nil
	}
	for _, name := range []string{"files", "journal", "voicemail", "backups.json", "upgrade.json", "spool.json",
		"carried.json", "clock.json", "open-calls.json", "standing-calls.json", "last-led", "keys", "record"} {
		if err := os.RemoveAll(filepath.Join(d.Config.Data, name)); err != nil {
			return err
		}
	}
	return nil
}
