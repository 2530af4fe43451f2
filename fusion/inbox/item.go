package inbox

import (
	"cmp"
	"hash/crc32"
	"slices"
	"strconv"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/state"
)

// Kind says what an Item stands for.
type Kind int

// The kinds. Only messages, orders and notices have receipts.
const (
	News     Kind = iota // of the person's own alert or plea, or of the device itself
	Message              // also the call-off of an order
	Order                // an order to evacuate
	Notice               // a warning, a call list, or a request to stand in
	RollCall             // the person is asked to answer, or is told whether their answer was noted
	Alert                // somebody else's call for help
)

func (k Kind) String() string {
	return [...]string{"news", "message", "order", "notice", "roll_call", "alert"}[k]
}

// Item is one thing that a person is told.
type Item struct {
	Kind     Kind
	ID       fusion.ID // for an order, that of its message
	Order    fusion.ID // the order that it is, or calls for
	At       state.Millis
	Text     string // without marks: Device.Render adds them
	Level    fusion.Precedence
	Exercise string

	From       fusion.Number // 0: the site itself
	Sender     string
	Recipient  fusion.Number   // the person's number for which a message's receipts count
	Group      fusion.Number   // the person's group that it came by; 0: none
	Groups     []fusion.Number // all recipients of a message that doesn't name the person
	GroupNames []string        // the names of those that the person may see

	Waits     bool // the person hasn't got it, or hasn't confirmed it
	HadOrder  bool // it calls off an order that has reached the person
	Urgent    bool // a device sounds for it
	Confirm   bool // it waits for the person's confirmation
	Confirmed bool

	Later     []Later // the newest MaxLater orders and flash messages that followed it, the oldest first
	MoreLater bool    // Later leaves some out
	Late      bool    // the device was shown a newer text before it
	// FromBackup says that the site has lost what followed it, such as its call-off, which the person may have got.
	FromBackup bool

	ForOthers bool        // a gateway sets it if the device is in none of its groups just now
	Marked    bool        // Text itself says that it is flash or an order, as between partners
	VoiceNote bool        // it has recorded speech, which a text-only device only mentions
	Files     int         // its other attachments
	AllClear  bool        // it says that a warning is over
	Replaces  []fusion.ID // the warning's earlier notices
	LeftOut   int         // it stands for at least so many ordinary messages

	// At most one of these is set. An item that is disclosed to a partner's device has none, and so no receipts.
	Message *state.Message
	Notice  *dispatch.OwnNotice
	Alert   *state.Alert

	leftOut []Item // those that LeftOut counts
	pastEnd bool   // it tells of an own alert that had ended when the inbox was read
}

// IsMessage reports whether somebody has written it to the person: it is a message or an order.
func (it Item) IsMessage() bool { return it.Kind == Message || it.Kind == Order }

// Pressing reports whether an item is urgent or waits for a confirmation. No limit may keep such an item from a device.
func (it Item) Pressing() bool { return it.Urgent || it.Confirm }

// Code returns an item's three digits. By repeating them a person proves that they have got this very item.
func (it Item) Code() string { return codeOf(it.ID) }

func codeOf(id fusion.ID) string { return strconv.Itoa(100 + int(crc32.ChecksumIEEE(id[:])%900)) }

// OldestFirst sorts items that are shown together.
func OldestFirst(list []Item) []Item {
	slices.SortStableFunc(list, func(a, b Item) int {
		return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.seq(), b.seq()))
	})
	return list
}

func (it Item) seq() uint64 {
	if it.Message == nil {
		return 0
	}
	return it.Message.Seq
}

// Waiting keeps the items that a text-only device is sent. It leaves out what only stands, such as a confirmed order.
func Waiting(list []Item) []Item {
	return dispatch.Filter(list, func(it Item) bool { return it.Waits })
}

// hereSince returns the time from which an item's wait for a device counts.
func (it Item) hereSince() state.Millis {
	if it.Message != nil {
		return it.Message.HereSince()
	}
	return it.At
}
