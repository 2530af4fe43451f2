package controlapi

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"path/filepath"
	"strings"
	"time"
)

// Socket is in the data directory, which only its owner can enter.
const Socket = "control.sock"

// How long the server may take.
const (
	Timeout        = 30 * time.Second // most commands; it leaves time to elect another leader
	CourierTimeout = time.Hour        // writing or reading a courier's file
	BackupTimeout  = 24 * time.Hour   // a command that makes a backup, or reads as much
)

// Client asks the server that runs on a data directory.
type Client struct {
	data    string
	timeout time.Duration
}

// At returns the client for a data directory.
func At(data string) Client { return Client{data, Timeout} }

// Within returns a client that waits so long for an answer.
func (c Client) Within(timeout time.Duration) Client { return Client{c.data, timeout} }

// Dial connects to the server, and sends one line. The server notices when ctx ends, and stops what it does.
func (c Client) Dial(ctx context.Context, line string) (net.Conn, error) {
	var d net.Dialer
	conn, err := d.DialContext(ctx, "unix", filepath.Join(c.data, Socket))
	if err != nil {
		return nil, fmt.Errorf("no server runs on %s: %w", c.data, err)
	}
	context.AfterFunc(ctx, func() { _ = conn.Close() })
	if _, err := io.WriteString(conn, line+"\n"); err != nil {
		return nil, errors.Join(fmt.Errorf("ask the server: %w", err), conn.Close())
	}
	return conn, nil
}

// Ask sends one line, and reads the answer.
func (c Client) Ask(ctx context.Context, line string, answer any) error {
	conn, err := c.Dial(ctx, line)
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }()
	if err := conn.SetDeadline(time.Now().Add(c.timeout)); err != nil {
		return err
	}
	if err := json.NewDecoder(conn).Decode(answer); err != nil {
		return fmt.Errorf("read the server's answer: %w", err)
	}
	return nil
}

// Request has the server carry out a command, and returns the text of its Reply.
func (c Client) Request(ctx context.Context, words ...string) (string, error) {
	var answer Reply
	err := c.Ask(ctx, strings.Join(words, " "), &answer)
	if err == nil && answer.Error != "" {
		err = errors.New(answer.Error)
	}
	return answer.Text, err
}

// RequestJSON is Request for a reply whose text is JSON.
func RequestJSON[T any](ctx context.Context, c Client, words ...string) (value T, err error) {
	text, err := c.Request(ctx, words...)
	if err == nil {
		err = json.Unmarshal([]byte(text), &value)
	}
	return value, err
}
