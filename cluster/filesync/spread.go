package filesync

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

const (
	busyRetryEvery = 100 * time.Millisecond // while another transfer of the same file is under way
	busyTries      = 300
)

// Spread returns nil once each file is on the disks of a majority of the voters, which promise to keep it for
// two days. If this node lacks a file, it first fetches it. Errors: CutOff files_not_spread if too few voters
// answer or have room, NotFound file_nowhere if every voter has answered and none has the file.
func (k *Keeper) Spread(ctx context.Context, names []string, voters []Peer) error {
	for names := range slices.Chunk(names, MaxNames) {
		if err := k.spread(ctx, names, voters); err != nil {
			return err
		}
	}
	return nil
}

// sizesByVoter holds the sizes of the files by voter, in the order of the request. Voters that didn't answer
// are missing. A negative size means that the voter lacks the file.
type sizesByVoter map[string][]int64

func (k *Keeper) spread(ctx context.Context, names []string, voters []Peer) error {
	have := k.askVoters(ctx, names, voters)
	for i, name := range names {
		var err error
		for try := range busyTries {
			if err = k.spreadOne(ctx, name, voters, have, i); fusion.ReasonOf(err) != "file_busy" {
				break
			}
			if err := pause(ctx, busyRetryEvery); err != nil {
				return err
			}
			if try%2 == 1 { // ask again at every second try: the other transfer may have finished
				have = k.askVoters(ctx, names, voters)
			}
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func pause(ctx context.Context, d time.Duration) error {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// askVoters asks all voters at the same time, including this node if it votes. The request touches the files,
// which protects them from pruning.
func (k *Keeper) askVoters(ctx context.Context, names []string, voters []Peer) sizesByVoter {
	have := make(sizesByVoter)
	var mu sync.Mutex
	note := func(node string, sizes []int64) {
		mu.Lock()
		defer mu.Unlock()
		have[node] = sizes
	}
	var queries sync.WaitGroup
	for _, v := range voters {
		if v.Node == k.cfg.Node {
			note(v.Node, k.server.have(request{Names: names, Touch: true}).Sizes)
			continue
		}
		queries.Go(func() {
			if sizes, err := k.client.have(ctx, v, names, withTouch); err == nil {
				note(v.Node, sizes)
			}
		})
	}
	queries.Wait()
	return have
}

// spreadOne copies a file to as many voters as a majority still lacks. i is the file's index in have's lists.
func (k *Keeper) spreadOne(ctx context.Context, name string, voters []Peer, have sizesByVoter, i int) error {
	need := len(voters)/2 + 1
	var holders, lacking []Peer
	for _, v := range voters {
		if sizes, answered := have[v.Node]; answered && sizes[i] >= 0 {
			holders = append(holders, v)
		} else if answered {
			lacking = append(lacking, v)
		}
	}
	if len(holders) >= need {
		return nil
	}
	if len(holders)+len(lacking) < need {
		return fusion.E(fusion.CutOff, "files_not_spread", "%d of %d nodes answer, %d must have %s", len(holders)+len(lacking), len(voters), need, name)
	}
	allAnswered := len(have) == len(voters)
	if err := k.ensureLocal(ctx, name, holders, allAnswered); err != nil {
		return err
	}
	got := len(holders)
	lacking = slices.DeleteFunc(lacking, func(p Peer) bool {
		if p.Node == k.cfg.Node {
			got++ // ensureLocal has fetched it
		}
		return p.Node == k.cfg.Node
	})
	return k.pushTo(ctx, name, need-got, lacking)
}

// ensureLocal makes sure that the file is on this node, from which it is pushed.
func (k *Keeper) ensureLocal(ctx context.Context, name string, holders []Peer, allAnswered bool) error {
	if _, here := k.store.Touch(name); here {
		return nil
	}
	err := error(fusion.E(fusion.CutOff, "files_not_spread", "%s is not here, and who has it cannot be reached", name))
	if len(holders) == 0 && allAnswered {
		return fusion.E(fusion.NotFound, "file_nowhere", "no node has %s", name)
	}
	const background = false // a proposal is waiting
	for _, from := range holders {
		if err = k.get(ctx, from, name, background); err == nil || fusion.ReasonOf(err) == "file_here" {
			return nil
		}
	}
	return err
}

// pushTo copies a file to the needed number of nodes at the same time. If some fail, it tries the remaining
// ones.
func (k *Keeper) pushTo(ctx context.Context, name string, need int, lacking []Peer) error {
	var lastErr error
	for need > 0 {
		if len(lacking) < need {
			if fusion.ReasonOf(lastErr) == "file_busy" {
				return lastErr
			}
			return fusion.E(fusion.CutOff, "files_not_spread", "%s is on too few disks: %v", name, lastErr)
		}
		results := make(chan error, need)
		for _, to := range lacking[:need] {
			go func() { results <- k.client.push(ctx, to, k.store, name) }()
		}
		lacking = lacking[need:]
		for range cap(results) {
			if err := <-results; err == nil {
				need--
			} else {
				lastErr = err
			}
		}
		if ctx.Err() != nil {
			return ctx.Err()
		}
	}
	return nil
}
