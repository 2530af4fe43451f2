package mumbleapp

import (
	"context"
	"errors"
	"net"

	"github.com/guantong-net/guantong/clients/mumble/protocol"
)

func (a *App) openUDP(ctx context.Context) (err error) {
	dialer := net.Dialer{LocalAddr: &net.UDPAddr{IP: a.cfg.Local.AsSlice()}}
	if a.speech, err = dialer.DialContext(ctx, "udp", a.cfg.Link.Address); err != nil {
		return err
	}
	go func() { <-a.done; _ = a.speech.Close() }()
	go a.readDatagrams()
	return errors.Join(a.SendPacket(protocol.Packet{IsPing: true}),
		a.Await(ctx, func(Screen) bool { return a.good > 0 }), a.Ping(ctx))
}

func (a *App) readDatagrams() {
	datagram, plain := make([]byte, protocol.MaxDatagram), make([]byte, protocol.MaxDatagram)
	for {
		n, err := a.speech.Read(datagram)
		if err != nil {
			return
		}
		a.mu.Lock()
		if packet, ok := a.opener.Open(plain, datagram[:n]); ok {
			a.good++
			a.hear(packet, &a.screen.ByUDP)
		}
		a.mu.Unlock()
	}
}

// hear takes only packets in the app's own format. a.mu is held.
func (a *App) hear(packet []byte, count *int) {
	p, err := protocol.Parse(packet, protocol.FromServer)
	if err != nil || p.IsPing || (packet[0] == 0) != (a.cfg.Format == protocol.Protobuf) {
		return
	}
	*count++
	if a.cfg.Hear != nil {
		a.cfg.Hear(p)
	}
}

// Say sends 20 ms of Opus. last releases the key.
func (a *App) Say(opus []byte, last bool) error {
	return a.SendPacket(protocol.Packet{Opus: opus, Last: last})
}

// SendPacket numbers a packet and sends it.
func (a *App) SendPacket(p protocol.Packet) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	if !p.IsPing {
		p.Frame, a.frame = a.frame, a.frame+2
	}
	datagram := a.cfg.Format.Append(make([]byte, protocol.Overhead), protocol.FromApp, &p)
	if !a.cfg.UDP {
		return a.Send(protocol.Tunnel, datagram[protocol.Overhead:])
	}
	a.sealer.Seal(datagram)
	_, err := a.speech.Write(datagram)
	return err
}

// Lose advances the cipher as if n datagrams were lost on their way to the server.
func (a *App) Lose(n int) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for range n {
		a.sealer.Seal(make([]byte, protocol.Overhead))
	}
}

// setUpCipher takes the key, or tells the server our nonce. a.mu is held.
func (a *App) setUpCipher(m protocol.Message) {
	var key, ours, theirs [protocol.KeySize]byte
	copy(ours[:], m.Bytes(protocol.CryptClientNonce))
	copy(theirs[:], m.Bytes(protocol.CryptServerNonce))
	if copy(key[:], m.Bytes(protocol.CryptKey)) > 0 {
		a.sealer, a.opener = protocol.NewCipher(key, ours, theirs)
	} else if len(m) == 0 && !a.cfg.IgnoresProbes {
		_ = a.Send(protocol.CryptSetup, protocol.Message{}.WithBytes(protocol.CryptClientNonce, a.sealer.Nonce()))
	}
}
