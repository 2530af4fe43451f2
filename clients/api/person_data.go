package api

import (
	"cmp"
	"net/http"

	"github.com/guantong-net/guantong/clients/enrolment"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
)

// personDataRoutes shows and erases what the site keeps about a person.
type personDataRoutes struct {
	base
	people *enrolment.People
}

func (s *personDataRoutes) subject() subject {
	return subject{
		routes: []route{
			{pattern: "POST /me/consent",
				handler: withBody(asRequest1(s, noReply2(s.people.SetConsent))),
				limit:   1 << 10,
				summary: "Record that you have read the notice, and whether your phone may send its location."},
			{pattern: "GET /people/{n}/data", handler: withNumber(s.exportPerson),
				right: identity.Export, timeout: importTimeout,
				summary: "What the site keeps of a person: one item for each number that they have had. It also " +
					"needs the right `talk_anywhere`."},
			{pattern: "DELETE /people/{n}/data", handler: withNumber(asActor1(noReply1(s.people.Erase))),
				right: identity.AdminUsers, timeout: importTimeout,
				summary: "Erase a person's name, numbers, log-ins, devices and locations. Messages and recordings " +
					"stay until retention deletes them."},
		},
	}
}

func (s *personDataRoutes) exportPerson(r *http.Request, n fusion.Number) (page[wire.PersonData], error) {
	if err := actorOf(r).Need(identity.TalkAnywhere); err != nil {
		return page[wire.PersonData]{}, err
	}
	list, err := view(s, func(v *state.View) (list []wire.PersonData, _ error) {
		for _, number := range v.SamePerson(n) {
			var d wire.PersonData
			if err := cmp.Or(readIdentity(v, number, &d), readPast(v, number, &d)); err != nil {
				return nil, err
			}
			list = append(list, d)
		}
		return list, nil
	})
	if err == nil {
		s.audit.Action(actorOf(r), "unit.export", n.String(), "")
	}
	return pageOf(list), err
}

func readIdentity(v *state.View, n fusion.Number, d *wire.PersonData) error {
	errs := make([]error, 4)
	d.Unit, errs[0] = v.Unit(n)
	d.Contact, errs[1] = v.Contact(n)
	d.Users, errs[2] = v.UsersOf(n)
	d.Groups, errs[3] = v.MembershipsOf(n)
	if fix, err := v.Fix(n); err == nil {
		d.Location = &fix
	}
	for _, u := range d.Users {
		phones, err1 := v.PhonesOf(u.Name)
		l, err2 := v.Login(u.Name)
		d.Phones, errs = append(d.Phones, phones...), append(errs, err1, err2)
		if l.Consent != nil {
			d.Consents = append(d.Consents, *l.Consent)
		}
	}
	return cmp.Or(errs...)
}

func readPast(v *state.View, n fusion.Number, d *wire.PersonData) error {
	const limit = state.MaxLimit
	err := cmp.Or(
		readPages(&d.Messages, func(last state.Message) ([]state.Message, error) {
			return v.Messages(state.MessageFilter{With: n, BeforeHLC: last.HLC, BeforeSeq: last.Seq, Limit: limit})
		}),
		readPages(&d.Recordings, func(last state.Burst) ([]state.Burst, error) {
			return v.Bursts(state.BurstFilter{Talker: n, Before: last.ID, Limit: limit})
		}),
		readPages(&d.Calls, func(last state.CallRecord) ([]state.CallRecord, error) {
			return v.Calls(state.CallFilter{Number: n, Before: last.ID, Limit: limit})
		}),
		readPages(&d.Alerts, func(last state.Alert) ([]state.Alert, error) {
			return v.Alerts(state.AlertFilter{Before: last.ID, Limit: limit})
		}),
		readPages(&d.Reports, func(last state.Report) ([]state.Report, error) {
			return v.ReportsFrom(n, last.ID, limit)
		}),
		readPages(&d.Track, func(last state.TrackPoint) ([]state.TrackPoint, error) {
			return v.Track(n, state.TrackSpan{From: last.At + 1, Limit: maxPersonItems})
		}),
	)
	longest := max(len(d.Messages), len(d.Recordings), len(d.Calls), len(d.Alerts), len(d.Reports), len(d.Track))
	d.Incomplete = longest >= maxPersonItems
	d.Track = dispatch.Filter(d.Track, func(p state.TrackPoint) bool { return p.Unit == n })
	d.Alerts = dispatch.Filter(d.Alerts, func(a state.Alert) bool { return a.Unit == n })
	return err
}

const maxPersonItems = 20_000 // of each kind

func readPages[T any](list *[]T, next func(last T) ([]T, error)) error {
	var last T
	for len(*list) < maxPersonItems {
		some, err := next(last)
		if err != nil || len(some) == 0 {
			return err
		}
		*list, last = append(*list, some...), some[len(some)-1]
	}
	return nil
}
