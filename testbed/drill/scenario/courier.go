package scenario

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/check/delivery"
	"github.com/guantong-net/guantong/testbed/peer"
)

// Carry, Read, Receipt, Flash and Late are deeds: things that an event of a scenario's timeline does.
// Their fields name sites and groups. p.tally holds what was sent and measured, and p.Book takes the
// results.

// play has each of two sites write a file, which the other one imports twice.
func (d Carry) play(ctx context.Context, p *player, _ Event) error {
	began := time.Now()
	for i, from := range d.Between {
		to := d.Between[1-i]
		path := filepath.Join(p.Dir, fmt.Sprintf("from-%d.courier", p.siteNumber(from)))
		output, err := p.firstNode(from).Command(ctx, "courier export "+path)
		if err != nil {
			return fmt.Errorf("%s: %w", from, err)
		}
		p.Book.Say("%s: %.80q", from, output)
		if d.Short {
			if err := p.importTruncated(ctx, path, to); err != nil {
				return err
			}
		}
		for range 2 {
			if output, err = p.firstNode(to).Command(ctx, "courier import "+path); err != nil {
				return fmt.Errorf("%s: %w", to, err)
			}
			p.Book.Say("%s: %.120q", to, output)
		}
	}
	p.tally.add("carry", time.Since(began).Seconds())
	return nil
}

// importTruncated has a site import the beginning of a file, which it must refuse.
func (p *player) importTruncated(ctx context.Context, path, to string) error {
	raw, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	short := path + ".short"
	if err := os.WriteFile(short, raw[:len(raw)*2/3], 0o600); err != nil {
		return err
	}
	_, err = p.firstNode(to).Command(ctx, "courier import "+short)
	p.Book.Check("a file cut short is noticed at "+to, "an error", fmt.Sprint(err), err != nil)
	return nil
}

// play has site d.At mark the first message from site d.Of as read. Receipt later looks for that receipt.
func (d Read) play(ctx context.Context, p *player, e Event) error {
	api := p.firstNode(d.At).Admin()
	all, _, err := delivery.Received(ctx, api, 0) // 0: to any recipient
	if err != nil {
		return err
	}
	for _, e := range p.tally.Entries() {
		id, err := fusion.ParseID(e.ID)
		if m, there := all[id]; err == nil && there && m.From.Site() == p.siteNumber(d.Of) {
			p.readMessage = id
			return api.Call(ctx, http.MethodPost, "/messages/"+id.String()+"/receipts", map[string]string{"state": "read"}, nil)
		}
	}
	return fmt.Errorf("%s has no message of %s", d.At, d.Of)
}

// play checks that site d.At has the read receipt from site d.Of, for the message that Read chose.
func (d Receipt) play(ctx context.Context, p *player, _ Event) error {
	return p.checkEventually(ctx, d.At+"：对方已阅回执", state.Read.String(), func(ctx context.Context) (bool, string) {
		list, err := peer.List[state.Receipt](ctx, p.firstNode(d.At).Admin(), "/messages/"+p.readMessage.String()+"/receipts")
		i := slices.IndexFunc(list, func(r state.Receipt) bool { return r.Recipient.Site() == p.siteNumber(d.Of) && r.State == state.Read })
		if err != nil || i < 0 {
			return false, fmt.Sprint(list, err)
		}
		return true, state.Read.String()
	})
}

// play sends one message after the other, and waits for each at the other site. They aren't among the
// messages that are counted.
func (d Flash) play(ctx context.Context, p *player, _ Event) error {
	own := delivery.New()
	for range d.Messages {
		began := time.Now()
		m, err := own.Send(ctx, wire.MessageRequest{To: []fusion.Number{p.groupNumber(d.Group)}, Precedence: fusion.Flash}, p.firstNode(d.At).Admin)
		if err != nil {
			return err
		}
		if err := p.siteNamed(d.To).Await(ctx, "a flash message at the other site", func() bool {
			all, _, err := delivery.Received(ctx, p.firstNode(d.To).Admin(), p.groupNumber(d.Group))
			_, there := all[m.ID]
			return err == nil && there
		}); err != nil {
			return err
		}
		p.tally.add("flash", time.Since(began).Seconds()*1000)
	}
	return nil
}

// play looks for each burst at the site of its talker, and for its recording at the others.
func (d Late) play(ctx context.Context, p *player, _ Event) error {
	sites, heard := p.sharers(d.Group), make(map[string]map[fusion.ID]state.Burst)
	for _, site := range sites {
		list, err := peer.List[state.Burst](ctx, p.firstNode(site).Admin(),
			fmt.Sprintf("/bursts?group=%d&limit=500", p.groupNumber(d.Group)))
		if err != nil {
			return err
		}
		heard[site] = make(map[fusion.ID]state.Burst)
		for _, b := range list {
			heard[site][b.ID] = b
		}
	}
	recorded, arrived, known := 0, 0, 0
	for _, home := range sites {
		for id, b := range heard[home] {
			if b.Talker.Site() != p.siteNumber(home) {
				continue
			}
			recorded++
			// A burst counts as arrived if every other site has the same recording, marked as late.
			lacksRecording := func(site string) bool {
				x := heard[site][id]
				return site != home && (!x.Late || x.Arrived == 0 || x.File != b.File)
			}
			if !slices.ContainsFunc(sites, lacksRecording) {
				arrived++
			}
			// The talker's site must know that every other site heard it late.
			carriage, err := peer.List[wire.CarriageInfo](ctx, p.firstNode(home).Admin(), "/bursts/"+id.String()+"/carriage")
			notHeardLate := func(w wire.CarriageInfo) bool { return w.State != state.HeardLate }
			if err == nil && len(carriage) == len(sites)-1 && !slices.ContainsFunc(carriage, notHeardLate) {
				known++
			}
		}
	}
	spoken := p.tally.Count(delivery.Burst)
	p.tally.add("late", float64(arrived))
	p.Book.Check("every burst was recorded where it was spoken", fmt.Sprint(spoken), fmt.Sprint(recorded), recorded == spoken)
	p.Book.Check("their sites know that they were heard late", fmt.Sprint(recorded), fmt.Sprint(known), known == recorded)
	return nil
}
