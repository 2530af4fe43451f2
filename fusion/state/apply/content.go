package apply

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// A message or burst of another site arrives before its files. A state.Content stands for such a file while we wait for
// it, and says which site has it. The octets travel outside the record; the commands here only note the progress.

// AwaitFile records that an object of another site refers to a file, and asks for the file if it isn't here.
func (c *Change) AwaitFile(x state.Content, id fusion.ID) (here bool) {
	here = state.FileIsHere(c, x.Hash)
	if here {
		c.Set(table.FileRef.Named(x.Hash).ID(id), kv.Present)
		return true
	}
	c.Set(awaitOfKey(x.Hash, id), kv.Present)
	old, there := kv.Get[state.Content](c, state.AwaitKey(x.Hash))
	x.Since = c.At()
	// Keep asking the same site, unless it has lost the file and another site now offers it.
	if there && (!old.Gone || old.From == x.From) {
		old.Precedence = min(old.Precedence, x.Precedence) // a smaller number is more urgent
		if old.Name == "" {
			old.Name, old.Type = x.Name, x.Type
		}
		x = old
	}
	c.SaveContent(x)
	return false
}

// AwaitFiles calls AwaitFile for each attachment of another site's message.
func (c *Change) AwaitFiles(m state.Message, origin fusion.Site) {
	for _, a := range m.Attachments {
		x := state.Content{Hash: a.Hash, Name: a.Name, Type: a.Type, Size: a.Size, From: origin, Precedence: m.Precedence}
		c.AwaitFile(x, m.ID)
	}
}

// SaveContent stores a file that we wait for, and emits its event.
func (c *Change) SaveContent(x state.Content) {
	of := state.AwaitedBy(c, x.Hash)
	x.Of = nil // only the event lists the objects; the store has them in table.AwaitOf
	c.Save(state.AwaitKey(x.Hash), x)
	if x.Of = of; x.Sketch != nil { // events outlive an erasure
		x.Sketch = &state.ContentSketch{State: x.Sketch.State, Cut: x.Sketch.Cut}
	}
	c.Emit("content", x.Hash, x)
}

// contentHere records that a file has arrived, matches its hash, and is on the disks of a majority.
func (c *Change) contentHere(k state.ContentKey) error {
	c.Target = k.Hash
	x, there := kv.Get[state.Content](c, state.AwaitKey(k.Hash))
	if !there {
		return nil // nothing refers to it any more
	}
	if x.Name != "" { // an attachment, not a recording
		if err := c.StoreFile(state.Attachment{Hash: x.Hash, Name: x.Name, Type: x.Type, Size: x.Size}); err != nil {
			return err
		}
		c.noteFileCame(x.Hash)
	}
	for _, ref := range kv.Keys(c, table.AwaitOf.Named(k.Hash), kv.NoLimit) {
		c.Delete(ref)
		c.arrive(k.Hash, ref.LastID())
	}
	c.Delete(state.AwaitKey(k.Hash))
	c.EmitDeleted("content", k.Hash)
	return nil
}

// noteFileCame records when an attachment arrived, since a thin link brings it long after its message.
func (c *Change) noteFileCame(hash string) {
	if f, there := kv.Get[state.StoredFile](c, table.File.Named(hash)); there {
		f.Came = c.At()
		c.Save(table.File.Named(hash), f)
	}
}

func (c *Change) arrive(hash string, id fusion.ID) {
	c.Set(table.FileRef.Named(hash).ID(id), kv.Present)
	for _, h := range c.Rules.holders {
		if h.arrive(c, id) {
			return
		}
	}
}

const maxProgress = 64 // files in one command

// noteProgress records how much of some files has arrived, so that consoles can show it.
func (c *Change) noteProgress(x state.ContentProgress) error {
	if len(x.Items) == 0 || len(x.Items) > maxProgress {
		return refuse.Bad("bad_progress", "1 to %d contents at once", maxProgress)
	}
	for _, item := range x.Items {
		old, there := kv.Get[state.Content](c, state.AwaitKey(item.Hash))
		if !there || item.Have == old.Have || item.Have < 0 || item.Have > old.Size {
			continue
		}
		old.Have, old.Gone = item.Have, false
		c.SaveContent(old)
	}
	return nil
}

// contentGone records that the file's site no longer has it. We don't ask again, unless another site offers it.
func (c *Change) contentGone(k state.ContentKey) error {
	c.Target = k.Hash
	x, there := kv.Get[state.Content](c, state.AwaitKey(k.Hash))
	if !there || x.Gone {
		return nil
	}
	x.Gone = true
	c.SaveContent(x)
	for _, ref := range kv.Keys(c, table.AwaitOf.Named(k.Hash), kv.NoLimit) {
		c.Rules.On.RecordingLost.Run(c, ref.LastID())
	}
	return nil
}

// StopAwaiting removes a deleted object's reference to a file that hasn't arrived.
func (c *Change) StopAwaiting(hash string, id fusion.ID) {
	k := awaitOfKey(hash, id)
	if !kv.Has(c, k) {
		return
	}
	c.Delete(k)
	if kv.Any(c, table.AwaitOf.Named(hash)) {
		return
	}
	c.Delete(state.AwaitKey(hash))
	c.EmitDeleted("content", hash)
}

// ContentsOf returns the hashes of the files that an op refers to, with their sizes.
func (m *Machine) ContentsOf(o *op.Op) (map[string]int64, error) {
	names := make(map[string]int64)
	r, known := m.ops[o.Type]
	if !known {
		return names, nil
	}
	files, err := r.files(o)
	if err != nil {
		return nil, err
	}
	for _, a := range files {
		names[a.Hash] = a.Size
	}
	return names, nil
}

func awaitOfKey(hash string, id fusion.ID) kv.Key { return table.AwaitOf.Named(hash).ID(id) }
