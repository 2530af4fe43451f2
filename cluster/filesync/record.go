package filesync

import (
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
)

// Recorded implements Catalogue with the record.
type Recorded struct{ state.Record }

// EachFile implements Catalogue.
func (c Recorded) EachFile(visit func(string) error) error {
	return c.View(func(v *state.View) error { return v.EachFile(visit) })
}

// Worth implements Catalogue.
func (c Recorded) Worth(name string) (w Worth, found bool, err error) {
	err = c.View(func(v *state.View) error {
		x, ok, err := v.FileWorth(name)
		w, found = worthOf(x), ok
		return err
	})
	return w, found, err
}

// Follow fetches the files that an event of the record names, if they aren't here.
func (k *Keeper) Follow(r state.Record, e state.Event) {
	names, w := rulebook.Current.FilesIn(e)
	for _, name := range names {
		// Skip a file that is still on its way from another site: no node has it yet.
		if _, inTransit, err := state.Get(r, (*state.View).Content, name); !inTransit || err != nil {
			k.Want(name, worthOf(w))
		}
	}
}

func worthOf(w state.FileWorth) Worth { return Worth{Urgent: w.Urgent, Keep: w.Keep, At: int64(w.At)} }
