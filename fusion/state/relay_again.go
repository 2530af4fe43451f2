package state

import (
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// resender sends the current state of an object to a site that has lost it. name is the rest of the letter's About.
type resender func(c *change, dest fusion.Site, name string)

// Again implements ledger.Host: it sends an object again to a site that has lost it in a restore. ref is the
// lost letter's About: the kind of object, a space and its name, such as "alert <ID>".
func (h host) Again(dest fusion.Site, ref string) {
	if dest.Terminal() {
		return // terminals have no backups: one that lost its storage is enrolled again
	}
	kind, name, _ := strings.Cut(ref, " ")
	if resend, known := h.rules.again[kind]; known {
		resend(h.change, dest, name)
	}
}

// resend makes the resender of objects that are named by their IDs.
func resend[T any](key func(fusion.ID) kv.Key, send func(*change, T, fusion.Site)) resender {
	return func(c *change, dest fusion.Site, name string) {
		if id, err := idIn(name); err == nil {
			ifExists(c, key(id), func(x T) { send(c, x, dest) })
		}
	}
}

// resendNumber makes the resender of objects that are named by their numbers.
func resendNumber(send func(*change, fusion.Number, fusion.Site)) resender {
	return func(c *change, dest fusion.Site, name string) {
		if n, err := fusion.ParseAddress(name, dest); err == nil {
			send(c, n, dest)
		}
	}
}

// idIn reads the ID at the start of a name. The part after a slash only tells letters apart.
func idIn(name string) (fusion.ID, error) {
	id, _, _ := strings.Cut(name, "/")
	return fusion.ParseID(id)
}

// ifExists calls do with an object, unless that was deleted.
func ifExists[T any](c *change, k kv.Key, do func(T)) {
	if x, there := kv.Get[T](c, k); there {
		do(x)
	}
}
