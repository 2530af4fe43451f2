package capin

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/testbed/check/leaks"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
	"github.com/guantong-net/guantong/transports"
)

func watch(t *testing.T, dir string, r *record) *Directory {
	d := NewDirectory(DirectorySettings{Name: "ftp", Path: dir}, r.deps())
	leaks.New(t).Run(d.Run)
	return d
}

func put(dir, name string, data []byte) { must(0, os.WriteFile(filepath.Join(dir, name), data, 0o600)) }

func count(dir, pattern string) int { return len(must(filepath.Glob(filepath.Join(dir, pattern)))) }

func TestAHalfWrittenFileIsTakenWhenItIsWhole(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		dir, r := t.TempDir(), new(record)
		d, whole := watch(t, dir, r), zipped("A.XML", nationalXML)
		put(dir, "a.zip", whole[:100])
		put(dir, "b.xml.part", rainstorm("b"))
		put(dir, "c.xml", nil)
		time.Sleep(time.Minute)
		if r.identifiers() != "" || count(dir, "refused") > 0 {
			t.Fatalf("the record has %q, or a file was set aside", r.identifiers())
		}
		put(dir, "a.zip", whole)
		time.Sleep(2 * time.Second)
		must(0, os.Rename(filepath.Join(dir, "b.xml.part"), filepath.Join(dir, "c.xml")))
		time.Sleep(5 * time.Minute)
		if r.identifiers() != "33112441600000_20261201083000 b" || count(dir, "done/*/*") != 2 || len(d.State().Bad) > 0 {
			t.Errorf("the record has %q; %+v", r.identifiers(), d.State())
		}
	})
}

func TestAnUnreadableFileIsSetAsideWithItsCause(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		dir, r := t.TempDir(), new(record)
		old := filepath.Join(dir, "done", time.Now().AddDate(0, 0, -40).Format(time.DateOnly))
		must(0, os.MkdirAll(old, 0o700))
		d := watch(t, dir, r)
		put(dir, "Thumbs.db", []byte("x"))
		put(dir, "bad.xml", []byte("<html></html>"))
		put(dir, "good.xml", rainstorm("good"))
		time.Sleep(2 * time.Second)
		if r.identifiers() != "good" {
			t.Errorf("behind a bad file the record got %q", r.identifiers())
		}
		time.Sleep(stalledUploadGrace)
		why := must(filepath.Glob(filepath.Join(dir, "refused/*/*bad.xml.why.txt")))
		if len(why) != 1 || !strings.Contains(string(must(os.ReadFile(why[0]))), "is not a warning") || count(dir, "refused/*/*") != 2 {
			t.Errorf("the causes are in %v", why)
		}
		if s := d.State(); !strings.HasPrefix(fact(s, "last_refused"), "bad.xml") || s.Bad["warning_format"] != 1 || count(old, "") > 0 {
			t.Errorf("%+v; %d old folders", s, count(old, ""))
		}
	})
}

func TestNodesShareADirectoryAndKeepFilesWithoutAQuorum(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		dir, r := filepath.Join(t.TempDir(), "mounted later"), &record{noQuorum: true}
		nodes := []*Directory{watch(t, dir, r), watch(t, dir, r), watch(t, dir, r)}
		time.Sleep(time.Second)
		if s := nodes[0].State(); s.Fault != transports.FaultUnplugged {
			t.Errorf("without the directory: %+v", s)
		}
		must(0, os.Mkdir(dir, 0o700))
		for _, name := range []string{"a", "b", "c"} {
			put(dir, name+".xml", rainstorm(name))
		}
		time.Sleep(stalledUploadGrace + time.Minute)
		if count(dir, "*.xml") != 3 || nodes[0].State().Up {
			t.Errorf("without a quorum: %d files, %+v", count(dir, "*.xml"), nodes[0].State())
		}
		r.setNoQuorum(false)
		time.Sleep(2 * time.Second)
		for _, d := range nodes {
			if len(strings.Fields(r.identifiers())) != 3 || count(dir, "done/*/*") != 3 || count(dir, "*.xml") > 0 || !d.State().Up {
				t.Errorf("the record has %q; %+v", r.identifiers(), d.State())
			}
		}
	})
}
