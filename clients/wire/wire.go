package wire

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/drawing/summary"
	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/fusion/state"
)

// LoginRequest is the body of POST /login.
type LoginRequest struct {
	User     string `json:"user"`           // the log-in name
	Password string `json:"password"`       // the user's password
	TOTP     string `json:"totp,omitempty"` // a one-time code, if the user has a second factor
}

// RenewRequest is the body of POST /me/renew.
type RenewRequest struct {
	Password string `json:"password"`       // the user's password
	TOTP     string `json:"totp,omitempty"` // a one-time code, if the user has a second factor
}

// RenewReply says how long the session lasts now.
type RenewReply struct {
	Expires   state.Millis `json:"expires,omitempty"`    // absent if the second factor is missing
	NeedsTOTP bool         `json:"needs_totp,omitempty"` // ask again with a one-time code
}

// LoginReply answers a log-in.
type LoginReply struct {
	Token     string       `json:"token,omitempty"`      // absent if the second factor is missing
	Expires   state.Millis `json:"expires,omitempty"`    // when the session ends
	NeedsTOTP bool         `json:"needs_totp,omitempty"` // log in again with a one-time code
	Me        *Me          `json:"me,omitempty"`         // the user and its rights
	Nodes     []NodeInfo   `json:"nodes,omitempty"`      // nodes to use if this one dies; this one comes first
}

// TokenReply gives a page its own session's token, so that it can continue at another node.
type TokenReply struct {
	Token   string       `json:"token"`             // the bearer token
	Expires state.Millis `json:"expires,omitempty"` // when the session ends
}

// Me is the logged-in user and its rights.
type Me struct {
	User state.User `json:"user"` // the log-in account
	Unit state.Unit `json:"unit"` // the unit that it acts as
	// Rights are those of package identity. Each is one of: talk_anywhere, break_in, force_clear, monitor, patch,
	// admit_call, dial_out, warn, replay_all, export, admin_objects, admin_users, read_audit, see_status,
	// exercise, plans, steer, stun.
	Rights   []string        `json:"rights"`
	Position *state.Position `json:"position,omitempty"` // the dispatch position that the user has taken

	// Restraint says why rights are withheld. It is one of: admin_address, session_idle, session_overtime,
	// user_locked, password_expired, second_factor_needed.
	Restraint string     `json:"restraint,omitempty"`
	Rules     LoginRules `json:"rules,omitzero"` // the site's rules for log-ins
}

// SiteInfo is what a client must know of its site.
type SiteInfo struct {
	Number   fusion.Site `json:"number"`             // the site's number
	Name     string      `json:"name"`               // the site's name
	Code     string      `json:"code,omitempty"`     // its administrative division (GB/T 2260)
	Parent   fusion.Site `json:"parent,omitempty"`   // the site above it
	Exercise string      `json:"exercise,omitempty"` // the name of the running exercise
	Version  string      `json:"version"`            // the server's release
	Node     string      `json:"node"`               // the node that answers
	Nodes    []NodeInfo  `json:"nodes"`              // nodes to use if this one dies; this one comes first
	Trunks   []string    `json:"trunks,omitempty"`   // the names of the telephone trunks
	// ConferenceTrunks are those of Trunks that lead to a conference system.
	ConferenceTrunks []string `json:"conference_trunks,omitempty"`
	// Telephones is the address at which telephones register.
	Telephones TelephoneAddress `json:"telephones"`
	// Emergency maps all digits that reach an emergency number to that number. They lead outside even if the
	// site has its own number with the same digits.
	Emergency map[string]string `json:"emergency,omitempty"`
	// DutyNumber is the telephone number that people call when their device can't raise an alert.
	DutyNumber string `json:"duty_number,omitempty"`
	// TeamHidden says that people don't see where the members of their groups are.
	TeamHidden bool `json:"team_hidden,omitempty"`
	// Incarnation distinguishes histories of the site. Within one, events have the same numbers at every
	// node.
	Incarnation uint64 `json:"incarnation"`
	// Restore is set if this incarnation began with a backup.
	Restore *Restore `json:"restore,omitempty"`
	// Recovered is when the site went on with one node after its quorum was lost, until the others are back.
	Recovered state.Millis `json:"recovered,omitempty"`
	// Kinds names the bearers, gateways and handsets that this server knows.
	Kinds *Kinds `json:"kinds,omitempty"`
}

// Restore says when a site was restored. Changes made between the two times may be lost.
type Restore struct {
	Backup state.Millis `json:"backup,omitempty"` // 0: the backup is of an earlier release
	At     state.Millis `json:"at"`               // when it was restored
}

// NodeInfo is what a client must know to use a node of its site.
type NodeInfo struct {
	Node  string   `json:"node,omitempty"`  // the node's name
	URL   string   `json:"url"`             // https://host:port
	Media []string `json:"media,omitempty"` // host:port for browsers' media
	Down  bool     `json:"down,omitempty"`  // the answering node can't reach it
}

// NodeState is a node's state as the answering node knows it.
type NodeState struct {
	Node    string   `json:"node"`              // the node's name
	URL     string   `json:"url,omitempty"`     // its address for clients
	Media   []string `json:"media,omitempty"`   // host:port for browsers' media
	Address string   `json:"address,omitempty"` // its node port
	// Role is one of: joining, learner, voter, removed. It is absent for a site of one node.
	Role string `json:"role,omitempty"`
	// Wish is the change that was requested for the node.
	Wish string `json:"wish,omitempty"` // one of: drain, remove
	Why  string `json:"why,omitempty"`  // why it doesn't vote
	// State is one of: serving, behind, island, faulty, unreachable, joining, draining, removed.
	State     string `json:"state"`
	Here      bool   `json:"here,omitempty"`   // the node that answers
	Leader    bool   `json:"leader,omitempty"` // it leads the site's nodes
	Reachable bool   `json:"reachable"`        // by the node that answers
	// Via is a third node that forwards, since the direct path is cut.
	Via    string       `json:"via,omitempty"`
	Since  state.Millis `json:"since,omitempty"`  // when it joined
	Heard  state.Millis `json:"heard,omitempty"`  // when it last reported
	Lag    *uint64      `json:"lag,omitempty"`    // log entries that it must still apply
	Held   int          `json:"held,omitempty"`   // messages that it holds without a quorum
	Fault  string       `json:"fault,omitempty"`  // why it can't write
	Status *Status      `json:"status,omitempty"` // its last report
}

// Person tells which unit a user is. Fields such as "by" name users.
type Person struct {
	User string        `json:"user"` // the log-in name
	Unit fusion.Number `json:"unit"` // the unit's number
}

// MessagePage is the answer to GET /messages.
type MessagePage struct {
	Items []state.Message `json:"items"`          // the messages
	Next  string          `json:"next,omitempty"` // the cursor of the next page
	// Receipts are, with receipts=1, the caller's own, and all for messages that the caller sent.
	Receipts []state.Receipt `json:"receipts,omitempty"`
	// Carriages tell, with receipts=1, how far messages have come on their way to other sites.
	Carriages []state.Carriage `json:"carriages,omitempty"`
}

// BurstPage is the answer to GET /bursts.
type BurstPage struct {
	Items []state.Burst `json:"items"`          // the recorded bursts
	Next  string        `json:"next,omitempty"` // the cursor of the next page
	// Carriages tell, with carriages=1, which other sites heard a burst live, got it later, or don't have it
	// yet.
	Carriages []state.Carriage `json:"carriages,omitempty"`
}

// LayerFile is the answer to POST /layers/file: the GeoJSON made from a map, and what it contains.
type LayerFile struct {
	Hash string `json:"hash"` // names the GeoJSON in POST /layers
	Size int64  `json:"size"` // bytes
	summary.Summary
}

// LayerRequest is the body of POST /layers. It names a map that was uploaded or read by POST /layers/file.
type LayerRequest struct {
	Name string `json:"name"` // the layer's name
	Hash string `json:"hash"` // of the stored GeoJSON
}

// MessageRequest is the body of POST /messages. The request ID (Idempotency-Key) becomes the message's ID.
type MessageRequest struct {
	To          []fusion.Number    `json:"to"`                    // the numbers of groups, units or positions
	Text        string             `json:"text"`                  // the message
	Attachments []state.Attachment `json:"attachments,omitempty"` // files that were uploaded before
	Precedence  fusion.Precedence  `json:"precedence"`            // absent: routine
	Lifetime    int                `json:"lifetime,omitempty"`    // seconds
	Sign        bool               `json:"sign,omitempty"`        // recipients must sign for it (签收)
	// Age is how many milliseconds ago the message was written, at most a week. A message that was written
	// before an exercise began isn't marked as part of it.
	Age int64 `json:"age_ms,omitempty"`
	// Real keeps an exercise's mark off the message, so that it leaves by every gateway. Only dispatchers may say so.
	Real bool `json:"real,omitempty"`
}

// AlertRequest is the body of POST /alerts.
type AlertRequest struct {
	Group fusion.Number `json:"group,omitempty"` // the group of the emergency call
	Text  string        `json:"text,omitempty"`  // what has happened
	Lat   *float64      `json:"lat,omitempty"`   // WGS 84 degrees
	Lon   *float64      `json:"lon,omitempty"`   // WGS 84 degrees
	// Age is how many milliseconds ago the key was pressed, at most a week. The client's clock may be wrong.
	Age int64 `json:"age_ms,omitempty"`
	// Pressed is the client's estimate of the server's time when the key was pressed. It corrects an Age that
	// has grown because the client's clock was set forward.
	Pressed state.Millis `json:"pressed,omitempty"`
}

// Upload is the state of a resumable upload.
type Upload struct {
	ID     fusion.ID         `json:"id"`             // names the upload in its path
	Offset int64             `json:"offset"`         // how many bytes have arrived
	Size   int64             `json:"size"`           // bytes of the whole file
	Done   bool              `json:"done"`           // stored on disk; File can be attached to a message
	File   *state.Attachment `json:"file,omitempty"` // when done
}

// TalkState tells who is in a conversation, who is talking and who is waiting.
type TalkState struct {
	Talk      fusion.Talk   `json:"talk"`                 // the conversation
	Patch     fusion.ID     `json:"patch,omitzero"`       // the patch that the group is part of
	Seats     []SeatInfo    `json:"seats"`                // its participants
	MoreSeats int           `json:"more_seats,omitempty"` // left out for a client that asked for pages
	Talker    fusion.Number `json:"talker,omitempty"`     // the unit that has the floor
	Name      string        `json:"name,omitempty"`       // the talker's name
	Burst     fusion.ID     `json:"burst,omitzero"`       // the ID of what is being said
	Since     state.Millis  `json:"since,omitempty"`      // when the talker got the floor
	Emergency bool          `json:"emergency,omitempty"`  // the talker has an emergency call
	// Exercise names the exercise that the burst belongs to. It may be another site's.
	Exercise string `json:"exercise,omitempty"`
	// Net is the talker's radio net. The talker's name is unverified then (未鉴权).
	Net     string          `json:"net,omitempty"`
	Alarms  []fusion.Number `json:"alarms,omitempty"` // units whose emergency call hasn't ended
	Queue   []SeatInfo      `json:"queue,omitempty"`  // the next one first
	Hearing int             `json:"hearing"`          // number of participants who can hear
	Deaf    []string        `json:"deaf,omitempty"`   // names of participants who can't hear
	// Unheard names recent talkers on radio nets whose speech was refused or cut off, the latest at UnheardAt.
	Unheard   []string     `json:"unheard,omitempty"`
	UnheardAt state.Millis `json:"unheard_at,omitempty"`
}

// SeatInfo is a participant in a conversation.
type SeatInfo struct {
	Unit fusion.Number `json:"unit,omitempty"` // its number
	Name string        `json:"name"`           // its name
	Via  string        `json:"via"`            // "console", "phone", "outside"; in a conference also "mobile"
	Talk bool          `json:"talk"`           // false: it only listens

	Speaks bool `json:"speaks,omitempty"` // in a conference: is talking now
}

// Placing is a call to be made: to a unit (单呼) or a position, or to outside digits by a trunk.
type Placing struct {
	To     fusion.Number `json:"to,omitempty"`     // the unit or position to call
	Digits string        `json:"digits,omitempty"` // the outside number to dial
	Trunk  string        `json:"trunk,omitempty"`  // the trunk for Digits
	Group  fusion.Number `json:"group,omitempty"`  // joins this group when answered
	Floor  bool          `json:"floor,omitempty"`  // half-duplex: a key is pressed to talk
	// Notice is the warning or call list that the call is about. A call about a real notice is never marked as
	// part of an exercise.
	Notice fusion.ID `json:"notice,omitzero"`
	// Real says that the call is no part of a running exercise, so it isn't marked and may use every trunk.
	// It needs the right talk_anywhere.
	Real bool `json:"real,omitempty"`
	// Video offers H.264 to the called party. It needs the right talk_anywhere, like watching any source.
	Video bool `json:"video,omitempty"`
}

// CallVideo is the video of a live call.
type CallVideo struct {
	// State is one of: offered, waiting (agreed, but no picture comes), on, refused (the far end has no H.264 or
	// wants no video), insecure (it doesn't encrypt its video like its sound), no_room (too many video calls), lost
	// (with the call's former server).
	State  string    `json:"state"`
	Source fusion.ID `json:"source,omitzero"` // the video source with the far end's picture
	Shown  fusion.ID `json:"shown,omitzero"`  // the video source that was chosen for the far end
	// Sending says how Shown is sent: moving, slower or stills. Any other word is the reason why it isn't, such as
	// held, source_offline or codec_not_taken.
	Sending string `json:"sending,omitempty"`
	// Exceeds says that Shown needs more of H.264 than the far end has announced, so it may stay black there.
	Exceeds bool `json:"exceeds,omitempty"`
}

// CallInfo is a live call.
type CallInfo struct {
	ID fusion.ID `json:"id"` // the call's ID
	// State is one of: ringing, queued (at a position, or an emergency call that waits for a trunk), dialling,
	// answered, held, in_group, ended.
	State    string        `json:"state"`
	From     fusion.Number `json:"from,omitempty"`      // the calling unit
	FromName string        `json:"from_name,omitempty"` // the caller's name
	Digits   string        `json:"digits,omitempty"`    // caller ID or dialled digits
	Outside  bool          `json:"outside,omitempty"`   // the caller is unverified (未鉴权)
	To       fusion.Number `json:"to,omitempty"`        // the unit or position that is called
	Position fusion.Number `json:"position,omitempty"`  // the position in whose queue it waits
	Group    fusion.Number `json:"group,omitempty"`     // the group that it has joined
	By       string        `json:"by,omitempty"`        // the user who serves it
	// ByUnit is the unit of By. If a console placed the call, it is the same as From until a position
	// answers.
	ByUnit fusion.Number `json:"by_unit,omitempty"`
	Talk   fusion.Talk   `json:"talk,omitzero"`   // the conversation to join
	Floor  bool          `json:"floor,omitempty"` // half-duplex: a key is pressed to talk
	Since  state.Millis  `json:"since"`
	Cause  string        `json:"cause,omitempty"` // why it ended
	Owner  fusion.Number `json:"owner,omitempty"` // the person whose mobile the system has dialled
	// Away says why the other party doesn't hear now, one of: holding, silent.
	Away string `json:"away,omitempty"`

	// Keying says how a line in a talk group takes the floor, one of: star, voice, yielding.
	Keying  string `json:"keying,omitempty"`
	Returns bool   `json:"returns,omitempty"` // the action return takes it from its group to By's desk

	Answered state.Millis `json:"answered,omitempty"` // when it was answered; a hold doesn't change that
	Trunk    string       `json:"trunk,omitempty"`    // the trunk by which it came in

	Video *CallVideo `json:"video,omitempty"` // missing if neither end has asked for video

	Exercise string `json:"exercise,omitempty"` // the exercise (演练) that it belongs to
}

// Presence tells whether a unit is online.
type Presence struct {
	Unit   fusion.Number `json:"unit"`   // its number
	Online bool          `json:"online"` // it is connected now
	// Via is console, phone, radio, beidou, satellite or terminal; for an offline unit, the last of them.
	Via   string       `json:"via,omitempty"`
	Ways  []string     `json:"ways,omitempty"` // all ways by which it is online
	Node  string       `json:"node,omitempty"` // the other node where it is online; absent: this one
	Since state.Millis `json:"since"`          // since when it is online or offline; 0: never seen
	// Heard is when the unit last spoke in a group. Only GET /presence has it, and only for offline units.
	Heard state.Millis `json:"heard,omitempty"`
}

// FreeNumber is the answer to GET /numbers/free.
type FreeNumber struct {
	Number fusion.Number `json:"number"` // no object has it yet
}

// Status is a node's present state.
type Status struct {
	Node    string       `json:"node"`     // the node's name
	Version string       `json:"version"`  // its software release
	Uptime  int64        `json:"uptime_s"` // seconds since its start
	Time    state.Millis `json:"time"`     // its clock
	Leader  bool         `json:"leader"`   // it leads the site's nodes
	Quorum  bool         `json:"quorum"`   // it reaches a majority of them
	// Degraded gives reasons: disk_low, disk_reserve, disk_full, no_quorum, clock_untrusted, recorder_failed,
	// work_missing (a node that may have gone on alone hasn't come back),
	// map_missing (the node lacks a base map, and can't copy it), out_of_tree (a site above was cut out),
	// sites_orphaned (below a site that was cut out), child_unenrolled (it joined after our backup),
	// child_unadopted (a neighbour names us as its parent, without our consent),
	// number_contested (at the top of the tree: several servers claim one site's number),
	// peer_keyless (a card or a radio names an unknown site), site_unplaced (it gets files, but no warnings),
	// acme_overdue (renewal fails), acme_missing (no valid certificate from ACME), ca_lacks_name (of this node),
	// overloaded (the node lacks CPU, and refuses what can wait),
	// pictures_not_recorded, no_codec2 (there are thin links, but the Codec 2 programs aren't installed),
	// on_battery, battery_low, ups_unknown, video_off, text_soon (speech ends within a minute), text_only,
	// stop_soon (this node stops). In the status of the answering node, these stand for Faults: node_down,
	// site_cut_off, gateway_down, link_down, node_degraded, duty_phone_down. It is empty if all is well.
	Degraded   []string   `json:"degraded"`
	DiskFree   int64      `json:"disk_free"`       // bytes
	DiskTotal  int64      `json:"disk_total"`      // bytes
	Consoles   int        `json:"consoles"`        // open WebSockets
	Phones     int        `json:"phones"`          // registered telephones
	Calls      int        `json:"calls"`           // live calls
	Talking    int        `json:"talking"`         // groups in which somebody is talking
	RSS        int64      `json:"rss"`             // bytes of memory in use
	ClockError int64      `json:"clock_error_ms"`  // how wrong its clock is, in milliseconds
	Nodes      []NodeInfo `json:"nodes,omitempty"` // nodes to use if this one dies; this one comes first

	// FilesLacking counts the recordings and attachments that the record names and this node must still
	// fetch.
	FilesLacking int    `json:"files_lacking,omitempty"`
	Power        *Power `json:"power,omitempty"` // absent: no UPS is configured

	// RetentionBacklog counts the objects (up to 100,000) and events that retention's last round had to leave.
	// Only the leader counts them.
	RetentionBacklog int64 `json:"retention_backlog,omitempty"`

	// Faults are the site's nodes, other sites, gateways and links that should work and don't, the most
	// serious first.
	Faults []SituationItem `json:"faults,omitempty"`
	// Problems sums up GET /problems. It is absent if there are none.
	Problems ProblemSummary `json:"problems,omitzero"`
}

// Held answers a request that a node has accepted without a quorum. The request is on that node's disk, and
// is committed under its ID when there is a quorum.
type Held struct {
	ID   fusion.ID `json:"id"`   // the ID that the object will have
	Held bool      `json:"held"` // always true
}

// Power is the state of a node's UPS.
type Power struct {
	UPS       string       `json:"ups"`                  // name@host:port
	Known     bool         `json:"known"`                // false: the UPS doesn't answer; Fault says why
	OnBattery bool         `json:"on_battery,omitempty"` // mains has failed
	Testing   bool         `json:"testing,omitempty"`    // the UPS is draining its battery to test it
	Low       bool         `json:"low,omitempty"`        // the battery is nearly empty
	Replace   bool         `json:"replace,omitempty"`    // the battery is worn out
	Charge    *int         `json:"charge,omitempty"`     // %
	Runtime   *int64       `json:"runtime_s,omitempty"`  // how long the battery will last
	Since     state.Millis `json:"since,omitempty"`      // since when it has been on battery
	Text      string       `json:"text,omitempty"`       // the UPS's own ups.status
	Fault     string       `json:"fault,omitempty"`      // why the UPS doesn't answer
}

// Welcome answers a client's hello on the WebSocket. The events after Seq follow.
type Welcome struct {
	Seq  uint64       `json:"seq"`  // the events after this one follow
	Site SiteInfo     `json:"site"` // the site
	Me   Me           `json:"me"`   // the user and its rights
	Time state.Millis `json:"time"` // the server's clock
	// Status is the user's own, if they have set one.
	Status *state.PersonStatus `json:"person_status,omitempty"`
}

// Stream is the stream that plays on a receive slot.
type Stream struct {
	Burst      fusion.ID         `json:"burst"`              // the ID of what is being said
	Talk       fusion.Talk       `json:"talk"`               // its conversation
	Talker     fusion.Number     `json:"talker"`             // the talker's unit
	Name       string            `json:"name"`               // the talker's name
	Emergency  bool              `json:"emergency"`          // the talker has an emergency call
	Precedence fusion.Precedence `json:"precedence"`         // how urgent it is
	Exercise   string            `json:"exercise,omitempty"` // the exercise's name; empty: it is real
}

// HeldMessage is a message that a node holds without a quorum. If Refused is set, the site has refused it.
type HeldMessage struct {
	Message state.Message `json:"message"`           // its seq is 0
	Refused string        `json:"refused,omitempty"` // the reason of the refusal
}

// Fault is an error as clients see it.
type Fault struct {
	Fault  string `json:"fault"`            // the class of the error, which decides the HTTP status
	Reason string `json:"reason"`           // a stable word for programs, such as group_unknown
	Detail string `json:"detail,omitempty"` // English for people; it may change
	// Said is the refusal of a device's form in both languages, with the form's labels in place of keys.
	Said problem.Phrase `json:"said,omitzero"`
}

// Refusal answers a request that wasn't carried out.
type Refusal struct {
	Error Fault `json:"error"`
}

// UserPut is the body of PUT /users/{name} and its answer. An answer contains the password only if that
// request generated it.
type UserPut struct {
	User     state.User `json:"user"`               // the log-in account
	Password string     `json:"password,omitempty"` // if a new user has none, the server makes one
}

// ExtensionPut is the body of PUT /extensions/{unit} and its answer. An answer contains the password only
// if that request generated it.
type ExtensionPut struct {
	Extension state.Extension `json:"extension"`          // the telephone's account
	Password  string          `json:"password,omitempty"` // if a new extension has none, the server makes one
}
