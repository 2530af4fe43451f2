package apply

import (
	"unicode/utf8"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
)

// ArrangementSubject declares arrangements: what a user has set up on the console, such as a video wall. Each is a
// named text that only the console interprets. Setting an empty text deletes it.
func ArrangementSubject() Subject {
	return Subject{
		Commands: Commands{
			command.ArrangementSet: OnCommand[state.Arrangement]{Run: (*Change).setArrangement},
		},
	}
}

func (c *Change) setArrangement(a state.Arrangement) error {
	a.User = c.Cmd.By
	if _, err := c.User(a.User); err != nil {
		return err
	}
	if err := state.CheckName("arrangement's name", a.Name); err != nil {
		return err
	}
	if len(a.Text) > state.MaxArrangementSize || !utf8.ValidString(a.Text) {
		return refuse.Bad("arrangement_too_large", "an arrangement is text of at most %d octets", state.MaxArrangementSize)
	}
	key := state.ArrangementKey(a.User, a.Name)
	if a.Text == "" {
		c.Delete(key)
		return nil
	}
	known := kv.Has(c, key)
	found := kv.Keys(c, state.ArrangementKey(a.User, ""), state.MaxArrangements)
	if !known && len(found) >= state.MaxArrangements {
		return refuse.Conflict("too_many_arrangements", "a user has at most %d arrangements", state.MaxArrangements)
	}
	c.Save(key, a)
	return nil
}

func (c *Change) dropArrangements(user string) {
	all := kv.Keys(c, state.ArrangementKey(user, ""), kv.NoLimit)
	c.Delete(all...)
}
