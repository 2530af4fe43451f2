package e2e

import (
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// runCommand runs an operator's command, and returns its output and its status.
func runCommand(t *testing.T, args ...string) (output string, code int) {
	t.Helper()
	needsProgram(t)
	cmd := exec.CommandContext(t.Context(), program, args...)
	cmd.WaitDelay = time.Second
	out, err := cmd.CombinedOutput()
	var exit *exec.ExitError
	if err != nil && !errors.As(err, &exit) {
		t.Fatal(err)
	}
	return string(out), cmd.ProcessState.ExitCode()
}

func TestMisspeltKeyIsReportedWithItsLine(t *testing.T) {
	path := filepath.Join(t.TempDir(), "guantong.yaml")
	if err := os.WriteFile(path, []byte("data: ./data\nsite:\n  number: 1\n  nmae: 站\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, args := range [][]string{{"config", "check", path}, {"serve", "-config", path, "-data", t.TempDir()}, {"init", "-config", path, "-data", t.TempDir()}} {
		output, code := runCommand(t, args...)
		if code == 0 || !strings.Contains(output, "line 4") || !strings.Contains(output, "nmae") {
			t.Errorf("%v: status %d: %s", args, code, output)
		}
	}
	// The output of "config show" is itself a valid configuration.
	shown, code := runCommand(t, "config", "show")
	if code != 0 {
		t.Fatal(shown)
	}
	if err := os.WriteFile(path, []byte(shown), 0o600); err != nil {
		t.Fatal(err)
	}
	if output, code := runCommand(t, "config", "check", path); code != 0 {
		t.Errorf("the output of config show isn't a valid configuration: %s", output)
	}
	if output, code := runCommand(t, "serve", "-colour"); code != 2 {
		t.Errorf("an unknown flag: status %d: %s", code, output)
	}
}

func TestOneServerForOneDataDirectory(t *testing.T) {
	b := sharedServer(t)
	output, code := runCommand(t, "serve", "-config", b.configPath())
	if code == 0 || !strings.Contains(output, b.Data()) {
		t.Errorf("a second server: status %d: %s", code, output)
	}
	output, code = runCommand(t, "audit", "verify", "-config", b.configPath())
	if code == 0 {
		t.Errorf("audit verify succeeded although the server is running: %s", output)
	}
	// The commands status and ca work while the server runs.
	output, code = runCommand(t, "status", "-config", b.configPath())
	var st map[string]any
	if err := json.Unmarshal([]byte(output), &st); err != nil || code != 0 {
		t.Errorf("status: %d, %v: %s", code, err, output)
	}
	output, code = runCommand(t, "ca", "-config", b.configPath())
	if code != 0 || !strings.HasPrefix(output, "-----BEGIN CERTIFICATE-----") {
		t.Errorf("ca: %d: %s", code, output)
	}
	output, code = runCommand(t, "status", "-data", t.TempDir())
	if code == 0 || !strings.Contains(output, "no server runs") {
		t.Errorf("status without a server: %d: %s", code, output)
	}
}

func TestInitMakesThreeAdministratorsOnce(t *testing.T) {
	data := filepath.Join(t.TempDir(), "data")
	output, code := runCommand(t, "init", "-data", data)
	if code != 0 || strings.Contains(output, "telephone ") {
		t.Fatalf("status %d: %s", code, output)
	}
	for _, who := range []string{"sysadmin", "secadmin", "auditadmin"} {
		if strings.Count(output, who+" ") != 1 {
			t.Errorf("%s: %s", who, output)
		}
	}
	again, code := runCommand(t, "init", "-data", data)
	if code == 0 || !strings.Contains(again, "already") || strings.Contains(again, "password") {
		t.Errorf("a second init: status %d: %s", code, again)
	}
	output, code = runCommand(t, "audit", "verify", "-data", data)
	if code != 0 || !strings.Contains(output, "whole") {
		t.Errorf("audit verify: status %d: %s", code, output)
	}
	output, code = runCommand(t, "audit", "verify", "-data", t.TempDir())
	if code == 0 || !strings.Contains(output, "no site") {
		t.Errorf("audit verify of an empty directory: status %d: %s", code, output)
	}
}
