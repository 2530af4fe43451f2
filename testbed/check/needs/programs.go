package needs

import (
	"bytes"
	"fmt"
	"os/exec"
	"path/filepath"
	"testing"
)

// systemPython sees the modules that the distribution installs. Another Python in $PATH may not.
const systemPython = "/usr/bin/python3"

// Programs marks a test that starts other programs, given by name or by path.
func Programs(t testing.TB, programs ...string) {
	t.Helper()
	for _, program := range programs {
		require(t, filepath.Base(program), func() error {
			_, err := exec.LookPath(program)
			return err
		})
	}
}

// Browser marks a test that starts Chromium.
func Browser(t testing.TB) {
	t.Helper()
	Programs(t, "chromium")
}

// Python marks a test that runs /usr/bin/python3 with a module.
func Python(t testing.TB, module string) {
	t.Helper()
	require(t, "Python's "+module, succeeds(t, systemPython, "-c", "import "+module))
}

// Perl marks a test that runs perl with a module.
func Perl(t testing.TB, module string) {
	t.Helper()
	require(t, "Perl's "+module, succeeds(t, "perl", "-M"+module, "-e", "1"))
}

const findGStreamer = `
import gi, sys
gi.require_versions({"Gst": "1.0", sys.argv[1]: "1.0"})
from gi.repository import Gst
Gst.init(None)
sys.exit(", ".join("no element " + e for e in sys.argv[2:] if not Gst.ElementFactory.find(e)) or None)`

// GStreamer marks a test that uses one of GStreamer's libraries from Python, such as GstWebRTC, and these elements.
func GStreamer(t testing.TB, library string, elements ...string) {
	t.Helper()
	require(t, "GStreamer", succeeds(t, systemPython, append([]string{"-c", findGStreamer, library}, elements...)...))
}

// succeeds returns a probe that runs a command. Its error has the last line of the output.
func succeeds(t testing.TB, program string, args ...string) func() error {
	return func() error {
		output, err := exec.CommandContext(t.Context(), program, args...).CombinedOutput()
		if output = bytes.TrimSpace(output); err != nil && len(output) > 0 {
			return fmt.Errorf("%w: %s", err, output[bytes.LastIndexByte(output, '\n')+1:])
		}
		return err
	}
}
