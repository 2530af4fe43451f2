package adapter

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/notify/handset"
	"github.com/guantong-net/guantong/fusion/people/owners"
	"github.com/guantong-net/guantong/fusion/radio/fleet"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/testbed/rig/bubble"
	"github.com/guantong-net/guantong/testbed/rig/memstate"
	"github.com/guantong-net/guantong/transports"
	"github.com/guantong-net/guantong/transports/adapter/protocol"
	"github.com/guantong-net/guantong/transports/kind"
)

// system is an adapter with the roles radio and handsets. It plays the switchboard too.
type system struct {
	*Adapter
	*fakes
	group *talkGroup
	desk  *slowDesk
	texts *handsets
	radio *radioRole
	fleet *fleet.Fleet

	mu      sync.Mutex
	lines   []switchboard.Line
	events  []string
	present int
}

func (x *system) note(event string) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.events = append(x.events, event)
}

func (x *system) Incoming(l switchboard.Line, _ string) {
	x.note("incoming " + l.Caller().Digits)
	x.mu.Lock()
	defer x.mu.Unlock()
	x.lines = append(x.lines, l)
}

func (x *system) Answered(_ switchboard.Line, early bool)       { x.note(fmt.Sprint("answered ", !early)) }
func (x *system) Ended(_ switchboard.Line, c switchboard.Cause) { x.note("ended " + string(c)) }
func (x *system) Held(switchboard.Line, bool)                   {}
func (x *system) Transfer(switchboard.Line, string)             {}

func (x *system) enter(fusion.Number) (leave func()) {
	count := func(n int) {
		x.mu.Lock()
		defer x.mu.Unlock()
		x.present += n
	}
	count(1)
	return func() { count(-1) }
}

// after returns what has happened by then.
func (x *system) after(wait time.Duration) (events []string, present int) {
	time.Sleep(wait)
	synctest.Wait()
	x.mu.Lock()
	defer x.mu.Unlock()
	return slices.Clone(x.events), x.present
}

func runSystem(t *testing.T, script func(*fake, protocol.Message)) *system {
	s := Settings{Name: "PDT", Roles: []protocol.Role{protocol.Radio, protocol.Handsets}, Command: []string{"fake"},
		Talkgroups: []Talkgroup{{"9001", group}, {"9002", group + 1}}, Codes: map[string]string{"1": "收到"},
		Handsets: handset.Config{People: []handset.Person{{Number: "701", Unit: 10821}}}}
	x := &system{Adapter: newAdapter(s, quiet()), group: newTalkGroup(t), desk: &slowDesk{}}
	x.fleet = fleet.New(nil, nil, x.enter, nil)
	people := s.Handsets.Owners(nil)
	commands := x.addCommands(x.fleet, people)
	role, err := x.addRadio(x.group.deps, 0, people, x.group.raise)
	if err != nil || s.check(1) != nil {
		t.Fatal(err, s.check(1))
	}
	x.radio = role
	role.calls.board = kind.Calls{Events: x, Incoming: x}
	x.texts = x.addHandsets(people, commands)
	x.texts.desk = x.desk
	x.fakes = runFakes(t, x.Adapter, `"role":"handsets radio","sample_rate":8000,"can":"call check locate stun"`,
		func(f *fake, m protocol.Message) {
			if answerRequests(f, m); script != nil {
				script(f, m)
			}
		})
	synctest.Wait()
	return x
}

func TestAnEmergencyInAForeignTalkgroupIsRefusedButRaisesItsAlert(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		x := runSystem(t, nil)
		f := x.latest()
		f.say(`{"type":"talk","talkgroup":9002,"from":"701","emergency":true}`)
		f.say(`{"type":"talk","talkgroup":"77","from":"702","emergency":true}`)
		refused := f.lines(protocol.Refused)
		wantFault(t, x.Adapter, true, "", "")
		x.group.mu.Lock()
		var groups []fusion.Number
		for _, a := range x.group.alerts {
			groups = append(groups, a.Group)
		}
		x.group.mu.Unlock()
		if slices.Sort(groups); len(refused) != 1 || refused[0].Talkgroup != "77" || !slices.Equal(groups, []fusion.Number{group, group + 1}) {
			t.Errorf("refused %+v, alerts in %v", refused, groups)
		}
		f.say(`{"type":"talk","from":"701"}`)
		wantFault(t, x.Adapter, true, transports.FaultMisbehaves, "needs talkgroup")
	})
}

func TestACommandSucceedsOnlyOnceTheRadioHasAnswered(t *testing.T) {
	const place = `{"type":"place","from":"701","lat":28,"lon":119%s}`
	for name, c := range map[string]struct {
		verb   fleet.Verb
		answer func(*fake, protocol.Message)
		reason string
	}{
		"a check":        {fleet.Check, (*fake).ok, ""},
		"a silent radio": {fleet.Stun, func(*fake, protocol.Message) {}, "radio_silent"},
		"a refusal": {fleet.Revive, func(f *fake, m protocol.Message) { f.say(`{"type":"error","id":%q,"why":"off"}`, m.ID) },
			"radio_refused"},
		"a program that dies": {fleet.Stun, func(f *fake, _ protocol.Message) { _ = f.Stop() }, "gateway_down"},
		"a place":             {fleet.Locate, func(f *fake, m protocol.Message) { f.ok(m); f.say(place, "") }, ""},
		"ok, but no place":    {fleet.Locate, (*fake).ok, "radio_silent"},
		"a place without a fix": {fleet.Locate, func(f *fake, m protocol.Message) {
			f.ok(m)
			f.say(`{"type":"place","from":"701","lat":0,"lon":0}`)
		}, "radio_silent"},
	} {
		t.Run(name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				x := runSystem(t, func(f *fake, m protocol.Message) {
					if m.Type == string(c.verb) && m.To == "701" {
						c.answer(f, m)
					}
				})
				err := x.fleet.Command(t.Context(), "PDT", "701", c.verb)
				if (err == nil) != (c.reason == "") || (err != nil && fusion.ReasonOf(err) != c.reason) {
					t.Errorf("got %v, want %q", err, c.reason)
				}
				if c.reason != "gateway_down" {
					wantFault(t, x.Adapter, true, "", "") // a radio's silence isn't the program's
				}
			})
		})
	}
}

func TestAnOwnerIsPresentWhileTheRadioIsOnAndAStunnedOneGetsNoTexts(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		x := runSystem(t, nil)
		for _, step := range []struct {
			line    string
			present int
		}{{`"register"`, 1}, {`"leave"`, 0}, {`"register","stunned":true`, 0}, {`"register"`, 0}} {
			x.latest().say(`{"from":"0701","type":%s}`, step.line)
			if _, present := x.after(2 * time.Second); present != step.present {
				t.Errorf("after %s, %d are present", step.line, present)
			}
		}
		if _, err := x.texts.offer(handset.Text{To: "701", Text: "转移", Done: func(error) {}}); fusion.FaultOf(err) != fusion.Busy {
			t.Errorf("a text for a stunned radio gives %v", err)
		}
		x.latest().say(`{"type":"register","from":"701","stunned":false}`)
		if _, present := x.after(2 * time.Second); present != 1 {
			t.Error("a radio that its system has revived isn't present")
		}
		x.kill()
		if _, present := x.after(0); present != 0 || x.fleet.Of(10821)[0].Registered != nil {
			t.Errorf("after the program's death, %d are present: %+v", present, x.fleet.Of(10821))
		}
	})
}

func TestAStunTakesBackTheTextsThatWaitForItsRadio(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		x := runSystem(t, nil)
		offer := func() error {
			_, err := x.texts.offer(handset.Text{To: "701", Text: "转移", Done: func(err error) { x.note(fusion.ReasonOf(err)) }})
			synctest.Wait()
			return err
		}
		_, _ = offer(), offer()
		go func() { _ = x.fleet.Command(t.Context(), "PDT", "701", fleet.Stun) }()
		events, _ := x.after(0)
		if err := offer(); !slices.Equal(events, []string{notify.OutOfReach}) || err == nil {
			t.Errorf("the waiting text ends with %v, and a new one with %v", events, err)
		}
	})
}

func TestALostRadioTellsOnlyItsOwnPlaceAndItsRedKeyNamesNobody(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		x := runSystem(t, nil)
		x.latest().say(`{"type":"register","from":"701","stunned":true}`)
		x.latest().say(`{"type":"place","from":"701","lat":28,"lon":119}`)
		x.latest().say(`{"type":"sos","id":"1","from":"701"}`)
		x.after(time.Second)
		x.group.mu.Lock()
		defer x.group.mu.Unlock()
		if r := x.fleet.Of(10821)[0]; r.Place == nil || r.Place.Lat != 28 || len(x.group.alerts) != 1 || x.group.alerts[0].Unit != 0 {
			t.Errorf("%+v, alerts %+v", r, x.group.alerts)
		}
	})
}

func TestARedKeyGoesToTheGroupInWhichItsRadioListens(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		x := runSystem(t, nil)
		x.radio.isMember = func(unit, g fusion.Number) bool { return unit == 10821 && g == group+1 }
		x.latest().say(`{"type":"talk","talkgroup":9002,"from":"702"}`)
		for _, from := range []string{"701", "702", "703"} {
			x.latest().say(`{"type":"sos","id":%[1]q,"from":%[1]q}`, from)
			x.after(time.Second)
		}
		x.group.mu.Lock()
		defer x.group.mu.Unlock()
		for i, want := range []fusion.Number{group + 1, group + 1, group} {
			if got := x.group.alerts[i].Group; got != want {
				t.Errorf("alert %d is in group %s, want %s", i, got, want)
			}
		}
	})
}

func TestATextGoesToTheRadioThatIsOnAndWaitsWhileNoneIs(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		x, book := runSystem(t, func(f *fake, m protocol.Message) {
			if m.Type == protocol.Text {
				f.ok(m)
			}
		}), bookWith(t, state.Contact{Unit: 10821, Radios: []state.Radio{"701", "711", "北斗:721"}})
		x.texts.people = book.System(nil, owners.AnyRadio)
		for _, step := range []struct{ line, want string }{
			{`"register","from":"711"`, "711"}, {`"register","from":"701"`, "701"}, {`"register","from":"701","stunned":true`, "711"},
			{`"leave","from":"711"`, notify.OutOfReach},
		} {
			x.latest().say(`{"type":%s}`, step.line)
			x.after(0)
			_, err := x.texts.offer(handset.Text{To: "701", Text: "转移", Done: func(error) {}})
			x.after(0)
			sent := x.latest().lines(protocol.Text)
			got := string(sent[len(sent)-1].To)
			if err != nil {
				got = fusion.ReasonOf(err)
			}
			if got != step.want {
				t.Errorf("after %s: %s, want %s", step.line, got, step.want)
			}
		}
	})
}

func bookWith(t *testing.T, x state.Contact) *owners.Book {
	record, err := memstate.New()
	book := owners.NewBook(record)
	err = errors.Join(err, record.Do(command.UnitSet, state.Unit{Number: x.Unit, Name: "巡查员", Kind: state.PersonUnit}),
		record.Do(command.ContactSet, x), book.Load())
	if err != nil {
		t.Fatal(err)
	}
	return book
}

func TestAStunThatIsConfirmedTooLateIsStillShown(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		x := runSystem(t, nil)
		err := x.fleet.Command(t.Context(), "PDT", "701", fleet.Stun)
		x.latest().ok(x.latest().lines(protocol.Stun)[0])
		if x.after(0); fusion.ReasonOf(err) != "radio_silent" || !x.fleet.Of(10821)[0].Stunned {
			t.Errorf("%v, and then %+v", err, x.fleet.Of(10821))
		}
	})
}

func TestARadioThatIsOffHoldsUpNoOtherAndIsNoFaultOfTheGateway(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		x := runSystem(t, func(f *fake, m protocol.Message) {
			switch m.To { // 702 never answers
			case "701":
				f.ok(m)
			case "703":
				f.say(`{"type":"error","id":%q}`, m.ID)
			}
		})
		x.latest().say(`{"type":"register","from":"701"}`)
		synctest.Wait()
		for _, to := range []string{"702", "703", "0701"} {
			done := func(err error) {
				x.note(fmt.Sprint(to, " ", err == nil, " ", fusion.ReasonOf(err) == notify.OutOfReach))
			}
			if _, err := x.texts.offer(handset.Text{To: to, Text: "转移", Done: done}); err != nil {
				t.Fatal(err)
			}
		}
		if got, _ := x.after(time.Second); !slices.Equal(slices.Sorted(slices.Values(got)), []string{"0701 true false", "703 false true"}) {
			t.Errorf("after a second: %q", got)
		}
		wantFault(t, x.Adapter, true, "", "")
	})
}

func TestAStatusCodeIsItsMeaningAsAText(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		x := runSystem(t, nil)
		for i, code := range []string{`1,"text":"OK"`, `"2","text":"已到达"`, `3`} {
			x.latest().say(`{"type":"code","id":%d,"from":"701","code":%s}`, i, code)
		}
		if got := x.desk.after(5 * time.Second); !slices.Equal(got, []string{"701 收到", "701 已到达", "701 状态码 3"}) {
			t.Errorf("stored %q", got)
		}
	})
}

func TestAMessageKeepsItsIDAtAnotherNodeUnlessItWasRefused(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		refuse := func(f *fake, m protocol.Message) {
			if m.Type == protocol.Text {
				f.say(`{"type":"error","id":%q}`, m.ID)
			}
		}
		one, other := runSystem(t, refuse), runSystem(t, refuse)
		for _, x := range []*system{one, one, other} {
			if _, err := x.texts.offer(handset.Text{Key: fusion.ID{1}, To: "701", Text: "转移", Done: func(error) {}}); err != nil {
				t.Fatal(err)
			}
			time.Sleep(2 * refusedPause)
		}
		here, there := one.latest().lines(protocol.Text), other.latest().lines(protocol.Text)
		if here[0].ID != there[0].ID || here[0].ID == here[1].ID {
			t.Errorf("the IDs are %s and %s, and elsewhere %s", here[0].ID, here[1].ID, there[0].ID)
		}
	})
}

func TestEachPrivateCallEndsOnceWithItsCause(t *testing.T) {
	for name, c := range map[string]struct {
		replies []string
		want    []string
	}{
		"hung up":       {[]string{`"answer"`, `"hang"`, `"hang"`}, []string{"answered false", "answered true", "ended normal"}},
		"busy":          {[]string{`"hang","why":"busy"`}, []string{"answered false", "ended busy"}},
		"never rang":    {[]string{`"hang","why":"code 17"`}, []string{"answered false", "ended no_answer"}},
		"program's end": {[]string{`"answer"`}, []string{"answered false", "answered true", "ended failed"}},
	} {
		t.Run(name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				x := runSystem(t, func(f *fake, m protocol.Message) {
					if m.Type == protocol.Dial {
						f.ok(m)
					}
				})
				if _, err := x.Dial(context.Background(), switchboard.Target{Digits: "PDT:701"}); err != nil {
					t.Fatal(err)
				}
				for _, reply := range c.replies { // in one clump, as after a stall
					x.runs[0].say(`{"call":%q,"type":%s}`, x.dialled(), reply)
				}
				x.kill()
				if got, _ := x.after(0); !slices.Equal(got, c.want) {
					t.Errorf("got %q, want %q", got, c.want)
				}
			})
		})
	}
}

func (x *system) dialled() protocol.Word {
	f := x.runs[0]
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.got[slices.IndexFunc(f.got, func(m protocol.Message) bool { return m.Type == protocol.Dial })].Call
}

func TestACallBeyondTheLimitIsAProblemAndItsEmergencyIsRaised(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		x := runSystem(t, nil)
		f := x.latest()
		for i := range maxCalls + 1 {
			f.say(`{"type":"dial","call":%d,"from":%d,"emergency":%t}`, i, 800+i, i == maxCalls)
		}
		events, _ := x.after(time.Second)
		_ = x.lines[0].Answer(t.Context()) // as for a prompt
		wantFault(t, x.Adapter, true, transports.FaultMissedCall, fmt.Sprint(800+maxCalls))
		hung, answered := f.lines(protocol.Hang), f.lines(protocol.Answer)
		if len(events) != maxCalls || len(hung) != 1 || len(answered) != 0 || len(x.group.alerts) != 1 {
			t.Errorf("%d calls wait, hung up %+v, answered %+v, alerts %+v", len(events), hung, answered, x.group.alerts)
		}
	})
}
