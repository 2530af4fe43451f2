package county

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay"
	"github.com/guantong-net/guantong/testbed/peer"
)

const terminalSettings = `# The field terminal of the demonstration. "guantong-field config show" explains every key.
data: ./data
listen: 127.0.0.1:0
home: [%s]
dial_from: 127.0.0.1
beidou:
  port: %q
  home: %d
`

// terminal is the county's field terminal at the reservoir.
type terminal struct{ machine }

func terminalName() Text { return Text{"水库野外终端", "Field terminal"} }

func newTerminal(c Config, n *network) (*terminal, error) {
	t := &terminal{machine{id: terminalID, dir: filepath.Join(c.Dir, terminalID), program: c.Terminal, command: "run"}}
	ip := n.addIP(terminalID, mobile, Text{"野外终端4G中断", "Cut the terminal's 4G"})
	var homes []string
	for _, home := range n.county.nodes {
		address, err := ip.leadTo(home.settings.Nodes)
		if err != nil {
			return nil, err
		}
		homes = append(homes, address)
	}
	card := n.beidou.addPeer(&t.machine, "unit", int(inCounty(terminalUnit)))
	n.add(terminalID, beidou, card)
	text := fmt.Appendf(nil, terminalSettings, strings.Join(homes, ", "), card.port(), countyCard)
	return t, errors.Join(t.makeFolder(), os.WriteFile(filepath.Join(t.dir, configFile), text, 0o600))
}

func (t *terminal) enrol(ctx context.Context, home *site) error {
	credential := filepath.Join(t.dir, "credential")
	if _, err := home.operate(ctx, "field enrol", fmt.Sprintf("%04d", terminalUnit), credential); err != nil {
		return err
	}
	if err := errors.Join(errorOf(t.operate(ctx, "enrol", credential)), os.Remove(credential)); err != nil {
		return err
	}
	if err := t.powerOn(ctx); err != nil {
		return err
	}
	return t.await(ctx, func() error { return errorOf(t.home(ctx)) })
}

func (t *terminal) call(ctx context.Context, method, path string, body, answer any) error {
	if !t.running() {
		return refuse(Text{"野外终端已断电，请先恢复供电。", "The field terminal has no power. Switch it on first."})
	}
	data, err := json.Marshal(body)
	if err != nil {
		return err
	}
	return peer.AskTerminal(ctx, filepath.Join(t.dir, "data"), method, path, data, answer)
}

// home returns what the terminal knows of its links to the county.
func (t *terminal) home(ctx context.Context) (relay.SiteStatus, error) {
	var status struct{ Home relay.SiteStatus }
	err := t.call(ctx, http.MethodGet, "/v1/status", nil, &status)
	return status.Home, err
}

func (t *terminal) write(ctx context.Context, id fusion.ID, text string) error {
	return t.call(ctx, http.MethodPost, "/v1/messages", map[string]any{
		"id": id, "to": []fusion.Number{inCounty(rescueGroup)}, "text": text, "precedence": fusion.Immediate}, nil)
}
