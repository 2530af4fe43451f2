package apitest

import (
	"cmp"
	"context"
	"log/slog"
	"sync"

	"github.com/guantong-net/guantong/clients/partnerlink"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/partner"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// partnerRecord lets the server itself write to a House's record.
type partnerRecord struct {
	*Record
	house *House
}

func (r partnerRecord) Write(ctx context.Context, t command.Type, id fusion.ID, payload any) error {
	if id.IsZero() {
		id = NewID()
	}
	hlc, at := r.house.stamp()
	cmd, err := command.New(t, id, hlc, at, "system", payload)
	if err != nil {
		return err
	}
	res, err := r.Propose(ctx, cmd)
	if err != nil {
		return err
	}
	return res.Err()
}

func (h *House) openPartners(opt Options, log *slog.Logger) {
	secret := NewID()
	certificate, err := partnerlink.NewCertificate(secret[:])
	if err != nil {
		h.T.Fatal(err)
	}
	record := partnerRecord{h.Record, h}
	h.partners = partner.NewGate(record, opt.Now, log)
	h.partnerLinks = partnerlink.New(partnerlink.Deps{Record: record, Gate: h.partners, Talks: h.Talks,
		Leader: func() (string, bool) { return h.name, true }, Certificate: certificate, NewID: NewID, Now: opt.Now,
		Addresses: func() []string { return *cmp.Or(h.Addresses.Load(), new([]string)) },
		StandsIn:  h.StandsIn.Load, Log: log})
}

// RunPartners dials partners' sites and records refusals, until the test ends.
func (h *House) RunPartners() {
	var all sync.WaitGroup
	for _, run := range []func(context.Context) error{h.partners.Run, h.partnerLinks.Run} {
		all.Go(func() {
			if err := run(h.T.Context()); err != nil {
				h.T.Error(err)
			}
		})
	}
	h.T.Cleanup(all.Wait)
}
