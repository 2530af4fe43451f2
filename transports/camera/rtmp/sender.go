package rtmp

import (
	"io"
	"net"
	"path"
	"sync/atomic"
	"time"

	"github.com/bluenviron/gortmplib"
	"github.com/bluenviron/gortmplib/pkg/amf0"
	"github.com/bluenviron/gortmplib/pkg/message"

	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/transports/camera"
)

const (
	keyTimeout  = 10 * time.Second // for a connection to show its key
	idleTimeout = 15 * time.Second // for a stream that sends nothing at all
	keyCheck    = time.Second      // how often a stream's key is looked up again
	farewell    = time.Second      // for a refused sender to read the reason
)

// sender is one connection.
type sender struct {
	server   *Server
	conn     net.Conn
	sieve    *sieve
	rtmp     *gortmplib.ServerConn
	greeted  bool // the library can write messages
	key      string
	info     video.Info // zero until the key is accepted
	checked  time.Time  // when the key was last looked up
	flaw     video.Flaw // of its source, when the stream ended
	replaced atomic.Bool
	evicted  atomic.Bool
	ended    chan struct{} // closed once its source has left the switch
}

func newSender(s *Server, conn net.Conn) *sender {
	x := &sender{server: s, conn: conn, ended: make(chan struct{})}
	_ = conn.SetDeadline(time.Now().Add(keyTimeout))
	x.sieve = newSieve(conn, x.countStray)
	x.rtmp = &gortmplib.ServerConn{RW: x.sieve}
	return x
}

// admit reads up to the command to publish, and checks its key.
func (x *sender) admit() error {
	if err := x.rtmp.Initialize(); err != nil {
		return err
	}
	x.greeted = true
	if err := x.rtmp.AcceptConn(); err != nil {
		return err
	}
	if !x.rtmp.Publish {
		return errPlayer
	}
	x.key = path.Base(x.rtmp.URL.Path)
	info, ok := x.server.deps.Source(x.key)
	if !ok {
		return errKey
	}
	x.info, x.checked = info, time.Now()
	return nil
}

// receive passes the stream to the switch until it ends, and returns why it has.
func (x *sender) receive() error {
	defer close(x.ended)
	info := x.info
	info.Online = true
	source, err := x.server.deps.Switch.Add(info, camera.Unasked{})
	if err != nil {
		return refuse("source_taken", "", err.Error())
	}
	defer source.Remove()
	t := &tracks{pictures: camera.NewFeed(source), onStray: x.countStray,
		sound: camera.Microphone{Source: source, Decoder: x.server.deps.Ears}}
	defer t.sound.Close()
	err = x.play(t)
	t.pictures.Flush()
	x.flaw, _ = source.Flaw()
	if x.replaced.Load() {
		return errReplaced
	}
	return reasonOf(err)
}

func (x *sender) play(t *tracks) error {
	x.extendDeadline()
	x.sieve.admit(func() {
		t.pictures.Arrived()
		x.extendDeadline()
		x.checkKey()
	})
	if err := x.rtmp.AcceptAction(); err != nil {
		return err
	}
	const maxInARow = 1000 // the library may fail without reading on
	for failures, read := 0, int64(0); failures < maxInARow; {
		err := guarded(func() error {
			m, err := x.rtmp.Read()
			if err == nil {
				t.take(m)
			}
			return err
		})
		switch {
		case err == nil:
			failures = 0
		case x.sieve.err != nil:
			return x.sieve.err
		case x.sieve.from.left != read: // such as sound of an unknown codec
			read, failures = x.sieve.from.left, 0
			x.countStray()
		default:
			failures++
			x.countStray()
		}
	}
	return errUnreadable
}

func (x *sender) countStray() { x.server.count("undecodable") }

// checkKey ends the stream if its key was revoked.
func (x *sender) checkKey() {
	if time.Since(x.checked) < keyCheck {
		return
	}
	x.checked = time.Now()
	if _, ok := x.server.deps.Source(x.key); !ok {
		x.sieve.err = errKey
	}
}

func (x *sender) extendDeadline() {
	_ = x.conn.SetDeadline(time.Now().Add(idleTimeout))
	if x.replaced.Load() { // that deadline must not undo the one of replace
		_ = x.conn.SetDeadline(time.Now())
	}
}

// evict ends a connection that hasn't shown a key.
func (x *sender) evict() {
	x.evicted.Store(true)
	_ = x.conn.SetDeadline(time.Now())
}

// replace ends the stream, and waits until its source is gone.
func (x *sender) replace() {
	x.replaced.Store(true)
	_ = x.conn.SetDeadline(time.Now())
	<-x.ended
}

// tell sends the reason, which apps show or log.
func (x *sender) tell(why *refusal) {
	if !x.greeted {
		return
	}
	_ = x.conn.SetDeadline(time.Now().Add(farewell))
	const statusChunks, firstStream = 5, 0x1000000
	_ = x.rtmp.Write(&message.CommandAMF0{ChunkStreamID: statusChunks, MessageStreamID: firstStream, Name: "onStatus",
		Arguments: amf0.Data{nil, amf0.Object{{Key: "level", Value: "error"},
			{Key: "code", Value: "NetStream.Publish.Rejected"}, {Key: "description", Value: why.Error()}}}})
	_, _ = io.Copy(io.Discard, x.conn) // closing with unread data would reset the connection before the reason is read
}
