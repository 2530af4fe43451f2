package skew_test

import (
	"bufio"
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"testing"
	"time"

	"github.com/guantong-net/guantong/testbed/fault/skew"
)

// TestMain can also act as the other process: for each input line it prints its wall clock and its monotonic
// clock.
func TestMain(m *testing.M) {
	if os.Getenv("SKEW_TELLS") == "" {
		os.Exit(m.Run())
	}
	begun := time.Now()
	for in := bufio.NewScanner(os.Stdin); in.Scan(); {
		now := time.Now()
		fmt.Println(now.UnixNano(), int64(now.Sub(begun)))
	}
}

func TestClockOfOneProcessJumps(t *testing.T) {
	if !skew.Able() {
		t.Skip("not on this kind of machine")
	}
	child := exec.CommandContext(t.Context(), os.Args[0])
	child.Env = append(os.Environ(), "SKEW_TELLS=1")
	in, err := child.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	out, err := child.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := child.Start(); err != nil {
		t.Fatal(err)
	}
	defer func() { _ = child.Wait() }()
	defer in.Close()
	lines := bufio.NewReader(out)
	readClocks := func() (wall time.Time, mono time.Duration) {
		t.Helper()
		if _, err := in.Write([]byte("\n")); err != nil {
			t.Fatal(err)
		}
		var w, m int64
		if _, err := fmt.Fscanln(lines, &w, &m); err != nil {
			t.Fatal(err)
		}
		return time.Unix(0, w), time.Duration(m)
	}
	readClocks() // waits until the child runs
	clock, err := skew.New(child.Process.Pid)
	if err != nil {
		t.Fatal(err)
	}
	defer clock.Close()
	var before time.Duration
	for _, offset := range []time.Duration{0, time.Hour, -26 * time.Hour, 0} {
		if err := clock.Set(offset); err != nil {
			t.Fatal(err)
		}
		from := time.Now()
		wall, mono := readClocks()
		if at := wall.Add(-offset); at.Before(from) || at.After(time.Now()) {
			t.Errorf("offset %v: the child's clock says %v, ours %v", offset, wall, from)
		}
		if mono < before || mono > before+time.Minute {
			t.Errorf("offset %v: the child's monotonic clock went from %v to %v", offset, before, mono)
		}
		before = mono
	}
}

func TestMissingProcess(t *testing.T) {
	if _, err := skew.New(1 << 30); err == nil {
		t.Error("the clock of process " + strconv.Itoa(1<<30)) // New must fail: there is no such process
	}
}
