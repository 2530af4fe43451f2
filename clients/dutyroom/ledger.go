package dutyroom

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/journal"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/notify/evidence"
	"github.com/guantong-net/guantong/fusion/quota"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
)

// Ledgers makes the call ledgers (叫应台账) of notices.
type Ledgers struct {
	Notices *Notices
	Masks   *dispatch.Masks
	Exports *quota.Tally // the running exports
}

// largeLedger is the number of recipients above which a ledger counts against the limit of exports at a time.
const largeLedger = 5000

// Of makes a notice's ledger, and audits that telephone numbers were read.
func (ls *Ledgers) Of(by *dispatch.Actor, id fusion.ID, chosen evidence.Selection) (none evidence.CallLedger, _ error) {
	tally, err := dispatch.Read(ls.Notices.Record, (*state.View).NoticeTally, id)
	if err := cmp.Or(by.NeedSeesAll(), err); err != nil {
		return none, err
	}
	if tally.Listed > largeLedger {
		leave, free := ls.Exports.Enter("")
		if !free {
			return none, fusion.E(fusion.Busy, "export_busy", "other exports are under way")
		}
		defer leave()
	}
	reader, err := ls.readerFor(by, chosen)
	if err != nil {
		return none, err
	}
	ls.Masks.AuditReading(by, "")
	return reader.read(id)
}

// AddToExport adds a workbook for each notice of an export that concerned anybody.
func (ls *Ledgers) AddToExport(by *dispatch.Actor, set *journal.ExportSet) error {
	if len(set.Notices) == 0 {
		return nil
	}
	reader, err := ls.readerFor(by, evidence.Selection{})
	if err != nil {
		return err
	}
	for _, n := range set.Notices {
		name := "叫应台账/" + state.MarkedText(n.Exercise, n.Title) + ".xlsx"
		write := func(w io.Writer) error {
			ledger, err := reader.read(n.ID)
			if err != nil {
				return err
			}
			return ledger.WriteWorkbook(w)
		}
		switch tally, err := dispatch.Read(ls.Notices.Record, (*state.View).NoticeTally, n.ID); {
		case err != nil:
			return err
		case tally.Listed > maxExport: // the export's CSV table still has these people
			set.Missing = append(set.Missing, name)
		case !n.Elsewhere || len(n.Below) > 0:
			set.More = append(set.More, journal.ExportFile{Name: name, At: time.UnixMilli(int64(n.At)), Write: write})
		}
	}
	return nil
}

// ledgerReader gathers call ledgers for one actor.
type ledgerReader struct {
	ledgers *Ledgers
	actor   *dispatch.Actor
	links   []wire.SiteState
	common  evidence.Facts // the facts that all notices share
	names   *journal.Sheet
}

func (ls *Ledgers) readerFor(by *dispatch.Actor, chosen evidence.Selection) (ledgerReader, error) {
	links, linksErr := ls.Notices.Sites()
	return state.Look(ls.Notices.Record, func(v *state.View) (ledgerReader, error) {
		site, siteErr := v.Site()
		names, namesErr := sheetOf(v)
		divisions, err := notify.Divisions(v)
		f := evidence.Facts{Site: site, Selection: chosen, By: names.Person(by.User.Name),
			Places: map[warning.Division]string{}}
		for _, d := range divisions {
			if f.Places[d.Code] = d.Name; d.Own && d.Name == "" {
				f.Places[d.Code] = "本级"
			}
		}
		return ledgerReader{ls, by, links, f, names}, cmp.Or(linksErr, siteErr, namesErr, err)
	})
}

// senderOf names the site from which a notice came, or returns "" if it was issued here.
func senderOf(v *state.View, n state.Notice) (string, error) {
	for _, s := range append([]fusion.Site{n.Watched}, n.Above...) {
		if strings.HasSuffix(n.By, state.ForeignName("", s)) {
			return v.SiteName(s)
		}
	}
	return "", nil
}

// read takes everything from one view, so that the totals agree with the rows.
func (x ledgerReader) read(id fusion.ID) (evidence.CallLedger, error) {
	f := x.common
	f.Now = state.MillisOf(x.ledgers.Notices.Now())
	err := x.ledgers.Notices.Record.View(func(v *state.View) error {
		n, err := NoticeInfo(v, id)
		if err != nil {
			return err
		}
		f.Name = func(unit fusion.Number) string { return x.names.NameAt(unit, n.At) }
		f.UserName = func(user string) string { return x.names.PersonAt(user, n.At) }
		f.Notice, f.Tally, f.Sites, f.Outlets, f.Foreign = n.Notice, n.Tally, n.Sites, n.Outlets, n.Foreign
		silent, err := x.ledgers.Notices.SilentSites(v, n.Notice, x.links)
		for _, site := range silent {
			f.Silent = append(f.Silent, evidence.SilentSite{SentSite: site.SentSite, Reason: site.Reason})
		}
		var stalledErr, peopleErr, senderErr error
		f.FromSite, senderErr = senderOf(v, n.Notice)
		f.Stalled, stalledErr = v.StalledSites(n.Notice, f.Now)
		f.People, peopleErr = x.people(v, id)
		return cmp.Or(err, stalledErr, peopleErr, senderErr)
	})
	if err != nil {
		return evidence.CallLedger{}, err
	}
	ledger := f.Ledger()
	ledger.Title = x.actor.Readable(ledger.Title)
	for _, t := range ledger.Tables {
		for _, row := range t.Rows {
			for i, cell := range row {
				row[i] = x.actor.Readable(cell)
			}
		}
	}
	return ledger, nil
}

// people lists the chosen recipients, with their numbers as the address book would show them to the actor.
func (x ledgerReader) people(v *state.View, id fusion.ID) (people []evidence.Person, _ error) {
	chosen := x.common.Selection
	err := v.EachWithAnswers(id, chosen.Site, 0, func(r state.Recipient) bool {
		if chosen.Has(r) {
			people = append(people, evidence.Person{Recipient: r})
		}
		return len(people) <= maxExport && (chosen.Site == 0 || r.Site == chosen.Site)
	})
	if len(people) > maxExport {
		return nil, fusion.E(fusion.BadRequest, "ledger_too_long",
			"a ledger lists at most %d people: choose a site, a division or those who must confirm", maxExport)
	}
	people = withTwinsJoined(people)
	for i := 0; i < len(people) && err == nil && x.actor.SeesContacts(); i++ {
		if p := &people[i]; p.Site == x.common.Site.Number {
			var contact state.Contact
			contact, err = v.Contact(p.Unit)
			p.Mobiles = x.ledgers.Masks.Masked(x.actor, contact).Mobiles
		}
	}
	return people, err
}

// withTwinsJoined moves what people have answered at their township into the row that counts them, if it finds just one.
func withTwinsJoined(people []evidence.Person) []evidence.Person {
	rowsOf := make(map[string][]int)
	for i, p := range people {
		if p.Township != 0 {
			key := fmt.Sprint(p.Township, p.Name)
			rowsOf[key] = append(rowsOf[key], i)
		}
	}
	for i, p := range people {
		if rows := rowsOf[fmt.Sprint(p.Site, p.Name)]; p.HasLeft() && len(rows) == 1 {
			people[rows[0]].Answers, people[i].Unit = p.Answers.With(people[rows[0]].Answers), 0
		}
	}
	return slices.DeleteFunc(people, func(p evidence.Person) bool { return p.Unit == 0 })
}
