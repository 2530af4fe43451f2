package rival

import (
	"context"
	"fmt"
	"os/exec"
	"path/filepath"
	"reflect"
	"strings"
)

// The commands whose releases are pinned in the folder programs.
const (
	pinnedNATS = "github.com/nats-io/nats-server/v2"
	pinnedEtcd = "go.etcd.io/etcd/server/v3"
)

// findProgram returns a program's path, and the first line that it prints for --version. An empty program stands
// for the pinned release.
func findProgram(ctx context.Context, program, pinned string) (path, version string, err error) {
	if program == "" {
		if program, err = buildPinned(ctx, pinned); err != nil {
			return "", "", fmt.Errorf("rival: build %s, which needs Go and Guantong's sources: %w", pinned, err)
		}
	}
	if path, err = exec.LookPath(program); err != nil {
		return "", "", fmt.Errorf("%w: %w", ErrNotInstalled, err)
	}
	version, err = firstLine(ctx, path, "--version")
	return path, version, err
}

// buildPinned builds a command into Go's cache, unless it is there. The first time takes a minute or two.
func buildPinned(ctx context.Context, command string) (path string, err error) {
	dir, err := firstLine(ctx, "go", "list", "-f", "{{.Dir}}", reflect.TypeFor[Places]().PkgPath())
	if err != nil {
		return "", err
	}
	return firstLine(ctx, "go", "-C", filepath.Join(dir, "programs"), "tool", "-n", command)
}

func firstLine(ctx context.Context, program string, args ...string) (string, error) {
	var complaint strings.Builder
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Stderr = &complaint
	output, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("%s: %w: %s", program, err, complaint.String())
	}
	line, _, _ := strings.Cut(strings.TrimSpace(string(output)), "\n")
	return line, nil
}
