package gb28181

import (
	"errors"
	"net"
	"net/netip"
	"testing"
	"time"

	"github.com/pion/rtcp"
	"github.com/pion/rtp"
)

// The report about 100 packets, of which 10 are lost and every second one is 10 ms late.
func TestAReceiverReport(t *testing.T) {
	r := &reception{localSSRC: 7, cname: serverID, clock: videoClock}
	now := time.Unix(1_800_000_000, 0)
	for i := range 101 {
		if i%10 == 5 {
			continue
		}
		late := time.Duration(i%2) * 10 * time.Millisecond
		r.countPacket(&rtp.Header{SSRC: 9, SequenceNumber: uint16(65_500 + i), Timestamp: uint32(i * 3600)}, now.Add(time.Duration(i)*40*time.Millisecond+late))
	}
	now = now.Add(4 * time.Second)
	sender, err := rtcp.Marshal([]rtcp.Packet{&rtcp.SenderReport{SSRC: 9, NTPTime: 0x1122334455667788}})
	if err != nil {
		t.Fatal(err)
	}
	r.handleRTCP(sender, now)
	now = now.Add(time.Second / 2)
	b := r.reportIfDue(now)
	list, err := rtcp.Unmarshal(b)
	if err != nil || len(list) != 2 || !isRTCP(b) {
		t.Fatalf("%v, %v", list, err)
	}
	got := list[0].(*rtcp.ReceiverReport).Reports[0]
	if got.Jitter < 700 || got.Jitter > 900 { // 10 ms are 900 units of the clock
		t.Errorf("jitter %d", got.Jitter)
	}
	got.Jitter = 0
	if want := (rtcp.ReceptionReport{SSRC: 9, FractionLost: 25, TotalLost: 10, LastSequenceNumber: 1<<16 + 64, LastSenderReport: 0x33445566, Delay: 32768}); got != want {
		t.Errorf("%+v, not %+v", got, want)
	}
	if r.reportIfDue(now.Add(reportEvery-1)) != nil || r.reportIfDue(now.Add(reportEvery)) == nil {
		t.Error("reports aren't due exactly every 5 s")
	}
}

// RTCP of one call must never reach the next one.
func TestPortsComeInPairs(t *testing.T) {
	p := &ports{low: 43_001, high: 43_006}
	var list []int
	for range 3 {
		if err := p.allocate(func(port int) error {
			list = append(list, port)
			return nil
		}); err != nil {
			t.Fatal(err)
		}
	}
	if list[0] != 43_002 || list[1] != 43_004 || list[2] != 43_002 {
		t.Errorf("%v", list)
	}
	if p.allocate(func(int) error { return errors.New("taken") }) == nil {
		t.Error("no error although all ports are taken")
	}
	l, err := openRTPConn(p, UDP)
	if err != nil {
		t.Fatal(err)
	}
	defer l.close()
	if c, err := net.ListenUDP("udp", &net.UDPAddr{Port: int(l.port) + 1}); err == nil {
		_ = c.Close()
		t.Error("the RTCP port wasn't bound")
	}
}

func TestMediaListensOnlyAtItsHost(t *testing.T) {
	l, err := openRTPConn(&ports{host: netip.MustParseAddr("127.0.0.1"), low: 43_010, high: 43_030}, UDP)
	if err != nil {
		t.Fatal(err)
	}
	defer l.close()
	for _, c := range []*net.UDPConn{l.udp, l.rtcp} {
		if at := c.LocalAddr().(*net.UDPAddr); !at.IP.IsLoopback() {
			t.Errorf("it listens at %s", at)
		}
	}
}
