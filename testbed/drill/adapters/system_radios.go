package adapters

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/radio/fleet"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/fake/radiokit"
	"github.com/guantong-net/guantong/testbed/peer"
)

func command(ctx context.Context, by *peer.API, radio string, verb fleet.Verb) error {
	return by.Call(ctx, http.MethodPost, fmt.Sprintf("/radios/%s/%s/%s", systemName, radio, verb), nil, nil)
}

// command checks, locates, stuns and revives a radio, from another node than the adapter's.
func (s *system) command(ctx context.Context) error {
	const on, off = 4, 5
	s.kit.SwitchOff(radioOf(off))
	refused := func(what string, err error, reason string) {
		s.Check(what, reason, fmt.Sprint(err), err != nil && strings.Contains(err.Error(), reason))
	}
	refused("a radio that is off fails its check", command(ctx, s.asDesk(), radioOf(off), fleet.Check), "radio_refused")
	operator, err := harness.AddSession(ctx, s.node().Server, s.admin(), "operator", harness.Local(deskUnit+1), fusion.Operator)
	refused("stunning needs its right", command(ctx, s.admin().With(operator), radioOf(on), fleet.Stun), "403")
	err = errors.Join(err, command(ctx, s.asDesk(), radioOf(on), fleet.Check), command(ctx, s.asDesk(), radioOf(on), fleet.Locate))
	return errors.Join(err,
		s.Soon(ctx, "a located radio's owner is on the map", noticeWithin, func() (bool, error) {
			_, found, err := harness.FindItem(ctx, s.asDesk(), "/fixes",
				func(f state.Fix) bool { return f.Unit == ownerOf(on) && f.Lat == radiokit.Lat })
			return found, err
		}),
		s.awaitRadio(ctx, "a radio that has left is shown so", ownerOf(off),
			func(r fleet.Radio) bool { return r.Registered != nil && !*r.Registered && len(r.Can) == 5 }),
		command(ctx, s.asDesk(), radioOf(on), fleet.Stun),
		s.awaitRadio(ctx, "a stunned radio is shown so", ownerOf(on), func(r fleet.Radio) bool { return r.Stunned }),
		s.Soon(ctx, "stunning is audited", noticeWithin, func() (bool, error) {
			_, found, err := harness.FindItem(ctx, s.admin(), "/audit", func(a state.Audit) bool {
				return a.Action == "radio.stun" && a.By == "desk" && a.Result == "ok" && a.Target == systemName+":"+radioOf(on)
			})
			return found, err
		}),
		command(ctx, s.asDesk(), radioOf(on), fleet.Revive),
		s.awaitRadio(ctx, "and revived", ownerOf(on), func(r fleet.Radio) bool { return !r.Stunned }))
}

// giveOwner gives the unknown radio to the one whose own is off.
func (s *system) giveOwner(ctx context.Context) error {
	owner, entry := ownerOf(5), state.Radio("")
	err := s.awaitRadio(ctx, "an unknown radio is listed", 0, func(r fleet.Radio) bool {
		entry = r.Entry
		return r.Number == strangeRadio
	})
	var contact state.Contact
	path := "/contacts/" + owner.String()
	err = errors.Join(err, s.admin().Call(ctx, http.MethodGet, path, nil, &contact))
	contact.Radios = []state.Radio{entry}
	return errors.Join(err, s.admin().Call(ctx, http.MethodPut, path, contact, nil),
		s.awaitRadio(ctx, "and is given an owner", owner, func(r fleet.Radio) bool { return r.Number == strangeRadio }))
}

// order reaches a radio with a call list, which any node may try to send, and then with an order. The radio has no
// keypad, and confirms each by the same status code.
func (s *system) order(ctx context.Context) error {
	const radio = 6
	list, err := s.desk.Client.CallList(ctx, sdk.NewID(), notify.CallListDraft{Title: "叫应", Text: "到岗值守",
		Audience: state.Audience{Units: []fusion.Number{ownerOf(radio)}}})
	var order state.RollCall
	_, _ = harness.Await(ctx, func() bool { return strings.Contains(s.textsToRadios(), "到岗值守") }) // a check below tells
	err = errors.Join(err, harness.AddMember(ctx, s.admin(), groupOf(0), ownerOf(radio)),
		s.asDesk().Call(ctx, http.MethodPost, "/orders", map[string]any{"group": groupOf(0), "text": "立即撤离"}, &order))
	if err != nil {
		return err
	}
	err = s.Soon(ctx, "a call list and an order reach their radios", noticeWithin, func() (bool, error) {
		texts := s.textsToRadios()
		return strings.Contains(texts, "到岗值守") && strings.Contains(texts, "立即撤离"), nil
	})
	harness.Sleep(ctx, replyTime)
	_, _ = harness.Await(ctx, func() bool { return len(s.kit.Got("REL", "G"+talkgroupOf(0))) > 0 }) // the check below tells
	harness.Sleep(ctx, time.Second)
	s.talk(ctx, "G"+talkgroupOf(0), radioOf(0), 0)
	s.kit.Say("STS", radioOf(radio), 1)
	err = errors.Join(err, s.Soon(ctx, "the radio is asked for what still waits", noticeWithin, func() (bool, error) {
		return strings.Contains(s.textsToRadios(), "还有一条待确认"), nil
	}))
	harness.Sleep(ctx, 2*replyTime) // a quicker press confirms no question
	s.kit.Say("STS", radioOf(radio), 1)
	return errors.Join(err,
		s.Soon(ctx, "a status code confirms the call list", noticeWithin, func() (bool, error) {
			_, found, err := harness.FindItem(ctx, s.asDesk(), "/notices/"+list.ID.String()+"/recipients",
				func(r state.Recipient) bool { return r.Unit == ownerOf(radio) && r.Confirmed.At != 0 })
			return found, err
		}),
		s.Soon(ctx, "a status code confirms the order for a person, and a key for the talkgroup", noticeWithin, func() (bool, error) {
			r, err := harness.RollCall(ctx, s.asDesk(), order.ID)
			waits := func(e state.RollEntry) bool { return e.State != state.RollAnswered }
			return len(r.Called) == 2 && !slices.ContainsFunc(r.Called, waits), err
		}))
}
