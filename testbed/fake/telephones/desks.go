package telephones

import (
	"strings"

	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/testbed/fake/sip"
)

// These are common combinations of codecs and headers.
var (
	wideband    = []codec.ID{codec.G722, codec.PCMA, codec.PCMU}
	alaw        = []codec.ID{codec.PCMA}
	ulaw        = []codec.ID{codec.PCMU}
	g729        = []string{"18 G729/8000"}
	allowEvents = []sip.Field{{Name: "allow-events", Value: "talk,hold,conference,refer,check-sync"}}
)

// Each profile lists how a make differs from the most common behaviour; profile.go explains every field.
// Unknown are formats that it offers but this emulation can't code; Key is the payload type of key presses.
// Keeps: it reuses nonces. Leaves: it hangs up once a transfer is accepted. LateC: its c= line follows m=.

// desks returns desk telephones.
func desks() []Profile {
	return []Profile{{
		Name: "Cisco 7960", Agent: "Cisco-CP7960G/8.0",
		Network:      Network{NoRport: true, OtherPort: true, Headers: []sip.Field{{Name: "supported", Value: "(null),X-cisco-xsi-7.0.1"}, {Name: "date", Value: "Thu, 13 Nov 2008 23:36:38 GMT"}}},
		Registration: Registration{OldDigest: true, Keeps: true, Contact: `;+u.sip!model.ccm.cisco.com="7"`},
		Speech:       Speech{Codecs: []codec.ID{codec.PCMU, codec.PCMA}, Unknown: g729, LateC: true},
		Habits:       Habits{Hold: NoAddress},
	}, {
		Name: "Cisco 8865", Agent: "Cisco-CP8865/14.4.1",
		Network: Network{Transport: "tcp", Headers: []sip.Field{{Name: "session-id", Value: "21d99e8a00105000a000689e0b1b07a1;remote=" + strings.Repeat("0", 32)}}},
		Speech:  Speech{Codecs: wideband, Unknown: []string{"116 iLBC/8000"}},
		Habits: Habits{Transfer: Attended, Asks: &sip.Message{Method: "INFO", Header: []sip.Field{{Name: "content-type", Value: "application/media_control+xml"}},
			Body: `<?xml version="1.0"?><media_control><vc_primitive><to_encoder><picture_fast_update/></to_encoder></vc_primitive></media_control>`}},
	}, {
		Name: "Polycom VVX 410", Agent: "PolycomVVX-VVX_410-UA/5.9.5",
		Registration: Registration{Events: []string{"message-summary"}},
		Speech:       Speech{Codecs: wideband, Unknown: []string{"102 G7221/16000", "18 G729/8000"}, Key: 127, Secure: true},
		Habits:       Habits{Transfer: WhileRinging},
	}, {
		Name: "Snom D715", Agent: "snomD715/10.1.42",
		Registration: Registration{Events: []string{"message-summary"}, Contact: `;reg-id=1;q=1.0;+sip.instance="<urn:uuid:11111111-0d15-4000-8000-000413000001>";audio;mobility="fixed";duplex="full";events="dialog"`},
		Speech:       Speech{Codecs: wideband, Lines: []string{"a=crypto:1 AES_CM_128_HMAC_SHA1_32 inline:dEqpO7RgmMamQxQ8S8WFAVE5FOaOEsexwRz74Ql5", "a=encryption:optional"}},
		Habits:       Habits{Transfer: Attended},
	}, {
		Name: "Yealink T46G", Agent: "Yealink SIP-T46G 28.83.0.50",
		Network:      Network{NoRport: true, Headers: allowEvents},
		Registration: Registration{Events: []string{"message-summary"}},
		Speech:       Speech{Codecs: wideband, Unknown: g729},
	}, {
		Name: "Grandstream GXP2130", Agent: "Grandstream GXP2130 1.0.11.3",
		Network:      Network{Headers: []sip.Field{{Name: "supported", Value: "replaces, path, timer, eventlist"}, {Name: "x-grandstream-pbx", Value: "true"}}},
		Registration: Registration{Clears: true, Contact: `;reg-id=1;+sip.instance="<urn:uuid:22222222-0d15-4000-8000-000b82000002>"`},
		Speech:       Speech{Unknown: []string{"4 G723/8000", "97 iLBC/8000"}},
		Habits:       Habits{Leaves: true, Invite: []sip.Field{{Name: "privacy", Value: "none"}, {Name: "p-access-network-info", Value: "IEEE-EUI-48;eui-48-addr=00-0B-82-00-00-02"}}},
	}, {
		Name: "Fanvil X4", Agent: "Fanvil X4 2.12.2",
		Network: Network{Headers: allowEvents}, Registration: Registration{Expires: 60},
		Speech: Speech{Codecs: wideband, Unknown: g729}, Habits: Habits{Hold: Inactive},
	}, {
		Name: "Avaya J179", Agent: "Avaya J179 IP Phone 4.0.7",
		Network: Network{Headers: []sip.Field{{Name: "av-global-session-id", Value: "fb4f2a10-0000-11ea-9a5b-000c29000003"}}},
		Speech:  Speech{Key: 120}, Habits: Habits{Hold: Inactive, BareResume: true, Transfer: Attended},
	}, {
		Name: "Panasonic KX-HDV130", Agent: "Panasonic-KX-HDV130/06.101",
		Speech: Speech{Codecs: wideband}, Habits: Habits{Hold: NoAddress,
			Invite: []sip.Field{{Name: "session-expires", Value: "600"}, {Name: "supported", Value: "timer, replaces"}}},
	}, {
		Name: "Mitel 6867i", Agent: "Aastra 6867i/4.5.0.41",
		Network:      Network{NoRport: true, Headers: []sip.Field{{Name: "allow-events", Value: "talk, hold, conference, LocalModeStatus"}, {Name: "accept-language", Value: "fr"}}},
		Registration: Registration{Keeps: true}, Speech: Speech{Unknown: g729, Several: true}, Habits: Habits{Transfer: Attended},
	}, {
		Name: "Cisco SPA942", Agent: "Linksys/SPA942-6.1.5(a)",
		Network: Network{Spelling: Short, NoRport: true}, Speech: Speech{Codecs: ulaw, Unknown: []string{"2 G726-32/8000", "100 NSE/8000"}, Ptime: 30}, Habits: Habits{Leaves: true},
	}, {
		Name: "Alcatel-Lucent 8018", Agent: "ALE 8018 1.50", Speech: Speech{Codecs: wideband, Key: 97},
		Habits: Habits{NoOffer: true, BareResume: true},
	}, {
		Name: "a conference telephone that knows G.722 only", Agent: "conference/1", Speech: Speech{Codecs: []codec.ID{codec.G722}, Key: 96},
	}, {
		Name: "a telephone with packets of 10 ms", Agent: "quick/1", Speech: Speech{Codecs: alaw, Ptime: 10, Newline: "\n"},
	}}
}
