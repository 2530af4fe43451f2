package network_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/clients/network"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func (p *province) keepGivingContacts(s fusion.Site, r *network.ContactsReporter) {
	p.After(network.ContactsEvery, func() {
		if x, due, err := r.Due(p.Now, p.Sites[s].State()); must(due, err) {
			p.Sites[s].Do(command.KeyContactsSend, x)
		}
		p.keepGivingContacts(s, r)
	})
}

// addPerson gives a person of the township the mobile 100 and their local number.
func (p *province) addPerson(local uint16, name, org, duty string) fusion.Number {
	n := fusion.NewNumber(township, local)
	p.Sites[township].Do(command.UnitSet, state.Unit{Number: n, Name: name, Org: org, Kind: state.PersonUnit})
	p.Sites[township].Do(command.ContactSet, state.Contact{Unit: n, Duty: duty, Mobiles: []string{fmt.Sprint("100", local)}})
	return n
}

// wantContacts compares all that a site keeps: "duty room | people | callers" for each child.
func (p *province) wantContacts(at fusion.Site, want string) {
	p.t.Helper()
	names := func(people []state.KeyContact) (text string) {
		for _, x := range people {
			text += " " + x.Name + x.Mobile
		}
		return text
	}
	var lines []string
	for _, x := range must(p.Sites[at].State().SiteContacts()) {
		lines = append(lines, x.Contacts.DutyRoom+" |"+names(x.Contacts.People)+" |"+names(x.Contacts.Callers))
	}
	if got := strings.Join(lines, "\n"); got != want {
		p.t.Errorf("site %d keeps %q, want %q", at, got, want)
	}
}

func TestOnlyTheParentKeepsTheNumbersOfADutyRoomAndItsLeaders(t *testing.T) {
	t.Parallel()
	p := newProvince(t, 1, 2, 2)
	restore := p.Sites[county].Backup()
	p.keepGivingContacts(township, &network.ContactsReporter{DutyRoom: "000-1"})
	p.keepGivingContacts(county, &network.ContactsReporter{})
	p.addPerson(201, "甲", "古市镇", "副镇长")
	p.addPerson(202, "乙", "后山村", "书记")
	p.addPerson(203, "丙", "古市镇", "党委书记")
	p.addPerson(204, "丁", "古市镇", "网格员")
	onDuty, now := p.addPerson(205, "戊", "古市镇", ""), state.MillisOf(p.Now)
	p.Sites[township].Do(command.RosterSet, state.DutyRoster{Name: "古市镇",
		Shifts: []state.RosterShift{{Post: "值班员", From: now, To: now + 3600_000, Units: []fusion.Number{onDuty}}}})
	p.run(time.Minute)
	restore()
	p.run(3 * time.Minute)
	p.Taken = func(from, at fusion.Site, _ state.RelayLetter) { t.Errorf("idle site %d writes to %d", from, at) }
	p.run(time.Minute)
	p.Taken = nil
	p.cut(township, county)
	p.wantContacts(county, "000-1 | 戊100205 丙100203 甲100201 |")
	p.wantContacts(city, "")
	p.wantContacts(sibling, "")
}

func TestACallersNumberClimbsWithTheAlertAndEndsWithIt(t *testing.T) {
	t.Parallel()
	p := newProvince(t, 1, 2, 2)
	p.keepGivingContacts(township, &network.ContactsReporter{})
	p.keepGivingContacts(county, &network.ContactsReporter{})
	alert := p.Sites[township].Do(command.AlertRaise, state.Alert{Unit: p.addPerson(201, "甲", "后山村", "")})
	p.run(2 * time.Second)
	p.wantContacts(county, " | | 甲100201")
	p.wantContacts(city, "")
	for _, s := range []fusion.Site{township, county} {
		for stage := range uint8(3) {
			p.Sites[s].Do(command.AlertEscalate, state.AlertChange{ID: alert, Stage: stage + 1})
		}
		p.run(5 * time.Second)
	}
	p.wantContacts(city, " | | 甲100201")
	p.Sites[township].Do(command.AlertClear, state.AlertChange{ID: alert})
	p.run(time.Minute)
	p.wantContacts(county, " | |")
	p.wantContacts(city, " | |")
}

func FuzzAChildGivesNumbersOnlyOfItsSubtree(f *testing.F) {
	for _, s := range []fusion.Site{centre, city} {
		caller := state.KeyContact{Unit: fusion.NewNumber(s, 201), Name: "甲", Mobile: "100201"}
		f.Add(must(op.MarshalPayload(state.KeyContacts{Callers: []state.KeyContact{caller}})))
	}
	f.Fuzz(func(t *testing.T, payload []byte) {
		p := newProvince(t, 2)
		p.tellCentre(0, op.KeyContactsSent, payload)
		for _, x := range must(p.Sites[centre].State().SiteContacts()) {
			for _, person := range append(x.Contacts.People, x.Contacts.Callers...) {
				if person.Unit != 0 && person.Unit.Site() != city {
					t.Errorf("the city spoke for %+v", person)
				}
			}
		}
	})
}

func TestTheParentLearnsHowManyNumbersHaveFoundNoRoom(t *testing.T) {
	t.Parallel()
	p := newProvince(t, 1, 2, 2)
	p.keepGivingContacts(township, &network.ContactsReporter{})
	for i := range uint16(11) {
		p.addPerson(201+i, "甲", "古市镇", "副镇长")
	}
	p.run(time.Minute)
	if x := must(p.Sites[county].State().SiteContacts())[0].Contacts; len(x.People) != 8 || x.MorePeople != 3 {
		t.Errorf("the county keeps %+v", x)
	}
}
