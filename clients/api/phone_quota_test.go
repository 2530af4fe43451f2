package api_test

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// twoPhones enrols two phones at a site whose clock moves only when advance is called.
func twoPhones(t *testing.T) (one, other *sdk.Client, advance func(time.Duration)) {
	var elapsed atomic.Int64
	began := time.Now()
	h := phoneSite(t, apitest.Options{Now: func() time.Time { return began.Add(time.Duration(elapsed.Load())) }})
	i := invite(t, login(t, h, "dora"), wire.PhoneInvitationRequest{Groups: []fusion.Number{group1}})
	one, _ = enrolPhone(t, h, i.Code, "王芳")
	other, _ = enrolPhone(t, h, i.Code, "李强")
	return one, other, func(d time.Duration) { elapsed.Add(int64(d)) }
}

func TestPhonesUploadsCountEvenIfTheyAreAttachedNowhere(t *testing.T) {
	phone, other, _ := twoPhones(t)
	announce := func(c *sdk.Client, n byte, size int64) error {
		file := state.Attachment{Name: "视频.mp4", Size: size, Hash: fmt.Sprintf("sha256:%x", sha256.Sum256([]byte{n}))}
		_, err := c.BeginUpload(t.Context(), sdk.NewID(), file)
		return err
	}
	wantReason(t, announce(phone, 9, 200<<20), "bad_size") // a refused file isn't counted
	for n := range byte(50) {
		must[state.Attachment](t)(phone.Upload(t.Context(), "照片.jpg", "image/jpeg", bytes.NewReader([]byte{n, n})))
	}
	// The finished files count 12.5 MiB, and five open ones 250 MiB. The first is resumed.
	for _, n := range []byte{0, 1, 2, 3, 4, 0} {
		if err := announce(phone, n, 50<<20); err != nil {
			t.Fatal(err)
		}
	}
	wantReason(t, announce(phone, 5, 38<<20), "phone_quota")
	if err := announce(other, 5, 38<<20); err != nil {
		t.Errorf("another phone: %v", err)
	}
}

func TestPhonesFloodOfMessagesIsSlowedButNotItsAlert(t *testing.T) {
	phone, other, advance := twoPhones(t)
	write := func(c *sdk.Client) error {
		m := sdk.Message{To: []fusion.Number{group1}, Text: "水涨了", Precedence: new(fusion.Immediate)}
		_, err := c.Send(t.Context(), sdk.NewID(), m)
		return err
	}
	for n := range 60 {
		if err := write(phone); err != nil {
			t.Fatalf("message %d: %v", n, err)
		}
	}
	wantReason(t, write(phone), "too_many_requests")
	must[state.Alert](t)(phone.Raise(t.Context(), sdk.NewID(), wire.AlertRequest{}))
	if err := write(other); err != nil {
		t.Errorf("another phone: %v", err)
	}
	advance(11 * time.Second)
	if err := write(phone); err != nil {
		t.Errorf("after a pause: %v", err)
	}
	wantReason(t, write(phone), "too_many_requests")
}
