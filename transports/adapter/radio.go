package adapter

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	lru "github.com/hashicorp/golang-lru/v2"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/inbox"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/people/owners"
	"github.com/guantong-net/guantong/fusion/quota"
	"github.com/guantong-net/guantong/fusion/radio"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/adapter/protocol"
)

// alarmEvery limits the alerts for a radio's emergency calls, since a radio in an emergency marks each call.
const alarmEvery = time.Minute

// raiser raises an alert, and returns nil only if it is stored: see escalation.RaiseAndWait.
type raiser func(context.Context, state.Alert) error

// radioRole is the role of a radio system: its talkgroups, and the private calls of its radios.
type radioRole struct {
	settings  Settings
	health    *health
	holder    func(number string) fusion.Number // 0: a stranger has the radio, or may have
	mayBeLost func(number string) bool
	isMember  func(unit, group fusion.Number) bool // may be nil
	talked    *lru.Cache[string, protocol.Word]    // the talkgroup of each radio's last burst
	channels  map[protocol.Word]*channel           // by talkgroup; empty for the one channel of Settings.Groups
	calls     *calls
	intake    *intake
	raise     raiser
	alarms    *quota.Rate // by radio
}

// addRadio adds the role. wait is how long speech waits for its frequency; 0: as usual.
func (a *Adapter) addRadio(d radio.Deps, wait time.Duration, people owners.System, raise raiser) (*radioRole, error) {
	s := a.settings
	holder := func(number string) fusion.Number {
		if a.mayBeLost(number) {
			return 0
		}
		return people.Unit(number)
	}
	d.Owner = func(_, number string) string {
		if holder(number) == 0 {
			return ""
		}
		return people.Name(number)
	}
	d.Standby = a.isShownElsewhere
	r := &radioRole{settings: s, health: a.health, holder: holder, mayBeLost: a.mayBeLost, raise: raise,
		channels: make(map[protocol.Word]*channel), calls: newCalls(s, d, a.health),
		alarms: quota.NewRate(1/alarmEvery.Seconds(), 1, time.Now)}
	r.talked, _ = lru.New[string, protocol.Word](maxHandsets) // fails only for a size below 1
	r.intake = newIntake(people, a.health, r.store)
	for talkgroup, c := range s.channels() {
		c.Wait = wait
		channel, err := newChannel(c, d, a.health, protocol.Message{Talkgroup: talkgroup})
		if err != nil {
			return nil, err
		}
		r.channels[talkgroup] = channel
	}
	a.roles, a.calls = append(a.roles, r), r.calls
	return r, nil
}

func (r *radioRole) run(ctx context.Context) {
	var running sync.WaitGroup
	defer running.Wait()
	for _, c := range r.channels {
		running.Go(func() { _ = c.Run(ctx) }) // it returns only when ctx ends
	}
	r.intake.run(ctx)
	r.calls.running.Wait()
}

func (r *radioRole) attach(s *session) {
	for _, c := range r.channels {
		c.transmitter.reset(s)
		c.attach(s)
	}
	r.calls.attach(s)
}

func (r *radioRole) detach() {
	for _, c := range r.channels {
		c.detach()
	}
	r.calls.detach()
}

func (r *radioRole) describe(s *transports.GatewayState) {
	for _, c := range r.channels {
		s.Channels = append(s.Channels, c.State())
	}
	slices.SortFunc(s.Channels, func(a, b radio.State) int { return cmp.Compare(a.Name, b.Name) })
}

func (r *radioRole) inCall() bool {
	var s transports.GatewayState
	r.describe(&s)
	return r.calls.count() > 0 || slices.ContainsFunc(s.Channels, radio.State.InCall)
}

func (r *radioRole) hear(s *session, m protocol.Message) bool {
	switch m.Type {
	case protocol.SOS:
		r.intake.take(s, m)
	case protocol.Dial, protocol.Answer, protocol.Hang:
		r.alarmIf(m.Emergency, m, callOf(m))
		s.reply(m.ID, r.calls.hear(s, m))
	case protocol.Talk, protocol.Speech, protocol.End:
		s.reply(m.ID, r.hearSpeech(s, m))
	default:
		return false
	}
	return true
}

func (r *radioRole) hearSpeech(s *session, m protocol.Message) error {
	c := r.channelOf(m)
	switch {
	case c == nil:
		r.alarmIf(m.Emergency, m, callOf(m))
		return r.refuse(s, m)
	case m.Type == protocol.Talk:
		if m.Talkgroup != "" {
			r.talked.Add(strings.TrimLeft(string(m.From), "0"), m.Talkgroup)
		}
		call := callOf(m)
		call.Stranger = r.mayBeLost(string(m.From))
		r.alarmIf(m.Emergency, m, c.receiver.talk(call))
	case m.Type == protocol.Speech:
		c.receiver.speech(m.Data)
	default:
		c.receiver.end()
	}
	return nil
}

func (r *radioRole) channelOf(m protocol.Message) *channel {
	if m.Call != "" {
		return r.calls.channelOf(m.Call)
	}
	return r.channels[m.Talkgroup]
}

// refuse tells a talker whom no group hears. A system may have talkgroups that aren't ours, so that is no fault.
func (r *radioRole) refuse(s *session, m protocol.Message) error {
	if m.Talkgroup == "" && m.Call == "" {
		r.health.note("bad_line", transports.FaultMisbehaves, "it breaks the protocol: "+m.Type+" needs talkgroup or call")
	} else if m.Type == protocol.Talk {
		r.health.count("unknown_talkgroup")
		s.tell(protocol.Message{Type: protocol.Refused, Talkgroup: m.Talkgroup, Call: m.Call, Why: radio.NoGroup}, refusalRoom)
	}
	return errNoChannel
}

var errNoChannel error = refusal{why: "there is no such talkgroup or call", final: true}

// callOf shows a number that no radio can have as a part of the name.
func callOf(m protocol.Message) radio.Call {
	const maxAlias = 48 // octets
	number, err := strconv.ParseUint(string(m.From), 10, 32)
	if err != nil {
		number, m.Name = 0, string(m.From)+" "+m.Name
	}
	group, _ := strconv.ParseUint(string(m.Group), 10, 32) // 0: the group that spoke last
	return radio.Call{Address: uint32(group), Unit: uint32(number), Name: fusion.Shorten(notify.Label(m.Name), maxAlias),
		Emergency: m.Emergency}
}

// alarmIf raises an alert for an emergency call. It doesn't ask the channel, which would take a call during our own
// transmission for an echo.
func (r *radioRole) alarmIf(emergency bool, m protocol.Message, call radio.Call) {
	from := "?"
	if !emergency {
		return
	} else if call.Unit != 0 {
		from = strconv.FormatUint(uint64(call.Unit), 10)
	}
	if r.alarms.Allow(from) {
		// It has no ID, so no session is answered.
		r.intake.take(nil, protocol.Message{Type: protocol.SOS, From: protocol.Word(from), Text: call.Name,
			Talkgroup: m.Talkgroup})
	}
}

// store raises the alert for the unit that carries the radio, or else for the adapter's own.
func (r *radioRole) store(ctx context.Context, m protocol.Message) error {
	holder := r.holder(string(m.From))
	name, unit := r.settings.Name, cmp.Or(holder, r.settings.Handsets.Unit)
	// In English: "[gateway] radio N has raised an emergency alarm (number not verified)".
	text := fmt.Sprintf("【%s】电台 %s 发出紧急告警（号码未鉴权）%s", name, notify.Label(string(m.From)), inbox.Printable(m.Text))
	return r.raise(ctx, state.Alert{ID: keyOf(m).Derive(name), Unit: unit, Group: r.groupOf(m, holder),
		Text: text, Device: state.RadioDevice(callOf(m).Unit, name), Lat: m.Lat, Lon: m.Lon})
}

// groupOf returns the group in which a radio that calls for help most likely listens.
func (r *radioRole) groupOf(m protocol.Message, holder fusion.Number) fusion.Number {
	last, _ := r.talked.Peek(strings.TrimLeft(string(m.From), "0"))
	for _, fits := range []func(Talkgroup) bool{
		func(t Talkgroup) bool { return t.Number == string(m.Talkgroup) },
		func(t Talkgroup) bool { return t.Number == string(last) },
		func(t Talkgroup) bool { return r.isMember != nil && r.isMember(holder, t.Group) },
		func(Talkgroup) bool { return true },
	} {
		if i := slices.IndexFunc(r.settings.Talkgroups, fits); i >= 0 {
			return r.settings.Talkgroups[i].Group
		}
	}
	return r.settings.Groups[0]
}
