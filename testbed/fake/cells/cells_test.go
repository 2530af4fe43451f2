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
	came := make(chan net.Conn, 2)
	go func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			came <- c
		}
	}()
	n, err := New(Config{Cells: 2, Seed: 1, Search: [2]time.Duration{time.Hour, time.Hour}})
	if err != nil {
		t.Fatal(err)
	}
	defer n.Close()
	p := n.Phone()
	first := p.cell
	a, err := p.Dial(t.Context(), "tcp4", l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	there := <-came
	defer there.Close()
	if got := there.RemoteAddr().(*net.TCPAddr).IP; !got.Equal(first.address) {
		t.Errorf("it comes from %v, not from its cell's address", got)
	}
	n.Darken(2)
	if _, err := a.Write([]byte("lost")); err != nil {
		t.Errorf("a telephone does not know that its cell is dark: %v", err)
	}
	if _, err := there.Write([]byte("lost")); err != nil {
		t.Error(err)
	}
	if err := a.SetReadDeadline(time.Now().Add(20 * time.Millisecond)); err != nil {
		t.Fatal(err)
	}
	if n, err := a.Read(make([]byte, 8)); !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Errorf("the telephone got %d octets, %v", n, err)
	}
	if err := a.SetReadDeadline(time.Time{}); err != nil {
		t.Fatal(err)
	}
	read := make(chan error, 1)
	go func() { _, err := a.Read(make([]byte, 8)); read <- err }()
	if err := a.Close(); err != nil {
		t.Error(err)
	}
	if err := <-read; !errors.Is(err, net.ErrClosed) {
		t.Errorf("read: %v", err)
	}
	if err := there.SetReadDeadline(time.Now().Add(20 * time.Millisecond)); err != nil {
		t.Fatal(err)
	}
	if n, err := there.Read(make([]byte, 8)); !errors.Is(err, os.ErrDeadlineExceeded) {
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
	if c, err := p.attach(since.Add(3 * time.Second)); err != nil || c.lost() || !p.Lost().Equal(since) {
		t.Errorf("after three seconds: %v", err)
	}
}
