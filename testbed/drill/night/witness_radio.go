package night

import (
	"fmt"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/testbed/fake/trunked"
	"github.com/guantong-net/guantong/testbed/peer"
)

const (
	repeaterID     = 4600101
	repeaterSecret = "night-repeater-secret"
	radioSlot      = 1
	radioGroup     = 1001 // the radios' number for the township's group
	firstRadio     = 4602000
)

// radioNet is a DMR repeater at the first township, and the witness at its radios.
type radioNet struct {
	master   string
	repeater *trunked.Repeater
	alarms   atomic.Uint32
}

// prepareRadios returns the township's settings for the repeater.
func (n *night) prepareRadios() (string, error) {
	ports, err := peer.FreePorts(1)
	if err != nil {
		return "", err
	}
	n.radio = &radioNet{master: fmt.Sprint("127.0.0.1:", ports[0])}
	secret, p := filepath.Join(n.Dir, "repeater.secret"), n.township().withRole(radios)
	settings := fmt.Sprintf(`dmr:
  listen: %q
  systems:
    - {name: %q, by: repeater, id: %d, password_file: %q, colour: 1, texts: standard,
       slots: [{slot: %d, unit: %d, emergency: true, groups: [{group: %d, radios: %d}]}]}
`, n.radio.master, p.name, repeaterID, secret, radioSlot, p.unit, p.place.everybody.number, radioGroup)
	return settings, os.WriteFile(secret, []byte(repeaterSecret), 0o600)
}

func (n *night) connectRadios(p *person) error {
	c := trunked.RepeaterConfig{Master: n.radio.master, ID: repeaterID, Password: repeaterSecret}
	repeater, err := trunked.StartRepeater(n.ctx, c)
	if err != nil {
		return err
	}
	n.radio.repeater = repeater
	n.devices.Go(func() {
		defer repeater.Close()
		for n.pause(250 * time.Millisecond) {
			for _, text := range repeater.Texts() {
				n.witnessPassively(p.name, Received, tagsIn(text.Body)...)
			}
		}
	})
	return nil
}

// pressRedKey sends an alarm. Each comes from another radio, since one radio's repetitions are one alarm.
func (r *radioNet) pressRedKey() error {
	return r.repeater.Alarm(radioSlot, firstRadio+r.alarms.Add(1), radioGroup)
}
