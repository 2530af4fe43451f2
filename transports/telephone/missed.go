package telephone

import (
	"regexp"
	"slices"
	"strings"

	"github.com/emiago/sipgo/sip"

	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/transports"
)

// missed reports a call that is refused before the switchboard sees it. A 422 isn't one: it only makes
// the caller ask again with a longer session interval (RFC 4028 §7.3).
func (s *Server) missed(req *sip.Request, acc Account, t *trunk, code int) {
	unidentified := t == nil && acc.Unit == 0 // neither a trunk nor an extension
	if unidentified || code == 422 {
		return
	}
	from := s.callerOf(req, acc, t)
	cause, detail := transports.MissedRequest, ""
	switch code {
	case sip.StatusNotAcceptableHere:
		body, _ := sdpOf(req) // it was read before
		cause, detail = transports.MissedCodec, codecNames(body)
		d, err := parseSDP(body)
		wantsSRTP := err == nil && d.secure
		if wantsSRTP && t != nil && t.takesCodecOf(d) {
			cause = transports.MissedEncryption
		}
	case sip.StatusServiceUnavailable:
		cause = transports.MissedFull
	case sip.StatusInternalServerError:
		cause = transports.MissedFailed
	}
	t.noteMissed(from, cause, detail)
	if board, ok := s.deps.Incoming.(switchboard.MissedCalls); ok {
		board.Missed(from, t.called(req), strings.TrimSpace(string(cause)+" "+detail))
	}
}

func (t *trunk) takesCodecOf(d description) bool {
	return slices.ContainsFunc(d.formats, func(f format) bool { return slices.Contains(t.cfg.Codecs, f.id) })
}

// turnedAway notes a trunk's call that the switchboard ends unanswered, if the cause is ours.
func (t *trunk) turnedAway(from switchboard.Caller, cause switchboard.Cause) {
	switch cause {
	case switchboard.BusyHere, switchboard.Overloaded:
		t.noteMissed(from, transports.MissedFull, "")
	case switchboard.NotFound:
		t.noteMissed(from, transports.MissedNoPosition, "")
	case switchboard.Failed:
		t.noteMissed(from, transports.MissedFailed, "")
	}
}

// noteMissed keeps a missed call for the trunk's state.
func (t *trunk) noteMissed(from switchboard.Caller, cause transports.MissCause, detail string) {
	if t == nil {
		return
	}
	m := transports.MissedCall{At: t.server.now(), Number: from.Digits, Cause: cause, Detail: detail}
	if from.Withheld {
		m.Number = withheldName
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.lastMissed = m
}

var (
	audioLine = regexp.MustCompile(`(?m)^m=audio +\S+ +\S+((?: +\d{1,3}){1,16})`) // m=audio 4000 RTP/AVP 8 0 101
	rtpmap    = regexp.MustCompile(`(?m)^a=rtpmap:(\d{1,3}) +([\w.-]{1,20})/`)    // a=rtpmap:8 PCMA/8000
)

// codecNames lists the first 16 codecs of a session description for people, also those that we don't have.
func codecNames(body []byte) string {
	line := audioLine.FindSubmatch(body)
	if line == nil {
		return ""
	}
	// Static payload types need no rtpmap (RFC 3551 §6).
	names := map[string]string{"0": "PCMU", "3": "GSM", "4": "G723", "8": "PCMA", "9": "G722", "15": "G728", "18": "G729"}
	for _, m := range rtpmap.FindAllSubmatch(body, -1) {
		names[string(m[1])] = string(m[2])
	}
	var list []string
	for pt := range strings.FieldsSeq(string(line[1])) {
		if name := names[pt]; name != "" && !strings.EqualFold(name, "telephone-event") && !slices.Contains(list, name) {
			list = append(list, name)
		}
	}
	return strings.Join(list, ", ")
}
