package controlapi

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion/storage/osdir"
	"github.com/guantong-net/guantong/testbed/check/needs"
	"github.com/guantong-net/guantong/testbed/fault/disk"
	"github.com/guantong-net/guantong/testbed/fault/powercut"
)

func TestACourierFileThatFailsLeavesThePipeAndNothingElse(t *testing.T) {
	dir := t.TempDir()
	pipe := filepath.Join(dir, "pipe")
	if err := syscall.Mkfifo(pipe, 0o600); err != nil {
		t.Fatal(err)
	}
	reader, err := os.OpenFile(pipe, os.O_RDONLY|syscall.O_NONBLOCK, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = reader.Close() }()
	for _, name := range []string{"pipe", "out.gtc"} {
		f, err := CreateFile(t.Context(), filepath.Join(dir, name))
		if err != nil {
			t.Fatal(err)
		}
		if err := f.Discard(); err != nil {
			t.Error(err)
		}
	}
	if left, err := os.ReadDir(dir); err != nil || len(left) != 1 || left[0].Name() != "pipe" {
		t.Errorf("the directory holds %v (%v), want only the pipe", left, err)
	}
}

func TestWrittenFilesSurviveAPulledStick(t *testing.T) {
	needs.LoopDevice(t)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	stick, err := powercut.New(ctx, t.TempDir(), 16<<20)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = stick.Close() }()
	for name, write := range map[string]func(path string) error{
		"out.gtc": func(path string) error {
			f, err := CreateFile(ctx, path)
			if err != nil {
				return err
			}
			_, err = f.WriteString("letters")
			return errors.Join(err, f.Commit(), f.Close())
		},
		"new/folder/packet": func(path string) error {
			made := osdir.MkdirAll(filepath.Dir(path), 0o700)
			f, err := os.Create(path)
			if err != nil {
				return errors.Join(made, err)
			}
			_, err = f.WriteString("letters")
			return errors.Join(err, osdir.Close(f))
		},
	} {
		path := filepath.Join(stick.Path(), name)
		if err := errors.Join(write(path), stick.Cut(), stick.Unmount(ctx), stick.Forget(), stick.Mount()); err != nil {
			t.Fatal(err)
		}
		if got, err := os.ReadFile(path); string(got) != "letters" {
			t.Errorf("%s has %q: %v", name, got, err)
		}
	}
}

func TestAFileCanFillItsRoom(t *testing.T) {
	f, err := CreateFile(t.Context(), filepath.Join(disk.Small(t, "1m"), "out.gtc"))
	if err != nil {
		t.Fatal(err)
	}
	room := f.Room()
	_, err = f.Write(make([]byte, min(room, 2<<20)))
	if err := errors.Join(err, f.Commit(), f.Close()); err != nil || room < 800<<10 {
		t.Errorf("a disk of 1 MB has room for %d octets: %v", room, err)
	}
}
