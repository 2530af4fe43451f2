package setup

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/cmd/internal/cmdline"
	"github.com/guantong-net/guantong/cmd/internal/config"
	"github.com/guantong-net/guantong/cmd/internal/datadir"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// runSetup runs the command in English, with typed as its input.
func runSetup(t *testing.T, file, typed string, args ...string) (string, error) {
	var out strings.Builder
	args = append([]string{"-config", file, "-lang", "en"}, args...)
	err := Command().RunAlone(t.Context(), args, cmdline.Call{In: strings.NewReader(typed), Out: &out})
	return out.String(), err
}

func TestSetupAsksUntilTheAnswersAreGood(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	file := writeConfig(t, "# 机房\n\ndata: "+dir+"/data # 第二块盘\nsite:\n")
	typed := []string{"", "1677", "０４２", "", "青川县: #1", dir + "/data/key", dir + "/key", dir + "/no/where", "", "", "是"}
	out, err := runSetup(t, file, strings.Join(typed, "\n"), "-lang", "zh")
	if err != nil || strings.Count(out, "站点编号") != 3 || strings.Count(out, " password ") != 3 {
		t.Fatal(out, err)
	}
	if text, _ := os.ReadFile(file); !strings.Contains(string(text), "# 机房") || !strings.Contains(string(text), "# 第二块盘") {
		t.Errorf("comments are lost: %s", text)
	}
	if out, err := runSetup(t, file, "43\n\n\ny\n"); err != nil {
		t.Fatal("renumber a sealed site:", out, err)
	}
	c, err := config.Load(file)
	if err != nil {
		t.Fatal(err)
	}
	site, err := storedSite(t.Context(), c)
	if err != nil || site.Number != 43 || c.Site.Number != 43 || site.Name != "青川县: #1" || site.Trial {
		t.Error(site, c.Site, err)
	}
	c.Seal.KeyFile = ""
	if _, err := storedSite(t.Context(), c); err == nil {
		t.Error("the data opens without the key")
	}
}

func TestSetupOffersAPersonThePortForOtherServers(t *testing.T) {
	t.Parallel()
	for answer, want := range map[string]string{"": ":7400", "n": ""} {
		file := writeConfig(t, "data: "+t.TempDir()+"/data\n")
		u, typed := &session{language: "zh", atTerminal: true}, "7\n县\n\n\n\n"+answer+"\ny\n"
		call := cmdline.Call{File: file, In: strings.NewReader(typed), Out: new(strings.Builder)}
		if err := u.run(t.Context(), call); err != nil {
			t.Fatal(err)
		}
		if c, err := config.Load(file); err != nil || c.Nodes.Listen != want {
			t.Errorf("%q: %q, %v", answer, c.Nodes.Listen, err)
		}
	}
}

func TestSetupLeavesNothingWhenItIsCancelledOrRefused(t *testing.T) {
	t.Parallel()
	for typed, args := range map[string][]string{
		"7\n县\n":          nil,
		"7\n县\n\n\n\nn\n": nil,
		"no number":       {"-name", "县"},
		"no name":         {"-number", "7"},
		"GBK":             {"-number", "7", "-name", "\xcf\xd8"},
		"no key":          {"-number", "7", "-name", "县", "-key", os.DevNull},
	} {
		dir := t.TempDir()
		_, err := runSetup(t, filepath.Join(dir, "g.yaml"), typed, append(args, "-data", dir+"/data")...)
		if left, _ := os.ReadDir(dir); err == nil || len(left) > 0 {
			t.Errorf("%q: %v, %v", typed, err, left)
		}
	}
}

func TestSetupSeparatesTheAdministratorsOnlyOfANewSite(t *testing.T) {
	t.Parallel()
	for answer, want := range map[string]bool{"": true, "n": false} {
		file := writeConfig(t, "data: "+t.TempDir()+"/data\n")
		out, err := runSetup(t, file, "", "-number", "7", "-name", "县", "-separate-admins", answer)
		if err != nil || !strings.Contains(out, "second security administrator") {
			t.Fatal(out, err)
		}
		if out, err := runSetup(t, file, "", "-name", "市"); err != nil {
			t.Fatal(out, err)
		}
		if c, err := config.Load(file); err != nil || c.Security.SeparateAdmins != want {
			t.Errorf("%q: %v, %v", answer, c.Security.SeparateAdmins, err)
		}
	}
}

func TestSetupAddsABackupTargetOnce(t *testing.T) {
	for before, want := range map[string]string{
		"":                          "backup:\n  to:\n    - /b\n",
		"backup:\n  to:\n":          "backup:\n  to:\n    - /b\n",
		"backup: {to: [/a]}":        "backup: {to: [/a, /b]}\n",
		"backup: {to: [{dir: /b}]}": "backup: {to: [{dir: /b}]}\n",
	} {
		got, err := withSettings([]byte(before), (&session{backup: "/b"}).settings())
		if err != nil || string(got) != want {
			t.Errorf("%q becomes %q: %v", before, got, err)
		}
	}
}

func writeConfig(t *testing.T, text string) string {
	t.Helper()
	name := filepath.Join(t.TempDir(), "c.yaml")
	if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return name
}

func TestTheHelpNamesEveryFlagInBothLanguages(t *testing.T) {
	for language, want := range map[string]string{"en": "the site's number", "zh": "站点编号"} {
		out, err := runSetup(t, "g.yaml", "", "-lang", language, "-h")
		if err != nil || !strings.Contains(out, want) {
			t.Error(out, err)
		}
		for _, f := range Command().Flags {
			if !strings.Contains(out, "-"+f.Spelling) {
				t.Errorf("the help in %s lacks -%s", language, f.Spelling)
			}
		}
	}
}

func TestSetupEndsATrial(t *testing.T) {
	t.Parallel()
	file := writeConfig(t, "data: "+t.TempDir()+"\ndisk: {reserve: 16MB}\n")
	c, err := config.Load(file)
	if err != nil {
		t.Fatal(err)
	}
	d := datadir.New(c, nil)
	if err := initSite(t.Context(), d, true, io.Discard); err != nil {
		t.Fatal(err)
	}
	squatter := state.Unit{Number: 19992, Name: "水库", Kind: state.PersonUnit}
	if err := errors.Join(d.WriteAsOperator(t.Context(), command.UnitSet, squatter), d.Close()); err != nil {
		t.Fatal(err)
	}
	for _, passwords := range []int{3, 0} {
		out, err := runSetup(t, file, "", "-end-trial", "-name", "青川 县")
		if err != nil || strings.Count(out, " password ") != passwords {
			t.Fatal(out, err)
		}
	}
	d = datadir.New(c, nil)
	defer func() { _ = d.Close() }()
	if err := errors.Join(d.Open(), openOnlyNode(t.Context(), d)); err != nil {
		t.Fatal(err)
	}
	site, _ := datadir.SiteOf(d.Record)
	admin, _ := state.Find(d.Record, (*state.View).User, "admin")
	security, _ := state.Find(d.Record, (*state.View).User, "secadmin")
	if site.Trial || site.Name != "青川 县" || security.Unit == squatter.Number || !security.MustChange ||
		!slices.Equal(admin.Roles, []fusion.Role{fusion.Dispatcher, fusion.Operator, fusion.Auditor}) {
		t.Error(site, admin, security)
	}
}
