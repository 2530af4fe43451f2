package terminal

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestEnrolRefusesWhatIsLeftOfAnEarlierRecord(t *testing.T) {
	for _, name := range []string{"record", "record.journal", "record.1"} {
		c := enrolTerminal(t)
		dir, left := filepath.Dir(c.Data), filepath.Join(c.Data, name)
		err := errors.Join(os.Remove(filepath.Join(c.Data, identityFile)), os.WriteFile(left, nil, 0o600))
		if err != nil {
			t.Fatal(err)
		}
		args := []string{"enrol", "-config", filepath.Join(dir, "field.yaml"), filepath.Join(dir, "credential")}
		err = new(Program).run(t.Context(), args, io.Discard, io.Discard)
		if err == nil || !strings.Contains(err.Error(), "it has "+name) {
			t.Errorf("%s is left: %v", name, err)
		}
	}
}
