package notify_test

import (
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/warning"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
)

const sysadmin fusion.Number = 19991

func (s *site) addSysadmin(name string, roles ...fusion.Role) {
	s.do(command.UnitSet, state.Unit{Number: sysadmin, Name: name, Kind: state.PersonUnit})
	s.do(command.UserSet, state.UserChange{
		User:   state.User{Name: "sysadmin", Unit: sysadmin, Roles: append(roles, fusion.SystemAdmin)},
		Secret: &state.UserSecret{Name: "sysadmin", Password: "$argon2id$x"},
	})
}

func TestABuiltInAccountIsWarnedOnlyIfItMayBeAPerson(t *testing.T) {
	t.Parallel()
	with := func(kind command.Type, payload any) func(*site) {
		return func(s *site) {
			s.addSysadmin("系统管理员")
			s.do(kind, payload)
		}
	}
	for name, prepare := range map[string]func(*site){
		"bare":       func(s *site) { s.addSysadmin("系统管理员") },
		"alone":      func(s *site) { s.addSysadmin("系统管理员") },
		"renamed":    func(s *site) { s.addSysadmin("网管员") },
		"dispatcher": func(s *site) { s.addSysadmin("系统管理员", fusion.Dispatcher) },
		"named":      with(command.MemberSet, state.Member{Group: 11001, Unit: sysadmin}),
		"mobile":     with(command.ContactSet, state.Contact{Unit: sysadmin, Mobiles: []string{mobile(sysadmin)}}),
		"located":    with(command.FixSet, state.Fix{Unit: sysadmin, Lat: 28, Lon: 119, At: state.MillisOf(time.Now())}),
		"telephone": with(command.ExtensionSet, state.ExtensionChange{
			Extension: state.Extension{Unit: sysadmin, Username: "9991"},
			Secret:    &state.ExtensionSecret{MD5: strings.Repeat("a", 32), SHA256: strings.Repeat("a", 64)},
		}),
	} {
		s := newCounty(t)
		prepare(s)
		if name != "alone" {
			s.addPerson(state.Contact{Unit: 10001})
		}
		n := state.Notice{Kind: state.WarningIssued, Audience: state.Audience{Groups: []fusion.Number{11001}},
			Warning: &state.StoredWarning{Warning: warning.Warning{Parts: []warning.Part{{}}}}}
		list, err := state.Look(s, func(v *state.View) ([]state.Recipient, error) {
			return notify.Choose(v, n, s.cfg, s.now())
		})
		if err != nil || len(list) == 0 || (list[len(list)-1].Unit == sysadmin) != (name != "bare") {
			t.Errorf("%s: %+v, %v", name, list, err)
		}
	}
}

func TestABuiltInAccountWithAnOpenPageIsWarned(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		s := newCounty(t)
		s.addSysadmin("系统管理员")
		s.addPerson(state.Contact{Unit: 10001})
		s.pages = []fusion.Number{sysadmin}
		s.start("a")
		id := s.warn(warning.Red)
		s.runUntil(5 * time.Second)
		if r := s.recipient(id, sysadmin); r.Sent.Means != state.ByPage {
			t.Errorf("%+v", r)
		}
	})
}
