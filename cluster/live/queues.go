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
	bufferSize    = MaxFrame + 3 + 2*maxName // a relayed frame also has its type, and two names with their lengths
)

// Values for the parameters named ordered.
const (
	onStream   = true
	inDatagram = false
)

// withSpeech, as the picture parameter of queueDatagram, selects the queue that is sent first.
const withSpeech = false

// pathQueues serves one path, the connection to another node. Outgoing frames wait in queues, so that no
// sender waits for the other end.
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
	q := &pathQueues{path: path, ordered: make(chan []byte, streamQueue), speech: make(chan *buffer, datagramQueue),
		pictures: make(chan *buffer, pictureQueue)}
	q.ctx, q.cancel = context.WithCancel(ctx)
	q.pool.New = func() any { return new(buffer) }
	return q
}

func (q *pathQueues) close(reason string) {
	q.cancel()
	_ = q.path.Close(reason)
}

// serve carries frames in both directions until the path is closed.
func (q *pathQueues) serve(l *Link) {
	var parts sync.WaitGroup
	defer parts.Wait()
	defer q.close("over")
	parts.Go(q.writeStream)
	parts.Go(q.writeDatagrams)
	parts.Go(func() { q.readDatagrams(l) })
	for {
		frame, err := readFrame(q.path)
		if err != nil {
			return
		}
		l.receive(q, frame, onStream)
	}
}

func (q *pathQueues) writeStream() {
	defer q.close("over")
	// The other end sees the stream only with its first octet.
	if writeFrame(q.path, []byte{kindHello}) != nil {
		return
	}
	for {
		select {
		case frame := <-q.ordered:
			if writeFrame(q.path, frame) != nil {
				return
			}
		case <-q.ctx.Done():
			return
		}
	}
}

func (q *pathQueues) writeDatagrams() {
	defer q.close("over")
	for q.path.Ready() == nil {
		d := q.next()
		if d == nil {
			return
		}
		err := q.path.SendDatagram(d.data[:d.size])
		q.pool.Put(d)
		if err != nil {
			return
		}
	}
}

// next returns the next datagram: speech that isn't too old, then pictures. It returns nil if the path is
// closed.
func (q *pathQueues) next() *buffer {
	for {
		var d *buffer
		select {
		case d = <-q.speech:
		default:
			select {
			case d = <-q.speech:
			case d = <-q.pictures:
				return d
			case <-q.ctx.Done():
				return nil
			}
		}
		if time.Since(d.queuedAt) <= maxSpeechDelay {
			return d
		}
		q.pool.Put(d)
	}
}

func (q *pathQueues) readDatagrams(l *Link) {
	defer q.close("over")
	for {
		frame, err := q.path.ReceiveDatagram(q.ctx)
		if err != nil {
			return
		}
		if len(frame) > 0 {
			l.receive(q, frame, inDatagram)
		}
	}
}

// queueStream queues a frame for the stream. It returns false if the queue is full; messages are resent later.
func (q *pathQueues) queueStream(frame []byte) bool {
	select {
	case q.ordered <- frame:
		return true
	default:
		return false
	}
}

// queueBeat sends a heartbeat in a datagram and, if nothing is queued there, also on the stream. The datagram
// isn't delayed by a missing message, and the stream gets through when a bad link loses datagrams. The
// receiver ignores the second copy.
func (q *pathQueues) queueBeat(frame []byte) {
	q.queueDatagram(frame, withSpeech)
	if len(q.ordered) == 0 {
		q.queueStream(frame)
	}
}

// queueDatagram queues a complete frame: with the pictures if picture is set, otherwise with speech.
func (q *pathQueues) queueDatagram(frame []byte, picture bool) bool {
	if len(frame) > bufferSize {
		return false
	}
	d := q.pool.Get().(*buffer)
	d.size = copy(d.data[:], frame)
	return q.enqueue(picture, d)
}

// queueMedia queues a speech or picture frame.
func (q *pathQueues) queueMedia(kind byte, frame []byte) bool {
	d := q.pool.Get().(*buffer)
	d.data[0] = kind
	d.size = 1 + copy(d.data[1:], frame)
	return q.enqueue(kind == kindPicture, d)
}

func (q *pathQueues) enqueue(picture bool, buf *buffer) bool {
	buf.queuedAt = time.Now()
	to := q.speech
	if picture {
		to = q.pictures
	}
	select {
	case to <- buf:
		return true
	default:
		q.pool.Put(buf)
		return false
	}
}
