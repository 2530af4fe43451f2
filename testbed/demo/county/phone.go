package county

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/state"
)

// phone is a person's enrolled smartphone. It sends the receipts that the real page and its user would.
type phone struct {
	owner     *person
	client    *sdk.Client
	enrolment wire.PhoneReply
	seen      sync.Map // the IDs of messages and warnings
	replying  sync.WaitGroup
}

// enrolPhones gives a site's people their phones, by personal codes.
func enrolPhones(ctx context.Context, s *site, people []*person) error {
	people = slices.DeleteFunc(slices.Clone(people), func(p *person) bool { return p.habit == hasNone })
	var request wire.PhoneInvitationRequest
	for _, p := range people {
		request.People = append(request.People, p.unit)
	}
	var invitation wire.PhoneInvitation
	if err := s.call(ctx, http.MethodPost, "/phones/invitations", request, &invitation); err != nil {
		return err
	}
	codes, err := items[wire.PersonalCode](ctx, s, fmt.Sprint("/phones/invitations/", invitation.ID, "/codes"))
	if err != nil {
		return err
	}
	return each(codes, func(code wire.PersonalCode) (err error) {
		owner := people[slices.Index(request.People, code.Unit)]
		p := &phone{owner: owner, client: s.client()}
		owner.phone = p
		id := sdk.NewID()
		return insist(ctx, func() error {
			p.enrolment, err = p.client.EnrolPhone(ctx, id, wire.PhoneRequest{Code: code.Code, Name: "演示手机"})
			return err
		})
	})
}

// run keeps the phone connected until ctx ends.
func (p *phone) run(ctx context.Context) {
	defer p.replying.Wait()
	const newEventsOnly = -1
	for range jobs.NowAndEvery(ctx, 5*time.Second) {
		if _, err := p.client.LoginPhone(ctx, p.enrolment); err == nil {
			// This returns when the session has ended.
			_ = p.client.Events(ctx, newEventsOnly, func(e sdk.Event) error { p.take(ctx, e); return nil })
		}
	}
}

func (p *phone) take(ctx context.Context, e sdk.Event) {
	var m state.Message // a warning has its ID in the same field
	if e.Type != "message" && e.Type != "own_notice" || json.Unmarshal(e.Data, &m) != nil || m.From == p.owner.unit {
		return
	}
	if _, again := p.seen.LoadOrStore(m.ID, true); again {
		return
	}
	// The desk shows a lost receipt as missing, as it would for a real phone.
	receipt := func(forMessage state.ReceiptState, forWarning state.FindingKind) {
		if e.Type == "message" {
			_, _ = p.client.AddReceipt(ctx, m.ID, p.owner.unit, forMessage)
		} else {
			_ = p.client.NoticeReceipt(ctx, m.ID, forWarning)
		}
	}
	p.replying.Go(func() {
		receipt(state.Delivered, state.FoundDelivered)
		slowness := time.Duration(4+p.owner.unit*7%36) * time.Second
		if asks := m.Sign || e.Type != "message"; asks && p.owner.habit == answers && jobs.Pause(ctx, slowness) {
			receipt(state.Signed, state.FoundConfirmed)
		}
	})
}
