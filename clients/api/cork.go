package api

import (
	"bytes"
	"io"
	"sync"
)

// maxCorked is how many octets may wait for more.
const maxCorked = 16 << 10

var corkBuffers = sync.Pool{New: func() any { return new(bytes.Buffer) }}

// cork gathers the messages that a WebSocket has ready, so that they take one system call and fewer packets. It lies
// below TLS. A nil cork does nothing.
type cork struct {
	to io.Writer

	mu   sync.Mutex
	held *bytes.Buffer // nil: writes pass
}

// hold keeps what is written from now on, until release.
func (c *cork) hold() {
	if c == nil {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.held == nil {
		c.held = corkBuffers.Get().(*bytes.Buffer)
	}
}

func (c *cork) Write(p []byte) (int, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.held != nil && c.held.Len()+len(p) <= maxCorked {
		return c.held.Write(p)
	}
	if err := c.flush(); err != nil {
		return 0, err
	}
	return c.to.Write(p)
}

func (c *cork) release() error {
	if c == nil {
		return nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.flush()
}

func (c *cork) flush() (err error) {
	if c.held != nil {
		_, err = c.held.WriteTo(c.to)
		c.held.Reset()
		corkBuffers.Put(c.held)
		c.held = nil
	}
	return err
}
