package live

import (
	"context"
	"sync"
	"time"
)

// MaxFrame is the largest speech or picture frame in octets. With two node names in front it still fits a
// datagram.
const MaxFrame = 1000

// maxSpeechDelay is how long speech may wait for its path. Older speech is dropped.
const maxSpeechDelay = 200 * time.Millisecond

const (
	streamQueue   = 2048
	datagramQueue = 512
	pictureQueue  = 2048
	bufferSize    = MaxFrame + 3 + 2*maxName
)

// pathQueues serves one path. Outgoing frames wait in queues, so that no sender waits for the other end.
type pathQueues struct {
	path     Path
	ctx      context.Context
	cancel   context.CancelFunc
	ordered  chan []byte
	speech   chan *buffer
	pictures chan *buffer // picture frames, sent when speech is empty
	pool     sync.Pool
}

// buffer is a datagram in a queue.
type buffer struct {
	size     int
	queuedAt time.Time
	data     [bufferSize]byte
}

func newPathQueues(ctx context.Context, path Path) *pathQueues {
	r := &pathQueues{path: path, ordered: make(chan []byte, streamQueue), speech: make(chan *buffer, datagramQueue),
		pictures: make(chan *buffer, pictureQueue)}
	r.ctx, r.cancel = context.WithCancel(ctx)
	r.pool.New = func() any { return new(buffer) }
	return r
}

func (r *pathQueues) close(reason string) {
	r.cancel()
	_ = r.path.Close(reason)
}

// serve carries frames in both directions until the path is closed.
func (r *pathQueues) serve(l *Link) {
	var parts sync.WaitGroup
	defer parts.Wait()
	defer r.close("over")
	parts.Go(r.writeStream)
	parts.Go(r.writeDatagrams)
	parts.Go(func() { r.readDatagrams(l) })
	for {
		frame, err := readFrame(r.path)
		if err != nil {
			return
		}
		l.receive(r, frame, true)
	}
}

func (r *pathQueues) writeStream() {
	defer r.close("over")
	// The other end sees the stream only with its first octet.
	if writeFrame(r.path, []byte{kindHello}) != nil {
		return
	}
	for {
		select {
		case frame := <-r.ordered:
			if writeFrame(r.path, frame) != nil {
				return
			}
		case <-r.ctx.Done():
			return
		}
	}
}

func (r *pathQueues) writeDatagrams() {
	defer r.close("over")
	for r.path.Ready() == nil {
		d := r.next()
		if d == nil {
			return
		}
		err := r.path.SendDatagram(d.data[:d.size])
		r.pool.Put(d)
		if err != nil {
			return
		}
	}
}

// next returns the next datagram: speech that isn't too old, then pictures. It returns nil if the path is
// closed.
func (r *pathQueues) next() *buffer {
	for {
		var d *buffer
		select {
		case d = <-r.speech:
		default:
			select {
			case d = <-r.speech:
			case d = <-r.pictures:
				return d
			case <-r.ctx.Done():
				return nil
			}
		}
		if time.Since(d.queuedAt) <= maxSpeechDelay {
			return d
		}
		r.pool.Put(d)
	}
}

func (r *pathQueues) readDatagrams(l *Link) {
	defer r.close("over")
	for {
		frame, err := r.path.ReceiveDatagram(r.ctx)
		if err != nil {
			return
		}
		if len(frame) > 0 {
			l.receive(r, frame, false)
		}
	}
}

// stream queues a frame for the stream. It returns false if the queue is full; messages are sent again later.
func (r *pathQueues) stream(frame []byte) bool {
	select {
	case r.ordered <- frame:
		return true
	default:
		return false
	}
}

// beat sends a heartbeat in a datagram and, if nothing is queued there, also on the stream. The datagram
// isn't delayed by a missing message, and the stream gets through when a bad link loses datagrams. The
// receiver ignores the second copy.
func (r *pathQueues) beat(frame []byte) {
	r.datagram(frame, false)
	if len(r.ordered) == 0 {
		r.stream(frame)
	}
}

// datagram queues a complete frame. picture puts it into the queue for pictures.
func (r *pathQueues) datagram(frame []byte, picture bool) bool {
	if len(frame) > bufferSize {
		return false
	}
	d := r.pool.Get().(*buffer)
	d.size = copy(d.data[:], frame)
	return r.queue(picture, d)
}

// frame queues a speech or picture frame.
func (r *pathQueues) frame(kind byte, frame []byte) bool {
	d := r.pool.Get().(*buffer)
	d.data[0] = kind
	d.size = 1 + copy(d.data[1:], frame)
	return r.queue(kind == kindPicture, d)
}

func (r *pathQueues) queue(picture bool, d *buffer) bool {
	d.queuedAt = time.Now()
	to := r.speech
	if picture {
		to = r.pictures
	}
	select {
	case to <- d:
		return true
	default:
		r.pool.Put(d)
		return false
	}
}
