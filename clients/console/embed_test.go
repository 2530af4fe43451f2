package console

import (
	"bufio"
	"crypto/sha256"
	"encoding/hex"
	"io/fs"
	"os"
	"regexp"
	"strings"
	"testing"
)

func TestThePagesAreWhole(t *testing.T) {
	files, err := Files()
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"index.html", "situation.html", "partner.html", "m.html"} {
		page, err := fs.ReadFile(files, name)
		if err != nil {
			t.Fatal(err)
		}
		parts := regexp.MustCompile(`(?:src|href)="/([^"]+)"`).FindAllSubmatch(page, -1)
		if len(parts) < 3 {
			t.Errorf("%s names %d files: its script, style and icon are missing", name, len(parts))
		}
		for _, part := range parts {
			if _, err := fs.Stat(files, string(part[1])); err != nil {
				t.Error(err)
			}
		}
	}
}

// TestThePageIsBuiltFromItsSources compares the sources with their hashes in dist.sha256, which the build
// writes.
func TestThePageIsBuiltFromItsSources(t *testing.T) {
	const advice = `run "make console" and commit clients/console/dist and dist.sha256`
	built, err := os.Open("dist.sha256")
	if err != nil {
		t.Fatal(err, advice)
	}
	defer func() { _ = built.Close() }()
	unchecked := sources(t)
	for lines := bufio.NewScanner(built); lines.Scan(); {
		hash, name, _ := strings.Cut(lines.Text(), "  ")
		if unchecked[name] != hash {
			t.Errorf("%s has changed since the page was built: %s", name, advice)
		}
		delete(unchecked, name)
	}
	for name := range unchecked {
		t.Errorf("%s is new since the page was built: %s", name, advice)
	}
}

// sources returns the hash of each file that build/sources.ts lists.
func sources(t *testing.T) map[string]string {
	t.Helper()
	hashes := make(map[string]string)
	for _, root := range []string{"index.html", "situation.html", "partner.html", "m.html", "package.json",
		"package-lock.json", "tsconfig.json", "vite.config.ts", "build", "public", "src"} {
		err := fs.WalkDir(os.DirFS("."), root, func(name string, e fs.DirEntry, err error) error {
			if err != nil || e.IsDir() {
				return err
			}
			b, err := os.ReadFile(name)
			sum := sha256.Sum256(b)
			hashes[name] = hex.EncodeToString(sum[:])
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	return hashes
}
