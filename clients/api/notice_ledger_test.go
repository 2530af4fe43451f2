package api_test

import (
	"archive/zip"
	"bytes"
	"crypto/ed25519"
	"fmt"
	"io"
	"io/fs"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/journal"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/notify/evidence"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/warning"
)

// warnOverdueHead issues a warning to a villager, and to a town head who confirms after the deadline.
func warnOverdueHead(t *testing.T, h *apitest.House, desk *sdk.Client) wire.NoticeInfo {
	n := must[wire.NoticeInfo](t)(desk.Warn(t.Context(), sdk.NewID(),
		notify.WarningDraft{Hazard: "暴雨", Colour: warning.Red, Divisions: []string{"331124"}, Place: "松阳县"}))
	h.Do(command.ContactSet, state.Contact{Unit: carolUnit, Mobiles: []string{"13912340001"}})
	h.Do(command.NoticeList, state.NoticeListing{Notice: n.ID, Complete: true,
		Rules: []state.CallRule{{Confirm: true, Rounds: 1, Overdue: 1}}, Recipients: []state.Recipient{
			{Unit: carolUnit, Name: "镇长", Why: state.InArea, Rule: 1}, {Unit: inBook, Name: "村民", Why: state.InArea}}})
	for _, what := range []state.FindingKind{state.FoundOverdue, state.FoundConfirmed} {
		h.Do(command.NoticeFind, state.Findings{Items: []state.Finding{
			{Notice: n.ID, Unit: carolUnit, What: what, Means: state.ByCall}}})
	}
	return n
}

func TestALedgerShowsNumbersAsTheAddressBookDoes(t *testing.T) {
	s := newStrictSite(t, identity.Rules{MaskNumbers: true})
	dora := login(t, s.House, "dora")
	n := warnOverdueHead(t, s.House, dora)
	people := must[evidence.CallLedger](t)(dora.CallLedger(t.Context(), n.ID)).Rows("people")
	if len(people) != 2 || people[0]["result"] != "未送达" || people[1]["mobile"] != "13912340001" ||
		people[1]["overdue"] == "" {
		t.Errorf("%v", people)
	}
	path := "GET /notices/" + n.ID.String() + "/ledger"
	s.want(dora.Token(), path+"?must_confirm=1", "200", "只列出 1 人", "应通知 2 人")
	s.want(dora.Token(), path+".xlsx", "200", "[Content_Types].xml")
	s.want(dora.Token(), path+"?site=x", "400")
	s.want(dora.Token(), "GET /notices/"+sdk.NewID().String()+"/ledger", "404")
	s.want(s.token("alice"), path, "403")
	s.want(s.token("alice"), path+".xlsx", "403")
	bob := must[state.User](t)(state.Look(s.Record, func(v *state.View) (state.User, error) { return v.User("bob") }))
	bob.Roles = []fusion.Role{fusion.Auditor}
	s.Do(command.UserSet, state.UserChange{User: bob})
	if reply := s.want(s.token("bob"), path, "200", "镇长"); strings.Contains(reply, "13912340001") {
		t.Error("an auditor sees a telephone number")
	}
}

func TestALedgerNamesTheSiteOfAnIssuerElsewhere(t *testing.T) {
	h := apitest.New(t, apitest.Options{})
	key := ed25519.NewKeyFromSeed(bytes.Repeat([]byte{9}, ed25519.SeedSize))
	h.Do(command.PeerSet, state.Peer{Site: 9, Name: "松阳县", CA: []byte{1}, Key: key.Public().(ed25519.PublicKey)})
	list := state.NoticeOp{Kind: state.CallList, ID: fusion.ID{8}, Title: "到岗", Text: "请到岗", Call: &state.CallRequest{}}
	o := op.Op{ID: fusion.ID{7}, Origin: 9, Incarnation: 1 << 32, HLC: 5, At: 5, Type: op.NoticeSent, Version: 1,
		By: "duty1", Audience: []op.Sequence{{Site: 1, Seq: 1}}, Payload: must[[]byte](t)(op.MarshalPayload(list))}
	h.Do(command.RelayTake, state.RelayTaking{From: 9,
		Letters: []state.RelayLetter{{Dest: 1, Data: must[[]byte](t)(op.Seal(&o, op.Key(key)))}}})
	ledger := must[evidence.CallLedger](t)(login(t, h, "dora").CallLedger(t.Context(), list.ID))
	if text := fmt.Sprint(ledger.Rows("summary")); !strings.Contains(text, "松阳县") || strings.Contains(text, "duty1") {
		t.Error(text)
	}
}

func TestOverduePeopleAndResponseLevelsAreLoggedAndExported(t *testing.T) {
	h := phoneSite(t, apitest.Options{Journal: new(journal.Recorder)})
	dora, ctx := login(t, h, "dora"), t.Context()
	n := warnOverdueHead(t, h, dora)
	p := must[state.Plan](t)(dora.ImportPlan(ctx, sdk.NewID(),
		[]byte("name: 防汛\nsteps: [{level: 4, do: task, title: 巡堤, to: [alice], text: 报告水位, within: 30m}]")))
	run := must[wire.RunInfo](t)(dora.StartPlan(ctx, sdk.NewID(), wire.RunRequest{Plan: p.ID, Level: 4})).Run.ID
	must[wire.RunInfo](t)(dora.SetLevel(ctx, sdk.NewID(), run, 2))
	must[wire.RunInfo](t)(dora.EndRun(ctx, sdk.NewID(), run))

	later := n.At + 3600_000
	l := must[wire.ShiftLog](t)(dora.ShiftLog(ctx, dutyPosition, 1, later))
	if len(l.Levels) != 3 || l.Levels[1].Before != 4 || l.Levels[1].Change.Level != 2 {
		t.Errorf("%+v", l.Levels)
	}
	if len(l.Overdue) != 1 || l.Overdue[0].People[0].Name != "镇长" || l.Overdue[0].People[0].Confirmed == 0 {
		t.Errorf("%+v", l.Overdue)
	}
	if l = must[wire.ShiftLog](t)(dora.ShiftLog(ctx, dutyPosition, later, later+1)); len(l.Levels)+len(l.Overdue) > 0 {
		t.Errorf("the next shift has %+v and %+v", l.Levels, l.Overdue)
	}

	body := must[io.ReadCloser](t)(dora.Export(ctx, 1, later))
	defer body.Close()
	data := must[[]byte](t)(io.ReadAll(body))
	files := must[*zip.Reader](t)(zip.NewReader(bytes.NewReader(data), int64(len(data))))
	for name, want := range map[string]string{
		"应急响应.csv": "防汛,调整,Ⅱ级", "responses.json": run.String(), "叫应台账/0001-" + n.Title + ".xlsx": "sheet4.xml",
	} {
		if !bytes.Contains(must[[]byte](t)(fs.ReadFile(files, name)), []byte(want)) {
			t.Errorf("%s lacks %s", name, want)
		}
	}
}
