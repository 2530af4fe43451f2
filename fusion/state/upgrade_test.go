package state_test

import (
	"fmt"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// goldenBetween is the log of a site at cluster version 4 that gets ops from sites with a newer version. Its
// hashes come from release b87ba9f, which some of the site's nodes may still run.
func goldenBetween(t *testing.T) []command.Command {
	a, b := federated(t, 1, 2, 3), newSite(t)
	b.commandCount = 2 << 24
	var log []command.Command
	add := func(typ command.Type, payload any) fusion.ID {
		cmd := b.command(typ, payload)
		log = append(log, cmd)
		if err := b.apply(cmd).Err(); err != nil {
			t.Fatal(err)
		}
		return cmd.ID
	}
	seal := func(c op.Content, by fusion.Site) []byte { return must[[]byte](t)(op.Seal(c, siteKey(by))) }
	take := func(from, to fusion.Site, letters ...[]byte) {
		x := state.RelayTaking{From: from}
		for _, l := range letters {
			x.Letters = append(x.Letters, state.RelayLetter{Dest: to, Data: l})
		}
		add(command.RelayTake, x)
	}
	add(command.SiteSet, state.Site{Number: 2, Name: "乡镇", Realm: "guantong", Incarnation: 1<<32 | 2})
	add(command.VersionRaise, state.VersionChange{Version: 4})
	add(command.UnitSet, state.Unit{Number: 20001, Name: "终端", Kind: state.PersonUnit})
	add(command.GroupSet, state.Group{Number: 20100, Name: "抢险", Kind: state.TalkGroup, Precedence: fusion.Routine})
	add(command.PeerSet, peer(1))
	add(command.PeerSet, peer(3))
	add(command.GroupShare, state.GroupSharing{Group: 20100, Sites: []fusion.Site{1}})
	ownBurst := add(command.BurstIndex, state.Burst{Groups: []fusion.Number{20100}, Talker: 20001, Start: state.Millis(b.now - 9000), Duration: 4000, Heard: 4000, Codec: "opus", File: fmt.Sprintf("sha256:%064x", 1), Size: 4000,
		Precedence: fusion.Priority})

	a.do(command.GroupSet, state.Group{Number: meetingGroup, Name: "联合会商", Kind: state.TemporaryGroup, Ends: state.Millis(a.now + 1e9)})
	a.do(command.GroupShare, state.GroupSharing{Group: meetingGroup, Sites: []fusion.Site{2}})
	share(a, 2)
	id := a.do(command.ConferenceOpen, state.ConferenceOpening{Group: meetingGroup, Name: "联合会商", Line: []fusion.Number{10001}})
	a.join(id, "n", 10001)
	burst := recordBurst(a, 10100, 1, 5000)
	a.do(command.BurstSketch, state.Sketch{Burst: burst.ID, Site: 2, Heard: 5000, Data: []byte("\xc0\xde\xc2\x01\x00\x04\x00speech")})
	take(1, 2, a.owed(2)...)

	heard := struct {
		Burst fusion.ID           `cbor:"1,keyasint"`
		State state.CarriageState `cbor:"2,keyasint"`
	}{ownBurst, state.HeardThin}
	unknownField := must[[]byte](t)(op.MarshalPayload(map[int]int{99: 1}))
	// One op that this site can read; then an unknown field, an unknown version and an unknown type, which
	// wait.
	for i, o := range []op.Op{
		{Type: op.BurstHeard, Version: 1, Payload: must[[]byte](t)(op.MarshalPayload(heard))},
		{Type: op.UnitDefined, Version: 1, Payload: unknownField},
		{Type: op.UnitDefined, Version: 2, Payload: unknownField},
		{Type: 999, Version: 1, Payload: unknownField},
	} {
		o.ID, o.Origin, o.Incarnation, o.At, o.Audience = fusion.ID{9, byte(i)}, 1, 1<<32|1, 1, []op.Sequence{{Site: 2, Seq: uint64(100 + i)}}
		take(1, 2, seal(&o, 1))
	}
	inTransit := op.Op{ID: fusion.ID{8}, Origin: 3, Incarnation: 1<<32 | 3, At: b.now, Type: op.MessageSent, Version: 1, Audience: []op.Sequence{{Site: 1, Seq: 1}}, Payload: unknownField}
	take(3, 1, seal(&inTransit, 3))
	take(1, 3, seal(&op.Ack{By: 1, Origin: 3, Incarnation: 1<<32 | 3, Numbers: op.Span(1, 1)}, 1))
	for len(log)%10 != 0 { // so that the log ends with a hash
		add(command.AuditAdd, state.Audit{Action: "login", Target: "zhang", Result: "ok"})
	}
	return log
}

// The site is that of goldenBetween.
func TestUnknownOpsWaitForEachLaterVersion(t *testing.T) {
	s := newSite(t)
	for _, cmd := range goldenBetween(t) {
		s.apply(cmd)
	}
	s.commandCount = 3 << 24
	for version := uint32(4); version <= state.ClusterVersion; version++ {
		if version > 4 {
			s.do(command.VersionRaise, state.VersionChange{Version: version})
		}
		if n := must[int](t)(s.view().Blocked(1)); n != 3 {
			t.Errorf("at version %d, %d ops wait, want 3", version, n)
		}
	}
}
