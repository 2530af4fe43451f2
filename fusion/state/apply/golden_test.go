package apply_test

import (
	"cmp"
	"encoding/hex"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
)

// A golden log has the logs of many small sites, with nearly every kind of command, one a line. Each ends with the hash
// to which its release has come. Another hash means that nodes would differ during an upgrade, so never write a hash
// anew.

var goldenName = flag.String("golden", "", "write the tests' logs as the golden log of the release with this name")

// These keep the sites of a golden log small.
const (
	maxGoldenCommands = 60
	maxGoldenPayload  = 4 << 10 // octets
)

// testedLogs gets the log of each site that the tests found at today's version, if -golden is given. It is a channel
// since some tests run in parallel.
var testedLogs = make(chan []command.Command, 50_000)

func TestMain(m *testing.M) {
	if code := m.Run(); code != 0 || *goldenName == "" {
		os.Exit(code)
	}
	var logs [][]command.Command
	for len(testedLogs) > 0 {
		logs = append(logs, <-testedLogs)
	}
	if err := writeGoldenLog(filepath.Join("testdata", *goldenName+".log"), logs); err != nil {
		fmt.Println(err)
		os.Exit(1)
	}
}

// keepLog offers a site's log for the golden log when its test ends.
func (s *site) keepLog() {
	s.t.Cleanup(func() {
		isLarge := func(cmd command.Command) bool { return len(cmd.Payload) > maxGoldenPayload }
		if len(s.log) > maxGoldenCommands || slices.ContainsFunc(s.log, isLarge) {
			return
		}
		select {
		case testedLogs <- s.log:
		default:
			s.t.Error("testedLogs is full")
		}
	})
}

// writeGoldenLog takes each log in which a command has a new outcome, the shortest first. It replaces no file.
func writeGoldenLog(path string, logs [][]command.Command) error {
	var lines []string
	seen := make(map[string]bool)
	slices.SortStableFunc(logs, func(a, b []command.Command) int { return cmp.Compare(len(a), len(b)) })
	for _, log := range logs {
		more, outcomes, err := goldenLines(log, len(lines))
		if err != nil { // some tests try commands that stop a node
			continue
		}
		if slices.ContainsFunc(outcomes, func(o string) bool { return !seen[o] }) {
			lines = append(lines, more...)
		}
		for _, o := range outcomes {
			seen[o] = true
		}
	}
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintln(file, strings.Join(lines, "\n"))
	return errors.Join(err, file.Close())
}

// goldenLines returns a log's lines, and for each command its type, refusal and kinds of events.
func goldenLines(log []command.Command, linesBefore int) (lines, outcomes []string, _ error) {
	record := kv.NewMemory()
	for i, cmd := range log {
		data, encodeErr := command.Encode(cmd)
		res, events, err := rulebook.Current.Apply(record, cmd, uint64(linesBefore+i+1))
		if err = errors.Join(encodeErr, err); err != nil {
			return nil, nil, err
		}
		lines = append(lines, hex.EncodeToString(data))
		outcomes = append(outcomes, fmt.Sprint(cmd.Type, " ", res.Reason))
		for _, e := range events {
			outcomes = append(outcomes, fmt.Sprint(cmd.Type, " event ", e.Type))
		}
	}
	hash, err := state.Hash(record)
	return append(lines, "sha256:"+hex.EncodeToString(hash)), outcomes, err
}

// replayGoldenLog compares the hashes, and returns how many sites the file has.
func replayGoldenLog(t *testing.T, path string) (sites int) {
	record := kv.NewMemory()
	for i, line := range strings.Fields(string(must[[]byte](t)(os.ReadFile(path)))) {
		if want, ends := strings.CutPrefix(line, "sha256:"); ends {
			if got := hex.EncodeToString(must[[]byte](t)(state.Hash(record))); got != want {
				t.Errorf("%s: the log that ends in line %d comes to %s", path, i+1, got)
			}
			record, sites = kv.NewMemory(), sites+1
			continue
		}
		cmd := must[command.Command](t)(command.Decode(must[[]byte](t)(hex.DecodeString(line))))
		if _, _, err := rulebook.Current.Apply(record, cmd, uint64(i+1)); err != nil {
			t.Fatal(err)
		}
	}
	return sites
}

func TestThePreviousReleasesLogsComeToItsState(t *testing.T) {
	sites := 0
	for _, path := range must[[]string](t)(filepath.Glob("testdata/*.log")) {
		sites += replayGoldenLog(t, path)
	}
	if sites == 0 {
		t.Error("there is no golden log")
	}
}

func TestANewGoldenLogHasEachOutcomeOnceAndReplacesNoFile(t *testing.T) {
	plain, same, writes := sampleSite(t), sampleSite(t), sampleSite(t)
	writes.do(command.MessagePost, messageTo(10002))
	path, logs := filepath.Join(t.TempDir(), "new.log"), [][]command.Command{writes.log, plain.log, same.log}
	if err := writeGoldenLog(path, logs); err != nil {
		t.Fatal(err)
	}
	if sites := replayGoldenLog(t, path); sites != 2 {
		t.Errorf("it has %d sites", sites)
	}
	if err := writeGoldenLog(path, logs); !errors.Is(err, os.ErrExist) {
		t.Errorf("writing it again: %v", err)
	}
}
