package state

import (
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// Arrangement is something that a user has set up on the console, such as a video wall, and finds again at
// any position. Only the console interprets its text.
type Arrangement struct {
	User string `json:"user"` // the user who gave the command
	Name string `json:"name"` // the user's arrangements differ by it
	Text string `json:"text"` // its content
}

// Limits of arrangements.
const (
	MaxArrangements    = 8        // per user
	MaxArrangementSize = 64 << 10 // octets of one
)

// ArrangementKey returns the key of an arrangement; without a name, the prefix of all that a user has. A user
// name can't contain a slash.
func ArrangementKey(user, name string) kv.Key { return table.Arrangement.Named(user).Text("/" + name) }

// Arrangement returns what a user has set up under a name. If there is nothing, its text is empty.
func (v *View) Arrangement(user, name string) (Arrangement, error) {
	a, there, err := kv.Find[Arrangement](v.r, ArrangementKey(user, name))
	if !there {
		a = Arrangement{User: user, Name: name}
	}
	return a, err
}
