package api_test

import (
	"context"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/warning"
)

const (
	inBook       = fusion.FirstInBook
	mobileInBook = "13800000001"
)

// lastText is a gateway that keeps what it was last given.
type lastText struct{ atomic.Value }

func (*lastText) Name() string                                    { return "sms" }
func (*lastText) Address(p notify.Person, _ string) (string, int) { return p.Mobile(), 335 }
func (l *lastText) Send(_ context.Context, t notify.Text) error   { l.Store(t); return nil }
func (l *lastText) find(pattern string) string {
	return regexp.MustCompile(pattern).FindString(l.Load().(notify.Text).Text)
}

func siteWithBook(t *testing.T) (h *apitest.House, dispatcher *sdk.Client, sms *lastText) {
	sms = new(lastText)
	h = phoneSite(t, apitest.Options{Texters: func() []notify.Texter { return []notify.Texter{sms} }})
	h.Do(command.UnitSet, state.Unit{Number: inBook, Name: "网格员甲", Kind: state.PersonUnit, Org: "上溪村"})
	h.Do(command.ContactSet, state.Contact{Unit: inBook, Mobiles: []string{"+86" + mobileInBook}, Duty: "网格员"})
	return h, login(t, h, "dora"), sms
}

func activeUnits(t *testing.T, c *sdk.Client) []state.Unit {
	return slices.DeleteFunc(must[[]state.Unit](t)(c.Units(t.Context())), func(u state.Unit) bool { return u.Revoked })
}

func tryToEnrol(h *apitest.House, q wire.PhoneRequest) error {
	_, err := patientClient(h).EnrolPhone(h.T.Context(), sdk.NewID(), q)
	return err
}

func TestAPersonalCodeAddsNobodyToTheBook(t *testing.T) {
	h, dora, sms := siteWithBook(t)
	h.Do(command.ContactSet, state.Contact{Unit: aliceUnit, Deputy: inBook})
	ctx, before := t.Context(), len(activeUnits(t, dora))
	const administrator = 12005
	i := invite(t, dora, wire.PhoneInvitationRequest{People: []fusion.Number{inBook, aliceUnit, administrator}})
	codes := must[[]wire.PersonalCode](t)(dora.PersonalCodes(ctx, i.ID))
	if i.Code != "" || codes[2].Code != "" || codes[2].Refusal != "right_missing" {
		t.Errorf("a dispatcher is shown %q and %+v", i.Code, codes[2])
	}
	_, err := login(t, h, "bob").PersonalCodes(ctx, i.ID)
	wantReason(t, err, "right_missing")
	wantReason(t, dora.TextPersonalCode(ctx, i.ID, wire.CodeTextRequest{Unit: aliceUnit}), "no_mobile")
	wantReason(t, tryToEnrol(h, wire.PhoneRequest{Code: codes[1].Code[:13] + codes[0].Code[13:]}), "invitation_unknown")

	must[any](t)(nil, dora.TextPersonalCode(ctx, i.ID, wire.CodeTextRequest{Unit: inBook}))
	_, p := enrolPhone(t, h, sms.find(`\w+$`), "")
	wantReason(t, tryToEnrol(h, wire.PhoneRequest{Code: codes[0].Code}), "invitation_taken")
	if _, own := enrolPhone(t, h, codes[1].Code, ""); own.User != "alice" {
		t.Errorf("alice has enrolled as %+v", own)
	}
	must[any](t)(nil, dora.RevokePhone(ctx, p.ID))
	book := must[[]state.Contact](t)(dora.Contacts(ctx))
	if len(activeUnits(t, dora)) != before || len(book) != 2 || book[0].Deputy != p.Unit || book[1].Unit != p.Unit {
		t.Errorf("the phone is %s, and the book %+v", p.Unit, book)
	}
}

func TestATextProvesOnePhone(t *testing.T) {
	h, dora, sms := siteWithBook(t)
	ctx, c, id := t.Context(), patientClient(h), sdk.NewID()
	q := wire.PhoneRequest{Name: "网格员　甲", Mobile: "138 0000 0002",
		Code: invite(t, dora, wire.PhoneInvitationRequest{Groups: []fusion.Number{group1}}).Code}
	wantReason(t, c.TextProof(ctx, id, q), "not_in_book")
	q.Mobile = "１３８-0000-0001"
	guessed := wire.PhoneRequest{Code: "guessed", Name: q.Name, Mobile: q.Mobile}
	_, err := c.PreviewEnrolment(ctx, guessed)
	wantReason(t, err, "invitation_unknown")
	wantReason(t, c.TextProof(ctx, id, guessed), "invitation_unknown")
	if got := must[wire.PhonePreview](t)(c.PreviewEnrolment(ctx, q)); got.Org != "上溪村" || !got.CanText {
		t.Errorf("found %+v", got)
	}
	must[any](t)(nil, c.TextProof(ctx, id, q))
	q.Proof = sms.find(`\d{6}`)
	me := must[wire.LoginReply](t)(c.LoginPhone(ctx, must[wire.PhoneReply](t)(c.EnrolPhone(ctx, id, q))))
	if me.Me.Unit.SelfNamed || me.Me.Unit.Org != "上溪村" || len(must[[]state.Group](t)(c.Groups(ctx))) != 1 {
		t.Errorf("enrolled as %+v", me.Me.Unit)
	}
	for range 5 {
		wantReason(t, tryToEnrol(h, q), "wrong_proof")
	}
	wantReason(t, tryToEnrol(h, q), "too_many_proofs")
}

func TestANameInUseIsRefused(t *testing.T) {
	h, dora, _ := siteWithBook(t)
	code := invite(t, dora, wire.PhoneInvitationRequest{Groups: []fusion.Number{group1}}).Code
	enrolPhone(t, h, code, "志愿者")
	h.Do(command.UnitSet, state.Unit{Number: 12100, Name: "镇长", Kind: state.PersonUnit})
	for _, name := range []string{"值班员", "值 班 席", "ＤＯＲＡ", "网格员\u200b甲.", "镇长"} {
		wantReason(t, tryToEnrol(h, wire.PhoneRequest{Code: code, Name: name}), "name_in_use")
	}
}

func TestASelfNamedPersonIsLimitedUntilVouchedFor(t *testing.T) {
	h, dora, _ := siteWithBook(t)
	const open, otherTeam fusion.Number = 11003, 12003
	h.Do(command.GroupSet, state.Group{Number: open, Name: "全县", Kind: state.TalkGroup, Open: true})
	ctx := t.Context()
	post := func(c *sdk.Client, to fusion.Number, text string, level fusion.Precedence) state.Message {
		return must[state.Message](t)(c.Send(ctx, sdk.NewID(),
			sdk.Message{To: []fusion.Number{to}, Text: text, Precedence: &level}))
	}
	post(dora, group1, "before", fusion.Routine)
	post(dora, group1, "urgent before", fusion.Immediate)
	phone, p := enrolPhone(t, h, invite(t, dora, wire.PhoneInvitationRequest{Groups: []fusion.Number{group1}}).Code, "志愿者")
	post(dora, group1, "after", fusion.Routine)
	post(dora, open, "open", fusion.Routine)
	post(dora, open, "flash", fusion.Flash)
	var texts []string
	for _, m := range must[[]state.Message](t)(phone.Messages(ctx, 0, 10)) {
		texts = append(texts, m.Text)
	}
	if !slices.Equal(texts, []string{"flash", "after", "urgent before"}) {
		t.Errorf("reads %q", texts)
	}
	for path, want := range map[string]int{"/units": 4, "/presence": 3, "/people": 1, "/groups": 1} {
		if got := listOf[any](t, h, phone, path, nil).Items; len(got) != want {
			t.Errorf("%s gives %v", path, got)
		}
	}
	for to, passedOn := range map[fusion.Number]bool{aliceUnit: false, otherTeam: true, open: true} {
		if m := post(phone, to, "x", fusion.Routine); m.PassedOn != passedOn {
			t.Errorf("a message to %s has gone to %v", to, m.To)
		}
	}
	_, err := phone.Place(ctx, sdk.Place{To: otherTeam})
	wantReason(t, err, "self_named")
	_, err = must[*sdk.Session](t)(phone.Open(ctx, newEventsOnly, sdk.Handler{})).Join(ctx, fusion.GroupTalk(open), false)
	wantReason(t, err, "not_a_member")
	post(login(t, h, "carol"), p.Unit, "question", fusion.Routine)
	if post(phone, otherTeam, "answer", fusion.Routine).PassedOn {
		t.Error("an answer doesn't reach the one who asked")
	}

	wantReason(t, phone.Vet(ctx, state.Vetting{Unit: p.Unit, Vouch: true}), "right_missing")
	must[any](t)(nil, dora.Vet(ctx, state.Vetting{Unit: p.Unit, Vouch: true}))
	if post(phone, open, "x", fusion.Routine).PassedOn {
		t.Error("the open group stays closed")
	}
}

func TestAPhoneThatWaitsForApprovalCanCallForHelp(t *testing.T) {
	h, dora, _ := siteWithBook(t)
	ctx, i := t.Context(), invite(t, dora, wire.PhoneInvitationRequest{Groups: []fusion.Number{group1}, Approve: true})
	phone, p := enrolPhone(t, h, i.Code, "志愿者")
	counts := func() [2]int {
		return [2]int{len(listOf[any](t, h, dora, "/phones/waiting", nil).Items), len(must[[]state.Group](t)(phone.Groups(ctx)))}
	}
	before := counts()
	must[state.Alert](t)(phone.Raise(ctx, sdk.NewID(), wire.AlertRequest{}))
	_, err := dora.MergePeople(ctx, state.PeopleMerge{From: p.Unit, Into: inBook})
	wantReason(t, err, "merge_in_alert")
	must[any](t)(nil, dora.Vet(ctx, state.Vetting{Unit: p.Unit}))
	if after := counts(); before != [2]int{1, 0} || after != [2]int{0, 1} {
		t.Errorf("waiting phones and groups: %v, then %v", before, after)
	}
}

func TestOneConfirmationCountsForAMergedPerson(t *testing.T) {
	for _, confirmsFirst := range []bool{true, false} {
		h, dora, _ := siteWithBook(t)
		ctx, i := t.Context(), invite(t, dora, wire.PhoneInvitationRequest{Groups: []fusion.Number{group1}})
		phone, p := enrolPhone(t, h, i.Code, "志愿者")
		n := must[wire.NoticeInfo](t)(dora.Warn(ctx, sdk.NewID(),
			notify.WarningDraft{Hazard: "暴雨", Colour: warning.Red, Divisions: []string{"331124"}, Place: "松阳县"}))
		h.Do(command.NoticeList, state.NoticeListing{Notice: n.ID, Complete: true, Recipients: []state.Recipient{
			{Unit: p.Unit, Name: "志愿者", Why: state.InArea}, {Unit: inBook, Name: "网格员甲", Why: state.InArea}}})
		if confirmsFirst {
			must[any](t)(nil, phone.NoticeReceipt(ctx, n.ID, state.FoundConfirmed))
		}
		for _, x := range []state.PeopleMerge{{From: p.Unit, Into: 12005}, {From: aliceUnit, Into: inBook}} {
			_, err := dora.MergePeople(ctx, x)
			wantReason(t, err, "right_missing")
		}
		kept := must[state.Unit](t)(dora.MergePeople(ctx, state.PeopleMerge{From: p.Unit, Into: inBook}))
		phone = patientClient(h)
		if me := must[wire.LoginReply](t)(phone.LoginPhone(ctx, p)); me.Me.Unit != kept || kept.Name != "网格员甲" {
			t.Errorf("the phone is %+v", me.Me.Unit)
		}
		if !confirmsFirst {
			must[any](t)(nil, phone.NoticeReceipt(ctx, n.ID, state.FoundConfirmed))
		}
		rows := must[[]state.Recipient](t)(dora.Recipients(ctx, n.ID, nil))
		if len(rows) != 1 || rows[0].Unit != kept.Number || rows[0].Confirmed.At == 0 {
			t.Errorf("the list is %+v", rows)
		}
		must[any](t)(nil, dora.RevokePhone(ctx, p.ID))
		if !slices.Contains(activeUnits(t, dora), kept) {
			t.Error("the person has ended with their phone")
		}
	}
}

func TestAMergeOutlastsAnImportAndGetsItsAnswers(t *testing.T) {
	h, dora, _ := siteWithBook(t)
	ctx, dave := t.Context(), login(t, h, "dave")
	const list = "姓名,手机\n巡查员,13800000011\n老巡查员,13800000012\n"
	rows := must[wire.ImportReply](t)(dave.Import(ctx, strings.NewReader(list), false)).Rows
	kept := must[state.Unit](t)(dave.MergePeople(ctx, state.PeopleMerge{From: rows[1].Number, Into: rows[0].Number}))
	again := must[wire.ImportReply](t)(dave.Import(ctx, strings.NewReader(list), false)).Rows
	if again[0].Action != "same" || again[1].Action != "same" || again[1].Warning != "merged" {
		t.Errorf("the second import: %+v", again)
	}
	answer := sdk.Message{To: []fusion.Number{rows[1].Number}, Text: "收到"}
	if m := must[state.Message](t)(dora.Send(ctx, sdk.NewID(), answer)); m.To[0] != kept.Number {
		t.Errorf("the answer goes to %v", m.To)
	}
}

func TestMobileNumbersCannotBeGuessed(t *testing.T) {
	h, dora, _ := siteWithBook(t)
	i, phone := invite(t, dora, wire.PhoneInvitationRequest{Groups: []fusion.Number{group1}}), patientClient(h)
	try := func(name, mobile string) error {
		_, err := phone.PreviewEnrolment(t.Context(), wire.PhoneRequest{Code: i.Code, Name: name, Mobile: mobile})
		return err
	}
	for range 30 {
		must[any](t)(nil, try("网格员甲", mobileInBook))
		must[any](t)(nil, try("网格员甲", "13800000002"))
	}
	wantReason(t, try("网格员甲", mobileInBook), "too_many_guesses")
	must[any](t)(nil, try("网格员甲上溪", mobileInBook))
}

func TestAPersonalCodeTakesOverTheSamePersonsSelfNamedEntry(t *testing.T) {
	for _, waits := range []bool{false, true} {
		h, dora, _ := siteWithBook(t)
		ctx, team := t.Context(), invite(t, dora, wire.PhoneInvitationRequest{Groups: []fusion.Number{group1}, Approve: waits})
		_, old := enrolPhone(t, h, team.Code, "志愿者")
		phone := patientClient(h)
		i := invite(t, dora, wire.PhoneInvitationRequest{People: []fusion.Number{inBook}})
		code := must[[]wire.PersonalCode](t)(dora.PersonalCodes(ctx, i.ID))[0].Code
		q := wire.PhoneRequest{Code: code, Replaces: &wire.PhoneLogin{ID: old.ID, Secret: "wrong"}}
		_, err := phone.EnrolPhone(ctx, sdk.NewID(), q)
		wantReason(t, err, "phone_unknown")
		q.Replaces.Secret = old.Secret
		h.Do(command.MumbleAdd, state.MumbleDevice{Name: "手机", User: old.User, Phone: old.ID, Hash: make([]byte, 32)})
		text := must[state.Message](t)(dora.Send(ctx, sdk.NewID(), sdk.Message{To: []fusion.Number{old.Unit}, Text: "改走北门"}))
		fresh := must[wire.PhoneReply](t)(phone.EnrolPhone(ctx, sdk.NewID(), q))
		if keepsGroup := fresh.Group == group1; keepsGroup == waits || fresh.Name != "网格员甲" {
			t.Errorf("waiting %v: %+v", waits, fresh)
		}
		_, err = phone.LoginPhone(ctx, old)
		wantReason(t, err, "phone_revoked")
		must[wire.LoginReply](t)(phone.LoginPhone(ctx, fresh))
		if got := listOf[state.Message](t, h, phone, "/messages", nil).Items; len(got) != 1 || got[0].ID != text.ID {
			t.Errorf("the new enrolment has the messages %+v", got)
		}
		if links, _ := state.Look(h.Record, (*state.View).MumbleDevices); links[0].Phone != fresh.ID {
			t.Errorf("the app's link is %+v", links)
		}
	}
}
