package partners

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/partner"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/testbed/drill/harness"
)

// joinGroups joins the two groups that have the same number, and talks and writes both ways.
func (d *drill) joinGroups(ctx context.Context) error {
	began := time.Now()
	scope := state.DisclosureScope{Partner: d.home.partner, Groups: []fusion.Number{rescue}, Write: true,
		Kinds: []state.DisclosedKind{state.DisclosedMessages, state.DisclosedSpeech}, Until: in(time.Hour)}
	offer, err := d.home.disclose(ctx, scope)
	d.disclosures = append(d.disclosures, offer)
	var offered partner.Picture
	err = errors.Join(err, d.arrives(ctx, d.atGuest(ctx), `"talk":true`),
		d.guest.call(ctx, http.MethodGet, "/partners/"+d.guest.partner.String()+"/received", nil, &offered))
	if err != nil {
		return err
	}
	scope.Partner, scope.Joins = d.guest.partner, offered.Groups[0].ID
	if _, err := d.guest.disclose(ctx, scope); err != nil {
		return err
	}
	if _, err := d.awaitJoined(ctx); err != nil {
		return err
	}
	d.AtMost("joint_setup_ms", float64(time.Since(began).Milliseconds()), 60_000)
	return errors.Join(d.talkBothWays(ctx, "joint"), d.sayUndisclosed(ctx, command), d.sayInPatch(ctx),
		d.home.write(ctx, rescue, "请宁国增援队到岛石中学集结"), d.arrives(ctx, d.guest.messages(ctx), "值班员：请宁国增援队到岛石中学集结"),
		d.guest.write(ctx, rescue, "收到，<b>20 分钟</b>后到达"), d.arrives(ctx, d.home.messages(ctx), "值班员：收到"))
}

func (s *side) messages(ctx context.Context) func() string {
	return func() string { return s.read(ctx, "/messages") }
}

func (d *drill) awaitJoined(ctx context.Context) (ms float64, _ error) {
	for _, s := range []*side{d.home, d.guest} {
		took, err := within(ctx, 40*time.Second, func() string { return s.read(ctx, "/partners") }, `"joined":[`)
		if ms += took; err != nil {
			return ms, err
		}
	}
	return ms, nil
}

func (d *drill) openConsole(ctx context.Context, s *side, group fusion.Number) (*harness.Console, error) {
	return d.OpenConsoleAt(ctx, s.node, group, s.accounts[dispatcher])
}

func say(ctx context.Context, c *harness.Console, packets [][]byte) ([]time.Time, error) {
	if _, _, err := c.Ask(ctx, sdk.Press{}, 5*time.Second, talk.Granted); err != nil {
		return nil, err
	}
	sent := c.Speak(packets, len(packets), nil)
	return sent, errors.Join(harness.Pause(ctx, 200*time.Millisecond), c.Roamer.Release(ctx),
		harness.Pause(ctx, time.Second))
}

func (d *drill) talkBothWays(ctx context.Context, figure string) error {
	packets, known, err := d.Packets(2)
	if err != nil {
		return err
	}
	var consoles [2]*harness.Console
	for i, s := range []*side{d.home, d.guest} {
		if consoles[i], err = d.openConsole(ctx, s, rescue); err != nil {
			return err
		}
		defer consoles[i].Close()
	}
	missing, ways := 0, []float64{}
	for i, name := range []string{"浙江临安 · 值班员", "安徽宁国 · 值班员"} {
		listener := consoles[1-i]
		listener.ListenFor(known)
		sent, err := say(ctx, consoles[i], packets)
		if err != nil {
			return err
		}
		taken, err := listener.Await(ctx, time.Second, talk.Taken)
		d.Check("the other side sees who talks", name, fmt.Sprint(taken.Name, " ", err), taken.Name == name)
		missing, ways = missing+listener.Missing(len(packets)), append(ways, listener.Ways(sent)...)
	}
	tapped := bytes.Contains(d.tap.all(), packets[len(packets)/2])
	d.Check("the tap finds disclosed speech", "true", fmt.Sprint(tapped), tapped)
	d.AtMost(figure+"_packets_missing", float64(missing), 0)
	d.Figure(figure+"_speech_ms_p95", harness.P95(ways))
	return nil
}

// sayUndisclosed talks in a group of the home site. None of the packets may cross.
func (d *drill) sayUndisclosed(ctx context.Context, group fusion.Number) error {
	packets, _, err := d.Packets(1)
	if err != nil {
		return err
	}
	c, err := d.openConsole(ctx, d.home, group)
	if err != nil {
		return err
	}
	defer c.Close()
	d.forbidden = append(d.forbidden, packets...)
	_, err = say(ctx, c, packets)
	return err
}

// sayInPatch talks in a group that is patched to the joint one.
func (d *drill) sayInPatch(ctx context.Context) error {
	var patch state.Patch
	request := map[string]any{"name": secret + "派接", "groups": []fusion.Number{rescue, command}}
	if err := d.home.call(ctx, http.MethodPost, "/patches", request, &patch); err != nil {
		return err
	}
	return errors.Join(d.sayUndisclosed(ctx, command),
		d.home.call(ctx, http.MethodDelete, "/patches/"+patch.ID.String(), nil, nil))
}
