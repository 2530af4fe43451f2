package api_test

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/warning"
)

func TestAPageSaysThatItsReaderHasLeftTheArea(t *testing.T) {
	h, dora, first := siteWithWarning(t)
	d := notify.WarningDraft{Divisions: []string{"331124102"}, Place: "玉岩镇"}
	n := must[wire.NoticeInfo](t)(dora.UpdateWarning(t.Context(), sdk.NewID(), first.ID, d))
	h.Do(command.NoticeList, state.NoticeListing{Notice: n.ID, Complete: true,
		Recipients: []state.Recipient{{Unit: aliceUnit, Name: "alice", Why: state.GotEarlier}}})
	own := must[[]wire.OwnNotice](t)(login(t, h, "alice").OwnNotices(t.Context()))
	if len(own) != 1 || own[0].Title != "您已不在暴雨红色预警范围内" || own[0].Description != "预警范围现为：玉岩镇。" ||
		strings.Contains(own[0].Instruction, "转移") {
		t.Errorf("%+v", own)
	}
}

func TestThePreviewOfAnUpdateCountsThoseWhomItLeavesOut(t *testing.T) {
	h, dora := dutyHouse(t)
	h.Do(command.ContactSet, state.Contact{Unit: aliceUnit, Division: "331124101201"})
	d := notify.WarningDraft{Hazard: "暴雨", Colour: warning.Red, Divisions: []string{"331124"}, Place: "松阳县"}
	first := must[wire.NoticeInfo](t)(dora.Warn(t.Context(), sdk.NewID(), d))
	h.Do(command.NoticeList, state.NoticeListing{Notice: first.ID, Complete: true,
		Recipients: []state.Recipient{{Unit: aliceUnit, Name: "alice", Sent: state.Proof{Means: state.ByPage}}}})
	d.Divisions = []string{"331124102"}
	preview := func(query string) (p wire.WarningPreview) {
		draft := string(must[[]byte](t)(json.Marshal(d)))
		status, body := bearerRequest(t, h, http.MethodPost, "/warnings/preview"+query, dora.Token(), draft)
		if err := json.Unmarshal([]byte(body), &p); err != nil || status != http.StatusOK {
			t.Fatal(status, body)
		}
		return p
	}
	fresh, update := preview(""), preview("?updates="+first.ID.String())
	if update.People != fresh.People+1 || update.LeftOut != 1 {
		t.Errorf("%d in the area, %d told, %d left out", fresh.People, update.People, update.LeftOut)
	}
}
