package api

import (
	"net/http"
	"slices"

	"github.com/guantong-net/guantong/clients/roster"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// contactRoutes serves the address book.
type contactRoutes struct {
	base
	masks *dispatch.Masks
	lines func() Lines
}

func (s *contactRoutes) subject() subject {
	return subject{
		routes: []route{
			{pattern: "GET /contacts", handler: answer(s.listContacts),
				summary: "The address book, with telephone numbers and duties. Dispatchers and administrators get " +
					"all entries, others their own."},
			{pattern: "GET /contacts/export", handler: download("text/csv", s.exportContacts), right: identity.Export,
				query: "own",
				summary: "The address book as a CSV file that can be imported again, with groups. Log-ins need " +
					"`admin_users`, and extensions `admin_objects`; it has no passwords. " +
					"An apostrophe stands before a cell that a spreadsheet would " +
					"change. `own=1` leaves out the units of other sites, such as their members of " +
					"shared groups."},
			{pattern: "GET /contacts/{n}", handler: answer(s.getContact),
				summary: "One entry of the address book. It is empty if the unit has none."},
			{pattern: "GET /contacts/{n}/telephones", handler: answer(s.listTelephones),
				summary: "The outside numbers at which a unit can be called: its mobiles, then its satellite handsets."},
			{pattern: "PUT /contacts/{n}", handler: withReader(s.putContact), right: identity.AdminObjects,
				summary: "Replace the telephone numbers and the duty of a unit. A radio is taken from its former owner."},
		},
		events: eventRules{
			"contact": seenIf(seesContact),
		},
	}
}

// seesContact reports whether the caller sees a unit's telephone numbers. They are personal data, like its
// location: for those who call people, for administrators who write them down, and for the person.
func seesContact(vis *visibility, x state.Contact) bool {
	return vis.SeesContacts() || vis.IsOwn(x.Unit)
}

func (s *contactRoutes) listContacts(r *http.Request) (page[state.Contact], error) {
	list, err := visibleList(s, r, (*state.View).Contacts, seesContact, nil)
	for i, x := range list.Items {
		list.Items[i] = s.masks.Masked(actorOf(r), x)
	}
	s.masks.AuditReading(actorOf(r), "")
	return list, err
}

func (s *contactRoutes) getContact(r *http.Request) (state.Contact, error) {
	n, err := pathNumber(r, "n")
	if err != nil {
		return state.Contact{}, err
	}
	s.masks.AuditReading(actorOf(r), n.String())
	return viewAs(s, actorOf(r), func(v *state.View, vis *visibility) (state.Contact, error) {
		if !seesContact(vis, state.Contact{Unit: n}) {
			return state.Contact{}, vis.Need(identity.TalkAnywhere)
		}
		x, err := v.Contact(n)
		return s.masks.Masked(vis.Actor, x), err
	})
}

func (s *contactRoutes) listTelephones(r *http.Request) (page[string], error) {
	x, err := s.getContact(r)
	if err != nil {
		return page[string]{}, err
	}
	for _, number := range s.lines().SatelliteNumbers[x.Unit] {
		if !slices.Contains(x.Mobiles, number) {
			x.Mobiles = append(x.Mobiles, number)
		}
	}
	return pageOf(s.masks.Masked(actorOf(r), x).Mobiles), nil
}

// putContact replaces a unit's entry in the address book. An empty one is deleted.
func (s *contactRoutes) putContact(r *http.Request, read bodyReader[state.Contact]) (state.Contact, error) {
	n, err := pathNumber(r, "n")
	if err != nil {
		return state.Contact{}, err
	}
	old, err := view(s, func(v *state.View) (state.Contact, error) { return v.Contact(n) })
	if err != nil {
		return state.Contact{}, err
	}
	// A client that doesn't know these fields must not erase them.
	x := state.Contact{Division: old.Division, Deputy: old.Deputy, Superior: old.Superior, Radios: old.Radios}
	if _, err = readNumbered(r, read, &x, func(x *state.Contact) *fusion.Number { return &x.Unit }); err != nil {
		return state.Contact{}, err
	}
	if x.Division, err = roster.ReadDivision(string(x.Division)); err != nil {
		return state.Contact{}, err
	}
	if x.Mobiles, err = roster.ReadTelephones(dispatch.Unmasked(x.Mobiles, old.Mobiles)); err != nil {
		return state.Contact{}, err
	}
	if x.Radios, err = roster.ReadRadios(x.Radios, ""); err != nil {
		return state.Contact{}, err
	}
	if err := s.record.View(func(v *state.View) error { return v.CheckRadiosKept(x) }); err != nil {
		return state.Contact{}, err
	}
	x.Duty = input.Visible(x.Duty)
	x, err = changeAndGet(s, r, command.ContactSet, x, (*state.View).Contact, n)
	return s.masks.Masked(actorOf(r), x), err
}

// exportContacts writes the address book as a CSV table that spreadsheets open and the import reads.
func (s *contactRoutes) exportContacts(w http.ResponseWriter, r *http.Request) error {
	if !actorOf(r).SeesContacts() {
		return dispatch.Lacks(identity.TalkAnywhere)
	}
	q, by := query{r: r}, actorOf(r)
	export := roster.Export{OwnOnly: q.flag("own"), Logins: by.May(identity.AdminUsers),
		Extensions: by.May(identity.AdminObjects), Mask: func(x state.Contact) state.Contact { return s.masks.Masked(by, x) }}
	table, err := view(s, export.Read)
	if err != nil {
		return err
	}
	s.audit.Action(actorOf(r), "contacts.export", "", "")
	w.Header().Set("Content-Type", "text/csv; charset=utf-8")
	w.Header().Set("Content-Disposition", `attachment; filename="contacts.csv"`)
	_ = table.WriteCSV(w) // it fails only if the client has gone
	return nil
}
