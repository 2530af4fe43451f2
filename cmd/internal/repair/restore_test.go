package repair

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/cluster/backup"
	"github.com/guantong-net/guantong/cluster/backup/schedule"
	"github.com/guantong-net/guantong/cmd/internal/cmdline"
	"github.com/guantong-net/guantong/cmd/internal/config"
	"github.com/guantong-net/guantong/cmd/internal/datadir"
	"github.com/guantong-net/guantong/cmd/internal/setup"
	"github.com/guantong-net/guantong/testbed/fake/pty"
)

// writeConfig writes a configuration with a new data directory.
func writeConfig(t *testing.T, more string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "c.yaml")
	if err := os.WriteFile(file, []byte("data: "+t.TempDir()+"\ndisk: {reserve: 16MB}\n"+more), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

// backUpNewSite founds a site, makes one automatic backup of it, and returns the directory of backups.
func backUpNewSite(t *testing.T, settings string) string {
	t.Helper()
	file, backups := writeConfig(t, settings), t.TempDir()
	c, err := config.Load(file)
	if err == nil {
		err = setup.InitCommand().RunAlone(t.Context(), []string{"-config", file, "-trial"}, cmdline.Call{Out: io.Discard})
	}
	d := datadir.New(c, nil)
	defer func() { _ = d.Close() }()
	if err = errors.Join(err, d.Open(), d.OpenRecord(t.Context())); err != nil {
		t.Fatal(err)
	}
	keeper := schedule.New(schedule.Config{
		Settings: c.Backup, Default: backups, Data: c.Data, Site: c.Site.Number, Node: c.Node,
		Source: func(ctx context.Context) (backup.Source, error) { return BackupSource(ctx, d, nil) },
		Key:    func(bool) ([]byte, error) { return nil, nil }, Now: time.Now, Log: d.Log,
	})
	if _, err := keeper.BackUp(t.Context(), false); err != nil {
		t.Fatal(err)
	}
	return backups
}

func runRestore(t *testing.T, out io.Writer, args ...string) error {
	return RestoreCommand().RunAlone(t.Context(), args, cmdline.Call{Out: out, Err: out})
}

func TestOnlyARehearsalTakesItsSiteFromTheBackup(t *testing.T) {
	t.Parallel()
	backups := backUpNewSite(t, "site: {number: 42, name: 松阳县, realm: songyang}\n")
	args := []string{"-config", writeConfig(t, ""), "-from", backups}
	if err := runRestore(t, io.Discard, args...); err == nil || !strings.Contains(err.Error(), "change site.number") {
		t.Errorf("a restore of another site: %v; want a refusal with advice", err)
	}
	c, err := config.Load(args[1])
	var out strings.Builder
	err = errors.Join(err, runRestore(t, &out, append(args, "-rehearse", "-data", c.Data)...))
	if hint := "guantong serve -config " + args[1] + " -data " + c.Data + "\n"; !strings.HasSuffix(out.String(), hint) {
		t.Errorf("it doesn't end with %q: %s", hint, &out)
	}
	want := config.Site{Number: 42, Name: "松阳县", Realm: "songyang"}
	if got := datadir.New(c, nil).RehearsedSite(); err != nil || got != want {
		t.Errorf("the rehearsal is of %v: %v; want %v", got, err, want)
	}
}

func TestRestoreTakesANeedlessKeyAndWarnsInChinese(t *testing.T) {
	t.Parallel()
	backups, key := backUpNewSite(t, ""), filepath.Join(t.TempDir(), "key")
	if err := os.WriteFile(key, []byte(strings.Repeat("ab", 32)), 0o600); err != nil {
		t.Fatal(err)
	}
	for language, want := range map[string][]string{
		"zh": {"密钥没有用到", "已恢复：站点 1", "更改已丢失"},
		"":   {"the key isn't used", "restored: site 1", "更改已丢失", "after the backup are lost"},
	} {
		args := []string{"-config", writeConfig(t, ""), "-from", backups, "-key", key}
		if language != "" {
			args = append(args, "-lang", language)
		}
		var out strings.Builder
		err := runRestore(t, &out, args...)
		for _, text := range want {
			if err != nil || !strings.Contains(out.String(), text) {
				t.Errorf("want %q in %s: %v", text, &out, err)
			}
		}
	}
}

func TestRestoreNeverGuessesAmongSites(t *testing.T) {
	t.Parallel()
	const generation = "000001-20270101T030000Z-0" // as if all were made in the same second
	target := t.TempDir()
	add := func(number, name, node string) {
		backups := backUpNewSite(t, fmt.Sprintf("site: {number: %s, name: %s}\nnode: %s\n", number, name, node))
		made, _ := filepath.Glob(backups + "/*/*/000001-*")
		err := os.Rename(made[0], filepath.Join(filepath.Dir(made[0]), generation))
		if err = errors.Join(err, os.CopyFS(target, os.DirFS(backups))); err != nil {
			t.Fatal(err)
		}
	}
	want := func(text, site string, flags ...string) {
		t.Helper()
		var out strings.Builder
		file := writeConfig(t, "site: {"+site+"}\n")
		err := runRestore(t, &out, append(flags, "-config", file, "-from", target)...)
		if got := fmt.Sprint(&out, err); !strings.Contains(got, text) {
			t.Errorf("site {%s} %v: want %q in: %s", site, flags, text, got)
		}
	}
	add("1", "甲县", "a")
	add("12", "乙县", "a")
	want("site-12-a/"+generation, "", "-list")
	want("holds several sites", "")
	want("holds several sites", "", "-generation", generation)
	want("holds several sites", "", "-configuration", t.TempDir())
	want("whole: site 1 甲县", "name: 甲县", "-check")
	want("restored: site 12 乙县", "number: 12")
	want("whole: site 12 乙县", "number: 12", "-check", "-generation", generation)
	want("whole: site 12 乙县", "", "-check", "-generation", "site-12-a/"+generation)
	want("the backup is of site 12", "", "-generation", "site-12-a/"+generation)
	want("not of site 3", "number: 3")
	add("12", "丙县", "b")
	want("holds several sites", "number: 12")
	want("whole: site 12 丙县", "number: 12", "-check", "-generation", "site-12-b/"+generation)
}

func TestConfirmingAnUpgradeHandsTheFirstBackupKeyToAPersonButNotToAScript(t *testing.T) {
	d := datadir.New(config.Config{Data: t.TempDir()}, nil)
	err := errors.Join(os.Mkdir(filepath.Dir(d.KeyFile("ca.pem")), 0o700), os.WriteFile(d.KeyFile("ca.pem"), nil, 0o600))
	if err != nil {
		t.Fatal(err)
	}
	for i, c := range []struct {
		open          func() (r, w *os.File, err error)
		shown, lacked bool
	}{{os.Pipe, false, true}, {pty.Open, true, false}, {pty.Open, false, false}} {
		r, w, err := c.open()
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = errors.Join(r.Close(), w.Close()) })
		err = handOutFirstBackupKey(t.Context(), d.Config, w)
		_, _ = io.WriteString(w, "\x00")
		out, _ := bufio.NewReader(r).ReadString(0)
		if err != nil || strings.Contains(out, "Write it down") != c.shown || d.LacksBackupKey() != c.lacked {
			t.Errorf("run %d: %v, %q", i, err, out)
		}
	}
}

func TestRestoreSpeaksChineseOnlyToATerminal(t *testing.T) {
	t.Setenv("LC_ALL", "zh_CN.UTF-8")
	backups := backUpNewSite(t, "")
	for _, c := range []struct {
		open          func() (r, w *os.File, err error)
		done, refusal string
	}{{pty.Open, "\n已恢复：站点 1 ", " 中已有 "}, {os.Pipe, "\nrestored: site 1 ", " holds "}} {
		r, w, err := c.open()
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = errors.Join(r.Close(), w.Close()) })
		data := t.TempDir()
		args := []string{"-config", writeConfig(t, ""), "-data", data, "-from", backups}
		err = runRestore(t, w, args...)
		_, _ = io.WriteString(w, "\x00")
		if out, _ := bufio.NewReader(r).ReadString(0); err != nil || !strings.Contains(out, c.done) {
			t.Errorf("%v: %s", err, out)
		}
		if err := runRestore(t, w, args...); err == nil || !strings.HasPrefix(err.Error(), data+c.refusal) {
			t.Errorf("a second restore: %v", err)
		}
		if err := runRestore(t, w, args[:2]...); !errors.Is(err, cmdline.ErrUsage) {
			t.Errorf("without -from: %v", err)
		}
	}
}
