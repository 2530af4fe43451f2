package cluster_test

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/guantong-net/guantong/cluster"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/check/needs"
)

// The test binary also runs as a child process that can be killed, or that gets a small disk of its own.
const (
	childRole = "GUANTONG_TEST_CHILD"
	childDir  = "GUANTONG_TEST_DIR"
)

func TestMain(m *testing.M) {
	var err error
	switch os.Getenv(childRole) {
	case "":
		os.Exit(m.Run())
	case "write":
		err = childWrites(os.Getenv(childDir))
	case "full":
		err = childFillsDisk(os.Getenv(childDir))
	default:
		err = fmt.Errorf("no role %q", os.Getenv(childRole))
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func child(t *testing.T, role, dir string) *exec.Cmd {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), os.Args[0])
	cmd.Env = append(os.Environ(), childRole+"="+role, childDir+"="+dir)
	cmd.Stderr = os.Stderr
	return cmd
}

// ensureFixtures creates what the messages need. It can run again on the same data.
func ensureFixtures(n *cluster.Node) error {
	for i, p := range []struct {
		t command.Type
		v any
	}{
		{command.SiteSet, state.Site{Number: 1, Name: "s", Realm: "r", Incarnation: 1}},
		{command.UnitSet, state.Unit{Number: 10001, Name: "a", Kind: state.PersonUnit}},
		{command.UnitSet, state.Unit{Number: 10002, Name: "b", Kind: state.PersonUnit}},
		{command.GroupSet, state.Group{Number: 10100, Name: "g", Kind: state.TalkGroup}},
	} {
		cmd, err := n.Command(p.t, fusion.ID{0xfe, byte(i)}, "system", p.v)
		if err != nil {
			return err
		}
		res, err := n.Propose(context.Background(), cmd)
		if err == nil {
			err = res.Err()
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// childWrites proposes messages from many writers until it is killed, every fourth one twice at once. It
// prints the ID of each acknowledged one.
func childWrites(dir string) error {
	n, err := cluster.Open(context.Background(), configAt(dir))
	if err != nil {
		return err
	}
	if err := ensureFixtures(n); err != nil {
		return err
	}
	errs := make(chan error, 16)
	for range 16 {
		go func() {
			for i := 0; ; i++ {
				if err := writeOne(n, i); err != nil {
					errs <- err
					return
				}
			}
		}()
	}
	return <-errs
}

func writeOne(n *cluster.Node, i int) error {
	cmd, err := n.Command(command.MessagePost, fusion.ID{}, "zhang", message(fmt.Sprint("消息", i)))
	if err != nil {
		return err
	}
	var wg sync.WaitGroup
	if i%4 == 0 {
		wg.Go(func() { _, _ = n.Propose(context.Background(), cmd) })
	}
	res, err := n.Propose(context.Background(), cmd)
	if err == nil {
		err = res.Err()
	}
	if err != nil {
		return err
	}
	_, err = fmt.Println(cmd.ID)
	wg.Wait()
	return err
}

func TestAnAcknowledgedMessageSurvivesKill9AndIsThereOnce(t *testing.T) {
	dir := t.TempDir()
	acked := make(map[fusion.ID]bool)
	kills := 6
	if testing.Short() {
		kills = 2
	}
	for round := range kills {
		cmd := child(t, "write", dir)
		out, err := cmd.StdoutPipe()
		if err != nil {
			t.Fatal(err)
		}
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		before := len(acked)
		killAfter(t, cmd.Process, out, 1+rand.IntN(600), acked)
		_ = cmd.Wait() // an error is expected: it was killed
		if len(acked) == before {
			t.Fatalf("round %d: nothing acknowledged", round)
		}
		checkAcked(t, dir, acked)
	}
	t.Logf("%d acknowledged messages over %d kills", len(acked), kills)
}

// killAfter kills the child after a number of acknowledgements, and collects those that it still printed.
func killAfter(t *testing.T, p *os.Process, out io.Reader, count int, acked map[fusion.ID]bool) {
	t.Helper()
	watchdog := time.AfterFunc(30*time.Second, func() { _ = p.Kill() })
	defer watchdog.Stop()
	lines := bufio.NewScanner(out)
	for seen := 0; lines.Scan(); seen++ {
		if len(lines.Text()) != 2*len(fusion.ID{}) {
			continue // the kill cut the line off, so nobody saw the acknowledgement
		}
		id, err := fusion.ParseID(lines.Text())
		if err != nil {
			t.Fatal(err)
		}
		acked[id] = true
		if seen == count {
			if err := p.Signal(syscall.SIGKILL); err != nil {
				t.Fatal(err)
			}
		}
	}
}

func checkAcked(t *testing.T, dir string, acked map[fusion.ID]bool) {
	t.Helper()
	begun := time.Now()
	n, err := cluster.Open(t.Context(), configAt(dir))
	if err != nil {
		t.Fatal(err)
	}
	defer n.Close()
	t.Logf("start took %v", time.Since(begun))
	times := make(map[fusion.ID]int)
	for after := uint64(0); ; {
		var events []state.Event
		err := n.View(func(v *state.View) (err error) {
			events, err = v.Events(after, state.MaxLimit)
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
		if len(events) == 0 {
			break
		}
		for _, e := range events {
			if e.Seq != after+1 {
				t.Fatalf("event %d follows %d", e.Seq, after)
			}
			after = e.Seq
			if m, ok := e.Data.(state.Message); ok {
				times[m.ID]++
			}
		}
	}
	for id := range acked {
		if times[id] != 1 {
			t.Errorf("acknowledged message %s is there %d times", id, times[id])
		}
	}
	for id, count := range times {
		if count != 1 {
			t.Errorf("message %s is there %d times", id, count)
		}
	}
}

// The test runs a child in its own mount namespace, with a small tmpfs that the child fills.
func TestNodeSurvivesAFullDisk(t *testing.T) {
	needs.Namespaces(t)
	cmd := child(t, "full", t.TempDir())
	cmd.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNS}
	if os.Geteuid() != 0 {
		cmd.SysProcAttr.Cloneflags |= syscall.CLONE_NEWUSER
		cmd.SysProcAttr.UidMappings = []syscall.SysProcIDMap{{ContainerID: 0, HostID: os.Geteuid(), Size: 1}}
		cmd.SysProcAttr.GidMappings = []syscall.SysProcIDMap{{ContainerID: 0, HostID: os.Getegid(), Size: 1}}
	}
	if out, err := cmd.Output(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
}

// childFillsDisk writes until it is refused and then fills most of the remaining disk. A restart on the full
// disk must still find everything that was acknowledged.
func childFillsDisk(dir string) error {
	if err := syscall.Mount("", "/", "", syscall.MS_REC|syscall.MS_PRIVATE, ""); err != nil {
		return fmt.Errorf("make mounts private: %w", err)
	}
	if err := syscall.Mount("tmpfs", dir, "tmpfs", 0, "size=288m"); err != nil {
		return fmt.Errorf("mount tmpfs: %w", err)
	}
	cfg := cluster.Config{Dir: dir + "/node", Reserve: 192 << 20, WriteDeadline: longWriteDeadline}
	n, err := cluster.Open(context.Background(), cfg)
	if err != nil {
		return err
	}
	if err := ensureFixtures(n); err != nil {
		return err
	}
	acked, err := writeUntilFull(n)
	if err != nil {
		return err
	}
	filler := dir + "/ballast"
	if err := os.WriteFile(filler, make([]byte, 60<<20), 0o600); err != nil {
		return err
	}
	if err := n.Close(); err != nil {
		return err
	}
	if n, err = cluster.Open(context.Background(), cfg); err != nil {
		return fmt.Errorf("start on a full disk: %w", err)
	}
	if err := checkPresent(n, acked); err != nil {
		return err
	}
	if err := os.Remove(filler); err != nil {
		return err
	}
	return n.Close()
}

func writeUntilFull(n *cluster.Node) ([]fusion.ID, error) {
	var acked []fusion.ID
	m := message(fmt.Sprintf("%08000d", 7))
	m.To = []fusion.Number{10002} // a group's texts are searched for calls for help, which the race detector makes slow
	for {
		cmd, err := n.Command(command.MessagePost, fusion.ID{}, "zhang", m)
		if err != nil {
			return nil, err
		}
		_, err = n.Propose(context.Background(), cmd)
		if fusion.FaultOf(err) == fusion.Full {
			return acked, nil
		}
		if err != nil {
			return nil, err
		}
		acked = append(acked, cmd.ID)
	}
}

func checkPresent(n *cluster.Node, acked []fusion.ID) error {
	return n.View(func(v *state.View) error {
		for _, id := range acked {
			if _, err := v.Message(id); err != nil {
				return fmt.Errorf("acknowledged message %s: %w", id, err)
			}
		}
		return nil
	})
}
