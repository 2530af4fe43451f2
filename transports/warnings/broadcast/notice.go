package broadcast

import (
	"cmp"
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/fusion"
)

// The types of packets that carry no message to play.
const (
	TypeAnswer    = "EBDResponse"
	TypeVerdict   = "EBDNotify" // the final word on a packet, since the first answer is preliminary
	TypeResult    = "EBMStateResponse"
	TypeHeartbeat = "ConnectionCheck"
)

// The codes of an answer.
const (
	CodeReceived = iota // but not handled yet
	CodeDone
	CodeUnreadable
	CodeIncomplete
	CodeBadSignature
	CodeOther
)

// State says how far a broadcast is (BrdStateCode).
type State int

// The states.
const (
	Untouched State = iota
	Waiting
	Playing
	Played
	Failed
	Cancelled
)

// Name returns the state in Chinese.
func (s State) Name() string {
	if s < Untouched || s > Cancelled {
		return "状态不明"
	}
	return [...]string{"未处理", "等待播发", "播发中", "播发成功", "播发失败", "播发取消"}[s]
}

// Result is what a platform reports about one broadcast.
type Result struct {
	MessageID string
	State     State
	Text      string  // the platform's own words
	Coverage  float64 // the share of the area that was reached, 0 to 1; 0 if it isn't given
}

// String describes the result in Chinese, for the duty log: "message ID state, coverage N% (text)".
func (r Result) String() string {
	s := fmt.Sprintf("消息 %s %s", r.MessageID, r.State.Name())
	if r.Coverage > 0 {
		s += fmt.Sprintf("，覆盖率 %.0f%%", 100*r.Coverage)
	}
	if r.Text != "" && r.Text != r.State.Name() {
		s += "（" + r.Text + "）"
	}
	return s
}

// Notice is a packet of any type, with the body of an answer or a result. It is unrelated to state.Notice.
type Notice struct {
	*Packet
	Type    string
	Answers string // the ID of the packet that it answers, if it says so
	Code    int    // of an answer or a verdict; -1 if it has none
	Text    string // explains Code
	Result  Result
}

// ReadNotice reads a packet without its message. Nothing in it can be trusted before Verify has succeeded.
func ReadNotice(data []byte) (Notice, error) {
	p, root, _, err := readAny(data)
	if err != nil {
		return Notice{}, err
	}
	answer, result := cmp.Or(root.Child(TypeAnswer), root.Child(TypeVerdict)), root.Child(TypeResult)
	coverage, _ := strconv.ParseFloat(code(result, "Coverage", "CoverageRate"), 64)
	if math.IsNaN(coverage) || coverage < 0 || coverage > 1 {
		coverage = 0
	}
	return Notice{
		Packet: p, Type: root.Text("EBDType"), Answers: code(root, "RelatedEBD", "EBDID"),
		Code: number(answer, "ResultCode"), Text: oneLine(answer.Text("ResultDesc")),
		Result: Result{
			MessageID: code(result, "EBM", "EBMID"), State: State(number(result, "BrdStateCode")),
			Text: oneLine(result.Text("BrdStateDesc")), Coverage: coverage,
		},
	}, nil
}

func oneLine(s string) string { return fusion.Shorten(strings.Join(strings.Fields(s), " "), 200) }

// WriteAnswer returns the packet that answers another one.
func WriteAnswer(e Envelope, answers string, code int, text string) (Written, error) {
	d := dataXML{ID: e.From.packetID(e.Number), Type: TypeAnswer, Answer: &answerXML{code, text}}
	if answers != "" {
		d.Related = &relatedPacketXML{fusion.Shorten(answers, 64)}
	}
	return e.seal(d)
}

// WriteVerdict returns the packet with which a platform says later how it has handled another one.
func WriteVerdict(e Envelope, packet string, code int, text string) (Written, error) {
	return e.seal(dataXML{
		ID: e.From.packetID(e.Number), Type: TypeVerdict, Related: &relatedPacketXML{packet}, Verdict: &answerXML{code, text},
	})
}

// WriteResult returns the packet with which a platform reports on a broadcast.
func WriteResult(e Envelope, r Result) (Written, error) {
	body := &resultXML{Time: formatTime(e.Now), Message: r.MessageID, State: r.State, Text: r.Text, Coverage: r.Coverage}
	return e.seal(dataXML{ID: e.From.packetID(e.Number), Type: TypeResult, Result: body})
}

// writeHeartbeat returns a heartbeat. Its ID begins with 01 and has no number.
func writeHeartbeat(e Envelope) (Written, error) {
	id := fmt.Sprintf("01%s%016d", e.From, 0)
	return e.seal(dataXML{ID: id, Type: TypeHeartbeat, Heartbeat: &heartbeatXML{formatTime(e.Now)}})
}
