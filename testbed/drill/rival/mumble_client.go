package rival

import (
	"crypto/aes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"sync/atomic"

	"google.golang.org/protobuf/encoding/protowire"
)

// Types of control messages, and first octets of datagrams (mumble-voip/mumble, docs/dev/network-protocol).
const (
	mumbleVersion      = 0
	mumbleAuthenticate = 2
	mumbleReject       = 4
	mumbleServerSync   = 5
	mumbleCryptSetup   = 15

	mumblePing = 1 << 5
	mumbleOpus = 4 << 5

	mumbleDatagramMax = 1024
)

// MumbleClient speaks the protocol of Mumble 1.3. It counts what it hears, without decrypting it.
type MumbleClient struct {
	control, speech net.Conn
	cipher          mumbleCipher
	frames          uint32 // of 10 ms, sent so far
	heard           atomic.Int64
}

func (c *MumbleClient) close() { _, _ = c.control.Close(), c.speech.Close() }

// start logs in, and then pings so that the server learns the client's UDP address.
func (c *MumbleClient) start(name string) error {
	const versionField, nameField, opusField, version130 = 1, 1, 5, 0x010300
	err := errors.Join(c.write(mumbleVersion, protoNumber(nil, versionField, version130)),
		c.write(mumbleAuthenticate, protoNumber(protoBytes(nil, nameField, []byte(name)), opusField, 1)))
	if err != nil {
		return err
	}
	if err := c.awaitSync(); err != nil {
		return err
	}
	go func() { _, _ = io.Copy(io.Discard, c.control) }()
	if _, err := c.speech.Write(c.cipher.seal([]byte{mumblePing, 1})); err != nil {
		return err
	}
	if _, err := c.speech.Read(make([]byte, mumbleDatagramMax)); err != nil {
		return err
	}
	go c.listen()
	return nil
}

func (c *MumbleClient) listen() {
	for buf := make([]byte, mumbleDatagramMax); ; c.heard.Add(1) {
		if _, err := c.speech.Read(buf); err != nil {
			return
		}
	}
}

// awaitSync reads control messages until the login is complete, and keeps the key.
func (c *MumbleClient) awaitSync() error {
	const keyField, nonceField, reasonField = 1, 2, 2
	for {
		kind, message, err := c.read()
		switch {
		case err != nil:
			return err
		case kind == mumbleReject:
			reason, _ := protoField(message, reasonField)
			return fmt.Errorf("refused: %s", reason)
		case kind == mumbleCryptSetup:
			key, _ := protoField(message, keyField)
			nonce, _ := protoField(message, nonceField)
			copy(c.cipher.nonce[:], nonce)
			if c.cipher.block, err = aes.NewCipher(key); err != nil {
				return err
			}
		case kind == mumbleServerSync && c.cipher.block == nil:
			return errors.New("the server sent no key")
		case kind == mumbleServerSync:
			return nil
		}
	}
}

func (c *MumbleClient) read() (kind uint16, message []byte, err error) {
	var header [6]byte // the type and the length
	if _, err := io.ReadFull(c.control, header[:]); err != nil {
		return 0, nil, err
	}
	message, err = io.ReadAll(io.LimitReader(c.control, int64(binary.BigEndian.Uint32(header[2:]))))
	return binary.BigEndian.Uint16(header[:]), message, err
}

func (c *MumbleClient) write(kind uint16, message []byte) error {
	header := binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint16(nil, kind), uint32(len(message)))
	_, err := c.control.Write(append(header, message...))
	return err
}

// Say sends 20 ms of Opus to the channel.
func (c *MumbleClient) Say(opus []byte) error {
	const prefix32Bits, prefix14Bits = 0xF0, 0x8000 // of Mumble's integers with variable length
	packet := binary.BigEndian.AppendUint32([]byte{mumbleOpus, prefix32Bits}, c.frames)
	packet = binary.BigEndian.AppendUint16(packet, prefix14Bits|uint16(len(opus)))
	c.frames += 2
	_, err := c.speech.Write(c.cipher.seal(append(packet, opus...)))
	return err
}

// protoNumber appends a field with a number.
func protoNumber(b []byte, field protowire.Number, v uint64) []byte {
	return protowire.AppendVarint(protowire.AppendTag(b, field, protowire.VarintType), v)
}
