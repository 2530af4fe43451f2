package beidou

import "cmp"

// Profile names the envelopes (headers before the text) that a family of handsets uses in the coding Code.
type Profile string

// The profiles. The zero value answers a handset in the form that it last used.
const (
	Plain Profile = "plain" // texts without an envelope
	TDWT  Profile = "tdwt"  // named as in the source of a public handset app
)

// profiles has the envelopes of each profile. We write texts in the first one.
var profiles = map[Profile][]envelope{
	Plain: nil,
	TDWT: {
		{0x90, holdsText, []field{tdwtTelephone, unixTime}},
		{0x92, holdsText, []field{tdwtTelephone, unixTime}},
		{0x91, holdsText, []field{tdwtTelephone, unixTime, optional(microdegrees), tdwtHeight}},
		{0x93, holdsText, []field{tdwtTelephone, unixTime, optional(microdegrees), tdwtHeight}},
		{0x13, holdsSOS, []field{ignored(1), tdwtTelephone, microdegrees, tdwtHeight, tdwtSituation, tdwtHealth, persons}},
		{0xA7, holdsSpeech, []field{tdwtTelephone}},
	},
}

// The fields of TDWT. The app also sends the code 0 if nothing was chosen, so that has no words.
var (
	tdwtTelephone = ignored(5)
	tdwtHeight    = ignored(2)
	tdwtSituation = choice("", "迷路", "山洪", "滑坠", "线路受损", "落石", "交通事故", "失温", "中暑", "高山病", "心脏病", "中毒")
	tdwtHealth    = choice("", "无法行走", "失血过多", "饥渴", "皮外伤")
)

// readHandset reads a listed handset's message, and remembers its form for our answers. The caller holds mu.
func (t *Terminal) readHandset(m Received) content {
	c := contentOf(m.Payload)
	if c.profile != "" {
		t.lastProfile[m.From] = c.profile
	}
	return c
}

// envelopeFor returns the envelope of texts to a card, or nil if they have none. The caller holds mu.
func (t *Terminal) envelopeFor(card Number) *envelope {
	profile := t.cfg.Profiles[card]
	if t.cfg.IsHandset(card) {
		profile = cmp.Or(profile, t.cfg.Profile)
	}
	if list := profiles[cmp.Or(profile, t.lastProfile[card])]; len(list) > 0 {
		return &list[0]
	}
	return nil
}
