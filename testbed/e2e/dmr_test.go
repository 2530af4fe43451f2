package e2e

import (
	"context"
	"fmt"
	"net/http"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/testbed/check/hearing"
	"github.com/guantong-net/guantong/testbed/check/speech"
	"github.com/guantong-net/guantong/testbed/fake/telephones"
	"github.com/guantong-net/guantong/testbed/fake/trunked"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/transports/trunk370/dmr"
)

// The configuration has two DMR repeaters in one group, whose units the test creates, and a vocoder.
const (
	radioGroup   = fusion.Number(11990)
	radioUnit    = fusion.Number(11991)
	dmrTalkgroup = 1001 // the radios' own group
)

type dmrAddresses struct{ master, vocoder string }

func (d dmrAddresses) configuration(dir string) (string, error) {
	secret := filepath.Join(dir, "dmr.secret")
	text := fmt.Sprintf("dmr:\n  listen: %q\n  vocoders: [{name: chip, address: %q}]\n  systems:\n", d.master, "udp://"+d.vocoder)
	for id, name := range []string{"yantan", "shanzao"} {
		text += fmt.Sprintf(`    - name: %s
      by: repeater
      id: %d
      password_file: %q
      colour: 1
      texts: standard
      slots: [{slot: 1, unit: %d, groups: [{group: %d, radios: %d}]}]
`, name, id+1, secret, radioUnit+fusion.Number(id), radioGroup, dmrTalkgroup)
	}
	return text, os.WriteFile(secret, []byte("wen-zhou-370\n"), 0o600)
}

// ensure creates something that may exist from an earlier run.
func (b *bench) ensure(t *testing.T, path string, body any) {
	t.Helper()
	if err := b.admin.Call(t.Context(), http.MethodPut, path, body, nil); err != nil && !strings.Contains(err.Error(), "already_exists") {
		t.Fatal(err)
	}
}

func (b *bench) repeater(t *testing.T, id uint32) *trunked.Repeater {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	r, err := trunked.StartRepeater(ctx, trunked.RepeaterConfig{Master: b.dmr.master, ID: id, Password: "wen-zhou-370"})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(r.Close)
	return r
}

func (b *bench) gateway(t *testing.T, name string) (found wire.GatewayState) {
	t.Helper()
	list, err := peer.List[wire.GatewayState](t.Context(), b.admin, "/gateways")
	if err != nil {
		t.Fatal(err)
	}
	for _, g := range list {
		if g.Name == name {
			found = g
		}
	}
	return found
}

// TestTelephoneAndRepeatersShareAGroup sends a sentence each way: unchanged between the radios, and
// through the vocoder to and from the telephone.
func TestTelephoneAndRepeatersShareAGroup(t *testing.T) {
	b := sharedServer(t)
	for i := range fusion.Number(2) {
		b.ensure(t, "/units/"+(radioUnit+i).String(), state.Unit{Number: radioUnit + i, Name: "中继" + (radioUnit + i).String(), Kind: state.PersonUnit})
	}
	b.ensure(t, "/groups/"+radioGroup.String(), state.Group{Number: radioGroup, Name: "联合搜救", Kind: state.TalkGroup, Priority: 3, Precedence: fusion.Routine, Open: true})
	book := new(trunked.Codebook)
	vocoder, err := trunked.StartVocoderAt(b.dmr.vocoder, book)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(vocoder.Close)
	near, far := b.repeater(t, 1), b.repeater(t, 2)
	for _, name := range []string{"chip", "yantan", "shanzao"} {
		eventually(t, name+" is up", func() bool { return b.gateway(t, name).Up })
	}

	ear := &earpiece{codec: codec.PCMA}
	n := b.number()
	a := b.extension(t, n, "")
	p, err := telephones.NewHandset(telephones.Config{
		Server: netip.MustParseAddrPort(b.SIP), Local: netip.AddrFrom4([4]byte{127, 0, 20, byte(n)}), User: a.User, Password: a.Password, Heard: ear.hear,
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(p.Close)
	if err := p.Register(t.Context()); err != nil {
		t.Fatal(err)
	}
	if err := p.Dial(t.Context(), radioGroup.String()); err != nil {
		t.Fatal(err)
	}

	// A radio talks. The other repeater and the telephone hear it.
	sentence, err := speech.Load("brigade")
	if err != nil {
		t.Fatal(err)
	}
	sentence = sentence.Cut(0, 2)
	frames := book.Say(sentence)
	eventually(t, "the slots are in the group that was just made, and the telephone hears them by this vocoder", func() bool {
		short, before := trunked.Speech{Slot: 1, Call: dmr.Call{Source: 2001, Destination: dmrTalkgroup},
			Frames: frames[:3]}, endedCalls(far)
		return near.Talk(t.Context(), short) == nil && endsSoon(far, before) && vocoder.Coded() > 0
	})
	ear.reset()
	if err := near.Talk(t.Context(), trunked.Speech{Slot: 1, Call: dmr.Call{Source: 2001, Destination: dmrTalkgroup}, Name: "一号", Frames: frames}); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the other repeater has heard the call as it was said", func() bool {
		return slices.ContainsFunc(far.Calls(), func(c trunked.Heard) bool {
			return !c.Ended.IsZero() && slices.Equal(withoutSilence(c.Frames), withoutSilence(frames))
		})
	})
	if v := hearing.Compare(sentence, ear.sound(t), hearing.Telephone()); !v.Heard() {
		t.Errorf("the telephone heard the radio: %v", v)
	} else {
		t.Log("the telephone heard the radio:", v)
	}

	// The telephone talks (* takes the floor, # releases it). Both repeaters hear it.
	before := map[string]int{"near": len(near.Calls()), "far": len(far.Calls())}
	if err := p.Key(t.Context(), '*'); err != nil {
		t.Fatal(err)
	}
	if _, err := p.Talk(t.Context(), sentence); err != nil {
		t.Fatal(err)
	}
	if err := p.Key(t.Context(), '#'); err != nil {
		t.Fatal(err)
	}
	for name, r := range map[string]*trunked.Repeater{"near": near, "far": far} {
		at := before[name]
		eventually(t, "the repeater has heard the telephone", func() bool { return endedCalls(r) > at })
		sound, unknown := book.Listen(r.Calls()[at].Frames)
		if v := hearing.Compare(sentence, sound, hearing.Telephone()); !v.Heard() || unknown > 0 {
			t.Errorf("the %s repeater heard the telephone: %v, %d unknown frames", name, v, unknown)
		} else {
			t.Log("the "+name+" repeater heard the telephone:", v)
		}
		if faults := r.Faults(); len(faults) > 0 {
			t.Errorf("the %s repeater reports faults: %v", name, faults)
		}
	}
	if faults := vocoder.Faults(); len(faults) > 0 {
		t.Errorf("the vocoder reports faults: %v", faults)
	}
	b.checkText(t, near, far)
}

// checkText sends a text from a radio. It becomes a message in the group, and reaches the radios of the other
// repeater.
func (b *bench) checkText(t *testing.T, near, far *trunked.Repeater) {
	t.Helper()
	body := "水位上涨，请求撤离"
	if err := near.Write(1, dmr.Text{Address: dmr.Address{Source: 2001, Destination: dmrTalkgroup, Group: true}, Body: body}); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the other repeater's radios get the text", func() bool {
		return slices.ContainsFunc(far.Texts(), func(x dmr.Text) bool { return x.Body == "电台 2001："+body })
	})
}

// endsSoon waits for the end of another call. Calls that follow one another too fast wait, and lose their
// first words.
func endsSoon(r *trunked.Repeater, before int) bool {
	for range 150 {
		if endedCalls(r) > before {
			return true
		}
		time.Sleep(20 * time.Millisecond)
	}
	return false
}

func endedCalls(r *trunked.Repeater) (n int) {
	for _, c := range r.Calls() {
		if !c.Ended.IsZero() {
			n++
		}
	}
	return n
}

// withoutSilence removes the silence that fills gaps when a busy machine is late.
func withoutSilence(frames []dmr.Frame) []dmr.Frame {
	return slices.DeleteFunc(slices.Clone(frames), func(f dmr.Frame) bool { return f == dmr.Silence() })
}
