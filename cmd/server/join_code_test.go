package server

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/cmd/internal/config"
	"github.com/guantong-net/guantong/cmd/internal/sitetest"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/peer"
)

// newCounty starts site 7, which shares its first group with all, and has people in two townships. nodes has further
// keys of that section.
func newCounty(t *testing.T, nodes string) (*realSite, *siteNode) {
	county := newOtherSite(newRealSite(t), "7", nodes+"alerts: {duty_number: 0577-67222222, sound: 7s}\n")
	n := county.Nodes[0]
	county.Until(time.Minute, "its cluster version", func() bool { return county.Status(n).Record.Version == state.ClusterVersion })
	changeByAPI(t, n, http.MethodPut, "/site/division", wire.DivisionRequest{Code: "331124"})
	changeByAPI(t, n, http.MethodPut, "/sharings/70001/below", nil)
	for i, p := range []state.BookEntry{
		{Name: "李四", Contact: state.Contact{Division: "331125100000"}},
		{Name: "王五", Org: "松阳县/古市镇"},
		{Name: "张三", Contact: state.Contact{Division: "331124100201", Deputy: 70202, Superior: 70201}},
	} {
		number := fusion.Number(70201 + i)
		p.Contact.Mobiles = []string{fmt.Sprint(13900000001 + i)}
		changeByAPI(t, n, http.MethodPut, "/units/"+number.String(), state.Unit{Name: p.Name, Org: p.Org, Kind: state.PersonUnit})
		changeByAPI(t, n, http.MethodPut, "/contacts/"+number.String(), p.Contact)
	}
	return county, n
}

func changeByAPI(t *testing.T, n *siteNode, method, path string, body any) {
	t.Helper()
	if err := n.Session.Load().Call(t.Context(), method, path, body, nil); err != nil {
		t.Fatalf("%s %s: %v", method, path, err)
	}
}

func townshipCode(t *testing.T, n *siteNode, file bool) wire.NewJoinCode {
	return callAPI[wire.NewJoinCode](t, n, http.MethodPost, "/join-codes", wire.JoinCodeRequest{
		Township: &wire.TownshipRequest{Name: "古市镇", Code: " 331124100", DutyNumber: "0578-8000000", File: file}})
}

// freshBox prepares a server whose configuration has only its ports.
func freshBox(r *realSite) (*realSite, *siteNode) {
	box := &realSite{&sitetest.Site{T: r.T, Binary: r.Binary}}
	box.Nodes = []*siteNode{box.Prepare("unnamed", "")}
	replaceInFile(r.T, box.Nodes[0].Config, "node: unnamed\n", "")
	return box, box.Nodes[0]
}

func replaceInFile(t *testing.T, path, old, now string) {
	text, err := os.ReadFile(path)
	if err != nil || os.WriteFile(path, []byte(strings.Replace(string(text), old, now, 1)), 0o600) != nil {
		t.Fatal(path, err)
	}
}

func (r *realSite) mustRefuse(n *siteNode, code, reason string) {
	r.T.Helper()
	if got := r.MustFail(n, "init", "-join", code); !strings.Contains(got, reason) {
		r.T.Errorf("got %s, want %s", got, reason)
	}
	if left, _ := os.ReadDir(n.Data()); len(left) > 1 {
		r.T.Errorf("a refused code leaves more than the lock: %v", left)
	}
}

// startTownship starts a township with the password that "init -join" has printed.
func (r *realSite) startTownship(n *siteNode, printed string) {
	n.User, n.Pass = "admin", regexp.MustCompile(`admin +password (\S+)`).FindStringSubmatch(printed)[1]
	r.Start(n)
	api, err := n.FirstLogin(r.T.Context())
	if err != nil {
		r.T.Fatal(err)
	}
	n.Session.Store(api)
}

func itemsAt[T any](t *testing.T, n *siteNode, path string) []T {
	return callAPI[struct{ Items []T }](t, n, http.MethodGet, path, nil).Items
}

func rowInTree(t *testing.T, n *siteNode, site fusion.Site) (row wire.NetworkSite) {
	for _, x := range callAPI[wire.Network](t, n, http.MethodGet, "/network", nil).Sites {
		if x.Site == site {
			row = x
		}
	}
	return row
}

func checkTownship(t *testing.T, n *siteNode) {
	t.Helper()
	site := callAPI[wire.SiteInfo](t, n, http.MethodGet, "/site", nil)
	if site.Number != 8 || site.Name != "古市镇" || site.Code != "331124100" || site.Parent != 7 || site.DutyNumber != "0578-8000000" {
		t.Errorf("%+v", site)
	}
	book := itemsAt[state.Contact](t, n, "/contacts")
	if len(book) != 2 || book[0].Mobiles[0] != "13900000002" || book[1].Unit.Site() != 8 ||
		book[1].Deputy != book[0].Unit || book[1].Superior != 0 {
		t.Errorf("its address book: %+v", book)
	}
	if users := itemsAt[state.User](t, n, "/users"); len(users) != 1 || !slices.Contains(users[0].Roles, fusion.SecurityAdmin) {
		t.Errorf("its users: %+v", users)
	}
}

func TestATownshipAndAFurtherServerJoinByOneCommand(t *testing.T) {
	t.Parallel()
	county, top := newCounty(t, "")
	town, n := freshBox(county)
	revoked := townshipCode(t, top, false)
	changeByAPI(t, top, http.MethodDelete, "/join-codes/"+revoked.Code.ID.String(), nil)
	town.mustRefuse(n, revoked.Text, "token_revoked")
	code := townshipCode(t, top, false)
	town.startTownship(n, town.Command(n, "init", "-join", code.Text))
	checkTownship(t, n)
	town.Until(time.Minute, "the shared group", func() bool { return town.hasGroup(t, 70001) })
	changeByAPI(t, top, http.MethodPut, "/sharings/70002/sites/8", nil)
	town.Until(time.Minute, "a group for it alone", func() bool { return town.hasGroup(t, 70002) })
	changeByAPI(t, top, http.MethodDelete, "/sharings/70002/sites/8", nil)
	town.Until(time.Minute, "that group to go", func() bool { return !town.hasGroup(t, 70002) })

	box, second := freshBox(county)
	box.mustRefuse(second, code.Text, "token_used")
	nodeCode := callAPI[wire.NewJoinCode](t, top, http.MethodPost, "/join-codes", wire.JoinCodeRequest{})
	box.Command(second, "init", "-join", nodeCode.Text, "-key", filepath.Join(t.TempDir(), "seal.key"))
	second.User, second.Pass = top.User, top.Pass
	box.Start(second)
	box.Login(second)
	site := callAPI[wire.SiteInfo](t, second, http.MethodGet, "/site", nil)
	c, err := config.Load(second.Config)
	if err != nil || c.Alerts.Sound != 7*time.Second || site.Node != "node-2" || site.Number != 7 || site.DutyNumber != "0577-67222222" {
		t.Errorf("the further server has %+v, %+v, %v", site, c.Alerts, err)
	}
	late, third := freshBox(county)
	late.mustRefuse(third, nodeCode.Text, "token_used")
	var states []string
	for _, x := range itemsAt[wire.JoinCode](t, top, "/join-codes") {
		states = append(states, x.Name+" "+x.State)
	}
	if !slices.Equal(states, []string{"node-2 used", "古市镇 used", "古市镇 revoked"}) {
		t.Errorf("the codes: %q", states)
	}
	county.Until(time.Minute, "the township's lacks", func() bool {
		row := rowInTree(t, top, 8)
		lacks := []wire.Provision{wire.HasBackup, wire.HasSpareLink, wire.HasSOSTaker} // no console is open
		return row.Parent == 7 && row.Untold == nil && slices.Equal(row.Lacks, lacks)
	})

	backups := t.TempDir()
	town.Command(n, "backup", "-to", backups)
	n.Kill()
	late.Command(third, "restore", "-from", backups)
	third.User, third.Pass = n.User, n.Pass
	late.Restart(third)
	checkTownship(t, third)
}

// unreachable returns a key of the section nodes, which announces a port where nothing listens.
func unreachable(t *testing.T) string {
	ports, err := peer.FreePorts(1)
	if err != nil {
		t.Fatal(err)
	}
	return fmt.Sprintf("  announce: 127.0.0.1:%d\n", ports[0])
}

func TestATownshipJoinsByStick(t *testing.T) {
	t.Parallel()
	county, top := newCounty(t, unreachable(t))
	stick := t.TempDir()
	first := townshipCode(t, top, true)
	changeByAPI(t, top, http.MethodDelete, "/join-codes/"+first.Code.ID.String(), nil)
	codes := []wire.NewJoinCode{townshipCode(t, top, true), first}
	carry := func(i int, box *realSite, n *siteNode) (printed string, _ wire.TownshipReply) {
		file := filepath.Join(stick, fmt.Sprint(i))
		if err := os.WriteFile(file+".txt", []byte(codes[i].File), 0o600); err != nil {
			t.Fatal(err)
		}
		printed = box.Command(n, "init", "-join", file+".txt")
		reply, err := os.ReadFile(file + "-reply.txt")
		if err != nil {
			t.Fatal(printed, err)
		}
		return printed, wire.TownshipReply{Text: string(reply)}
	}
	town, n := freshBox(county)
	replaceInFile(t, n.Config, "\nnodes:\n", "\nnodes:\n"+unreachable(t))
	town.mustRefuse(n, codes[0].Text, "join_unreachable")
	printed, reply := carry(0, town, n)
	other, m := freshBox(county)
	_, revoked := carry(1, other, m)
	town.startTownship(n, printed)
	checkTownship(t, n)
	changeByAPI(t, top, http.MethodPost, "/join-codes/replies", reply)
	for reason, q := range map[string]wire.TownshipReply{"token_used": reply, "token_revoked": revoked} {
		err := top.Session.Load().Call(t.Context(), http.MethodPost, "/join-codes/replies", q, nil)
		if !strings.Contains(fmt.Sprint(err), reason) {
			t.Errorf("got %v, want %s", err, reason)
		}
	}
	round := 0
	town.Until(time.Minute, "sticks to bring the shared group", func() bool {
		round++
		up, down := filepath.Join(stick, fmt.Sprint("up", round)), filepath.Join(stick, fmt.Sprint("down", round))
		town.Command(n, "courier", "export", up, "7")
		county.Command(top, "courier", "import", up)
		county.Command(top, "courier", "export", down, "8")
		town.Command(n, "courier", "import", down)
		return town.hasGroup(t, 70001)
	})
	if sites := county.sites(top); len(sites) != 1 || rowInTree(t, top, 8).Parent != 7 {
		t.Errorf("the county knows %+v", sites)
	}
}

func TestTheFirstPageTakesACodeOnlyWithTheFirstPassword(t *testing.T) {
	t.Parallel()
	county, top := newCounty(t, "")
	town, n := freshBox(county)
	town.Start(n)
	q := wire.JoinRequest{Code: townshipCode(t, top, false).Text, Password: "guessed"}
	if err := n.API().Call(t.Context(), http.MethodPost, "/first-page", q, nil); !strings.Contains(fmt.Sprint(err), "wrong_first_password") {
		t.Fatal(err)
	}
	q.Password = top.Pass
	if err := top.API().Call(t.Context(), http.MethodPost, "/first-page", q, nil); !strings.Contains(fmt.Sprint(err), "server_in_use") {
		t.Fatalf("a trial site in use: %v", err)
	}
	var joined wire.JoinReply
	q.Password = n.Pass
	if err := n.API().Call(t.Context(), http.MethodPost, "/first-page", q, &joined); err != nil {
		t.Fatal(err)
	}
	n.User, n.Pass = joined.User, joined.Password
	town.Until(time.Minute, "the township in the same process", func() bool {
		n.Trust, _ = peer.Certificate(t.Context(), n.HTTP)
		if n.Trust == nil {
			return false
		}
		api, err := n.FirstLogin(t.Context())
		n.Session.Store(api)
		return err == nil
	})
	checkTownship(t, n)
	town.Until(time.Minute, "the shared group", func() bool { return town.hasGroup(t, 70001) })
	if callAPI[wire.FirstPage](t, n, http.MethodGet, "/first-page", nil).Open {
		t.Error("the township still takes codes")
	}
	for _, secret := range []string{joined.Password, joined.BackupKey, q.Code} {
		if strings.Contains(n.Log().String()+top.Log().String(), secret) {
			t.Errorf("a log has %q", secret)
		}
	}
}
