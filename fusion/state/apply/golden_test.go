package apply_test

import (
	"encoding/hex"
	"os"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
)

// The file has the logs of many small sites, with nearly every kind of command; the last two are foundings. Each ends
// with the hash to which release 0.4 has come. Another hash means that nodes would differ during an upgrade, so never
// write a hash anew.
func TestThePreviousReleasesLogsComeToItsState(t *testing.T) {
	logs, err := os.ReadFile("testdata/a761fb67e.log")
	if err != nil {
		t.Fatal(err)
	}
	record := kv.NewMemory()
	for i, line := range strings.Fields(string(logs)) {
		if want, ends := strings.CutPrefix(line, "sha256:"); ends {
			if got := hex.EncodeToString(must[[]byte](t)(state.Hash(record))); got != want {
				t.Errorf("the log that ends in line %d comes to %s", i+1, got)
			}
			record = kv.NewMemory()
			continue
		}
		cmd := must[command.Command](t)(command.Decode(must[[]byte](t)(hex.DecodeString(line))))
		if _, _, err := rulebook.Current.Apply(record, cmd, uint64(i+1)); err != nil {
			t.Fatal(err)
		}
	}
}
