package onesite

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"net/http"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/voice/codec"
	"github.com/guantong-net/guantong/testbed/drill/harness"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/federation"
)

// Participants "speak" by beeping, each at a pitch of its own, so a listener can tell whom it hears. They
// are numbered by pitch: the consoles 0 to 2, the telephones 3 and 4. An [8]float64 holds ms for each
// pitch.

// notAsMonitor is the argument of Join for an ordinary participant.
const notAsMonitor = false

// participant is a person at a console that is built on the Go client.
type participant struct {
	name  string
	pitch int // index of the pitch of its beeps
	unit  fusion.Number
	api   *peer.API
	desk  *federation.Desk
	ear   *harness.Crowd // measures for how long it hears each pitch
}

// oneSiteConference is a conference at one site, with its participants.
type oneSiteConference struct {
	drill  *harness.Drill
	server *peer.Server
	admin  *peer.API
	people []*participant // chief, deputy, officer
	phones []*harness.Beeper
	conf   state.Conference
	spoken [8]float64 // ms of speech that the others should have heard, by participant
}

// RunConference holds a conference at one site, with the Go client and telephones, then one of two sites with
// real consoles.
func RunConference(d *harness.Drill, fs *flag.FlagSet) harness.Run {
	sites := fs.Int("sites", 0, "1: only what one site needs; 2: only what takes two; 0: both")
	return func(ctx context.Context) error {
		if *sites != 2 {
			if err := atOneSite(ctx, d); err != nil {
				return err
			}
		}
		if *sites != 1 {
			return acrossSites(ctx, d)
		}
		return nil
	}
}

func atOneSite(ctx context.Context, d *harness.Drill) error {
	m := &oneSiteConference{drill: d}
	defer d.Part()() // stops all that is started from here on
	return harness.InTurn(ctx, m.setUp, m.open, m.everybodyIsHeard, m.severalAtOnce, m.checkMuting, m.checkRemoval, m.nextChair,
		m.endAndCheck)
}

func (m *oneSiteConference) setUp(ctx context.Context) (err error) {
	if m.server, m.admin, err = m.drill.StartServer(ctx, peer.ServerConfig{}); err != nil {
		return err
	}
	roles := []fusion.Role{fusion.Commander, fusion.Dispatcher, fusion.UnitRole}
	for i, name := range []string{"chief", "deputy", "officer"} {
		p, err := m.newParticipant(ctx, name, i, harness.Local(uint16(101+i)), roles[i])
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		m.people = append(m.people, p)
	}
	for i, name := range []string{"brigade", "pilot"} {
		p, err := m.drill.NewBeeper(ctx, m.server, name, 3+i, harness.Local(uint16(801+i)), m.server.Phones[i])
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
		m.phones = append(m.phones, p)
	}
	return nil
}

// newParticipant adds a user and opens its console.
func (m *oneSiteConference) newParticipant(ctx context.Context, name string, pitch int, unit fusion.Number, role fusion.Role) (*participant, error) {
	a, err := harness.AddUser(ctx, m.server, m.admin, name, unit, role)
	if err != nil {
		return nil, err
	}
	p := &participant{name: name, pitch: pitch, unit: unit, ear: &harness.Crowd{}}
	if p.desk, err = harness.OpenDesk(ctx, m.server, a, harness.DecodeFor(p.ear.Take), sdk.Handler{}); err != nil {
		return nil, err
	}
	m.drill.AtEnd(p.desk.Close)
	p.api = m.server.API().With(p.desk.Client.Token())
	return p, nil
}

// say sends beeps with half a second of silence before and after, like an open microphone.
func (p *participant) say(ctx context.Context, count int) error {
	quiet := harness.SilentFrames(25)
	return harness.SpeakAt(ctx, p.desk, slices.Concat(quiet, harness.Beeps(p.pitch, count, codec.PCMRate), quiet))
}

func (m *oneSiteConference) act(ctx context.Context, by *participant, q wire.ConferenceDeed) error {
	return by.api.Call(ctx, http.MethodPost, "/conferences/"+m.conf.ID.String()+"/acts", q, nil)
}

func (m *oneSiteConference) info(ctx context.Context) (x wire.ConferenceInfo, err error) {
	err = m.people[0].api.Call(ctx, http.MethodGet, "/conferences/"+m.conf.ID.String(), nil, &x)
	return x, err
}

// await polls the conference until the condition holds, and reports a check.
func (m *oneSiteConference) await(ctx context.Context, what string, limit time.Duration, cond func(wire.ConferenceInfo) bool) error {
	return m.drill.Soon(ctx, what, limit, func() (bool, error) {
		x, err := m.info(ctx)
		return err == nil && cond(x), err
	})
}

func allPresent(x wire.ConferenceInfo, units ...fusion.Number) bool {
	absent := func(unit fusion.Number) bool {
		return !slices.ContainsFunc(x.Attendees, func(a state.Attendee) bool { return a.Unit == unit && a.There() })
	}
	return !slices.ContainsFunc(units, absent)
}

// open opens the conference and calls the telephones by number.
func (m *oneSiteConference) open(ctx context.Context) error {
	chief, deputy, officer := m.people[0], m.people[1], m.people[2]
	chairs := []fusion.Number{chief.unit, deputy.unit} // in the order in which they take the chair
	request := wire.ConferenceRequest{Name: "防汛会商", Line: chairs, Units: []fusion.Number{officer.unit}}
	if err := chief.api.Call(ctx, http.MethodPost, "/conferences", request, &m.conf); err != nil {
		return err
	}
	for _, p := range m.people {
		if _, err := p.desk.Session.Join(ctx, fusion.GroupTalk(m.conf.Group), notAsMonitor); err != nil {
			return fmt.Errorf("%s joins: %w", p.name, err)
		}
	}
	called := time.Now()
	if err := m.act(ctx, chief,
		wire.ConferenceDeed{Act: state.ActCall,
			Units: []fusion.Number{m.phones[0].Unit, m.phones[1].Unit}}); err != nil {
		return err
	}
	err := m.await(ctx, "telephones that are called by number come in", 15*time.Second, func(x wire.ConferenceInfo) bool {
		return allPresent(x, chief.unit, deputy.unit, officer.unit, m.phones[0].Unit, m.phones[1].Unit) &&
			x.Conference.Chair == chief.unit
	})
	m.drill.Figure("telephones_in_s", time.Since(called).Seconds())
	for _, p := range m.phones {
		err = errors.Join(err, p.Hush(true)) // a telephone beeps until it is hushed
	}
	return errors.Join(err, harness.Pause(ctx, 7*time.Second)) // each telephone hears a prompt first
}

// speak has participant n speak: consoles come first, then telephones.
func (m *oneSiteConference) speak(ctx context.Context, n, count int) error {
	if n < len(m.people) {
		return m.people[n].say(ctx, count)
	}
	p := m.phones[n-len(m.people)]
	length := time.Duration(count) * (harness.BeepOn + harness.BeepOff)
	return errors.Join(p.Hush(false), harness.Pause(ctx, length), p.Hush(true),
		harness.Pause(ctx, 500*time.Millisecond))
}

// heardDuring has several participants speak at once. It returns how many ms of each talker every participant
// heard: consoles first, then telephones.
func (m *oneSiteConference) heardDuring(ctx context.Context, count int, talkers ...int) (heard [][8]float64, err error) {
	from := time.Now()
	for _, p := range m.phones {
		p.Listen()
	}
	var speaking errgroup.Group
	for _, n := range talkers {
		speaking.Go(func() error { return m.speak(ctx, n, count) })
	}
	err = errors.Join(speaking.Wait(), harness.Pause(ctx, 1500*time.Millisecond))
	for _, p := range m.people {
		var ms [8]float64
		for n := range ms {
			ms[n] = p.ear.Since(n, from)
		}
		heard = append(heard, ms)
	}
	for _, p := range m.phones {
		ms, heardErr := p.HeardOf()
		heard, err = append(heard, ms), errors.Join(err, heardErr)
	}
	return heard, err
}

func (m *oneSiteConference) name(n int) string {
	if n < len(m.people) {
		return m.people[n].name
	}
	return m.phones[n-len(m.people)].Name
}

// allHear has participants say count beeps at once. Each must be heard by all others and not by itself.
func (m *oneSiteConference) allHear(ctx context.Context, what string, count int, talkers ...int) error {
	heard, err := m.heardDuring(ctx, count, talkers...)
	if err != nil {
		return err
	}
	want := float64(count) * harness.BeepOn.Seconds() * 1000 // ms of sound
	var wrong []string
	for _, n := range talkers {
		m.spoken[n] += want
		for listener, ms := range heard {
			switch {
			case listener == n && ms[n] > 100:
				wrong = append(wrong, fmt.Sprintf("%s hears himself for %.0f ms", m.name(n), ms[n]))
			case listener != n && ms[n] < 0.8*want:
				wrong = append(wrong, fmt.Sprintf("%s hears %.0f ms of %s", m.name(listener), ms[n], m.name(n)))
			}
		}
	}
	m.drill.Check(what, fmt.Sprintf("%.0f ms of each, by all others", want), harness.OrNone(wrong), len(wrong) == 0)
	return nil
}

func (m *oneSiteConference) everybodyIsHeard(ctx context.Context) error {
	const beeps = 10
	for n := range len(m.people) + len(m.phones) {
		if err := m.allHear(ctx, m.name(n)+" speaks without a key", beeps, n); err != nil {
			return err
		}
	}
	return nil
}

func (m *oneSiteConference) severalAtOnce(ctx context.Context) error {
	const beeps, chief, deputy, firstTelephone = 20, 0, 1, 3
	return m.allHear(ctx, "three speak at once", beeps, chief, deputy, firstTelephone)
}

// checkUnheard checks that nobody hears participant n.
func (m *oneSiteConference) checkUnheard(ctx context.Context, what string, n int) error {
	const beeps = 8
	heard, err := m.heardDuring(ctx, beeps, n)
	if err != nil {
		return err
	}
	worst := 0.0
	for _, ms := range heard {
		worst = max(worst, ms[n])
	}
	m.drill.Check(what, "nobody hears it", fmt.Sprintf("%.0f ms", worst), worst < 60)
	return nil
}

// checkMuting has the chair mute everybody, and then unmute a telephone that raises its hand.
func (m *oneSiteConference) checkMuting(ctx context.Context) error {
	const officersConsole, firstTelephone, beeps = 2, 3, 10
	chief, officer := m.people[0], m.people[2]
	if err := m.act(ctx, officer, wire.ConferenceDeed{Act: state.ActMute, Who: chief.unit.String(), On: true}); err == nil {
		m.drill.Check("only the chair mutes", "refused", "done", false)
	}
	if err := m.act(ctx, chief, wire.ConferenceDeed{Act: state.ActQuiet, On: true}); err != nil {
		return err
	}
	if err := errors.Join(harness.Pause(ctx, 500*time.Millisecond),
		m.checkUnheard(ctx, "a console is muted", officersConsole),
		m.checkUnheard(ctx, "a telephone is muted", firstTelephone)); err != nil {
		return err
	}
	if err := m.phones[0].Phone.Press("*", 120*time.Millisecond); err != nil {
		return err
	}
	unit := m.phones[0].Unit
	handRaised := func(x wire.ConferenceInfo) bool {
		return slices.ContainsFunc(x.Attendees, func(a state.Attendee) bool { return a.Unit == unit && a.Hand.On })
	}
	if err := m.await(ctx, "a telephone raises a hand by its star", 3*time.Second, handRaised); err != nil {
		return err
	}
	if err := errors.Join(m.act(ctx, chief, wire.ConferenceDeed{Act: state.ActMute, Who: unit.String(), On: false}),
		harness.Pause(ctx, 3*time.Second)); err != nil {
		return err
	}
	if err := m.allHear(ctx, "who is given the word is heard", beeps, firstTelephone); err != nil {
		return err
	}
	return m.act(ctx, chief, wire.ConferenceDeed{Act: state.ActQuiet, On: false})
}

// checkRemoval has the chair remove a telephone, whose own call back is refused until the chair calls it
// again. It also checks that a locked conference lets no new participant in.
func (m *oneSiteConference) checkRemoval(ctx context.Context) error {
	chief, pilot := m.people[0], m.phones[1]
	if err := m.act(ctx, chief,
		wire.ConferenceDeed{Act: state.ActRemove, Who: pilot.Unit.String(), On: true}); err != nil {
		return err
	}
	gone := func(x wire.ConferenceInfo) bool { return !allPresent(x, pilot.Unit) }
	if err := errors.Join(m.await(ctx, "who is removed is gone", 3*time.Second, gone),
		awaitHangUp(ctx, m.drill, "a telephone that is removed is hung up", chief.api, pilot.Unit)); err != nil {
		return err
	}
	again := time.Now()
	if err := errors.Join(pilot.Phone.Command("dial "+m.conf.Group.String()),
		awaitRefusedCall(ctx, m.drill, "who was removed calls back and is refused", chief.api, pilot.Unit, again)); err != nil {
		return err
	}
	x, err := m.info(ctx)
	if err != nil {
		return err
	}
	m.drill.Check("who was removed does not come back alone", "stays out", fmt.Sprintf("in: %t", allPresent(x, pilot.Unit)),
		!allPresent(x, pilot.Unit))
	if err := errors.Join(m.act(ctx, chief, wire.ConferenceDeed{Act: state.ActLock, On: true}),
		m.act(ctx, chief, wire.ConferenceDeed{Act: state.ActCall, Units: []fusion.Number{pilot.Unit}})); err != nil {
		return err
	}
	pilot.Mute = false // a new call starts unmuted
	if err := m.await(ctx, "who is called again comes in, though it is locked", 10*time.Second,
		func(x wire.ConferenceInfo) bool { return allPresent(x, pilot.Unit) }); err != nil {
		return err
	}
	if err := pilot.Hush(true); err != nil {
		return err
	}
	defer m.drill.Part()() // closes the late participant's console
	const unusedPitch = 6
	late, err := m.newParticipant(ctx, "late", unusedPitch, harness.Local(120), fusion.Dispatcher)
	if err != nil {
		return err
	}
	_, err = late.desk.Session.Join(ctx, fusion.GroupTalk(m.conf.Group), notAsMonitor)
	m.drill.Check("a locked conference lets nobody new in", "conference_locked", fusion.ReasonOf(err),
		fusion.ReasonOf(err) == "conference_locked")
	return nil
}

// nextChair has the chief leave. The deputy must take the chair, and then records a decision.
func (m *oneSiteConference) nextChair(ctx context.Context) error {
	chief, deputy := m.people[0], m.people[1]
	if err := chief.desk.Session.Leave(ctx, fusion.GroupTalk(m.conf.Group)); err != nil {
		return err
	}
	if err := m.await(ctx, "the chair leaves, the next in the line leads", 12*time.Second, func(x wire.ConferenceInfo) bool { return x.Conference.Chair == deputy.unit }); err != nil {
		return err
	}
	return m.act(ctx, deputy, wire.ConferenceDeed{Act: state.ActDecide, Text: decision})
}

// endAndCheck ends the conference, and checks its minutes and its recording.
func (m *oneSiteConference) endAndCheck(ctx context.Context) error {
	if err := m.act(ctx, m.people[1], wire.ConferenceDeed{Act: state.ActEnd}); err != nil {
		return err
	}
	x, err := m.info(ctx)
	if err != nil {
		return err
	}
	var lines []string
	for _, l := range x.Minutes {
		lines = append(lines, l.Kind)
	}
	m.drill.Check("the minutes say what happened", "who leads, what was decided, the end", strings.Join(lines, " "),
		len(lines) > 5 && slices.Contains(lines, "chair") && slices.Contains(lines, "decide") &&
			lines[len(lines)-1] == "end")
	if err := errors.Join(awaitHangUp(ctx, m.drill, "it is over: telephones are hung up", m.people[0].api, m.phones[0].Unit,
		m.phones[1].Unit), m.checkTalkTimes(ctx)); err != nil {
		return err
	}
	return errors.Join(m.checkExport(ctx), m.checkRecordings(ctx, m.people[0].api))
}

// checkTalkTimes checks that the attendance says how long each participant has spoken.
func (m *oneSiteConference) checkTalkTimes(ctx context.Context) error {
	x, err := m.info(ctx)
	pitchOf := make(map[fusion.Number]int)
	for n, p := range m.people {
		pitchOf[p.unit] = n
	}
	for n, p := range m.phones {
		pitchOf[p.Unit] = len(m.people) + n
	}
	var wrong []string
	for _, a := range x.Attendees {
		if n, ok := pitchOf[a.Unit]; ok && float64(a.Talked) < m.spoken[n]/1000-1 { // in seconds, one to spare
			wrong = append(wrong, fmt.Sprintf("%s has %d s of %.0f", m.name(n), a.Talked, m.spoken[n]/1000))
		}
	}
	m.drill.Check("the attendance says how long each has spoken", "nothing missing", harness.OrNone(wrong), len(wrong) == 0)
	return err
}

// checkExport checks that an export of that time contains the conference, its attendance and its decision.
func (m *oneSiteConference) checkExport(ctx context.Context) error {
	z, err := harness.Export(ctx, m.people[0].api,
		fmt.Sprintf("from=%d&to=%d", m.conf.Start-1000, time.Now().Add(time.Minute).UnixMilli()))
	if err != nil {
		return fmt.Errorf("export: %w", err)
	}
	wants := map[string]string{"conferences.json": m.conf.Name, "attendance.json": "deputy", "minutes.json": decision, "manifest.json": "minutes.json"}
	var missing []string
	for name, text := range wants {
		content, err := fs.ReadFile(z, name)
		if err != nil || !bytes.Contains(content, []byte(text)) {
			missing = append(missing, name)
		}
	}
	m.drill.Check("an export holds the conference, who was there and what was decided", "nothing missing",
		harness.OrNone(missing), len(missing) == 0)
	return nil
}

const decision = "三小时内转移低洼村组群众" // "move the low-lying villages within three hours"

// checkRecordings checks how much of each participant's speech is in the recordings of the conference.
func (m *oneSiteConference) checkRecordings(ctx context.Context, api *peer.API) error {
	var page wire.BurstPage
	if err := api.Call(ctx, http.MethodGet, "/bursts?limit=500&group="+m.conf.Group.String(), nil, &page); err != nil {
		return err
	}
	var total [8]float64
	for _, b := range page.Items {
		sound, err := harness.BurstSound(ctx, api, b.ID, codec.PCMRate)
		if err != nil {
			return err
		}
		ms := harness.InSound(sound)
		for n := range total {
			total[n] += ms[n]
		}
	}
	m.drill.Figure("turns_recorded", float64(len(page.Items)))
	worst := 1.0
	for n, want := range m.spoken {
		if want > 0 {
			worst = min(worst, total[n]/want)
		}
	}
	m.drill.AtLeast("recorded_share_min", worst, 0.9)
	return nil
}
