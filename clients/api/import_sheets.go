package api

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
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
func (s *importRoutes) sheetsFor(v *state.View, c *dispatch.Actor, id fusion.ID, recount bool) (int, error) {
	s.imports.mu.Lock()
	n, known := s.imports.sheets[id]
	s.imports.mu.Unlock()
	age := s.now().Sub(n.at)
	fresh := known && age >= 0 && age < sheetCountTTL
	if fresh && !recount {
		return n.of(c), nil
	}
	n = sheetCount{at: s.now()}
	err := v.EachAccountSheet(id, 0, func(x state.AccountSheet) bool {
		n.total++
		countIf(&n.users, x.User != "")
		countIf(&n.telephones, x.Username != "")
		return true
	})
	s.imports.mu.Lock()
	defer s.imports.mu.Unlock()
	s.imports.sheets[id] = n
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

// listSheets gives account sheets with their passwords until somebody says that they are printed. Any node
// can make the passwords again from the request ID and the site's key.
func (s *importRoutes) listSheets(r *http.Request) (page[wire.AccountSheet], error) {
	_, info, err := s.findImport(r)
	if err != nil {
		return page[wire.AccountSheet]{}, err
	}
	q, c := query{r: r}, actorOf(r)
	after, limit := int(q.integer("cursor")), q.limit()
	if q.err != nil {
		return page[wire.AccountSheet]{}, q.err
	}
	if c.Unapproved {
		return page[wire.AccountSheet]{}, dispatch.ErrUnapproved
	}
	out := page[wire.AccountSheet]{Items: []wire.AccountSheet{}}
	err = s.record.View(func(v *state.View) error {
		var failed error
		err := v.EachAccountSheet(info.ID, after, func(x state.AccountSheet) bool {
			if !keepAdministered(c, &x) {
				return true
			}
			var sheet wire.AccountSheet
			sheet, failed = s.importRules.AccountSheet(v, x)
			out.Items = append(out.Items, sheet)
			if len(out.Items) == limit {
				out.Next = strconv.Itoa(x.Line)
			}
			return failed == nil && len(out.Items) < limit
		})
		return cmp.Or(err, failed)
	})
	if err != nil {
		return page[wire.AccountSheet]{}, err
	}
	s.audit.Action(c, "import.sheets", info.Name, fmt.Sprint(len(out.Items)))
	return out, nil
}

// markSheetsPrinted notes that the sheets are printed. Their passwords are never shown again.
func (s *importRoutes) markSheetsPrinted(r *http.Request) (empty, error) {
	_, info, err := s.findImport(r)
	if err != nil {
		return empty{}, err
	}
	if isImporting(info) { // it still makes new sheets
		return empty{}, fusion.E(fusion.Conflict, "import_running",
			"the list %q is still being imported: print its sheets afterwards", info.Name)
	}
	c := actorOf(r)
	x := state.SheetsPrinted{Import: info.ID, Users: c.May(identity.AdminUsers), Telephones: c.May(identity.AdminObjects)}
	return empty{}, s.removeSheets(r.Context(), c, x)
}

// removeSheets removes sheets from the record. Each command removes only some, so it repeats until none is
// left.
func (s *importRoutes) removeSheets(ctx context.Context, c *dispatch.Actor, x state.SheetsPrinted) error {
	for {
		left, err := view(s, func(v *state.View) (bool, error) { return v.SheetsLeft(x) })
		if err != nil || !left {
			s.imports.mu.Lock()
			defer s.imports.mu.Unlock()
			delete(s.imports.sheets, x.Import)
			return err
		}
		if err := s.commit.Propose(ctx, c, s.newID(), command.SheetsPrinted, x); err != nil {
			return err
		}
	}
}

// makeRoom makes room if the record is full of imports. It removes useless account sheets: those of the
// oldest import whose passwords have all been replaced. The record drops no import that still has sheets.
func (j *importJob) makeRoom() error {
	var stale fusion.ID
	err := j.routes.record.View(func(v *state.View) error {
		all, err := v.PeopleImports()
		if err != nil || len(all) < state.MaxImports {
			return err
		}
		for _, x := range slices.Backward(all) {
			if isImporting(j.routes.importOf(x)) {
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
	for {
		err := j.routes.removeSheets(j.ctx, j.caller, state.SheetsPrinted{Import: stale, Users: true, Telephones: true})
		if err == nil || !j.waitToRetry(err) {
			return err
		}
	}
}
