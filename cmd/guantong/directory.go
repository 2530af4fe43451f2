package main

import (
	"context"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/people/directory"
	"github.com/guantong-net/guantong/fusion/talk"
)

// directory returns the configuration for package directory. An entry is the number that gets calls from
// outside; each trunk and satellite phone can have its own.
func (c config) directory() directory.Config {
	d := directory.Config{
		Site: c.Site.Number, Entry: c.Telephone.Entry, Entries: make(map[string]fusion.Number),
		Trunks: c.outgoingTrunks(), Emergency: c.emergencies(), Classes: c.Telephone.Classes,
		Partners: c.Distance.Partners,
	}
	for _, t := range c.Telephone.Trunks {
		d.Entries[t.Name] = t.Entry
	}
	for _, p := range c.Satphones {
		d.Entries[p.Name] = p.Entry
	}
	return d
}

// conversations implements api.Talks.
type conversations struct {
	*talk.Exchange
	directory *directory.Directory
}

// Join implements api.Talks. It also knows groups that were just created.
func (c conversations) Join(ctx context.Context, t fusion.Talk, leg talk.Leg, opt talk.JoinOptions) (talk.Seat, error) {
	return c.directory.Join(ctx, c.Exchange, t, leg, opt)
}
