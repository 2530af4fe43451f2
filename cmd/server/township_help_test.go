package server

import (
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/matter"
	"github.com/guantong-net/guantong/fusion/warning"
	"github.com/guantong-net/guantong/testbed/fake/outside"
	"github.com/guantong-net/guantong/testbed/peer"
)

// addTwoWaySMSOperator returns the operator's way to pass on people's texts.
func addTwoWaySMSOperator(t *testing.T, n *siteNode) outside.Callback {
	operator := outside.NewSMSGateway(nil)
	t.Cleanup(operator.Close)
	changeByAPI(t, n, http.MethodPut, "/equipment/"+fusion.ID{}.Derive("sms").String(), wire.EquipmentChange{
		Form:     "warnings_out.sms_gateways",
		Secrets:  map[string]string{"token_file": outside.Token, "callback.token_file": outside.Token},
		Settings: map[string]any{"name": "sms", "url": operator.URL, "plain": true, "answer.http": true}})
	client := &http.Client{Transport: &http.Transport{TLSClientConfig: peer.Pinned(n.Trust), DisableKeepAlives: true}}
	return outside.Callback{Client: client, URL: "https://" + n.HTTP + "/gateways/sms"}
}

// awaitSOS waits for an open alert whose text has all the words.
func (r *realSite) awaitSOS(t *testing.T, n *siteNode, words ...string) (found state.Alert) {
	t.Helper()
	r.Until(time.Minute, "an SOS with "+strings.Join(words, ", "), func() bool {
		return slices.ContainsFunc(itemsAt[state.Alert](t, n, "/alerts?open=1"), func(a state.Alert) bool {
			found = a
			return !slices.ContainsFunc(words, func(w string) bool { return !strings.Contains(a.Text, w) })
		})
	})
	return found
}

func matterAt(t *testing.T, n *siteNode, alert fusion.ID) matter.Matter {
	return callAPI[matter.Matter](t, n, http.MethodGet, "/matters/"+alert.String(), nil)
}

func TestATextForHelpToTheCountySoundsAtThePersonsTownshipToo(t *testing.T) {
	t.Parallel()
	const wang, zhang = "13900000002", "13900000003"
	county, top := newCounty(t, "")
	town, n := freshBox(county)
	town.startTownship(n, town.Command(n, "init", "-join", townshipCode(t, top, false).Text))
	town.Until(time.Minute, "the shared group", func() bool { return town.hasGroup(t, 70001) })
	operator := addTwoWaySMSOperator(t, top)
	county.awaitOperator(top, 70202)

	n.Kill() // 王五 writes unasked, while the township can't be reached
	noError(t, operator.Reply(t.Context(), wang, "救命，房子进水了"))
	first := county.awaitSOS(t, top, "房子进水了")
	town.Restart(n)
	if got := town.awaitSOS(t, n, "王五", wang, "房子进水了"); got.ID != first.ID {
		t.Errorf("the township has another alert: %+v", got)
	}

	draft := notify.WarningDraft{Hazard: "11B03", Colour: warning.Red}
	path := "/notices/" + callAPI[wire.NoticeInfo](t, top, http.MethodPost, "/warnings", draft).ID.String()
	rowOfZhang := func() state.Recipient {
		rows := itemsAt[state.Recipient](t, top, path+"/recipients")
		if i := slices.IndexFunc(rows, func(r state.Recipient) bool { return r.Unit == 70203 }); i >= 0 {
			return rows[i]
		}
		return state.Recipient{}
	}
	county.Until(time.Minute, "the warning's text", func() bool { return rowOfZhang().Sent.At != 0 })
	noError(t, operator.Reply(t.Context(), zhang, "求救"))
	sos := town.awaitSOS(t, n, "张三", zhang, "求救")
	county.Until(time.Minute, "his row to be reached", func() bool { return rowOfZhang().Reached() })
	noError(t, operator.Reply(t.Context(), zhang, "我在村口大樟树旁边"))
	town.Until(time.Minute, "his further words", func() bool {
		return slices.ContainsFunc(itemsAt[state.Message](t, n, "/messages"), func(m state.Message) bool {
			isPart := func(p matter.Part) bool { return p.ID == m.ID }
			return strings.Contains(m.Text, "大樟树") && slices.ContainsFunc(matterAt(t, n, sos.ID).Parts, isPart)
		})
	})

	changeByAPI(t, n, http.MethodPost, "/matters/"+sos.ID.String()+"/take", wire.MatterTaking{})
	county.Until(time.Minute, "the township's taking", func() bool { return matterAt(t, top, sos.ID).TakenBy == "admin@8" })
	end := wire.MatterEnding{News: matterAt(t, n, sos.ID).News, Result: "已接到安置点"}
	changeByAPI(t, n, http.MethodPost, "/matters/"+sos.ID.String()+"/end", end)
	county.Until(time.Minute, "the township's result", func() bool {
		m := matterAt(t, top, sos.ID)
		return m.EndedBy == "admin@8" && slices.ContainsFunc(m.Results, func(r matter.Result) bool {
			return r.Text == end.Result
		})
	})
}

func TestTheSOSOfATownshipsNewServerIsNoPartOfItsPredecessors(t *testing.T) {
	t.Parallel()
	county, top := newCounty(t, "")
	callForHelp := func(code, text string) (*siteNode, state.Alert) {
		box, n := freshBox(county)
		box.startTownship(n, box.Command(n, "init", "-join", code))
		box.Until(time.Minute, "the shared group", func() bool { return box.hasGroup(t, 70001) })
		changeByAPI(t, n, http.MethodPost, "/alerts", wire.AlertRequest{Group: 70001, Text: text})
		return n, county.awaitSOS(t, top, text)
	}
	first, old := callForHelp(townshipCode(t, top, false).Text, "塌方")
	changeByAPI(t, top, http.MethodPost, "/alerts/"+old.ID.String()+"/ack", struct{}{})
	first.Kill()
	var code wire.NewJoinCode
	county.Until(time.Minute, "a code for a new server", func() bool {
		return top.Session.Load().Call(t.Context(), http.MethodPost, "/join-codes", wire.JoinCodeRequest{
			Township: &wire.TownshipRequest{Name: "古市镇", Code: "331124100", Replace: true}}, &code) == nil
	})
	second, fresh := callForHelp(code.Text, "决堤")
	if m := matterAt(t, top, fresh.ID); old.Unit != 80100 || fresh.Unit != 80101 || len(m.Parts) != 1 || m.TakenBy != "" {
		t.Errorf("%s has called after %s, and the matter is %+v", fresh.Unit, old.Unit, m)
	}
	if book := itemsAt[state.Contact](t, second, "/contacts"); len(book) != 2 || book[0].Unit != 80102 {
		t.Errorf("the new server's people: %+v", book)
	}
}
