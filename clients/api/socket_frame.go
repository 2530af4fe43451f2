package api

import (
	"encoding/json"

	"github.com/guantong-net/guantong/clients/participant"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/voice"
)

// clientFrame is any message of a client. Each type uses only some members.
type clientFrame struct {
	T     string `json:"t"`  // the message's type
	ID    *int64 `json:"id"` // echoed as "re" in the reply
	After *int64 `json:"after"`
	// Incarnation is the site's incarnation as another node told it. That node's events may be ahead of ours.
	Incarnation uint64        `json:"incarnation"`
	Client      string        `json:"client"`
	SDP         string        `json:"sdp"`
	Talk        fusion.Talk   `json:"talk"`
	Talks       []fusion.Talk `json:"talks"`
	Monitor     bool          `json:"monitor"`
	Request     fusion.ID     `json:"request"`
	// Resume is the press with which the client was talking when its node died.
	Resume     fusion.ID          `json:"resume"`
	Precedence *fusion.Precedence `json:"precedence"`
	Emergency  bool               `json:"emergency"`
	BreakIn    bool               `json:"break_in"`
	On         bool               `json:"on"`
	Slot       int                `json:"slot"`
	Source     fusion.ID          `json:"source"`
	Message    fusion.ID          `json:"message"`
	Layer      int                `json:"layer"`
	What       string             `json:"what"`
	Groups     []fusion.Number    `json:"groups"`
	Units      []fusion.Number    `json:"units"`
	Pace       int64              `json:"pace"`  // ms; the heartbeat interval in "hello"
	MS         int64              `json:"ms"`    // the same in "pace"
	Ptime      int                `json:"ptime"` // ms of speech in each packet
	Method     string             `json:"method"`
	Path       string             `json:"path"`
	Body       string             `json:"body"`
}

// maxFrame is the largest message of a client. A browser's offer for pictures has up to 5 KiB for each of 18
// m-lines.
const maxFrame = 192 << 10

const maxTalks = participant.MaxTalks

// decodeFrame reads a client's message as strictly as a body.
func decodeFrame(data []byte) (clientFrame, error) {
	var f clientFrame
	if err := decodeJSON(data, &f); err != nil {
		return f, err
	}
	if f.T == "" || len(f.T) > 32 || len(f.Client) > 64 {
		return f, bad("bad_message", "a message says by t what it is")
	}
	if len(f.Talks) > maxTalks {
		return f, bad("bad_message", "at most %d conversations at once", maxTalks)
	}
	return f, nil
}

// The messages of the server. T is the type, and Re the ID of the client's message that is answered.
type (
	replyFrame struct {
		T     string      `json:"t"`
		Re    *int64      `json:"re,omitempty"`
		Error *wire.Fault `json:"error,omitempty"`
	}
	answerFrame struct {
		T   string `json:"t"`
		Re  *int64 `json:"re,omitempty"`
		SDP string `json:"sdp"`
	}
	uplinkFrame struct {
		T       string `json:"t"`
		Re      *int64 `json:"re,omitempty"`
		Packets int64  `json:"packets"`
	}
	joinedFrame struct {
		T  string `json:"t"`
		Re *int64 `json:"re,omitempty"`
		wire.TalkState
	}
	welcomeFrame struct {
		T  string `json:"t"`
		Re *int64 `json:"re,omitempty"`
		wire.Welcome
		Requests bool `json:"requests,omitempty"` // the phone should send small requests here
	}
	pingFrame struct {
		T    string `json:"t"`
		Next int64  `json:"next"` // ms
	}
	mediaFrame struct {
		T         string `json:"t"`
		Connected bool   `json:"connected"`
	}
	floorFrame struct {
		T string `json:"t"`
		talk.Indication
	}
	talkFrame struct {
		T string `json:"t"`
		wire.TalkState
	}
	callFrame struct {
		T string `json:"t"`
		wire.CallInfo
	}
	presenceFrame struct {
		T        string          `json:"t"`
		Presence []wire.Presence `json:"presence"`
	}
	statusFrame struct {
		T string `json:"t"`
		wire.Status
	}
	slotFrame struct {
		T      string       `json:"t"`
		Slot   int          `json:"slot"`
		Stream *wire.Stream `json:"stream"`
	}
	heldFrame struct {
		T string `json:"t"`
		wire.HeldMessage
	}
	videoSlotFrame struct {
		T string `json:"t"`
		wire.VideoSlot
	}
	videoRateFrame struct {
		T string `json:"t"`
		wire.VideoRate
	}
	filmingFrame struct {
		T      string    `json:"t"`
		Re     *int64    `json:"re,omitempty"`
		Source fusion.ID `json:"source"`
	}
	unitsFrame struct {
		T         string            `json:"t"`
		Re        *int64            `json:"re,omitempty"`
		Units     []state.Unit      `json:"units"`
		PastNames []state.PastNames `json:"past_names,omitempty"`
	}
	waitFrame struct {
		T  string `json:"t"`
		MS int64  `json:"ms"`
	}
	bareFrame struct {
		T string `json:"t"`
	}
	soundFrame struct {
		T     string      `json:"t"`
		Alert state.Alert `json:"alert"`
	}
	byeFrame struct {
		T      string `json:"t"`
		Reason string `json:"reason"`
	}
)

func slotOf(slot int, info *voice.Info) slotFrame {
	f := slotFrame{T: "slot", Slot: slot}
	if info != nil {
		f.Stream = &wire.Stream{Burst: info.Burst, Talk: info.Talk, Talker: info.Talker, Name: info.Name,
			Emergency: info.Emergency, Precedence: info.Precedence, Exercise: info.Exercise}
	}
	return f
}

func encodeFrame(v any) ([]byte, error) { return json.Marshal(v) }
