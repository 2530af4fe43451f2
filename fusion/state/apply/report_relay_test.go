package apply_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func countyAndCity(t *testing.T) (county, city *site) {
	county, city = federated(t, 2, 1), federated(t, 1, 2)
	county.do(command.SitePlaceSet, state.SitePlace{Code: "330324", Parent: 1})
	county.do(command.ReleaseSet, state.ReleaseName{Name: "v2"})
	exchange(county, city)
	return county, city
}

func TestAReportGoesUpAndItsReceiptComesBack(t *testing.T) {
	county, city := countyAndCity(t)
	county.do(command.FileStored, sampleFile())
	f := landslide(2)
	f.Photos = []state.Attachment{sampleFile()}
	r := county.draftAndSign(state.ReportDrafting{Form: f})
	next := county.draftAndSign(state.ReportDrafting{Incident: r.Incident, Form: landslide(1)})
	exchange(county, city)
	got := city.reportOf(r.ID)
	if got.Brief || got.Signer != "王县长" || got.Office != "站2" || got.Form.Text != f.Text || county.reportOf(r.ID).State != state.ReportArrived {
		t.Fatalf("%+v", got)
	}
	if ch := city.chainOf(got.Incident); ch.Waiting != 2 || ch.Level != 1 || ch.Place != f.Place || city.reportOf(next.ID).Incident != got.Incident || ch.Due == 0 {
		t.Errorf("%+v", ch)
	}
	if _, awaited, _ := city.view().Content(sampleFile().Hash); !awaited {
		t.Error("the photo isn't fetched")
	}
	city.do(command.ReportReceive, state.ReportReceiving{ID: r.ID, Note: "全力搜救"})
	exchange(county, city)
	if r = county.reportOf(r.ID); r.State != state.ReportReceived || r.Receipt.Note != "全力搜救" || r.Receipt.By != "zhang@1" {
		t.Errorf("%+v", r)
	}
}

func isFlashBrief(letter []byte) bool {
	_, content, _ := op.Read(letter)
	o, is := content.(*op.Op)
	return is && o.Type == op.ReportBriefed && o.Level() == fusion.Flash && len(o.Payload) < 50
}

func TestARestoredSiteGetsTheNoteOnItsBriefAgain(t *testing.T) {
	county, city := countyAndCity(t)
	r := county.draftAndSign(state.ReportDrafting{Form: landslide(2)})
	old, letters := county.backup(), county.owed(1)
	city.take(2, letters[slices.IndexFunc(letters, isFlashBrief)])
	city.do(command.ReportReceive, state.ReportReceiving{ID: r.ID, Note: "全力搜救"})
	exchange(county, city)
	county = old.restored(county.now)
	exchange(county, city)
	exchange(county, city)
	if r = county.reportOf(r.ID); r.Receipt != nil || r.BriefReceipt == nil || r.BriefReceipt.Note != "全力搜救" {
		t.Errorf("%+v", r)
	}
}

func TestTheNumbersOfAReportGoAheadOfItsText(t *testing.T) {
	for _, briefFirst := range []bool{true, false} {
		county, city := countyAndCity(t)
		r := county.draftAndSign(state.ReportDrafting{Form: landslide(2)})
		letters := county.owed(1)
		at := slices.IndexFunc(letters, isFlashBrief)
		brief := letters[at]
		if briefFirst {
			city.take(2, brief)
			if got := city.reportOf(r.ID); !got.Brief || got.Form.Counts["missing"] != 9 || got.Form.Level != 2 {
				t.Fatalf("%+v", got)
			}
			city.do(command.ReportReceive, state.ReportReceiving{ID: r.ID, Note: "全力搜救"})
			county.take(1, city.owed(2)...)
			if sent := county.reportOf(r.ID); sent.State != state.ReportSigned || sent.BriefReceipt.Note != "全力搜救" {
				t.Fatalf("before its text has arrived: %+v", sent)
			}
		}
		city.take(2, append(slices.Delete(letters, at, at+1), brief)...)
		got := city.reportOf(r.ID)
		if got.Brief || got.Form.Text == "" || (got.BriefReceipt != nil) != briefFirst || len(city.reportsOf(got.Incident)) != 1 {
			t.Errorf("brief first %t: %+v", briefFirst, got)
		}
		if n := city.chainOf(got.Incident).Waiting; n != 1 {
			t.Errorf("brief first %t: %d reports wait", briefFirst, n)
		}
		city.do(command.ReportReceive, state.ReportReceiving{ID: r.ID})
		if exchange(county, city); county.reportOf(r.ID).State != state.ReportReceived {
			t.Errorf("brief first %t: %+v", briefFirst, county.reportOf(r.ID))
		}
	}
}

func TestACodedMessageFromBelowIsAReportAbove(t *testing.T) {
	county, city := countyAndCity(t)
	share(city, 2)
	exchange(county, city)
	county.do(command.MessagePost, state.Message{From: 20001, To: []fusion.Number{10100}, Text: codedText})
	exchange(county, city)
	if all := city.chains(); len(all) != 1 || city.reportsOf(all[0].Incident)[0].Unit != 20001 {
		t.Errorf("%+v", all)
	}
}

func TestATerminalsPhotoFindsItsReportAfterAnotherHasOvertakenIt(t *testing.T) {
	home, terminal := withTerminal(t)
	home.do(command.PositionSet, state.Position{Number: 10200, Name: "值班席"})
	home.do(command.UserSet, state.UserChange{User: state.User{Name: "zhang", Unit: 10002, Roles: []fusion.Role{fusion.Dispatcher}}, Secret: &state.UserSecret{Password: passwordHash}})
	home.do(command.PositionTake, state.HandoverChange{Position: 10200, To: "zhang"})
	terminal.do(command.FileStored, sampleFile())
	m := state.Message{From: fieldUnit, To: []fusion.Number{10100}, Text: codedText}
	id := terminal.do(command.MessagePost, m)
	terminal.do(command.MessagePost, state.Message{From: fieldUnit, To: m.To, Text: codedText + "，另一处"})
	m.Attachments = []state.Attachment{sampleFile()}
	terminal.do(command.MessagePost, m)
	exchange(home, terminal)
	r := home.reportOf(id.Derive("report"))
	photo, _, _ := home.view().Content(sampleFile().Hash)
	if len(home.chains()) != 2 || len(r.Form.Photos) != 1 || photo.From != fieldUnit.Terminal() {
		t.Fatalf("%+v\n%+v", r, photo)
	}
	home.do(command.ReportReceive, state.ReportReceiving{ID: r.ID})
	exchange(home, terminal)
	if got := must[state.Receipt](t)(terminal.view().Receipt(id, 10200)); got.State != state.Signed {
		t.Errorf("%+v", got)
	}
}

func TestTheNoteOfAReceiptIsAMessageToSignFor(t *testing.T) {
	county, city := countyAndCity(t)
	county.do(command.PositionSet, state.Position{Number: 20950, Name: "值班席"})
	county.do(command.UserSet, state.UserChange{User: state.User{Name: "zhang", Unit: 20001},
		Secret: &state.UserSecret{Password: "$argon2id$x"}})
	own := county.draftAndSign(state.ReportDrafting{Form: landslide(2)})
	exchange(county, city)
	city.do(command.ReportReceive, state.ReportReceiving{ID: own.ID, Note: "全村立即转移"})
	exchange(county, city)
	county.do(command.ReportGive, state.FieldReport{Unit: 20002, Stage: state.FirstReport, Form: landslide(0)})
	waiting, _ := county.view().WaitingReports(1)
	county.do(command.ReportReceive, state.ReportReceiving{ID: waiting[0].ID, Note: "不要过桥"})
	all, _ := county.view().Messages(state.MessageFilter{})
	for _, note := range []string{"全村立即转移", "不要过桥"} {
		brings := func(m state.Message) bool { return m.Sign && strings.HasPrefix(m.Text, "【批示】"+note) }
		if !slices.ContainsFunc(all, brings) {
			t.Errorf("no message has %s: %+v", note, all)
		}
	}
}

func TestTheNoteToAReportThatWasLostStillArrives(t *testing.T) {
	county, city := countyAndCity(t)
	r := county.draftAndSign(state.ReportDrafting{Form: landslide(2)})
	exchange(county, city)
	city.do(command.ReportReceive, state.ReportReceiving{ID: r.ID, Note: "全村立即转移"})
	fromBackup, _ := countyAndCity(t)
	fromBackup.do(command.PositionSet, state.Position{Number: 20950, Name: "值班席"})
	for i := range 10 { // time passes
		fromBackup.do(command.PositionSet, state.Position{Number: fusion.Number(20951 + i), Name: "备用席"})
	}
	fromBackup.take(1, city.owed(2)...)
	all, _ := fromBackup.view().Messages(state.MessageFilter{})
	if len(all) != 1 || !strings.Contains(all[0].Text, "全村立即转移") || !strings.Contains(all[0].Text, r.Form.Title) {
		t.Fatalf("%+v", all)
	}
	if written := city.reportOf(r.ID).Receipt.At; all[0].At != written {
		t.Errorf("it is dated %d, and was written at %d", all[0].At, written)
	}
}
