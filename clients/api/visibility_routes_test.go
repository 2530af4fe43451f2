package api_test

import (
	"archive/zip"
	"bytes"
	"io"
	"io/fs"
	"net/url"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/api"
	"github.com/guantong-net/guantong/clients/internal/apitest"
	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/journal"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func TestAnAuditorGetsNoMobileNumberOnAnyRoute(t *testing.T) {
	s := newStrictSite(t, identity.Rules{MaskNumbers: true})
	bob := must[state.User](t)(state.Look(s.Record, func(v *state.View) (state.User, error) { return v.User("bob") }))
	bob.Roles = []fusion.Role{fusion.Auditor}
	s.Do(command.UserSet, state.UserChange{User: bob})
	hourAgo := strconv.FormatInt(time.Now().Add(-time.Hour).UnixMilli(), 10)
	s.Do(command.MessagePost, state.Message{From: aliceUnit, To: []fusion.Number{carolUnit}, Text: "请回电13912340001"})
	dora := login(t, s.House, "dora").Token()
	id := s.idIn(s.want(dora, `POST /timelines {"title":"台风","from":`+hourAgo+`}`, "20"))
	s.pass(time.Second)
	for _, path := range []string{"/messages", "/timelines/" + id.String() + "/items", "/events"} {
		s.want(dora, "GET "+path, "200", "13912340001")
		if reply := s.want(s.token("bob"), "GET "+path, "200", "139****0001"); strings.Contains(reply, "13912340001") {
			t.Errorf("%s: %s", path, reply)
		}
	}
}

// auditedSite masks numbers. Bob is its auditor, and Alice has written a mobile number to her group.
func auditedSite(t *testing.T) strictSite {
	t.Parallel()
	s := strictSite{t: t, House: phoneSite(t, apitest.Options{Journal: new(journal.Recorder),
		Config: api.Config{Rules: identity.Rules{MaskNumbers: true}}})}
	s.setRoles("bob", fusion.Auditor)
	s.Do(command.MessagePost, state.Message{From: aliceUnit, To: []fusion.Number{group1}, Text: "请回电13912340001",
		At: state.MillisOf(time.Now().Add(-time.Minute))})
	return s
}

func TestAnAuditorsExportHasNoWholeMobileNumber(t *testing.T) {
	s, now := auditedSite(t), state.MillisOf(time.Now())
	for user, want := range map[string]string{"dora": "13912340001", "bob": "139****0001"} {
		body := must[io.ReadCloser](t)(login(t, s.House, user).Export(t.Context(), now-3600e3, now+60e3))
		data := must[[]byte](t)(io.ReadAll(body))
		_ = body.Close()
		archive, all := must[*zip.Reader](t)(zip.NewReader(bytes.NewReader(data), int64(len(data)))), ""
		for _, f := range archive.File {
			all += f.Name + string(must[[]byte](t)(fs.ReadFile(archive, f.Name)))
		}
		if !strings.Contains(all, want) || (user == "bob" && strings.Contains(all, "13912340001")) {
			t.Errorf("%s gets %s", user, all)
		}
	}
}

func TestAnAuditorsSearchConfirmsNoHiddenDigits(t *testing.T) {
	s := auditedSite(t)
	dora, bob := s.token("dora"), s.token("bob")
	s.Do(command.UnitSet, state.Unit{Number: 12099, Name: "请回电13912340001", Kind: state.PersonUnit})
	hourAgo := strconv.FormatInt(time.Now().Add(-time.Hour).UnixMilli(), 10)
	id := s.idIn(s.want(dora, `POST /timelines {"title":"台风","from":`+hourAgo+`}`, "20"))
	for _, search := range []string{"/messages?q=", "/units?q=", "/timelines/" + id.String() + "/items?words="} {
		s.want(dora, "GET "+search+"13912340001", "200", "请回电")
		s.want(bob, "GET "+search+url.QueryEscape("请回电"), "200", "139****0001")
		if reply := s.want(bob, "GET "+search+"13912340001", "200"); strings.Contains(reply, "请回电") {
			t.Errorf("%s: %s", search, reply)
		}
	}
}

func TestAnAuditorGetsNoIDCardAlsoInTheReplyToAChange(t *testing.T) {
	const card, masked = "11010519491231002x", "110***********002x"
	s := auditedSite(t)
	s.Do(command.MessagePost, state.Message{From: aliceUnit, To: []fusion.Number{group1}, Text: "身份证" + card})
	s.want(s.token("dora"), "GET /messages", "200", card)
	hourAgo := strconv.FormatInt(time.Now().Add(-time.Hour).UnixMilli(), 10)
	for _, request := range []string{"GET /messages", `POST /timelines {"title":"` + card + `","from":` + hourAgo + `}`} {
		if reply := s.want(s.token("bob"), request, "20", masked); strings.Contains(reply, card) {
			t.Errorf("%s: %s", request, reply)
		}
	}
}

func TestAnAuditorsSocketGetsMaskedNumbers(t *testing.T) {
	s := auditedSite(t)
	socket := openRaw(t, s.House, "bob", "")
	s.Do(command.MessagePost, state.Message{From: aliceUnit, To: []fusion.Number{group1}, Text: "改拨13912340002"})
	for frame := []byte{}; !bytes.Contains(frame, []byte("139****0002")); {
		var err error
		if _, frame, err = socket.ws.ReadMessage(); err != nil || bytes.Contains(frame, []byte("1391234")) {
			t.Fatalf("%s, %v", frame, err)
		}
	}
}

func TestASelfNamedPersonSeesOnlyTheDrawingsThatProtectThem(t *testing.T) {
	s := newStrictSite(t, identity.Rules{})
	team := wire.PhoneInvitationRequest{Groups: []fusion.Number{group1}}
	stranger, _ := enrolPhone(t, s.House, invite(t, login(t, s.House, "dora"), team).Code, "志愿者")
	for symbol, text := range map[string]string{"shelter": "村小学", "command": "前线指挥部"} {
		s.Do(command.AnnotationSet, state.AnnotationChange{ID: sdk.NewID(), Shape: state.AnnotationShape{Kind: "point",
			Points: []state.AnnotationPoint{{Lat: 28, Lon: 120}}, Symbol: symbol, Text: text}})
	}
	for _, path := range []string{"GET /annotations", "GET /events"} {
		s.want(s.token("alice"), path, "200", "前线指挥部")
		if reply := s.want(stranger.Token(), path, "200", "村小学"); strings.Contains(reply, "前线指挥部") {
			t.Errorf("%s: %s", path, reply)
		}
	}
}
