package server

import (
	"context"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/cmd/internal/config"
	"github.com/guantong-net/guantong/cmd/internal/devices"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/duty/checkup"
	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/kind"
)

// The tests of the page. See wire.EquipmentState.Test.
const (
	radioTest = "radio" // listens, and transmits if asked to
	watchTest = "watch" // the device's own, without transmitting
	textTest  = "text"  // sends an SMS
	linkTest  = "link"  // reads the modem's state, and probes its links if asked to, since they may cost money
	probeTest = "probe" // asks the other end
)

const (
	testListening = 5 * time.Second
	testWait      = 15 * time.Second // for a text to be taken, or a picture to come
	testEchoWait  = 45 * time.Second // a page waits for a minute
)

type findings = []wire.EquipmentFinding

type videoGateway interface{ Source() *video.Source }

// testOf names a device's test. It is empty if there is none.
func (p equipmentPages) testOf(d wire.EquipmentState) string {
	gw := p.equipment.gateways.Find(d.Name)
	_, isTester := gw.(transports.Tester)
	_, isCamera := gw.(videoGateway)
	device := p.device(d.Name)
	isSMS := func(t kind.Traits) bool { return t.Outlet }
	switch {
	case gw == nil || d.Form == classesForm:
		return ""
	case d.Form == trunksForm, isCamera:
		return probeTest
	case device == nil:
		return ""
	case device.Parts.Texter != nil && slices.ContainsFunc(slices.Collect(maps.Values(device.Spec.Kind.Traits)), isSMS):
		return textTest
	case isTester && d.Form == adaptersForm:
		return watchTest
	case isTester:
		return radioTest
	case device.Parts.Bearer != nil:
		return probeTest
	case device.Parts.Thin != nil || device.Spec.Phone != nil:
		return linkTest
	}
	return ""
}

const trunksForm, classesForm, adaptersForm = "telephone.trunks", "telephone.classes", "adapters"

func (p equipmentPages) device(name string) *devices.Device {
	for _, d := range p.equipment.devices.All() {
		if d.Spec.Name == name {
			return d
		}
	}
	return nil
}

func (p equipmentPages) Test(ctx context.Context, q wire.EquipmentTest) (findings, error) {
	all := p.Here().Devices
	i := slices.IndexFunc(all, func(d wire.EquipmentState) bool { return d.Name == q.Name && d.Test != "" })
	if i < 0 {
		return nil, fusion.E(fusion.NotFound, "equipment_untestable", "this node has no such device with a test")
	}
	d, gw := all[i], p.equipment.gateways.Find(q.Name)
	if d.Test == textTest && q.To != "" {
		return p.testText(ctx, q.Name, q.To)
	} else if d.Form == trunksForm {
		return append(findings{p.testTrunk(ctx, d.Name)}, faultOf(d)...), nil
	}
	switch gw := gw.(type) {
	case transports.Tester:
		return p.testItself(ctx, gw, d.Form, q.Transmit)
	case videoGateway:
		return append(findings{p.testPicture(ctx, gw.Source())}, faultOf(d)...), nil
	}
	if d.Test == textTest {
		return nil, errNoMobile
	} else if d.Test == probeTest {
		return append(faultOf(d), p.testLinks(ctx, d.Name)...), nil
	}
	found := findings{modemFinding(d, gw.State())}
	if q.Transmit {
		found = append(found, p.testLinks(ctx, d.Name)...)
	}
	return found, nil
}

// verbatim is for words that have one language. The console translates those that it knows.
func verbatim(text string) problem.Phrase { return problem.Say(text, text) }

func faultOf(d wire.EquipmentState) findings {
	if d.Why == "" {
		return nil
	}
	return findings{{Name: problem.Say("设备状态", "state"), Value: verbatim(d.Why)}}
}

func (p equipmentPages) testItself(ctx context.Context, t transports.Tester, formKey string,
	transmit bool) (list findings, _ error) {
	found, err := t.Test(ctx, transports.Trial{Listen: testListening, Transmit: transmit}, func(string) {})
	if err != nil {
		return nil, fusion.E(fusion.Conflict, "equipment_untested", "%v", err)
	}
	form, _ := p.forms.Of(formKey) // without a form, the findings name keys
	for _, f := range found {
		list = append(list, form.Finding(f))
	}
	return list, nil
}

var errNoMobile = fusion.E(fusion.BadRequest, "equipment_needs_mobile", "to: give a mobile number")

// testText tells only what the operator has answered. The mobile itself shows whether the text arrives.
func (p equipmentPages) testText(ctx context.Context, name, typed string) (findings, error) {
	to, d := input.Telephone(typed), p.device(name)
	if len(to) < config.MobileDigits || d == nil {
		return nil, errNoMobile
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	defer time.AfterFunc(testWait, func() { cancel(notify.ErrTooSlow) }).Stop()
	const validFor = 10 * time.Minute
	text := checkup.TestText(name, p.equipment.cfg.Node, newID(), to, time.Now().Add(validFor))
	f := wire.EquipmentFinding{Name: problem.Say("测试短信", "test text"), Good: true,
		Value:  problem.Say("平台已接收", "the operator has taken it"),
		Advice: problem.Say("这不表示已送达，请查看手机。", "That is no delivery yet: look at the mobile.")}
	if err := d.Parts.Texter.Send(ctx, text); err != nil {
		f.Good, f.Value = false, verbatim(fusion.DetailOf(err))
		f.Advice = problem.Say("请核实地址、网络、余额、账号、签名，以及用途为“汛前检查”的模板。",
			"Check address, network, credit, account, signature, and the template for the checkup.")
	}
	return findings{f}, nil
}

func (p equipmentPages) testTrunk(ctx context.Context, name string) wire.EquipmentFinding {
	f := wire.EquipmentFinding{Name: problem.Say("询问对方（SIP OPTIONS）", "SIP OPTIONS")}
	status, err := p.equipment.telephony.sip.PingTrunk(ctx, name)
	if err != nil {
		f.Value = problem.Say("对方没有应答", "no answer")
		f.Advice = problem.Say("请核对地址、传输方式和防火墙。有的交换机从不应答这种询问，请再打一个电话试试。",
			"Check address, transport and firewall. Some exchanges never answer this, so try a call too.")
		return f
	}
	f.Good, f.Value = status < 300, problem.Say("对方答复 {0}", "it answered {0}").With(status)
	f.Advice = problem.Say("这只表示对方在线。能否通话，请打一个电话试试。",
		"That only shows that it is there: try a call.")
	return f
}

// modemFinding tells the result of the queries that a modem gets all the time, such as for its card and its signal.
func modemFinding(d wire.EquipmentState, st transports.GatewayState) wire.EquipmentFinding {
	f := wire.EquipmentFinding{Name: problem.Say("设备最近的状态", "its latest state"), Good: d.State == "works"}
	switch {
	case d.Why != "":
		f.Value = verbatim(d.Why)
	case !f.Good:
		f.Value = problem.Say("尚未应答", "no answer yet")
	case st.Bars >= 0:
		f.Value = problem.Say("已连接，信号 {0} 格（满格为 5）",
			"connected, with a signal of {0} out of 5").With(st.Bars)
	default:
		f.Value = problem.Say("已连接", "connected")
	}
	return f
}

func (p equipmentPages) testLinks(ctx context.Context, name string) findings {
	if found := p.checkups().TestLinks(ctx, name, testEchoWait); len(found) > 0 {
		return found
	}
	return findings{{Name: problem.Say("链路", "link"),
		Value: problem.Say("还没有对方站点", "there is no other site yet"),
		Advice: problem.Say("请趁光纤还通，在对方站点也添加这种设备。",
			"Add such a device at the other site too, while another link works.")}}
}

func (p equipmentPages) testPicture(ctx context.Context, source *video.Source) wire.EquipmentFinding {
	f := wire.EquipmentFinding{Name: problem.Say("画面", "picture"), Value: problem.Say("没有收到画面", "none came"),
		Advice: problem.Say("请核对地址、用户名和口令，并把编码设为 H.264。",
			"Check address, user and password, and set it to H.264.")}
	counter := new(pictureCounter)
	view, err := p.equipment.pictures.video.Watch(source.Info().ID, counter)
	if err != nil {
		return f
	}
	defer view.Close()
	ctx, cancel := context.WithTimeout(ctx, testWait)
	defer cancel()
	for range jobs.Every(ctx, 200*time.Millisecond) {
		if counter.pictures.Load() > 0 && source.Works() {
			return wire.EquipmentFinding{Name: f.Name, Good: true,
				Value: problem.Say("已收到画面（{0}）", "it came ({0})").With(source.Info().Codec)}
		}
	}
	return f
}

// pictureCounter is a video.Sink that shows nothing.
type pictureCounter struct{ pictures atomic.Int64 }

func (c *pictureCounter) Outlet() video.Outlet       { return c }
func (*pictureCounter) Begin(video.Info) (int, bool) { return 0, true }
func (*pictureCounter) Show(int, video.Shown)        {}
func (*pictureCounter) End(int, string)              {}

func (c *pictureCounter) Deliver(p *video.Packet, _ []video.Target) {
	if p.Marker {
		c.pictures.Add(1)
	}
}
