package county

import (
	"context"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/testbed/demo/journey"
)

// View is all that the page shows.
type View struct {
	Places   []Place           `json:"places"`
	Radio    RadioView         `json:"radio"`
	Controls []ControlView     `json:"controls"`
	Journeys []journey.Journey `json:"journeys,omitempty"`
	Totals   journey.Totals    `json:"totals"`
	Night    []SceneView       `json:"night,omitempty"`
}

// Place is a site or a device.
type Place struct {
	ID       string        `json:"id"`
	Name     Text          `json:"name"`
	Township bool          `json:"township,omitempty"`
	Machines []MachineView `json:"machines,omitempty"`
	Lines    []LineView    `json:"lines,omitempty"` // to the county
	Waiting  int           `json:"waiting"`         // ops that the county hasn't acknowledged
}

// MachineView is a node or the field terminal.
type MachineView struct {
	ID      string `json:"id"`
	State   string `json:"state"` // off, silent, no_quorum, running or leader
	Devices bool   `json:"devices,omitempty"`
}

// LineView is a bearer, as its emulator and the server at the far end see it.
type LineView struct {
	Bearer string `json:"bearer"`
	Cut    bool   `json:"cut,omitempty"`
	Up     bool   `json:"up,omitempty"` // by the server, which notices a cut only after a while
	Reading
}

// RadioView is what the county says of its analogue radio.
type RadioView struct {
	State string `json:"state"` // off, quiet, talks or listens
	Sent  uint64 `json:"sent"`  // transmissions to the patrol
}

// ControlView is a switch or a button.
type ControlView struct {
	ID      string `json:"id"`
	Heading string `json:"heading"`
	Label   Text   `json:"label"`
	On      *bool  `json:"on,omitempty"` // absent for a button
	Busy    bool   `json:"busy,omitempty"`
}

// View asks the servers and the emulators how things stand.
func (c *County) View(ctx context.Context) View {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	v := View{Places: make([]Place, len(c.sites)), Night: c.night.view()}
	var asking sync.WaitGroup
	for i, s := range c.sites {
		asking.Go(func() { v.Places[i] = viewSite(ctx, s, c.network) })
	}
	asking.Go(func() { v.Radio = viewRadio(ctx, c.network.county) })
	terminal := viewTerminal(ctx, c.terminal, c.network)
	asking.Wait()
	handset := Place{ID: handsetID, Name: handsetName(), Lines: viewLines(c.network, handsetID, []string{beidou})}
	v.Places = append(v.Places, terminal, handset)
	for _, x := range c.controls {
		view := ControlView{ID: x.id, Heading: x.heading, Label: x.label, Busy: x.busy.Load()}
		if x.isOn != nil {
			view.On = new(x.isOn())
		}
		v.Controls = append(v.Controls, view)
	}
	v.Journeys, v.Totals = c.tracker.log.List(shownJourneys)
	return v
}

func viewSite(ctx context.Context, s *site, n *network) Place {
	p := Place{ID: s.id, Name: s.name, Township: s.isTownship()}
	for _, node := range s.nodes {
		p.Machines = append(p.Machines, MachineView{node.id, nodeState(ctx, s, node), len(node.devices) > 0})
	}
	if s == n.county {
		return p
	}
	var up []string
	neighbours, _ := items[wire.SiteState](ctx, s, "/sites") // a silent site has no link that is up
	for _, other := range neighbours {
		if other.Site != countyNumber {
			continue
		}
		p.Waiting = other.Waiting
		for _, l := range other.Links {
			if l.Down == 0 {
				up = append(up, bearerOf(l.Bearer, false))
			}
		}
	}
	p.Lines = viewLines(n, s.id, up)
	return p
}

func nodeState(ctx context.Context, s *site, n *node) string {
	var status wire.Status
	switch {
	case !n.running():
		return "off"
	case s.callAt(ctx, n, http.MethodGet, "/status", nil, &status) != nil:
		return "silent"
	case !status.Quorum:
		return "no_quorum"
	case status.Leader && len(s.nodes) > 1:
		return "leader"
	}
	return "running"
}

func viewTerminal(ctx context.Context, t *terminal, n *network) Place {
	machine := MachineView{ID: t.id, State: "running"}
	home, err := t.home(ctx)
	if !t.running() {
		machine.State = "off"
	} else if err != nil {
		machine.State = "silent"
	}
	var up []string
	for _, l := range home.Links {
		up = append(up, bearerOf(l.Bearer, true))
	}
	return Place{ID: t.id, Name: terminalName(), Machines: []MachineView{machine}, Lines: viewLines(n, t.id, up),
		Waiting: home.Waiting}
}

func viewLines(n *network, place string, up []string) (lines []LineView) {
	for _, l := range n.lines {
		if l.place == place {
			lines = append(lines, LineView{l.bearer, l.cut.Load(), slices.Contains(up, l.bearer), l.reading()})
		}
	}
	return lines
}

func viewRadio(ctx context.Context, county *site) RadioView {
	gateways, _ := items[wire.GatewayState](ctx, county, "/gateways")
	i := slices.IndexFunc(gateways, func(g wire.GatewayState) bool { return g.Kind == "analogue" && g.Up })
	if i < 0 || !county.deviceNode().running() {
		return RadioView{State: "off"}
	}
	v := RadioView{State: "quiet"}
	for _, channel := range gateways[i].Channels {
		if v.Sent = channel.Sent; channel.Heard != "" {
			v.State = "talks"
		} else if channel.Sends != "" {
			v.State = "listens"
		}
	}
	return v
}
