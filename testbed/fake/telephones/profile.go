package telephones

import (
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/testbed/fake/sip"
)

// Profile describes how a make of telephone uses SIP and RTP. Zero values are the most common behaviour.
type Profile struct {
	Name  string
	Agent string // its User-Agent header
	Network
	Registration
	Speech
	Habits
}

// Network describes how its messages travel.
type Network struct {
	Transport string   // udp, tcp or tls; empty: udp
	Spelling  Spelling // of header names
	NoRport   bool     // it wants answers at the port in its Via
	OtherPort bool     // it sends from another port than it listens on
	Inside    string   // behind a NAT: the address that it believes to have
	Headers   []sip.Field
}

// Registration describes how it registers and logs in.
type Registration struct {
	Expires   int      // in s; 0: an hour
	Clears    bool     // it first removes all contacts
	Replaces  bool     // it removes its old contact in the same request
	Contact   string   // parameters of the Contact header
	OldDigest bool     // it answers challenges without qop (RFC 2069)
	Keeps     bool     // it reuses a nonce for the next request
	SameCount bool     // it always sends a nonce count of 1
	Events    []string // events that it subscribes to after registering
}

// Speech describes its session descriptions and its RTP.
type Speech struct {
	Codecs   []codec.ID // empty: PCMA and PCMU
	Unknown  []string   // other formats that it offers, such as "18 G729/8000"
	Key      uint8      // payload type for key presses; 0: 101
	Keys     Keys
	Ptime    int      // ms in each packet; 0: 20
	Lines    []string // more lines in the audio section
	Others   []string // more media sections
	Adds     bool     // its answers have Others too, although the server has offered none
	Secure   bool     // it offers the same speech with SRTP first
	LateC    bool     // the c= line comes after the m= line
	Newline  string   // line end; empty: CR LF
	Several  bool     // it answers with all common codecs, and sends the last one
	Relocate bool     // its speech comes from a new port after a hold, as behind some NATs
}

// Habits describe its behaviour in calls.
type Habits struct {
	Invite     []sip.Field // more headers of its INVITEs
	NoOffer    bool        // its INVITE has no session description; its ACK has the answer
	Parts      bool        // its session description is one part of several
	Early      bool        // it sends its session description only while ringing, not in the final answer
	Reliable   bool        // it requires reliable provisional answers (RFC 3262)
	Settles    bool        // it immediately changes the call to one codec
	Hold       Hold
	BareResume bool         // it ends a hold by an INVITE without a session description
	Asks       *sip.Message // a request that it sends as soon as its call is answered; may be nil
	Transfer   Transfer
	Leaves     bool // it hangs up as soon as the server accepts a transfer
}

// Spelling is how it writes header names. A server must accept them all (RFC 3261 §7.3.1).
type Spelling int

// These are the spellings, with an example of each.
const (
	Usual Spelling = iota // Call-ID
	Short                 // i
	Lower                 // call-id
	Upper                 // CALL-ID
)

// Keys is how it sends key presses.
type Keys int

// These are the ways to send key presses.
const (
	ByEvent Keys = iota // RFC 4733
	ByInfo              // SIP INFO
	ByTone              // as tones in the speech
)

// Hold is how it puts a call on hold.
type Hold int

// These are the ways to hold a call.
const (
	SendOnly  Hold = iota // a=sendonly
	Inactive              // a=inactive
	NoAddress             // c=0.0.0.0
	NeverHold             // it has no such key
)

// Transfer is how it transfers a call.
type Transfer int

// These are the ways to transfer a call.
const (
	Blind         Transfer = iota // it only names the colleague
	Attended                      // after the colleague has answered
	WhileRinging                  // while the colleague's telephone rings
	NeverTransfer                 // it has no such key
)
