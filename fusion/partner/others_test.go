package partner_test

import (
	"bytes"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/partner"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/voice"
)

// post writes as the present partner, into its first group or to the duty room.
func (s *site) post(text string) {
	s.t.Helper()
	sight, x := s.see(), partner.Text{ID: newID(), Text: text}
	if len(sight.Picture.Groups) > 0 {
		x.Group = sight.Picture.Groups[0].ID
	}
	if err := s.gate.Post(s.t.Context(), sight, x); err != nil {
		s.t.Fatal(err)
	}
}

func TestAccountsInAGroupReadEachOtherButNoSite(t *testing.T) {
	s := newSite(t)
	secret := bytes.Repeat([]byte{7}, 32)
	neighbour := s.do(command.PartnerAdd, state.Partner{Name: "文县", Kind: state.PartnerSite, Salt: secret, Hash: secret})
	police, volunteers := s.partner, s.addPartner("蓝天")
	for text, id := range map[string]fusion.ID{"武警的话": police, "蓝天的话": volunteers, "文县的话": neighbour} {
		s.partner = id
		s.disclose(state.DisclosureScope{Groups: []fusion.Number{rescue}, Write: true}, state.DisclosedMessages)
		s.post(text)
	}
	s.write(rescue, "我方的话")
	s.partner = volunteers
	s.shows("我方的话 蓝天的话 武警的话", "文县")
	s.partner = neighbour
	s.shows("我方的话 文县的话", "武警 蓝天")
}

func TestWhoHearsABurst(t *testing.T) {
	inRescue := fusion.GroupTalk(rescue)
	for name, x := range map[string]struct {
		burst        voice.Info
		site, device bool
	}{
		"one of ours":     {voice.Info{Talk: inRescue}, true, true},
		"our radio net":   {voice.Info{Talk: inRescue, Net: "dmr"}, true, true},
		"a patched group": {voice.Info{Talk: fusion.GroupTalk(staff)}, false, false},
		"its order":       {voice.Info{Talk: fusion.GroupTalk(staff), Name: state.OrderSignalName}, true, true},
		"an exercise":     {voice.Info{Talk: inRescue, Exercise: "演练"}, false, false},
		"a site":          {voice.Info{Talk: inRescue, Net: partner.SiteNet(newID())}, false, false},
		"a device":        {voice.Info{Talk: inRescue, Net: partner.DeviceNet(newID())}, false, true},
	} {
		site, device := partner.Listener{Group: rescue}, partner.Listener{Group: rescue, Device: true}
		if site.Hears(x.burst) != x.site || device.Hears(x.burst) != x.device {
			t.Errorf("%s: a site hears it: %t; a device: %t", name, site.Hears(x.burst), device.Hears(x.burst))
		}
	}
}

func TestAnAccountAndTheDutyRoomWriteWithoutADisclosure(t *testing.T) {
	s := newSite(t)
	s.addDispatcher()
	s.post("我们到了")
	unit := s.see().Partner.Unit
	s.write(unit, "请到渡口")
	s.do(command.MessagePost, state.Message{From: wang, To: []fusion.Number{unit, li}, Text: "都来开会",
		Precedence: fusion.Routine})
	s.write(li, "内部")
	s.shows("我们到了 请到渡口 都来开会", "内部")
	s.partner = s.addPartner("蓝天")
	s.shows("", "我们到了 请到渡口")
}

func TestThePreviewHasWhatOnlyADeviceGets(t *testing.T) {
	s := newSite(t)
	s.do(command.TAKAdd, state.TAKDevice{Name: "一号艇", Partner: s.partner})
	devices, _ := state.Look(s, (*state.View).TAKDevices)
	s.write(devices[0].Unit, "向北两公里")
	s.shows("", "向北两公里")
	p, err := s.gate.Preview(s.partner)
	if err != nil || len(p.Devices) != 1 || p.Devices[0].Messages[0].Text != "向北两公里" {
		t.Errorf("%+v, %v", p, err)
	}
}

func TestADrawingThatIsSentToAGroupReachesItsReaders(t *testing.T) {
	s := newSite(t)
	device := s.do(command.TAKAdd, state.TAKDevice{Name: "一号艇", Partner: s.addPartner("蓝天")})
	draw := func(name string, to ...fusion.Number) {
		s.do(command.TAKDraw, state.TAKDrawing{Device: device, UID: name, Groups: to,
			Shape: state.AnnotationShape{Kind: "point", Text: name, Points: square()[:1]}})
	}
	disclosure := s.disclose(inRescue(), state.DisclosedMessages)
	draw("塌方", rescue)
	draw("塌方") // the app repeats it
	draw("指挥部", staff)
	draw("自用")
	draw("渡口", rescue)
	s.do(command.TAKDraw, state.TAKDrawing{Device: device, UID: "渡口"})
	s.shows("塌方", "指挥部 自用 渡口")
	draw("渡口")
	s.shows("塌方", "渡口")
	s.do(command.DisclosureWithdraw, state.IDKey{ID: disclosure})
	s.shows("", "塌方")
}
