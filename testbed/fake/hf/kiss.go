package hf

import (
	"bufio"
	"net"
	"strings"
)

// kissPort is a modem's end of a KISS connection. It shares no code with the driver that it tests.
type kissPort struct {
	conn      net.Conn
	frameType byte // of the frames that it passes on
	heard     chan []byte
	done      chan struct{}
}

// hear drops the frame if the program doesn't read.
func (p *kissPort) hear(frame []byte) {
	select {
	case p.heard <- frame:
	default:
	}
}

func (p *kissPort) read(send func(frame []byte)) {
	defer close(p.done)
	unescape := strings.NewReplacer("\xdb\xdc", "\xc0", "\xdb\xdd", "\xdb")
	in := bufio.NewReader(p.conn)
	for text, err := in.ReadString(0xc0); err == nil; text, err = in.ReadString(0xc0) {
		if len(text) > 2 && text[0] == 0 { // data, not a command
			send([]byte(unescape.Replace(text[1 : len(text)-1])))
		}
	}
}

func (p *kissPort) write() {
	escape := strings.NewReplacer("\xc0", "\xdb\xdc", "\xdb", "\xdb\xdd")
	for {
		select {
		case frame := <-p.heard:
			typed := append([]byte{p.frameType}, frame...)
			_, _ = p.conn.Write([]byte("\xc0" + escape.Replace(string(typed)) + "\xc0")) // read notices the end
		case <-p.done:
			return
		}
	}
}
