package gbcamera

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pion/rtcp"
	"github.com/pion/rtp"

	"github.com/guantong-net/guantong/transports/camera/gb28181/ps"
)

// stream sends or receives RTP over UDP, or over TCP with length prefixes (RFC 4571).
type stream struct {
	udp      *net.UDPConn
	rtcp     *net.UDPConn // on the next port
	tcp      net.Conn
	listener net.Listener
	mu       sync.Mutex
	to       *net.UDPAddr
	seq      uint16
}

// openStream opens one side of a stream. tcpRole is "active" or "passive"; empty means UDP.
func openStream(tcpRole string) (s *stream, port int, err error) {
	s = &stream{}
	if tcpRole == "passive" {
		if s.listener, err = net.Listen("tcp", "127.0.0.1:0"); err != nil {
			return nil, 0, fmt.Errorf("gbcamera: %w", err)
		}
		return s, s.listener.Addr().(*net.TCPAddr).Port, nil
	}
	for range 100 { // until the next port is free too
		if s.udp, err = net.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)}); err != nil {
			return nil, 0, fmt.Errorf("gbcamera: %w", err)
		}
		if s.rtcp, err = net.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1), Port: s.udp.LocalAddr().(*net.UDPAddr).Port + 1}); err == nil {
			break
		}
		_ = s.udp.Close()
	}
	if err != nil {
		return nil, 0, fmt.Errorf("gbcamera: %w", err)
	}
	_ = s.udp.SetReadBuffer(4 << 20)
	return s, s.udp.LocalAddr().(*net.UDPAddr).Port, nil
}

// connect connects to the other side or waits for its connection.
func (s *stream) connect(tcpRole, host string, port int) (err error) {
	var c net.Conn // nil over UDP
	switch tcpRole {
	case "active":
		c, err = net.DialTimeout("tcp", net.JoinHostPort(host, strconv.Itoa(port)), 5*time.Second)
	case "passive":
		_ = s.listener.(*net.TCPListener).SetDeadline(time.Now().Add(5 * time.Second))
		c, err = s.listener.Accept()
	}
	if err != nil {
		return fmt.Errorf("gbcamera: media: %w", err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.tcp, s.to = c, &net.UDPAddr{IP: net.ParseIP(host), Port: port}
	return nil
}

func (s *stream) close() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.udp != nil {
		_ = s.udp.Close()
		_ = s.rtcp.Close()
	}
	if s.tcp != nil {
		_ = s.tcp.Close()
	}
	if s.listener != nil {
		_ = s.listener.Close()
	}
}

// send sends one RTP packet.
func (s *stream) send(payloadType uint8, ssrc, timestamp uint32, mark bool, payload []byte) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	p := rtp.Packet{Header: rtp.Header{Version: 2, PayloadType: payloadType, SSRC: ssrc, Timestamp: timestamp,
		Marker: mark, SequenceNumber: s.seq}, Payload: payload}
	s.seq++
	b, err := p.Marshal()
	if err != nil {
		return err
	}
	if s.tcp != nil {
		_, err = s.tcp.Write(append(binary.BigEndian.AppendUint16(nil, uint16(len(b))), b...))
		return err
	}
	_, err = s.udp.WriteToUDP(b, s.to)
	return err
}

// read reads the next packet from the TCP connection if there is one, and otherwise from udp. From is the
// sender's UDP port.
func (s *stream) read(udp *net.UDPConn, buf []byte) (n, from int, err error) {
	s.mu.Lock()
	c := s.tcp
	s.mu.Unlock()
	if c == nil {
		n, at, err := udp.ReadFromUDPAddrPort(buf)
		return n, int(at.Port()), err
	}
	if _, err = io.ReadFull(c, buf[:2]); err == nil {
		n, err = io.ReadFull(c, buf[:binary.BigEndian.Uint16(buf)])
	}
	return n, 0, err
}

// receive passes on each RTP packet until the stream is closed.
func (s *stream) receive(handle func(*rtp.Packet)) error {
	buf := make([]byte, 65_535)
	for {
		n, _, err := s.read(s.udp, buf)
		if err != nil {
			return err
		}
		if n > 1 && buf[1] >= 192 && buf[1] <= 223 { // RTCP on the same port (RFC 5761)
			continue
		}
		var p rtp.Packet
		if err := p.Unmarshal(buf[:n]); err != nil {
			return errors.New("gbcamera: what came is no RTP")
		}
		handle(&p)
	}
}

// reports passes on each RTCP packet about a stream that this side sends, until it is closed.
func (s *stream) reports(handle func(b []byte, from int)) {
	buf := make([]byte, 65_535)
	for {
		n, from, err := s.read(s.rtcp, buf)
		if err != nil {
			return
		}
		handle(buf[:n], from)
	}
}

// checkReport checks the platform's report about the stream (RFC 3550 §6.4.2). from is the report's UDP
// source port, 0 over TCP. port is the platform's RTP port.
func (d *Device) checkReport(b []byte, ssrc uint32, from, port int) {
	list, err := rtcp.Unmarshal(b)
	if err != nil || len(list) < 2 {
		d.fault("a report that is none: %x, %v", b, err)
		return
	}
	r, ok := list[0].(*rtcp.ReceiverReport)
	switch {
	case !ok, len(r.Reports) > 1, len(r.Reports) == 1 && r.Reports[0].SSRC != ssrc:
		d.fault("a report of something else: %v", list)
	case from != 0 && (from != port+1 || port%2 != 0): // over UDP, RTP has an even port and RTCP the next one
		d.fault("a report from port %d, of what goes to port %d", from, port)
	case len(r.Reports) == 1:
		d.Reports.Add(1)
	}
}

const packetsAtOnce = 16

// sendClip sends the clip until ctx ends: repeatedly if loop is set, otherwise once. Speed 0 is a pause.
func (d *Device) sendClip(ctx context.Context, s *stream, ssrc uint32, loop bool, speed *atomic.Int64) {
	if d.cfg.Called != nil {
		d.cfg.Called(func(timestamp uint32, marker bool, payload []byte) error {
			return s.send(payloadPS, ssrc, timestamp, marker, payload)
		})
		<-ctx.Done()
		return
	}
	c, q := d.cfg.Clip, d.cfg.Quirks
	w := ps.Writer{Video: ps.H264}
	if d.cfg.Sound != nil {
		w.Sound = ps.G711A
	}
	var buf []byte
	var timestamp uint32 = 90_000 // 90 kHz
	tick := time.NewTicker(time.Second / FrameRate)
	defer tick.Stop()
	for i := 0; loop || i < len(c.Pictures); {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		for range speed.Load() {
			n := i % len(c.Pictures)
			if d.keyFrameWanted.Swap(false) { // skip ahead to the clip's next start, which is a key frame
				i += len(c.Pictures) - n
				n = 0
			}
			withStreamMap := c.Key[n] && !q.NoMap
			buf = w.Picture(buf[:0], c.Pictures[n], uint64(timestamp), withStreamMap)
			if d.cfg.Sound != nil {
				buf = w.Speech(buf, d.cfg.Sound(), uint64(timestamp))
			}
			for b, sent := buf, 1; len(b) > 0; sent++ {
				m := min(len(b), 1400)
				if sent%packetsAtOnce == 0 { // no faster than a real camera's network
					time.Sleep(time.Millisecond)
				}
				marker := m == len(b) && !q.NoMarks // on the picture's last packet
				if s.send(payloadPS, ssrc, timestamp, marker, b[:m]) != nil {
					return
				}
				b = b[m:]
			}
			d.Sent.Add(1)
			timestamp += 90_000 / FrameRate
			i++
		}
	}
}

func hostPort(sdp string) (host string, port int, media string) {
	fields := strings.Fields(sdpValue(sdp, "m="))
	c := strings.Fields(sdpValue(sdp, "c="))
	if len(fields) < 4 || len(c) < 3 {
		return "", 0, ""
	}
	port, _ = strconv.Atoi(fields[1])
	return c[2], port, fields[0]
}
