package site

import (
	"context"
	"errors"
	"fmt"
	"sync"
)

// Blackout cuts the power of all nodes at once: they are killed with kill -9, and disks of their own lose
// everything that wasn't synced.
func (s *Site) Blackout() error {
	return s.all((*Node).CutPower)
}

// CutPower cuts the power of one node in the same way.
func (n *Node) CutPower() error {
	var err error
	if n.disk != nil {
		err = errors.Join(n.Thaw(), n.disk.Cut(n.Process.PID()))
	}
	n.Kill()
	return err
}

// Remount makes the disk of a node usable again after its power was cut.
func (n *Node) Remount(ctx context.Context) error {
	if n.disk == nil {
		return nil
	}
	if err := errors.Join(n.disk.Unmount(ctx), n.disk.Mount()); err != nil {
		return fmt.Errorf("site: %s: %w", n.ID, err)
	}
	return nil
}

// PowerOn starts all nodes at once after a Blackout. It returns when all are ready and accept logins.
func (s *Site) PowerOn(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, startLimit)
	defer cancel()
	return s.all(func(n *Node) error {
		if err := n.Remount(ctx); err != nil {
			return err
		}
		return n.Up(ctx)
	})
}

// all calls f for all nodes at once.
func (s *Site) all(f func(*Node) error) error {
	errs := make([]error, len(s.Nodes))
	var doing sync.WaitGroup
	for i, n := range s.Nodes {
		doing.Go(func() { errs[i] = f(n) })
	}
	doing.Wait()
	return errors.Join(errs...)
}
