package imports

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// An account sheet has up to two accounts: a person's log-in (User, Password), which needs the right
// AdminUsers, and a telephone's SIP account (Username, Secret), which needs AdminObjects.

// sheetCountTTL is how old the number of account sheets in a list of imports may be. Consoles ask for that
// list all the time during an import, and there may be 100,000 sheets.
const sheetCountTTL = 10 * time.Second

// sheetCount is how many account sheets of an import were still to be printed at a moment.
type sheetCount struct {
	at                       time.Time
	users, telephones, total int
}

// of gives the number of sheets with accounts that the caller administers.
func (n sheetCount) of(c *dispatch.Actor) int {
	switch {
	case !c.May(identity.AdminUsers):
		return n.telephones
	case !c.May(identity.AdminObjects):
		return n.users
	}
	return n.total
}

// sheetsFor counts the sheets of an import that the caller can print. recount bypasses the cached count.
func (s *Service) sheetsFor(v *state.View, c *dispatch.Actor, id fusion.ID, recount bool) (int, error) {
	s.lists.mu.Lock()
	n, known := s.lists.sheets[id]
	s.lists.mu.Unlock()
	age := s.Now().Sub(n.at)
	fresh := known && age >= 0 && age < sheetCountTTL
	if fresh && !recount {
		return n.of(c), nil
	}
	n = sheetCount{at: s.Now()}
	err := v.EachAccountSheet(id, 0, func(x state.AccountSheet) bool {
		n.total++
		countIf(&n.users, x.User != "")
		countIf(&n.telephones, x.Username != "")
		return true
	})
	s.lists.mu.Lock()
	defer s.lists.mu.Unlock()
	s.lists.sheets[id] = n
	return n.of(c), err
}

// keepAdministered removes the accounts that the caller doesn't administer from a sheet, and reports whether
// any are left.
func keepAdministered(c *dispatch.Actor, x *state.AccountSheet) bool {
	if !c.May(identity.AdminUsers) {
		x.User = ""
	}
	if !c.May(identity.AdminObjects) {
		x.Username = ""
	}
	return x.User != "" || x.Username != ""
}

// Sheets gives a page of account sheets with their passwords, until somebody says that they are printed. Any node
// can make the passwords again from the request ID and the site's key. next is the following page's after, or 0
// after the last page.
func (x Import) Sheets(after, limit int) (sheets []wire.AccountSheet, next int, _ error) {
	s, c := x.service, x.caller
	if c.Unapproved {
		return nil, 0, dispatch.ErrUnapproved
	}
	err := s.Record.View(func(v *state.View) error {
		var failed error
		err := v.EachAccountSheet(x.Info.ID, after, func(stored state.AccountSheet) bool {
			if !keepAdministered(c, &stored) {
				return true
			}
			var sheet wire.AccountSheet
			sheet, failed = s.Rules.AccountSheet(v, stored)
			sheets = append(sheets, sheet)
			if len(sheets) == limit {
				next = stored.Line
			}
			return failed == nil && len(sheets) < limit
		})
		return cmp.Or(err, failed)
	})
	if err != nil {
		return nil, 0, err
	}
	s.Audit.Action(c, "import.sheets", x.Info.Name, strconv.Itoa(len(sheets)))
	return sheets, next, nil
}

// MarkPrinted notes that the sheets are printed. Their passwords are never shown again.
func (x Import) MarkPrinted(ctx context.Context) error {
	if isImporting(x.Info) { // it still makes new sheets
		return fusion.E(fusion.Conflict, "import_running",
			"the list %q is still being imported: print its sheets afterwards", x.Info.Name)
	}
	return x.service.removeSheets(ctx, x.caller, state.SheetsPrinted{Import: x.Info.ID,
		Users: x.caller.May(identity.AdminUsers), Telephones: x.caller.May(identity.AdminObjects)})
}

// removeSheets removes sheets from the record. Each command removes only some, so it repeats until none is
// left.
func (s *Service) removeSheets(ctx context.Context, c *dispatch.Actor, x state.SheetsPrinted) error {
	for {
		left, err := state.Look(s.Record, func(v *state.View) (bool, error) { return v.SheetsLeft(x) })
		if err != nil || !left {
			s.lists.mu.Lock()
			defer s.lists.mu.Unlock()
			delete(s.lists.sheets, x.Import)
			return err
		}
		if err := s.Commit.Propose(ctx, c, s.NewID(), command.SheetsPrinted, x); err != nil {
			return err
		}
	}
}

// makeRoom makes room if the record is full of imports. It removes useless account sheets: those of the
// oldest import whose passwords have all been replaced. The record drops no import that still has sheets.
func (j *job) makeRoom() error {
	var stale fusion.ID
	err := j.service.Record.View(func(v *state.View) error {
		all, err := v.PeopleImports()
		if err != nil || len(all) < state.MaxImports {
			return err
		}
		for _, x := range slices.Backward(all) {
			if isImporting(j.service.importOf(x)) {
				continue // it may still make new sheets
			}
			hasSheets := false // EachAccountSheet skips sheets whose password was replaced, though they are stored
			err := v.EachAccountSheet(x.ID, 0, func(state.AccountSheet) bool { hasSheets = true; return false })
			if err != nil || !hasSheets {
				stale = x.ID
				return err
			}
		}
		return nil
	})
	if err != nil || stale.IsZero() {
		return err
	}
	allSheets := state.SheetsPrinted{Import: stale, Users: true, Telephones: true}
	for {
		err := j.service.removeSheets(j.ctx, j.caller, allSheets)
		if err == nil || !j.waitToRetry(err) {
			return err
		}
	}
}
