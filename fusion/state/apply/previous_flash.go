package apply

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// NoticeFlash says that a site got a warning as a flash message too, because its release may not show warnings.
type NoticeFlash struct {
	At      state.Millis       `cbor:"1,keyasint"`
	Receipt state.ReceiptState `cbor:"2,keyasint,omitempty"` // the furthest receipt of anybody there; 0: none
}

func FlashRouteKey(i int) kv.Key { return table.Release.Named("f").U64(uint64(i)) }

func FlashKey(notice fusion.ID, s fusion.Site) kv.Key { return state.ListKey(notice, "F").Site(s) }

// FlashID turns a notice's ID into that of its flash message on one of the routes, and back. Sites that
// pass the same warning on get the same ID, so the older site shows it once.
func FlashID(id fusion.ID, route int) fusion.ID {
	id[len(id)-1] ^= 0xFF - byte(route)
	return id
}

// takeFlashReceipt notes a receipt for a warning's flash message. It returns false if it is for another message.
func (c *Change) takeFlashReceipt(message fusion.ID, from fusion.Site, reached state.ReceiptState) bool {
	for i := 0; kv.Has(c, FlashRouteKey(i)); i++ {
		n, _ := kv.Get[state.Notice](c, state.NoticeKey(FlashID(message, i)))
		if f, there := kv.Get[NoticeFlash](c, FlashKey(n.ID, from)); there {
			f.Receipt = max(f.Receipt, reached)
			c.Save(FlashKey(n.ID, from), f)
			c.Emit("notice", n.ID.String(), n)
			return true
		}
	}
	return false
}
