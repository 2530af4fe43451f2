package telephones

import (
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/testbed/fake/sip"
)

// Each profile lists how a make differs from the most common behaviour; profile.go explains every field.
// Unknown are formats that it offers but this emulation can't code; Key is the payload type of key presses.
// Keeps: it reuses nonces. Leaves: it hangs up once a transfer is accepted. Parts: its INVITE is multipart.

// All returns thirty telephones with different habits.
func All() []Profile { return slices.Concat(desks(), softphones(), otherDevices()) }

func softphones() []Profile {
	return []Profile{{
		Name: "Linphone", Agent: "Linphone Desktop/5.2.4",
		Registration: Registration{Contact: `;+sip.instance="<urn:uuid:33333333-0d15-4000-8000-000000000004>"`},
		Speech: Speech{Codecs: []codec.ID{codec.Opus, codec.PCMU, codec.PCMA}, Unknown: []string{"97 speex/16000"},
			Lines: []string{"a=rtcp-xr:rcvr-rtt=all:10000", "a=rtcp-fb:* ccm tmmbr", "a=ice-ufrag:5a61", "a=ice-pwd:0c1d2e3f40516273849506a7"}},
		Habits: Habits{Transfer: Attended},
	}, {
		Name: "MicroSIP", Agent: "MicroSIP/3.21.3",
		Registration: Registration{Replaces: true, Contact: ";ob", Expires: 300},
		Speech:       Speech{Lines: []string{"b=TIAS:64000", "a=rtcp:4001 IN IP4 127.0.0.1", "a=ssrc:73164192 cname:651396dc1c18d355"}, LateC: true},
		Habits: Habits{Settles: true, Invite: []sip.Field{{Name: "supported", Value: "replaces, 100rel, timer, norefersub"}, {Name: "session-expires", Value: "1800"},
			{Name: "min-se", Value: "90"}}},
	}, {
		Name: "Zoiper", Agent: "Z 5.6.4 v2.10.20.4",
		Network: Network{Headers: []sip.Field{{Name: "supported", Value: "replaces, norefersub, extended-refer, timer, sec-agree, outbound, path, X-cisco-serviceuri"}, {Name: "allow-events", Value: "presence, kpml, talk, as-feature-event"}}},
		Speech:  Speech{Codecs: []codec.ID{codec.Opus, codec.PCMA}, Unknown: []string{"3 GSM/8000"}, Key: 101}, Habits: Habits{Transfer: Blind, Leaves: true},
	}, {
		Name: "baresip", Agent: "baresip v3.16.0", Registration: Registration{Events: []string{"message-summary"}},
		Speech: Speech{Codecs: wideband, Lines: []string{"a=rtcp-rsize", "a=label:1"}}, Habits: Habits{Reliable: true},
	}, {
		Name: "a softphone behind an address translator", Agent: "Bria 6", Network: Network{Inside: "192.168.1.20"}, Registration: Registration{Expires: 120},
		Speech: Speech{Relocate: true},
	}, {
		Name: "a softphone that knows Opus only", Agent: "opus/1", Speech: Speech{Codecs: []codec.ID{codec.Opus}, Key: 96}, Habits: Habits{Hold: Inactive},
	}, {
		Name: "a softphone by IPv6 and TLS", Agent: "six/1", Network: Network{Transport: "tls"}, Speech: Speech{Codecs: wideband},
	}, {
		Name: "a mobile client with its position", Agent: "IM-client/OMA1.0", Network: Network{Headers: []sip.Field{{Name: "accept-contact", Value: `*;+g.3gpp.icsi-ref="urn%3Aurn-7%3A3gpp-service.ims.icsi.mmtel"`}}},
		Speech: Speech{Codecs: alaw, Unknown: []string{"104 AMR-WB/16000", "102 AMR/8000"}, Key: 105},
		Habits: Habits{Parts: true, Invite: []sip.Field{{Name: "geolocation", Value: "<cid:where@telephone>"}, {Name: "p-early-media", Value: "supported"}}},
	}, {
		Name: "a client on a home automation server", Agent: "node", Network: Network{Spelling: Lower}, Speech: Speech{Codecs: ulaw}, Habits: Habits{Transfer: NeverTransfer},
	}}
}

// otherDevices returns adapters, cordless telephones and door stations.
func otherDevices() []Profile {
	return []Profile{{
		Name: "Grandstream HT801", Agent: "Grandstream HT801 1.0.49.2",
		Speech: Speech{Codecs: ulaw, Keys: ByTone, Others: []string{"m=image 5004 udptl t38\na=T38FaxVersion:0"}},
		Habits: Habits{Invite: []sip.Field{{Name: "p-early-media", Value: "Supported"}, {Name: "p-emergency-info", Value: "IEEE-EUI-48"}}},
	}, {
		Name: "Cisco SPA112", Agent: "Cisco/SPA112-1.4.1(SR5)", Network: Network{NoRport: true},
		Speech: Speech{Codecs: ulaw, Unknown: []string{"100 NSE/8000"}, Keys: ByInfo, Ptime: 30}, Habits: Habits{Early: true},
	}, {
		Name: "Gigaset N510", Agent: "N510 IP PRO/42.250", Registration: Registration{Expires: 180,
			Events: []string{"message-summary"}}, Speech: Speech{Codecs: wideband, Several: true},
		Habits: Habits{Hold: Inactive, Transfer: Attended},
	}, {
		Name: "a cordless telephone with packets of 40 ms", Agent: "wireless/1", Speech: Speech{Codecs: alaw, Ptime: 40, Key: 96},
	}, {
		Name: "Dahua VTO2111D", Agent: "Dahua UAC/3.0", Registration: Registration{Keeps: true, SameCount: true, Expires: 60},
		Speech: Speech{Codecs: alaw, Unknown: []string{"96 PCM/16000"}, Key: 99, Others: []string{"m=video 20001 RTP/AVP 105\na=framerate:15.000000\na=rtpmap:105 H264/90000\na=sendrecv"}, Adds: true},
		Habits: Habits{Hold: NeverHold, Transfer: NeverTransfer},
	}, {
		Name: "a loudspeaker with capital header names", Agent: "HORN", Network: Network{Spelling: Upper}, Speech: Speech{Codecs: ulaw}, Habits: Habits{Hold: NeverHold, Transfer: NeverTransfer},
	}, {
		Name: "a telephone whose messages are long", Agent: "long/1", Network: Network{Headers: []sip.Field{{Name: "x-diagnosis", Value: strings.Repeat("0123456789abcdef ", 90)}}},
		Speech: Speech{Unknown: g729}, Habits: Habits{Transfer: Attended},
	}}
}
