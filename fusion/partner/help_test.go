package partner_test

import (
	"bytes"
	"crypto/rand"
	"encoding/json"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/partner"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/testbed/rig/memstate"
)

const (
	rescue, staff  fusion.Number = 11001, 11002
	wang, li, zhao fusion.Number = 12001, 12002, 12003 // the first two are in rescue, the last in staff

	hour = state.Millis(3600e3)
)

// site has one partner, and a clock that a test can set ahead.
type site struct {
	*memstate.Record
	t       *testing.T
	gate    *partner.Gate
	partner fusion.ID
	now     time.Time
}

func newSite(t *testing.T) *site {
	t.Parallel()
	r, err := memstate.New()
	if err != nil {
		t.Fatal(err)
	}
	s := &site{Record: r, t: t, now: time.Now()}
	s.gate = partner.NewGate(r, func() time.Time { return s.now }, slog.New(slog.DiscardHandler))
	s.addGroup(rescue, "救援组")
	s.addGroup(staff, "指挥组")
	for n, name := range map[fusion.Number]string{wang: "老王", li: "小李", zhao: "老赵"} {
		s.do(command.UnitSet, state.Unit{Number: n, Name: name, Kind: state.PersonUnit})
	}
	for n, group := range map[fusion.Number]fusion.Number{wang: rescue, li: rescue, zhao: staff} {
		s.do(command.MemberSet, state.Member{Group: group, Unit: n, Talk: true})
	}
	s.partner = s.addPartner("武警")
	return s
}

func newID() (id fusion.ID) {
	_, _ = rand.Read(id[:])
	return id
}

func (s *site) do(t command.Type, payload any) fusion.ID {
	s.t.Helper()
	id := newID()
	if err := s.Write(s.t.Context(), t, id, payload); err != nil {
		s.t.Fatalf("command %d: %v", t, err)
	}
	return id
}

func (s *site) addGroup(n fusion.Number, name string) {
	s.do(command.GroupSet, state.Group{Number: n, Name: name, Kind: state.TalkGroup, Precedence: fusion.Routine})
}

func (s *site) addDispatcher() {
	user := state.User{Name: "zhao", Unit: zhao, Roles: []fusion.Role{fusion.Dispatcher}}
	s.do(command.UserSet, state.UserChange{User: user, Secret: &state.UserSecret{Name: "zhao", Password: "$argon2id$1"}})
}

func (s *site) addPartner(name string) fusion.ID {
	salt, hash := newID(), newID()
	return s.do(command.PartnerAdd, state.Partner{Name: name, Kind: state.PartnerAccount,
		Salt: bytes.Repeat(salt[:], 2), Hash: bytes.Repeat(hash[:], 2)})
}

// ask fills in the partner, and an hour before and after now.
func (s *site) ask(x state.DisclosureScope, kinds ...state.DisclosedKind) fusion.ID {
	s.t.Helper()
	now := state.MillisOf(s.now)
	x.Partner, x.Kinds, x.Since, x.Until = s.partner, kinds, now-hour, max(x.Until, now+hour)
	return s.do(command.DisclosureAsk, state.Disclosure{DisclosureScope: x})
}

func (s *site) disclose(x state.DisclosureScope, kinds ...state.DisclosedKind) fusion.ID {
	s.t.Helper()
	id := s.ask(x, kinds...)
	s.do(command.DisclosureApprove, state.DisclosureApproval{ID: id})
	return id
}

func (s *site) write(to fusion.Number, text string) fusion.ID {
	return s.do(command.MessagePost, state.Message{From: wang, To: []fusion.Number{to}, Text: text,
		Precedence: fusion.Routine})
}

func (s *site) see() partner.Sight {
	s.t.Helper()
	sight, err := s.gate.See(s.partner)
	if err != nil {
		s.t.Fatal(err)
	}
	return sight
}

// shows checks the picture's JSON. Both arguments are lists of words.
func (s *site) shows(wanted, unwanted string) {
	s.t.Helper()
	data, _ := json.Marshal(s.see().Picture)
	for word := range strings.FieldsSeq(wanted) {
		if !bytes.Contains(data, []byte(word)) {
			s.t.Errorf("%s is missing in %s", word, data)
		}
	}
	for word := range strings.FieldsSeq(unwanted) {
		if bytes.Contains(data, []byte(word)) {
			s.t.Errorf("%s has leaked in %s", word, data)
		}
	}
}

func inRescue() state.DisclosureScope { return state.DisclosureScope{Groups: []fusion.Number{rescue}} }

func square() []state.AnnotationPoint {
	return []state.AnnotationPoint{{Lat: 30, Lon: 119}, {Lat: 31, Lon: 119}, {Lat: 31, Lon: 120}, {Lat: 30, Lon: 120}}
}
