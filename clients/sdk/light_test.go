package sdk_test

import (
	"os/exec"
	"strings"
	"testing"
)

// The manual's quick start imports these packages.
func TestAProgramThatSendsAndWarnsLinksNothingOfTheServer(t *testing.T) {
	const module = "github.com/guantong-net/guantong/"
	out, err := exec.CommandContext(t.Context(), "go", "list", "-deps", module+"clients/sdk", module+"fusion/notify",
		module+"fusion/state", module+"fusion/warning").Output()
	if err != nil {
		t.Fatal(err)
	}
	heavy := []string{"state/apply", "state/rulebook", "voice", "opus", "switchboard", "dispatch", "storage", "badger",
		"spreadsheet", "shapefile", "yaml"}
	for path := range strings.Lines(string(out)) {
		for _, word := range heavy {
			if strings.Contains(path, word) {
				t.Errorf("it links %s", path)
			}
		}
	}
}
