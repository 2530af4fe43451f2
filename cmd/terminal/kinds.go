package terminal

import (
	"context"

	"github.com/guantong-net/guantong/cmd/internal/devices"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/adapter"
	"github.com/guantong-net/guantong/transports/beidou"
	"github.com/guantong-net/guantong/transports/internet"
	"github.com/guantong-net/guantong/transports/kind"
	"github.com/guantong-net/guantong/transports/shortwave"
)

// kinds lists the transports of a field terminal. They are the server's, each with its section for terminals.
func (p Program) kinds() devices.Kinds {
	builtIn := devices.Kinds{internet.Kind(), beidou.Kind(), shortwave.Kind(), adapter.Kind()}
	return append(builtIn, p.Kinds...).ForTerminals()
}

func (c config) forKinds(home fusion.Site) kind.Node {
	return kind.Node{Data: c.Data, Home: home, OtherSites: true}
}

// transportParts are the parts of all devices that a terminal has a use for.
type transportParts struct {
	bearers []transports.Bearer
	thin    []transports.ThinBearer
	jobs    []func(context.Context)

	neighbours []fusion.Site // the other ends of the thin links
}

func (t *transportParts) open(c config, h kind.Host) error {
	specs, err := c.kinds.Describe(c.Sections, h.Node)
	if err != nil {
		return err
	}
	for _, spec := range specs {
		if h.Shared = nil; spec.Kind.Shared != nil {
			h.Shared = spec.Kind.Shared(h) // a terminal has one device of a kind
		}
		parts, err := spec.Open(h)
		if err != nil {
			return err
		}
		t.add(parts)
		for _, n := range spec.Neighbours {
			t.neighbours = append(t.neighbours, n.Site)
		}
	}
	return nil
}

func (t *transportParts) add(p kind.Parts) {
	if p.Bearer != nil {
		t.bearers = append(t.bearers, p.Bearer)
	}
	if p.Thin != nil {
		t.thin = append(t.thin, p.Thin)
	}
	t.jobs = append(t.jobs, p.Jobs...)
	for _, gw := range p.Gateways {
		t.jobs = append(t.jobs, func(ctx context.Context) { _ = gw.Run(ctx) }) // these return only when ctx ends
	}
}
