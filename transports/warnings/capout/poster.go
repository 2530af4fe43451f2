package capout

import (
	"context"
	"errors"
	"net/http"
	"slices"

	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/warning/capxml"
	"github.com/guantong-net/guantong/transports/httpgate"
)

// PosterSettings are a system that takes CAP by POST, in the configuration file.
type PosterSettings struct {
	httpgate.Peer `yaml:",inline"`
	notify.Filter `yaml:",inline"`
}

// Check reports settings that can't work.
func (s PosterSettings) Check() error { return errors.Join(s.Peer.Check(), s.Filter.Check()) }

// Poster is a notify.Outlet and a transports.Gateway.
type Poster struct {
	httpgate.Link
	notify.Filter
	deps Deps
}

// NewPoster reads the system's token.
func NewPoster(s PosterSettings, d Deps) (*Poster, error) {
	link, err := httpgate.NewLink(s.Peer, "cap_out", d.Log)
	return &Poster{link, s.Filter, d}, err
}

// Publish implements notify.Outlet.
func (p *Poster) Publish(ctx context.Context, x notify.Publication) ([]string, error) {
	file, err := p.fileFor(ctx, x)
	if err != nil {
		return nil, err
	}
	return []string{x.Warning.ID.Identifier}, p.Post(ctx, http.Header{"Content-Type": {capType}}, file)
}

// fileFor returns CAP that refers to every message which the receiver may hold. Added references would break
// the issuer's signature, so such a message goes without it.
func (p *Poster) fileFor(ctx context.Context, x notify.Publication) ([]byte, error) {
	if len(x.AlsoReplaces) == 0 {
		return p.deps.file(ctx, x.Warning)
	}
	x.Warning.Refers = slices.Concat(x.Warning.Refers, x.AlsoReplaces)
	file, _, err := capxml.Write(x.Warning)
	return file, err
}
