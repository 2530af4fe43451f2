package harness

import (
	"archive/zip"
	"bytes"
	"context"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/check/speech"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/federation"
)

// Local returns the full number of a local number at the test site.
func Local(n uint16) fusion.Number { return fusion.NewNumber(1, n) }

func AddUser(ctx context.Context, s *peer.Server, admin *peer.API, name string, n fusion.Number,
	role fusion.Role) (peer.Account, error) {
	return federation.AddUser(ctx, s, admin, name, n, role)
}

func AddPhone(ctx context.Context, admin *peer.API, name string, n fusion.Number) (peer.Account, error) {
	return federation.AddPhone(ctx, admin, name, n)
}

// AddSession adds a user, logs it in, and returns the session's token.
func AddSession(ctx context.Context, s *peer.Server, admin *peer.API, name string, n fusion.Number,
	role fusion.Role) (string, error) {
	a, err := AddUser(ctx, s, admin, name, n, role)
	if err != nil {
		return "", err
	}
	_, reply, err := s.API().Login(ctx, a.User, a.Password)
	return reply.Token, err
}

// AddGroup adds a talk group that only its members may join.
func AddGroup(ctx context.Context, admin *peer.API, n fusion.Number, name string) error {
	g := state.Group{Number: n, Name: name, Kind: state.TalkGroup, Priority: 3, Precedence: fusion.Routine}
	return admin.Call(ctx, http.MethodPut, "/groups/"+n.String(), g, nil)
}

// AddMember lets a unit talk in a group.
func AddMember(ctx context.Context, admin *peer.API, group, unit fusion.Number) error {
	return PutMember(ctx, admin, state.Member{Group: group, Unit: unit, Talk: true})
}

func PutMember(ctx context.Context, admin *peer.API, m state.Member) error {
	return admin.Call(ctx, http.MethodPut, fmt.Sprintf("/groups/%s/members/%s", m.Group, m.Unit), m, nil)
}

// FirstPage returns the items on the first page of a list. peer.List reads all pages.
func FirstPage[T any](ctx context.Context, api *peer.API, path string) ([]T, error) {
	var page struct{ Items []T }
	err := api.Call(ctx, http.MethodGet, path, nil, &page)
	return page.Items, err
}

// FindItem returns the first matching item on the first page of a list.
func FindItem[T any](ctx context.Context, api *peer.API, path string,
	match func(T) bool) (item T, found bool, err error) {
	list, err := FirstPage[T](ctx, api, path)
	if i := slices.IndexFunc(list, match); i >= 0 {
		return list[i], true, err
	}
	return item, false, err
}

// AwaitItem waits until a list has a matching item. The error shows what the list had instead.
func AwaitItem[T any](ctx context.Context, api *peer.API, path string, match func(T) bool) (item T, err error) {
	var list []T
	err = Poll(ctx, 50*time.Millisecond, func() (bool, error) {
		now, err := FirstPage[T](ctx, api, path)
		if err == nil {
			list = now
		}
		return slices.ContainsFunc(list, match), err
	})
	if err != nil {
		return item, fmt.Errorf("%s has only %+v: %w", path, list, err)
	}
	return list[slices.IndexFunc(list, match)], nil
}

// RollCall returns an order with its list of people. It is empty until the order is in the site's record.
func RollCall(ctx context.Context, api *peer.API, id fusion.ID) (state.RollCall, error) {
	r, _, err := FindItem(ctx, api, "/roll-calls", func(r state.RollCall) bool { return r.ID == id })
	return r, err
}

// BurstSound returns the recording of a burst. Rate is in Hz.
func BurstSound(ctx context.Context, api *peer.API, burst fusion.ID, rate int) (speech.Sound, error) {
	raw, err := api.Raw(ctx, http.MethodGet, "/api/v1/bursts/"+burst.String()+"/audio", nil, nil)
	if err != nil {
		return speech.Sound{}, err
	}
	return speech.Decode(ctx, raw, rate)
}

// Export downloads the part of the record that a query selects.
func Export(ctx context.Context, api *peer.API, query string) (*zip.Reader, error) {
	raw, err := api.Raw(ctx, http.MethodGet, "/api/v1/export?"+query, nil, nil)
	if err != nil {
		return nil, err
	}
	return zip.NewReader(bytes.NewReader(raw), int64(len(raw)))
}

func PutContact(ctx context.Context, admin *peer.API, c state.Contact) error {
	return admin.Call(ctx, "PUT", "/contacts/"+c.Unit.String(), c, nil)
}

// AwaitSilent waits until an order's list names somebody who hasn't confirmed, for up to 90 s after the
// order.
func AwaitSilent(ctx context.Context, api *peer.API, id fusion.ID, ordered time.Time) (r state.RollCall, err error) {
	_, _, err = PollFor(ctx, time.Until(ordered.Add(90*time.Second)), 200*time.Millisecond, func() (_ bool, err error) {
		r, err = RollCall(ctx, api, id)
		return slices.ContainsFunc(r.Called, func(e state.RollEntry) bool { return e.State == state.RollSilent }), err
	})
	return r, err
}
