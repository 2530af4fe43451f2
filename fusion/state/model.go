package state

import (
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file declares the basic objects of the record: groups, units, users, positions, messages, alerts, bursts, calls,
// audit entries and events. The API serves most of them as they are, and takes its descriptions from these comments.

// Millis is a time in milliseconds since 1970-01-01 UTC. It comes from the command that sets it, never from
// the clock of the node that applies the command.
type Millis int64

// MillisOf converts a time. The zero time becomes 0.
func MillisOf(t time.Time) Millis {
	if t.IsZero() {
		return 0
	}
	return Millis(t.UnixMilli())
}

// GroupKind says how a group's floor works.
type GroupKind string

// The kinds of group.
const (
	TalkGroup      GroupKind = "talk"      // 通话组: half-duplex, members may talk
	BroadcastGroup GroupKind = "broadcast" // 广播组: only members with the right to talk do
	TemporaryGroup GroupKind = "temporary" // 临时组: made by a dispatcher, deleted at Ends
)

// Group is a talk group (通话组).
type Group struct {
	Number     fusion.Number     `json:"number"`               // the group's number
	Name       string            `json:"name"`                 // the group's name
	Kind       GroupKind         `json:"kind"`                 // how its floor works
	Priority   uint8             `json:"priority"`             // 0 (lowest) to 7
	Precedence fusion.Precedence `json:"precedence"`           // of an ordinary talk burst
	TalkLimit  int               `json:"talk_limit,omitempty"` // seconds; 0: the site's default
	// Open lets every unit of the site join, not only members.
	Open     bool   `json:"open"`
	Ends     Millis `json:"ends,omitempty"` // temporary groups only
	Revision uint64 `json:"revision"`       // Seq of its last event
	// DispatchersAssign lets this site's dispatchers add and remove members. Other sites aren't told of it.
	DispatchersAssign bool `json:"dispatchers_assign,omitempty"`
	// Alert is the call for help whose sender and helpers the group was made for. Other sites aren't told of it.
	Alert fusion.ID `json:"alert,omitzero"`
}

// Member says what a unit may do in a group.
type Member struct {
	Group    fusion.Number `json:"group"`    // the group's number
	Unit     fusion.Number `json:"unit"`     // the member's number
	Talk     bool          `json:"talk"`     // false: listen only
	Priority uint8         `json:"priority"` // 0 (lowest) to 7, in this group
}

// UnitKind says what a unit is.
type UnitKind string

// The kinds of unit.
const (
	PersonUnit   UnitKind = "person"
	PhoneUnit    UnitKind = "phone"
	TerminalUnit UnitKind = "terminal"
	GatewayUnit  UnitKind = "gateway"
)

// Unit is a person (人员), a device (终端) or a gateway's channel, with a number.
type Unit struct {
	Number   fusion.Number `json:"number"`            // its address in messages and calls
	Name     string        `json:"name"`              // as it is shown
	Kind     UnitKind      `json:"kind"`              // a request without one means person
	Org      string        `json:"org,omitempty"`     // its organisation, with "/" between the levels
	Revoked  bool          `json:"revoked,omitempty"` // it is blocked, and its users can't log in
	Revision uint64        `json:"revision"`          // as last read; 0 in a request makes a new one

	// Only Apply sets these.
	SelfNamed bool          `json:"self_named,omitempty"` // came with a team's code, and nobody has vouched for the name
	Into      fusion.Number `json:"into,omitempty"`       // the entry was merged into this one, and is revoked
}

// User is a log-in account. The user acts as its unit.
type User struct {
	Name       string        `json:"name"`                  // the log-in name, lower case
	Unit       fusion.Number `json:"unit"`                  // the number of the unit that it acts as
	Roles      []fusion.Role `json:"roles"`                 // they give the user its rights
	Disabled   bool          `json:"disabled,omitempty"`    // it can't log in
	MustChange bool          `json:"must_change,omitempty"` // the password must be changed at the next log-in
	TOTP       bool          `json:"totp,omitempty"`        // a second factor is set up
	// Epoch is raised to end all sessions of the user. Only Apply sets it.
	Epoch    uint64 `json:"-" cbor:"epoch"`
	Revision uint64 `json:"revision"` // as last read; 0 in a request makes a new one
}

// Dispatches reports whether the user is a dispatcher or a commander.
func (u User) Dispatches() bool {
	return slices.Contains(u.Roles, fusion.Dispatcher) || slices.Contains(u.Roles, fusion.Commander)
}

// UserSecret holds a user's credentials. They appear in no event.
type UserSecret struct {
	Name         string `json:"name"`
	Password     string `json:"password"`          // argon2id, PHC string form
	TOTP         []byte `json:"totp,omitempty"`    // RFC 6238 key
	PendingTOTP  []byte `json:"pending,omitempty"` // shown to the user, not confirmed yet
	LastTOTPStep int64  `json:"step,omitempty"`    // the last step accepted, so that a code works only once
}

// Extension is a telephone's account at our SIP registrar. Its telephone number is that of the unit.
type Extension struct {
	Unit     fusion.Number `json:"unit"`     // the telephone's unit
	Username string        `json:"username"` // SIP user part, usually the local number
	Class    string        `json:"class"`    // class of service; empty: no outgoing trunk calls
	VAD      bool          `json:"vad"`      // the voice takes the floor, instead of the keys * and #
	Revision uint64        `json:"revision"` // as last read; 0 in a request makes a new one
}

// ExtensionSecret holds the digests of an extension's password (RFC 7616): H(username:realm:password).
type ExtensionSecret struct {
	Unit   fusion.Number `json:"unit"`
	MD5    string        `json:"md5"`    // hex
	SHA256 string        `json:"sha256"` // hex
}

// MostPhones limits the telephones that ring with one position.
const MostPhones = 16

// Position is a dispatcher's desk (席位). Calls and messages to it reach whoever sits there.
type Position struct {
	Number    fusion.Number `json:"number"`               // its address in messages and calls
	Name      string        `json:"name"`                 // the position's name
	DutyPhone fusion.Number `json:"duty_phone,omitempty"` // rings when nobody answers
	// Overflow is the position that takes over calls which nobody answers.
	Overflow fusion.Number   `json:"overflow,omitempty"`
	Occupant string          `json:"occupant,omitempty"` // user name; empty: nobody sits there
	Since    Millis          `json:"since,omitempty"`    // when the occupant sat down
	Revision uint64          `json:"revision"`           // as last read; 0 in a request makes a new one
	Phones   []fusion.Number `json:"phones,omitempty"`   // ring with the position, besides the occupant's own
	Incident fusion.ID       `json:"incident,omitzero"`  // the one the desk works on; its work is filed there
}

// Handover is one shift change (交接班) at a position. It lists what was open at that moment.
type Handover struct {
	ID       fusion.ID     `json:"id"`
	Position fusion.Number `json:"position"`           // the position's number
	From     string        `json:"from"`               // user names; empty: nobody sat there
	To       string        `json:"to"`                 // the user who took over; empty: nobody
	At       Millis        `json:"at"`                 // when it happened
	Note     string        `json:"note,omitempty"`     // for the next shift
	Alerts   []fusion.ID   `json:"alerts,omitempty"`   // open alerts
	Patches  []fusion.ID   `json:"patches,omitempty"`  // current patches
	Unsigned []fusion.ID   `json:"unsigned,omitempty"` // messages to the position not yet signed for

	Incidents []fusion.ID `json:"incidents,omitempty"` // open ones
}

// Patch joins groups so that they share one floor (派接). A group is in at most one patch.
type Patch struct {
	ID     fusion.ID       `json:"id"`
	Name   string          `json:"name"`   // the patch's name
	Groups []fusion.Number `json:"groups"` // the groups that share the floor
	By     string          `json:"by"`     // the user who made it
	At     Millis          `json:"at"`     // when it was made
}

// Attachment (附件) is a file that a message carries. Its content is stored under its hash.
type Attachment struct {
	Hash string `json:"hash"` // "sha256:" and 64 hexadecimal digits
	Name string `json:"name"` // the file's name
	Type string `json:"type"` // media type
	Size int64  `json:"size"` // octets
}

// Message is a written message (消息). Its ID is the request ID of the command that posted it.
type Message struct {
	ID          fusion.ID         `json:"id"`                      // the ID of the request that sent it
	From        fusion.Number     `json:"from"`                    // the sender's unit
	By          string            `json:"by,omitempty"`            // user name
	Position    fusion.Number     `json:"from_position,omitempty"` // the position it was written at
	To          []fusion.Number   `json:"to"`                      // groups, units, positions
	Text        string            `json:"text"`                    // the message
	Attachments []Attachment      `json:"attachments,omitempty"`   // its files
	Precedence  fusion.Precedence `json:"precedence"`              // how urgent it is
	Lifetime    int               `json:"lifetime,omitempty"`      // seconds; 0: until retention
	Sign        bool              `json:"sign,omitempty"`          // recipients must sign for it (签收)
	Exercise    string            `json:"exercise,omitempty"`      // the exercise's name; empty: it is real
	HLC         uint64            `json:"hlc"`                     // its stamp by the hybrid logical clock
	At          Millis            `json:"at"`                      // when it was sent
	Seq         uint64            `json:"seq"`                     // in the order in which this site accepted messages
	Expired     bool              `json:"expired,omitempty"`       // its lifetime is over
	Keep        bool              `json:"keep,omitempty"`          // flagged: retention doesn't delete it
	// Outside: set if it came by SMS, satellite telephone or Beidou.
	Outside *Outside `json:"outside,omitempty"`
	Plea    *Plea    `json:"plea,omitempty"` // set if it reads like a call for help
	// Unclear: set if a dispatcher must read it: it is a request, or is for the duty room and wasn't understood.
	Unclear *Unclear    `json:"unclear,omitempty"`
	Verdict TextVerdict `json:"verdict,omitempty"` // understood, unclear (it needs a human), request or distress
	// Written is when it was written, if it then waited for a network.
	Written Millis `json:"written,omitempty"`
	// Came is when it came from another site or a terminal, if that is after At. Its lifetime counts from then.
	Came Millis `json:"came,omitempty"`
	// DutyRoom says that the duty room got it. In a command it lets the duty room stand in for recipients.
	DutyRoom bool `json:"duty_room,omitempty"`
	PassedOn bool `json:"passed_on,omitempty"` // the duty room got it in place of a recipient who couldn't
	Real     bool `json:"real,omitempty"`      // its sender says that it belongs to no exercise

	Vouch *Vouch `json:"vouch,omitempty"` // set if it came on another site's word

	// Order is the order to evacuate whose text this is. A partner's order has no list, and so names this message.
	Order    fusion.ID `json:"order,omitzero"`
	CallsOff fusion.ID `json:"calls_off,omitzero"` // the order that it calls off

	// Writer is the partner's device that wrote it, since all devices of a partner share one unit.
	Writer fusion.ID `json:"writer,omitzero"`
}

// ReceiptState is how far a message has come at a recipient. It only grows.
type ReceiptState uint8

// The states of a receipt (回执).
const (
	Accepted ReceiptState = iota + 1
	Delivered
	Read
	Signed // the recipient has signed for it (签收)
)

// Receipt is the furthest state of one message at one recipient, with the time and the person of each step.
type Receipt struct {
	Message   fusion.ID     `json:"message"`   // the message's ID
	Recipient fusion.Number `json:"recipient"` // unit or position
	State     ReceiptState  `json:"state"`     // as text: accepted, delivered, read, signed
	Steps     []ReceiptStep `json:"steps"`     // the states that it has reached
}

// ReceiptStep is one step of a receipt.
type ReceiptStep struct {
	State ReceiptState `json:"state"`        // the state that was reached
	At    Millis       `json:"at"`           // when it was reached
	By    string       `json:"by,omitempty"` // user name; a position's receipt thus names the person too
}

// AlertState is raised, acknowledged or cleared, in this order. It never goes back.
type AlertState string

// The states of an alert.
const (
	AlertRaised       AlertState = "raised"
	AlertAcknowledged AlertState = "acknowledged"
	AlertCleared      AlertState = "cleared"
)

// Alert is an emergency alert (紧急告警).
type Alert struct {
	ID        fusion.ID     `json:"id"`                       // the alert's ID
	Unit      fusion.Number `json:"unit"`                     // the unit that raised it
	By        string        `json:"by,omitempty"`             // the user who raised it
	Group     fusion.Number `json:"group,omitempty"`          // group of the emergency call
	Text      string        `json:"text,omitempty"`           // what has happened
	Lat       *float64      `json:"lat,omitempty"`            // WGS 84 degrees
	Lon       *float64      `json:"lon,omitempty"`            // WGS 84 degrees
	State     AlertState    `json:"state"`                    // whether somebody has taken or ended it
	Raised    Millis        `json:"raised"`                   // when it was raised
	AckedAt   Millis        `json:"acked_at,omitempty"`       // when a dispatcher took it
	AckedBy   string        `json:"acked_by,omitempty"`       // the user who took it
	AckedPos  fusion.Number `json:"acked_position,omitempty"` // the position that took it
	ClearedAt Millis        `json:"cleared_at,omitempty"`     // when it was ended
	ClearedBy string        `json:"cleared_by,omitempty"`     // the user who ended it
	Exercise  string        `json:"exercise,omitempty"`       // the exercise's name; empty: it is real
	// Stage is the escalation: 1 consoles sound, 2 duty phone, 3 parent site, 4 and more the sites above
	// that.
	Stage uint8       `json:"stage"`
	Came  Millis      `json:"came,omitempty"`  // when this site learned of it, if that was later
	Calls []AlertCall `json:"calls,omitempty"` // the sites that were asked to take it, in order
	// Result is the outcome, written by the person who cleared it here.
	Result string `json:"result,omitempty"`

	// Zone says whether a danger zone raised it, for another site's alert that names no person. Older sites leave it out.
	Zone *bool `json:"zone,omitempty"`

	// Device names the key that was pressed. Further presses of it are gathered; without a name, none are.
	Device   string      `json:"device,omitempty"`
	Presses  int         `json:"presses,omitempty"`  // how often it was pressed, if more than once
	Pressed  Millis      `json:"pressed,omitempty"`  // the latest of those presses
	First    Millis      `json:"first,omitempty"`    // the first of them, if it raised an earlier alert
	Gathered []fusion.ID `json:"gathered,omitempty"` // request IDs of the last 16 further presses
	Into     fusion.ID   `json:"into,omitzero"`      // the alert in which a later press continues this one
	// Carries is empty for an SOS. Otherwise the system has raised the alert for something that no dispatcher came
	// for: plea, casualties or unread.
	Carries Carried `json:"carries,omitempty"`
}

// Burst is the index entry of one recorded talk burst (话音段).
type Burst struct {
	ID fusion.ID `json:"id"`
	// Groups are all groups that heard it: several if they were patched.
	Groups     []fusion.Number   `json:"groups,omitempty"`
	Call       fusion.ID         `json:"call,omitempty"`      // the call it was spoken in
	Talker     fusion.Number     `json:"talker"`              // the talker's unit
	Site       fusion.Site       `json:"site,omitempty"`      // the site it was heard live from, if not this one
	Name       string            `json:"name"`                // the talker's name
	Start      Millis            `json:"start"`               // when it began
	Duration   int64             `json:"duration_ms"`         // its length in milliseconds
	Heard      int64             `json:"heard_ms,omitempty"`  // without the packets that were lost
	Codec      string            `json:"codec"`               // of the recording
	File       string            `json:"file"`                // "sha256:…" of the stored recording
	Size       int64             `json:"size"`                // bytes of the recording
	Peaks      []byte            `json:"peaks,omitempty"`     // waveform, 0–255, at most 64 values
	Precedence fusion.Precedence `json:"precedence"`          // how urgent it was
	Emergency  bool              `json:"emergency,omitempty"` // it was part of an emergency call
	// EndCause is released, revoked, limit, cleared, left or interrupted.
	EndCause string `json:"end_cause"`
	// NotLive: it lost the floor to another site, which didn't hear the rest live (未实时送达).
	NotLive  bool   `json:"not_live,omitempty"`
	Exercise string `json:"exercise,omitempty"` // the exercise's name; empty: it is real
	// Seq is that of the event that added it, or a fuller recording of it.
	Seq  uint64 `json:"seq"`
	Keep bool   `json:"keep,omitempty"` // flagged: retention doesn't delete it
	// Late (迟到话音): it comes from another site, and wasn't fully heard here when it was spoken.
	Late bool `json:"late,omitempty"`
	// Arrived is when a late burst's audio came; 0: it is on its way.
	Arrived Millis `json:"arrived,omitempty"`
	// Thin: only a low-rate copy has come, by a thin bearer (低码率话音). The full recording follows.
	Thin bool `json:"thin,omitempty"`
	// SketchCame is when the low-rate copy came that the full recording has replaced.
	SketchCame Millis `json:"-" cbor:"sketch_came,omitempty"`
}

// CallRecord is the log entry of a telephone call or private call.
type CallRecord struct {
	ID       fusion.ID     `json:"id"`                  // the call's ID
	From     fusion.Number `json:"from,omitempty"`      // the calling unit
	FromName string        `json:"from_name"`           // an outside call's caller ID isn't verified: shown as 未鉴权
	Outside  bool          `json:"outside,omitempty"`   // it came from outside
	To       fusion.Number `json:"to,omitempty"`        // the unit or position that was called
	ToDigits string        `json:"to_digits,omitempty"` // the outside number that was dialled
	Position fusion.Number `json:"position,omitempty"`  // the position that it concerned
	By       string        `json:"by,omitempty"`        // user who answered or placed it
	Start    Millis        `json:"start"`               // when it began
	Answered Millis        `json:"answered,omitempty"`  // when it was answered; 0: never
	End      Millis        `json:"end"`                 // when it ended
	Result   string        `json:"result"`              // one of: answered, missed, busy, refused, failed
	Returned bool          `json:"returned,omitempty"`  // a missed call that somebody has returned
	Exercise string        `json:"exercise,omitempty"`  // the exercise's name; empty: it is real
	// NoCallBack says that the call returns no missed call. It isn't stored.
	NoCallBack bool `json:"-"`
}

// Audit is one entry of the audit chain.
type Audit struct {
	Seq    uint64 `json:"seq"`              // from 1, without gaps
	At     Millis `json:"at"`               // when it happened
	By     string `json:"by"`               // user name, or "system"
	Action string `json:"action"`           // "login", "group.set", "break_in", …
	Target string `json:"target,omitempty"` // the object concerned
	Result string `json:"result"`           // ok, or the reason of refusal
	From   string `json:"from,omitempty"`   // the caller's network address
	Detail string `json:"detail,omitempty"` // further text, such as what changed
	Alg    string `json:"alg"`              // hash algorithm: AuditAlg
	Prev   []byte `json:"prev"`             // hash of the previous entry
	Hash   []byte `json:"hash"`             // see Digest
}

// Event is one durable change of an object. Events are numbered from 1, without gaps.
type Event struct {
	Seq  uint64 `json:"seq"`            // its number
	At   Millis `json:"at"`             // when the change was made
	Type string `json:"type"`           // kind of object, such as "message"; EventObjects lists them all
	Key  string `json:"key"`            // the object's number, ID, name, or "group/unit"
	Gone bool   `json:"gone,omitempty"` // the object was deleted
	Data any    `json:"data,omitempty"` // the object after this change; nil if Gone
}

func MemberKey(group, unit fusion.Number) kv.Key      { return table.Member.Of(group).Number(unit) }
func ReceiptKey(m fusion.ID, to fusion.Number) kv.Key { return table.Receipt.OfID(m).Number(to) }
