package main

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/testbed/check/needs"
	"github.com/guantong-net/guantong/testbed/fault/thin"
)

// TestProcessorsWriteTheSameOctets also runs the program for arm64, because the server must
// understand what a field terminal's small board sends.
func TestProcessorsWriteTheSameOctets(t *testing.T) {
	arch, emulator := "arm64", "qemu-aarch64"
	if runtime.GOARCH == arch {
		arch, emulator = "amd64", "qemu-x86_64"
	}
	needs.Programs(t, emulator)
	program := filepath.Join(t.TempDir(), "octets")
	build := exec.CommandContext(t.Context(), "go", "build", "-o", program, ".")
	build.Env = append(os.Environ(), "CGO_ENABLED=0", "GOOS=linux", "GOARCH="+arch)
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	messages := strings.Join(thin.Messages(), "\n")
	var ours, theirs bytes.Buffer
	if err := write(strings.NewReader(messages), &ours); err != nil {
		t.Fatal(err)
	}
	other := exec.CommandContext(t.Context(), emulator, program)
	other.Stdin, other.Stdout, other.Stderr = strings.NewReader(messages), &theirs, os.Stderr
	if err := other.Run(); err != nil {
		t.Fatalf("%s (Debian qemu-user): %v", emulator, err)
	}
	if !bytes.Equal(ours.Bytes(), theirs.Bytes()) {
		a, b := strings.Split(ours.String(), "\n"), strings.Split(theirs.String(), "\n")
		for i := range min(len(a), len(b)) {
			if a[i] != b[i] {
				t.Fatalf("line %d of %d and %d:\n%s here\n%s on %s", i+1, len(a), len(b), a[i], b[i], arch)
			}
		}
		t.Fatalf("%d lines here, %d on %s", len(a), len(b), arch)
	}
	t.Logf("%d octets in %d lines are the same on %s and %s", ours.Len(), bytes.Count(ours.Bytes(), []byte("\n")), runtime.GOARCH, arch)
}
