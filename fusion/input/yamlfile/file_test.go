package yamlfile_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/fusion/input/yamlfile"
)

func TestEmptiedFileIsRefused(t *testing.T) {
	path := filepath.Join(t.TempDir(), "guantong.yaml")
	for text, good := range map[string]bool{
		"": false, " \r\n\n": false, "\ufeff": false, "\xff\xfe": false, strings.Repeat("\x00", 300): false, "name: a\n" + strings.Repeat("\x00", 300): false,
		"# defaults\n": true, "#": true, "---\n": true, "name: a": true,
	} {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		err := yamlfile.ReadFile(path, new(file))
		if good != (err == nil) || err != nil && (!strings.Contains(err.Error(), path) || !strings.Contains(err.Error(), "empty")) {
			t.Errorf("%.20q: %v", text, err)
		}
	}
	if err := yamlfile.ReadFile(os.DevNull, new(file)); err != nil {
		t.Error(err)
	}
}
