package people

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// This file keeps the progress of imports of people from a file, and their account sheets. A sheet lists the
// accounts that an import has made for one person, and is kept until it is printed.

// sheetsAtOnce limits the sheets that one command changes.
const sheetsAtOnce = 2000

// stepImport stores an import's progress, and the sheets of its latest batch.
func stepImport(c *apply.Change, x state.ImportStep) error {
	c.Target = x.Import.Name
	if err := state.CheckLabel("file's name", x.Import.Name); err != nil {
		return err
	}
	old, there := kv.Get[state.PeopleImport](c, importKey(x.Import.ID))
	updated := x.Import
	updated.By, updated.At, updated.Last = old.By, old.At, c.At()
	if !there {
		updated.By, updated.At = c.Cmd.By, c.At()
		if err := trimImports(c); err != nil {
			return err
		}
	}
	for _, s := range x.Sheets {
		saveSheet(c, updated.ID, s)
	}
	c.Save(importKey(updated.ID), updated)
	return nil
}

// trimImports deletes the oldest import without unprinted sheets, if the limit of imports is reached.
func trimImports(c *apply.Change) error {
	all := kv.List[state.PeopleImport](c, table.Import.Named(table.ImportTag))
	if len(all) < state.MaxImports {
		return nil
	}
	slices.SortStableFunc(all, func(a, b state.PeopleImport) int { return cmp.Compare(a.Last, b.Last) })
	for _, x := range all {
		if !kv.Any(c, state.SheetKey(x.ID)) {
			c.Delete(importKey(x.ID))
			return nil
		}
	}
	return refuse.Conflict("sheets_wait", "the account sheets of %d imports wait to be printed", len(all))
}

// saveSheet stores a sheet, with digests of the passwords that its accounts have now.
func saveSheet(c *apply.Change, id fusion.ID, s state.AccountSheet) {
	s.Import = id
	s.Password, s.Telephone = state.PasswordDigests(c, s)
	c.Save(state.SheetKey(id).U64(uint64(max(s.Line, 0))), s)
}

// clearPrinted removes the printed accounts from their sheets, and deletes the empty ones, up to
// sheetsAtOnce.
func clearPrinted(c *apply.Change, x state.SheetsPrinted) error {
	imported, there := kv.Get[state.PeopleImport](c, importKey(x.Import))
	if !there {
		return refuse.Missing("import_unknown", "there is no such import")
	}
	c.Target = imported.Name
	for _, s := range state.SheetsFor(c, x, sheetsAtOnce) {
		if x.Users {
			s.User = ""
		}
		if x.Telephones {
			s.Username = ""
		}
		k := state.SheetKey(x.Import).U64(uint64(s.Line))
		if s.User == "" && s.Username == "" {
			c.Delete(k)
		} else {
			c.Save(k, s)
		}
	}
	return nil
}

func importKey(id fusion.ID) kv.Key { return table.Import.Named(table.ImportTag).ID(id) }
