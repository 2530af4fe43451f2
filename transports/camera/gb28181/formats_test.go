package gb28181

import (
	"bytes"
	"encoding/xml"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pion/rtp"
	"golang.org/x/text/encoding/simplifiedchinese"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/video/frame"
	cameras "github.com/guantong-net/guantong/transports/camera"
	"github.com/guantong-net/guantong/transports/camera/gb28181/ps"
)

// Commands as in the standard's examples and from other platforms.
func TestCameraCommands(t *testing.T) {
	for text, want := range map[string]video.Steer{
		"A50F01021F0000D6":      {Pan: -31.0 / 255},
		"A50F010800FF00BC":      {Tilt: 1},
		"A50F01100000F0B5":      {Zoom: 1},
		"A50F0100000000B5":      {},
		"A50F01820001" + "0038": {Preset: 1},
		"A50F01810005" + "003B": {Preset: 5, Do: video.Set},
	} {
		got, ok := steerOf(text)
		if !ok || got != want {
			t.Errorf("%s: %+v, %t; want %+v", text, got, ok, want)
		}
		if p, err := ptzOf(want); err != nil || p.String() != text {
			t.Errorf("%+v: %s, %v; want %s", want, p, err, text)
		}
	}
	// Empty, wrong checksum, too long, unsupported code, not hexadecimal.
	for _, bad := range []string{"", "A50F01021F0000D7", "A50F01021F0000D6D6", "A50F018900000" + "03E", "zz0F01021F0000D6"} {
		if s, ok := steerOf(bad); ok {
			t.Errorf("%q is %+v", bad, s)
		}
	}
}

// A recorder's catalogue entry in each charset, whatever charset it names.
func TestDocumentsInAnyCharset(t *testing.T) {
	const entry = `<Response><CmdType>Catalog</CmdType><SN>17430</SN><DeviceID>34020000001180000001</DeviceID><SumNum>1</SumNum><DeviceList Num="1"><Item>
<DeviceID> 34020000001320000001 </DeviceID><Name>楠溪江·镕</Name><Status>ON</Status><Longitude></Longitude></Item></DeviceList></Response>`
	coded, err := simplifiedchinese.GB18030.NewEncoder().String(entry)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		head, body   string
		wrongCharset bool
	}{
		{`<?xml version="1.0" encoding="GB2312"?>`, coded, false},
		{`<?xml version="1.0" encoding="UTF-8"?>`, entry, false},
		{`<?xml version="1.0" encoding="gb2312" ?>`, entry, true},
		{`<?xml version="1.0" encoding="UTF-8"?>`, coded, true},
		{``, coded, false},
	} {
		m, wrongCharset, err := decode([]byte(c.head + "\r\n" + c.body))
		if err != nil || wrongCharset != c.wrongCharset || m.Devices == nil || m.Devices.Items[0].Name != "楠溪江·镕" || m.Devices.Items[0].DeviceID != "34020000001320000001" {
			t.Errorf("%s: %+v, %t, %v", c.head, m, wrongCharset, err)
		}
	}
	if _, _, err := decode([]byte(`<?xml version="1.0"?><Notify><SN>1</SN></Notify>`)); err == nil {
		t.Error("a document without CmdType was accepted")
	}
}

// Recorders of real makers write damaged texts, repeat end tags and use their own words for off.
func TestDamagedDocumentsAreReadAsFarAsTheyGo(t *testing.T) {
	const head = "<?xml version=\"1.0\" encoding=\"gb2312\"?>\r\n<Response>\r\n<CmdType>Catalog</CmdType>\r\n<SN>7</SN>\r\n<DeviceID>34020000001110000001</DeviceID>\r\n<SumNum>2</SumNum>\r\n<DeviceList Num=\"2\">\r\n"
	item := func(id, rest string) string {
		return "<Item>\r\n<DeviceID>" + id + "</DeviceID>\r\n<Name>坝顶</Name>\r\n" + rest + "<Status>OFFLINE</Status>\r\n</Item>\r\n"
	}
	const end = "</DeviceList>\r\n</Response>\r\n"
	for name, rest := range map[string]string{
		"a stray <": "<Address>??<KP?<K?'@?'@?f/@P?<KL?</Address>\r\n", "control characters": "<Address>a\x01\x02b\x00</Address>\r\n", "& and >": "<Address>A&B > C</Address>\r\n",
		"an element in a text": "<Address>A<b>c</Address>\r\n", "an empty element": "<Address/>\r\n", "a comment": "<!-- x < y -->\r\n",
	} {
		m, _, err := decode([]byte(head + item(deviceID, rest) + item(deviceID[:19]+"2", "") + end))
		if err != nil || len(m.items()) != 2 || m.items()[1].DeviceID != ID(deviceID[:19]+"2") || m.items()[0].Name != "坝顶" || !isOff(m.items()[0].Status) {
			t.Errorf("%s: %+v, %v", name, m.Devices, err)
		}
	}
	for name, text := range map[string]string{"cut off": head + item(deviceID, "") + "<Item>\r\n<Dev", "an end too many": head + item(deviceID, "") + "</Item>\r\n" + end} {
		if m, _, err := decode([]byte(text)); err != nil || len(m.items()) == 0 || m.items()[0].Name != "坝顶" {
			t.Errorf("%s: %+v, %v", name, m.Devices, err)
		}
	}
	for status, off := range map[string]bool{"ON": false, "on": false, "ONLINE": false, "OK": false, "": false, "OFF": true, " Off ": true, "OFFLINE": true, "0": true} {
		if isOff(status) != off {
			t.Errorf("%q is off: %v", status, !off)
		}
	}
}

func TestTimesAsDevicesWriteThem(t *testing.T) {
	want := time.Date(2022, 5, 24, 0, 7, 21, 0, fusion.Beijing())
	for _, s := range []string{"2022-05-24T00:07:21", "2022-5-24T0:07:21", "2022-5-24T0:7:21", " 2022-05-24 00:07:21 ", "2022-05-24T00:07:21.000", "2022-05-23T16:07:21Z", "2022-05-24T00:07:21+08:00", "2022/5/24 0:07:21", "20220524T000721"} {
		if got, ok := parseTime(s); !ok || !got.Equal(want) {
			t.Errorf("%q: %v, %v", s, got, ok)
		}
	}
	if got, ok := parseTime("yesterday"); ok {
		t.Error(got)
	}
}

func TestWhatWeWriteIsReadBack(t *testing.T) {
	b, err := encode(message{XMLName: xml.Name{Local: "Response"}, CmdType: "Catalog", SN: "1", Devices: &deviceList{Num: "1", Items: []deviceItem{{Name: "大坝<1>"}}}})
	if err != nil {
		t.Fatal(err)
	}
	lines := strings.Split(string(b), "\r\n") // some platforms look for the root element in the second line
	if lines[1] != "<Response>" || lines[2] != "<CmdType>Catalog</CmdType>" || lines[len(lines)-2] != "</Response>" {
		t.Errorf("%q", lines)
	}
	if m, _, err := decode(b); err != nil || m.Devices.Items[0].Name != "大坝<1>" || m.XMLName.Local != "Response" {
		t.Errorf("%+v, %v", m, err)
	}
}

// Answers of devices: with the standard's own lines, with any kind of line end, and with parts missing.
func TestDescriptions(t *testing.T) {
	const answer = "v=0\no=34020000001320000001 0 0 IN IP4 192.168.1.64\ns=Play\nc=IN IP4 192.168.1.64\nt=0 0\nm=video 15060 TCP/RTP/AVP 96\na=setup:active\na=sendonly\na=rtpmap:96 PS/90000\ny=0100000001\nf=\n"
	d, err := parseSDP(answer)
	if err != nil || d.port != 15060 || !d.tcp || d.setup != "active" || d.ssrc != 100000001 || d.formats[96] != "PS/90000" || d.addr != netip.MustParseAddr("192.168.1.64") || mediaForOffer(d) != TCPPassive {
		t.Errorf("%+v, %v", d, err)
	}
	again, err := parseSDP(d.write("34020000002000000001"))
	if err != nil || again.port != d.port || again.ssrc != d.ssrc || again.direction != "sendonly" || again.session != "Play" {
		t.Errorf("%+v, %v", again, err)
	}
	for _, bad := range []string{"", "v=0\r\nm=video 1 RTP/AVP 96\r\n", "c=IN IP4 nowhere\r\nm=video 1 RTP/AVP 96\r\n", "c=IN IP4 1.2.3.4\r\nm=video 99999 RTP/AVP 96\r\n"} {
		if d, err := parseSDP(bad); err == nil {
			t.Errorf("%q is %+v", bad, d)
		}
	}
}

// Packets out of order, repeated or lost; a device that restarts its sequence; somebody else's stream.
func TestArrivals(t *testing.T) {
	now := time.Unix(1000, 0)
	var got []string
	var bad counters
	a := &reorderBuffer{ssrc: 7, bad: &bad, now: func() time.Time { return now }, onPacket: func(p *rtp.Packet, gap bool) {
		mark := ""
		if gap {
			mark = "!"
		}
		got = append(got, mark+string(p.Payload))
	}}
	push := func(ssrc uint32, seq uint16, text string) {
		b, err := (&rtp.Packet{Header: rtp.Header{Version: 2, SSRC: ssrc, SequenceNumber: seq}, Payload: []byte(text)}).Marshal()
		if err != nil {
			t.Fatal(err)
		}
		a.push(b)
		now = now.Add(5 * time.Millisecond)
	}
	push(7, 65534, "a")
	push(7, 0, "c")
	push(7, 65535, "b")
	push(7, 65535, "b")
	push(9, 1, "x") // another stream, ignored
	push(7, 2, "e")
	for i := range uint16(12) { // packet 1 never comes
		push(7, 3+i, "f")
	}
	push(7, 30000, "g") // a new sequence
	now = now.Add(2 * time.Second)
	push(9, 5, "h") // takes over, since the agreed stream is silent
	if s := strings.Join(got, ""); s != "abc!e"+strings.Repeat("f", 12)+"!g!h" {
		t.Errorf("%s", s)
	}
	if bad.foreign.Load() != 1 || bad.lost.Load() != 1 || bad.ssrc.Load() != 1 {
		t.Errorf("foreign %d, lost %d, SSRC %d", bad.foreign.Load(), bad.lost.Load(), bad.ssrc.Load())
	}
}

func newTestDemuxer(t *testing.T) (*demuxer, *video.Source) {
	source, err := video.New(video.Deps{}).Add(video.Info{ID: fusion.ID{1}, Online: true}, cameras.Unasked{})
	if err != nil {
		t.Fatal(err)
	}
	return newDemuxer(cameras.NewFeed(source), map[int]string{98: "H264/90000"}, func(byte, []byte) {}), source
}

// A picture with a missing packet is left out, a stray packet is skipped, and the parameter sets tell the codec.
func TestPicturesFromPackets(t *testing.T) {
	picture := append([]byte{0, 0, 0, 1, 0x67, 66, 1, 0, 0, 0, 1, 0x68, 0xce, 0, 0, 0, 1, 0x65}, bytes.Repeat([]byte{0x88}, 5000)...)
	w := ps.Writer{Video: ps.H265} // a wrong type
	for payloadType, pack := range map[uint8]func(at uint32) [][]byte{
		96: func(at uint32) [][]byte {
			return slices.Collect(slices.Chunk(w.Picture(nil, picture, uint64(at), true), 1400))
		},
		98: func(uint32) (parts [][]byte) {
			frame.NewPacker(video.H264).Pack(0, frame.Picture{Data: picture}, func(p *video.Packet) { parts = append(parts, p.Payload) })
			return parts
		},
	} {
		d, source := newTestDemuxer(t)
		for i := range uint32(20) {
			parts := pack(i * 3600)
			for n, part := range parts {
				if i == 7 {
					d.push(&rtp.Packet{Header: rtp.Header{PayloadType: 8}, Payload: []byte{0, 0, 1, 0x41, 0x9a}}, false)
				}
				if i != 5 || n != 2 { // packet 2 of picture 5 is lost
					d.push(&rtp.Packet{Header: rtp.Header{PayloadType: payloadType, Timestamp: i * 3600, Marker: n == len(parts)-1},
						Payload: part}, i == 5 && n == 3)
				}
			}
		}
		if d.feed.Pictures() != 19 || d.feed.Losses() != 1 || source.Info().Codec != video.H264 {
			t.Errorf("type %d: %d pictures of %s, %d losses", payloadType, d.feed.Pictures(), source.Info().Codec, d.feed.Losses())
		}
	}
}

func FuzzDocument(f *testing.F) {
	f.Add([]byte("<?xml version=\"1.0\" encoding=\"GB2312\"?>\r\n<Notify><CmdType>Keepalive</CmdType><SN>1</SN><DeviceID>34020000001320000001</DeviceID><Status>OK</Status></Notify>"))
	f.Add([]byte("<Response><CmdType>Catalog</CmdType><SumNum>9</SumNum><DeviceList Num=\"1\"><Item><Name>\xc9\xbd</Name></Item></DeviceList></Response>"))
	f.Fuzz(func(_ *testing.T, b []byte) {
		m, _, err := decode(b)
		if err == nil {
			_, _ = encode(m)
			parsePosition(m.Longitude, m.Latitude)
			parseTime(m.Time)
			steerOf(m.PTZCmd)
		}
	})
}

func FuzzDescription(f *testing.F) {
	f.Add("v=0\r\ns=Play\r\nc=IN IP4 1.2.3.4\r\nt=1 2\r\nm=video 6000 TCP/RTP/AVP 96\r\na=rtpmap:96 PS/90000\r\na=downloadspeed:4\r\ny=0100000001\r\n")
	f.Add("c=0 0 0.0.0.0\nm=video 0 0 0A0")
	f.Add("PLAY MANSRTSP/1.0\r\nScale: 2\r\nRange: npt=1e3-\r\n")
	f.Fuzz(func(t *testing.T, text string) {
		if d, err := parseSDP(text); err == nil {
			if _, err := parseSDP(d.write("34020000002000000001")); err != nil {
				t.Errorf("%q: %v", d.write("x"), err)
			}
		}
		if speed, _, ok := parsePlayControl(text); ok && speed < 0 {
			t.Error("a negative speed was accepted")
		}
	})
}

func FuzzPictures(f *testing.F) {
	w := ps.Writer{Video: ps.H264}
	f.Add(w.Picture(nil, []byte{0, 0, 0, 1, 0x65, 1}, 1, true), uint32(1), true, false)
	f.Fuzz(func(t *testing.T, b []byte, at uint32, mark, gap bool) {
		d, _ := newTestDemuxer(t)
		for i := range uint32(3) {
			d.push(&rtp.Packet{Header: rtp.Header{PayloadType: 98, Timestamp: at * i, Marker: mark}, Payload: b}, gap)
		}
	})
}
