package onesite

import (
	"bytes"
	"context"
	"errors"
	"path/filepath"
	"time"

	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/drill/rival"
	"github.com/guantong-net/guantong/testbed/rig/load"
)

const (
	srtpOverhead = 12 + 16          // octets: the RTP header and the tag of AES-GCM
	mumbleWait   = 30 * time.Second // the time limit for the start, and for each login
)

// compareMumble has mumble-server forward as much speech to as many listeners, if it is installed. Ours is
// the server's CPU seconds for a million packets, and octets is the size of its packets.
func (b *bench) compareMumble(ctx context.Context, ours float64, octets int) error {
	d := b.drill
	starting, cancel := context.WithTimeout(ctx, mumbleWait)
	defer cancel()
	m, err := rival.StartMumble(starting, d.Life, b.mumble, filepath.Join(d.Dir, "mumble"), b.listeners+1)
	if errors.Is(err, rival.ErrNotInstalled) {
		d.Say("Mumble is not compared: %v", err)
		return nil
	}
	if err != nil {
		return err
	}
	defer m.Close()
	talker, err := joinMumble(ctx, m, b.listeners+1)
	if err != nil {
		return err
	}
	harness.Sleep(ctx, idleBeforeMeasuring)
	speech, ticks := bytes.Repeat([]byte{0x78}, max(1, octets-srtpOverhead)), b.seconds*ticksPerSecond
	before, err1 := m.Usage()
	err = harness.Paced(ctx, make([]struct{}, ticks), func(int, struct{}) error { return talker.Say(speech) })
	after, err2 := m.Usage()
	heard := m.Heard() // at the same moment as the CPU time, since the server may be behind
	if err := errors.Join(err, err1, err2); err != nil {
		return err
	}
	if heard == 0 {
		return errors.New("bench voice: Mumble forwarded no speech over UDP")
	}
	theirs := (after.CPU - before.CPU).Seconds() / float64(heard) * 1e6
	d.Figure("mumble_packets_heard", float64(heard))
	d.Figure("mumble_cpu_s_per_mpkt", theirs)
	d.Figure("cpu_ratio_to_mumble", ours/theirs)
	return nil
}

// joinMumble logs clients in, each from its own address, and returns the last one.
func joinMumble(ctx context.Context, m *rival.Mumble, clients int) (last *rival.MumbleClient, err error) {
	for i := 0; i < clients && err == nil; i++ {
		joining, cancel := context.WithTimeout(ctx, mumbleWait)
		last, err = m.Join(joining, load.Address(40000+i))
		cancel()
	}
	return last, err
}
