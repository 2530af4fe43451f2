package telephones

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/fusion/voice/codec"
)

// format is a payload type in a session description.
type format struct {
	number uint8
	id     codec.ID // None: key presses
}

func (f format) String() string {
	switch f.id {
	case codec.None:
		return fmt.Sprintf("%d telephone-event/8000", f.number)
	case codec.Opus:
		return fmt.Sprintf("%d opus/48000/2", f.number)
	}
	return fmt.Sprintf("%d %s/8000", f.number, f.id)
}

// offers returns the formats that the make offers.
func (s Speech) offers() (list []format) {
	codecs := s.Codecs
	if len(codecs) == 0 {
		codecs = []codec.ID{codec.PCMA, codec.PCMU}
	}
	numbers := map[codec.ID]uint8{codec.PCMU: 0, codec.PCMA: 8, codec.G722: 9, codec.Opus: 107}
	for _, id := range codecs {
		list = append(list, format{numbers[id], id})
	}
	if s.Keys == ByEvent {
		list = append(list, format{cmp.Or(s.Key, 101), codec.None})
	}
	return list
}

// answerFormats returns the formats of its answer to an offer: the first common codec and the keys, or all
// common codecs.
func (s Speech) answerFormats(theirs []format) (list []format) {
	ours, haveCodec := s.offers(), false
	for _, f := range theirs {
		known := slices.ContainsFunc(ours, func(o format) bool { return o.id == f.id })
		surplusCodec := f.id != codec.None && haveCodec && !s.Several // Several: it answers with all codecs
		if !known || surplusCodec {
			continue
		}
		haveCodec = haveCodec || f.id != codec.None
		list = append(list, f)
	}
	return list
}

// describe writes a session description for speech at an address.
func (s Speech) describe(at netip.AddrPort, version int, list []format, direction string, isAnswer bool) string {
	family := "IP4"
	if at.Addr().Is6() {
		family = "IP6"
	}
	unknown := s.Unknown // formats that the make offers, but this emulation can't code
	if isAnswer {
		unknown = nil
	}
	connectionLine := fmt.Sprintf("c=IN %s %s\n", family, at.Addr())
	var b strings.Builder
	fmt.Fprintf(&b, "v=0\no=- 20001 %d IN %s %s\ns=-\n", version, family, at.Addr())
	if !s.LateC { // LateC: the c= line comes after the m= line
		b.WriteString(connectionLine)
	}
	b.WriteString("t=0 0\n")
	section := func(profile, more string) {
		fmt.Fprintf(&b, "m=audio %d %s", at.Port(), profile)
		for _, f := range list {
			fmt.Fprintf(&b, " %d", f.number)
		}
		for _, u := range unknown {
			number, _, _ := strings.Cut(u, " ")
			b.WriteString(" " + number)
		}
		b.WriteString("\n")
		if s.LateC {
			b.WriteString(connectionLine)
		}
		for _, f := range list {
			fmt.Fprintf(&b, "a=rtpmap:%s\n", f)
		}
		for _, u := range unknown {
			fmt.Fprintf(&b, "a=rtpmap:%s\n", u)
		}
		fmt.Fprintf(&b, "%sa=ptime:%d\na=%s\n", more, s.ptime(), direction)
	}
	if s.Secure && !isAnswer {
		section("RTP/SAVP", "a=crypto:1 AES_CM_128_HMAC_SHA1_80 inline:dEqpO7RgmMamQxQ8S8WFAVE5FOaOEsexwRz74Ql5\n")
	}
	more := ""
	for _, l := range s.Lines {
		more += l + "\n"
	}
	section("RTP/AVP", more)
	if !isAnswer || s.Adds { // further media sections, which some makes add even to an answer
		for _, o := range s.Others {
			b.WriteString(o + "\n")
		}
	}
	return strings.ReplaceAll(b.String(), "\n", cmp.Or(s.Newline, "\r\n"))
}

func (s Speech) ptime() int { return cmp.Or(s.Ptime, 20) }

// parseSDP returns the server's address for speech, and its formats.
func parseSDP(text string) (to netip.AddrPort, list []format, err error) {
	var host netip.Addr
	port, names := 0, make(map[string]string)
	var numbers []string
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		words := strings.Fields(line)
		switch {
		case strings.HasPrefix(line, "c=") && len(words) == 3:
			host, err = netip.ParseAddr(words[2])
		case strings.HasPrefix(line, "m=audio ") && port == 0 && len(words) > 3:
			port, err = strconv.Atoi(words[1])
			numbers = words[3:]
		case strings.HasPrefix(line, "a=rtpmap:") && len(words) == 2:
			name, _, _ := strings.Cut(words[1], "/")
			names[strings.TrimPrefix(words[0], "a=rtpmap:")] = name
		}
		if err != nil {
			return to, nil, fmt.Errorf("telephones: %q: %w", line, err)
		}
	}
	for _, n := range numbers {
		number, err := strconv.ParseUint(n, 10, 7)
		if err != nil {
			return to, nil, fmt.Errorf("telephones: format %q: %w", n, err)
		}
		for _, id := range []codec.ID{codec.None, codec.PCMU, codec.PCMA, codec.G722, codec.Opus} {
			isKeys := id == codec.None && names[n] == "telephone-event"
			if strings.EqualFold(names[n], id.String()) || isKeys {
				list = append(list, format{uint8(number), id})
			}
		}
	}
	if !host.IsValid() || port == 0 || len(list) == 0 {
		return to, nil, fmt.Errorf("telephones: no speech in %q", text)
	}
	return netip.AddrPortFrom(host, uint16(port)), list, nil
}
