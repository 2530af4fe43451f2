package live

import (
	"context"
	"encoding/binary"
	"io"
	"sync"
	"testing"
	"time"

	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

// stuckPath accepts no datagrams for a while.
type stuckPath struct {
	until time.Time
	mu    sync.Mutex
	ages  []time.Duration // of the sent speech
}

func (p *stuckPath) Node() string                { return "node-2" }
func (p *stuckPath) Read([]byte) (int, error)    { return 0, io.EOF }
func (p *stuckPath) Write(b []byte) (int, error) { return len(b), nil }
func (p *stuckPath) Close(string) error          { return nil }
func (p *stuckPath) ReceiveDatagram(c context.Context) ([]byte, error) {
	<-c.Done()
	return nil, c.Err()
}

func (p *stuckPath) Ready() error {
	time.Sleep(time.Until(p.until))
	return nil
}

func (p *stuckPath) SendDatagram(b []byte) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.ages = append(p.ages, time.Since(time.Unix(0, int64(binary.BigEndian.Uint64(b[1:])))))
	return nil
}

func TestOldSpeechIsDroppedAfterAStuckPath(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		path := &stuckPath{until: time.Now().Add(2 * time.Second)}
		ctx, cancel := context.WithCancel(t.Context())
		r := newPathQueues(ctx, path)
		ended := make(chan struct{})
		go func() { defer close(ended); r.writeDatagrams() }()
		for range 150 {
			r.queueMedia(kindVoice, binary.BigEndian.AppendUint64(nil, uint64(time.Now().UnixNano())))
			time.Sleep(20 * time.Millisecond)
		}
		cancel()
		<-ended
		if len(path.ages) < 50 {
			t.Errorf("only %d of 150 frames were sent", len(path.ages))
		}
		for _, age := range path.ages {
			if age > maxSpeechDelay {
				t.Errorf("a frame was sent %v late", age)
			}
		}
	})
}
