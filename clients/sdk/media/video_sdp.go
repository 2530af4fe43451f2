package media

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/fusion/video"
)

// Numbers of the header extensions in the offer.
const (
	extTransportSeq = 4
	extMid          = 9
	extRid          = 10
	extRepairedRid  = 11
)

// videoCodecs are the offered codecs. The payload type pt+1 is for a codec's retransmissions (RTX).
var videoCodecs = [...]struct {
	codec video.Codec
	pt    uint8
	name  string
	fmtp  string
}{
	{video.H264, 102, "H264", "level-asymmetry-allowed=1;packetization-mode=1;profile-level-id=64001f"},
	{video.VP8, 96, "VP8", ""},
	{video.H265, 104, "H265", ""},
}

func payloadTypeOf(c video.Codec) uint8 {
	for _, x := range videoCodecs {
		if x.codec == c {
			return x.pt
		}
	}
	return 0
}

func codecOf(pt uint8) video.Codec {
	for _, x := range videoCodecs {
		if x.pt == pt || x.pt+1 == pt {
			return x.codec
		}
	}
	return 0
}

func (v *Video) sendMid() string { return strconv.Itoa(v.cfg.Screens) }

// offer writes the same offer for pictures as a console: an m-line for each slot, then one for sending.
func (v *Video) offer() string {
	var b strings.Builder
	lines := v.cfg.Screens
	if v.cfg.Layers > 0 {
		lines++
	}
	fmt.Fprintf(&b, "v=0\r\no=- %d 1 IN IP4 127.0.0.1\r\ns=-\r\nt=0 0\r\na=group:BUNDLE", v.conn.ssrc>>1)
	for i := range lines {
		fmt.Fprintf(&b, " %d", i)
	}
	b.WriteString("\r\n")
	for i := range lines {
		sends := i == v.cfg.Screens
		b.WriteString("m=video 9 UDP/TLS/RTP/SAVPF")
		var formats strings.Builder
		for _, x := range videoCodecs {
			if sends && x.codec != v.cfg.Codec {
				continue
			}
			fmt.Fprintf(&b, " %d %d", x.pt, x.pt+1)
			fmt.Fprintf(&formats, "a=rtpmap:%d %s/90000\r\na=rtcp-fb:%d nack\r\na=rtcp-fb:%d nack pli\r\na=rtcp-fb:%d transport-cc\r\n", x.pt, x.name, x.pt, x.pt, x.pt)
			if x.fmtp != "" {
				fmt.Fprintf(&formats, "a=fmtp:%d %s\r\n", x.pt, x.fmtp)
			}
			fmt.Fprintf(&formats, "a=rtpmap:%d rtx/90000\r\na=fmtp:%d apt=%d\r\n", x.pt+1, x.pt+1, x.pt)
		}
		fmt.Fprintf(&b, "\r\nc=IN IP4 0.0.0.0\r\na=mid:%d\r\na=rtcp-mux\r\na=rtcp-rsize\r\n", i)
		v.conn.transportLines(&b)
		b.WriteString(formats.String())
		fmt.Fprintf(&b, "a=extmap:%d http://www.ietf.org/id/draft-holmer-rmcat-transport-wide-cc-extensions-01\r\n",
			extTransportSeq)
		if sends {
			v.simulcastLines(&b)
		} else {
			b.WriteString("a=recvonly\r\n")
		}
	}
	return b.String()
}

// simulcastLines writes the layers, the smallest first.
func (v *Video) simulcastLines(b *strings.Builder) {
	fmt.Fprintf(b, "a=extmap:%d urn:ietf:params:rtp-hdrext:sdes:mid\r\na=extmap:%d urn:ietf:params:rtp-hdrext:sdes:rtp-stream-id\r\n", extMid, extRid)
	fmt.Fprintf(b, "a=extmap:%d urn:ietf:params:rtp-hdrext:sdes:repaired-rtp-stream-id\r\na=sendonly\r\na=msid:film film\r\n",
		extRepairedRid)
	rids := make([]string, v.cfg.Layers)
	for i := range rids {
		rids[i] = strconv.Itoa(i)
		fmt.Fprintf(b, "a=rid:%d send\r\n", i)
	}
	fmt.Fprintf(b, "a=simulcast:send %s\r\n", strings.Join(rids, ";"))
}
