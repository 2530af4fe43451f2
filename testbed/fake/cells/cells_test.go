package cells

import (
	"errors"
	"net"
	"os"
	"slices"
	"testing"
	"time"
)

func TestDarkCellDropsConnectionsSilently(t *testing.T) {
	l, err := net.Listen("tcp4", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	accepted := make(chan net.Conn, 2)
	go func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			accepted <- c
		}
	}()
	n, err := New(Config{Cells: 2, Seed: 1, Search: [2]time.Duration{time.Hour, time.Hour}})
	if err != nil {
		t.Fatal(err)
	}
	defer n.Close()
	p := n.Phone()
	first := p.cell
	client, err := p.Dial(t.Context(), "tcp4", l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	server := <-accepted
	defer server.Close()
	if got := server.RemoteAddr().(*net.TCPAddr).IP; !got.Equal(first.address) {
		t.Errorf("the connection comes from %v, not from the cell's address", got)
	}
	// In a dark cell, writes succeed but nothing arrives.
	n.Darken(2)
	if _, err := client.Write([]byte("lost")); err != nil {
		t.Errorf("a write in a dark cell must seem to succeed: %v", err)
	}
	if _, err := server.Write([]byte("lost")); err != nil {
		t.Error(err)
	}
	if err := client.SetReadDeadline(time.Now().Add(20 * time.Millisecond)); err != nil {
		t.Fatal(err)
	}
	if n, err := client.Read(make([]byte, 8)); !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Errorf("the telephone got %d octets, %v", n, err)
	}
	if err := client.SetReadDeadline(time.Time{}); err != nil {
		t.Fatal(err)
	}
	// Close ends a pending read, and the other end doesn't notice it.
	read := make(chan error, 1)
	go func() { _, err := client.Read(make([]byte, 8)); read <- err }()
	if err := client.Close(); err != nil {
		t.Error(err)
	}
	if err := <-read; !errors.Is(err, net.ErrClosed) {
		t.Errorf("read: %v", err)
	}
	if err := server.SetReadDeadline(time.Now().Add(20 * time.Millisecond)); err != nil {
		t.Fatal(err)
	}
	if n, err := server.Read(make([]byte, 8)); !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Errorf("the other end got %d octets, %v", n, err)
	}
	if _, err := p.Dial(t.Context(), "tcp4", l.Addr().String()); !errors.Is(err, ErrNoNetwork) {
		t.Errorf("without a network: %v", err)
	}
}

func TestPhoneFindsAnotherCell(t *testing.T) {
	n, err := New(Config{Cells: 2, Seed: 1, Search: [2]time.Duration{time.Second, 3 * time.Second}})
	if err != nil {
		t.Fatal(err)
	}
	phones := make([]*Phone, 20)
	for i := range phones {
		phones[i] = n.Phone()
	}
	n.Darken(1)
	p := phones[slices.IndexFunc(phones, func(p *Phone) bool { return !p.Lost().IsZero() })]
	since := p.Lost()
	if _, err := p.attach(since.Add(999 * time.Millisecond)); !errors.Is(err, ErrNoNetwork) {
		t.Errorf("too soon: %v", err)
	}
	if c, err := p.attach(since.Add(3 * time.Second)); err != nil || c.isDark() || !p.Lost().Equal(since) {
		t.Errorf("after three seconds: %v", err)
	}
}
