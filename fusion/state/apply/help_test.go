package apply_test

import (
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/clock"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/rulebook"
)

const startTime = int64(1_800_000_000_000) // ms since 1970

const passwordHash = "$argon2id$v=19$m=65536,t=3,p=2$c2FsdA$aGFzaA"

// site is a state under test: a Machine on a Memory. Its clock advances by a second with each command.
type site struct {
	t            testing.TB
	machine      *apply.Machine
	mem          *kv.Memory
	now          int64  // ms since 1970
	commandCount uint64 // makes the request IDs
	events       []state.Event
	jumps        clock.Jumps       // of now
	log          []command.Command // up to one more than a golden log takes
}

// A fileHash is "sha256:" and 64 hexadecimal digits. Tests cut telephones' password digests from it.
const (
	hexStart = len("sha256:")
	md5End   = hexStart + 32
)

func newSite(t testing.TB) *site { return newSiteAt(t, state.ClusterVersion) }

// newSiteAt is for tests of an upgrade or a migration.
func newSiteAt(t testing.TB, version uint32) *site {
	s := &site{t: t, machine: rulebook.Current, mem: kv.NewMemory(), now: startTime - 1000}
	s.commandCount = 1 << 31 // tests count their request IDs from 0
	s.raiseTo(version)
	s.commandCount = 0
	if *goldenName != "" && version == state.ClusterVersion {
		s.keepLog()
	}
	return s
}

func (s *site) raiseTo(version uint32) {
	s.t.Helper()
	s.do(command.VersionRaise, state.VersionChange{Version: version})
}

func (s *site) command(typ command.Type, payload any) command.Command {
	s.t.Helper()
	s.commandCount++
	s.now += 1000
	id := fusion.ID{0xff, byte(s.commandCount >> 24), byte(s.commandCount >> 16), byte(s.commandCount >> 8),
		byte(s.commandCount)}
	cmd, err := command.New(typ, id, uint64(s.now)<<16, s.now, "zhang", payload)
	if err != nil {
		s.t.Fatal(err)
	}
	cmd.Jumps = state.JumpsFor(cmd, s.jumps)
	return cmd
}

func (s *site) apply(cmd command.Command) state.Result {
	s.t.Helper()
	res, events, err := s.machine.Apply(s.mem, cmd, s.commandCount)
	if err != nil {
		s.t.Fatal(err)
	}
	s.events = append(s.events, events...)
	if len(s.log) <= maxGoldenCommands {
		s.log = append(s.log, cmd)
	}
	return res
}

// do applies a command that must succeed, and returns its ID.
func (s *site) do(typ command.Type, payload any) fusion.ID {
	s.t.Helper()
	cmd := s.command(typ, payload)
	if err := s.apply(cmd).Err(); err != nil {
		s.t.Fatalf("command %d: %v", typ, err)
	}
	return cmd.ID
}

// refused applies a command that must be refused with this reason.
func (s *site) refused(reason string, typ command.Type, payload any) {
	s.t.Helper()
	before := s.lastEvent()
	if res := s.apply(s.command(typ, payload)); res.Reason != reason {
		s.t.Fatalf("command %d: got %+v, want %s", typ, res, reason)
	}
	if after := s.lastEvent(); before != after {
		s.t.Fatalf("a refused command changed the state: last event %d, then %d", before, after)
	}
}

func (s *site) lastEvent() uint64 {
	last, err := s.view().LastEvent()
	if err != nil {
		s.t.Fatal(err)
	}
	return last
}

func (s *site) view() *state.View {
	v := rulebook.Current.View(s.mem)
	v.Jumps = s.jumps
	return v
}

func (s *site) hash() string {
	s.t.Helper()
	h, err := state.Hash(s.mem)
	if err != nil {
		s.t.Fatal(err)
	}
	return string(h)
}

// must returns the value of a query that must succeed.
func must[T any](t testing.TB) func(T, error) T {
	return func(v T, err error) T {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return v
	}
}

// sampleSite returns site 1 with units 10001 to 10003, groups 10100 and 10101, position 10200, the dispatcher
// zhang (10001) and a file. Unit 10002 is a member of 10100.
func sampleSite(t testing.TB) *site { return sampleSiteAt(t, state.ClusterVersion) }

func sampleSiteAt(t testing.TB, version uint32) *site {
	s := newSiteAt(t, version)
	s.do(command.SiteSet, state.Site{Number: 1, Name: "县指挥中心", Realm: "guantong", Incarnation: 1})
	for i, name := range []string{"值班员", "抢险一队", "抢险二队"} {
		s.do(command.UnitSet, state.Unit{Number: fusion.Number(10001 + i), Name: name, Kind: state.PersonUnit})
	}
	for i, name := range []string{"指挥", "抢险"} {
		s.do(command.GroupSet, state.Group{Number: fusion.Number(10100 + i), Name: name, Kind: state.TalkGroup, Precedence: fusion.Routine})
	}
	s.do(command.PositionSet, state.Position{Number: 10200, Name: "值班席"})
	s.do(command.UserSet, state.UserChange{User: state.User{Name: "zhang", Unit: 10001, Roles: []fusion.Role{fusion.Dispatcher}}, Secret: &state.UserSecret{Password: passwordHash}})
	s.do(command.MemberSet, state.Member{Group: 10100, Unit: 10002, Talk: true})
	s.do(command.FileStored, sampleFile())
	return s
}

func sampleFile() state.Attachment {
	return state.Attachment{Hash: fileHash('a'), Name: "大坝.jpg", Type: "image/jpeg", Size: 100}
}

func fileHash(c byte) string {
	h := []byte("sha256:")
	for range 64 {
		h = append(h, c)
	}
	return string(h)
}

func messageTo(to ...fusion.Number) state.Message {
	return state.Message{From: 10001, To: to, Text: "水位上涨", Precedence: fusion.Routine}
}
