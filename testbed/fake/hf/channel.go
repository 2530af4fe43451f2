package hf

import (
	"net"
	"sync"
	"time"
)

// Channel is a frequency that KISS modems share. They are half duplex and wait for a free channel, and any overlap
// at a receiver destroys both frames there. It is safe for concurrent use.
type Channel struct {
	runs sync.WaitGroup

	mu        sync.Mutex
	medium    *Medium
	timer     *time.Timer
	ports     map[int]*kissPort
	listeners []net.Listener
	closed    bool
}

// NewChannel returns a frequency on which all stations hear each other.
func NewChannel(cfg ChannelConfig) *Channel {
	return &Channel{medium: NewMedium(cfg), ports: map[int]*kissPort{}}
}

// SetHears sets whether receiver hears sender. The other direction stays as it is.
func (c *Channel) SetHears(receiver, sender int, hears bool) {
	c.update(func() { c.medium.SetHears(receiver, sender, hears) })
}

// Cut takes the path between two stations away, both ways, or restores it.
func (c *Channel) Cut(a, b int, down bool) {
	c.SetHears(a, b, !down)
	c.SetHears(b, a, !down)
}

// Traffic returns the counters.
func (c *Channel) Traffic() Traffic {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.medium.Traffic()
}

// Port opens the KISS port of a station's modem. It closes an earlier connection.
func (c *Channel) Port(station int) net.Conn {
	outside, inside := net.Pipe()
	c.attach(station, inside)
	return outside
}

// Listen offers a station's KISS port on loopback, and returns its address as serial.Config takes it.
func (c *Channel) Listen(station int) (string, error) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return "", err
	}
	c.update(func() { c.listeners = append(c.listeners, l) })
	c.runs.Go(func() {
		for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
			c.attach(station, conn)
		}
	})
	return "tcp://" + l.Addr().String(), nil
}

// Close switches all modems off, and waits until their goroutines have ended.
func (c *Channel) Close() {
	c.update(func() {
		c.closed = true
		for _, l := range c.listeners {
			_ = l.Close()
		}
		for _, p := range c.ports {
			_ = p.conn.Close()
		}
	})
	c.runs.Wait()
}

func (c *Channel) attach(station int, conn net.Conn) {
	c.update(func() {
		if c.closed {
			_ = conn.Close()
			return
		}
		if old := c.ports[station]; old != nil {
			_ = old.conn.Close()
		}
		p := &kissPort{conn: conn, frameType: c.medium.cfg.KISSType, heard: make(chan []byte, modemQueue),
			done: make(chan struct{})}
		c.ports[station] = p
		c.runs.Go(p.write)
		c.runs.Go(func() {
			p.read(func(frame []byte) { c.update(func() { c.medium.Send(time.Now(), station, frame) }) })
		})
	})
}

// update brings the medium up to the present, makes a change, and sets the timer for the next event.
func (c *Channel) update(change func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, r := range c.medium.Advance(time.Now()) {
		if p := c.ports[r.To]; p != nil {
			p.hear(r.Frame)
		}
	}
	change()
	if c.timer != nil {
		c.timer.Stop()
	}
	if at := c.medium.Next(); !at.IsZero() && !c.closed {
		c.timer = time.AfterFunc(time.Until(at), func() { c.update(func() {}) })
	}
}
