package state

import (
	"cmp"
	"crypto/sha256"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

// importSubject declares imports of people.
func importSubject() subject {
	return subject{
		commands: commands{
			command.PeopleImport: onCommand[ImportStep]{run: (*change).stepImport},
			command.SheetsPrinted: onCommand[SheetsPrinted]{
				run: (*change).clearPrinted, audit: "import.printed",
			},
		},
	}
}

// PeopleImport (批量导入) is the import of a list of people. By and At are set by Apply.
type PeopleImport struct {
	ID     fusion.ID `json:"id"`
	Name   string    `json:"name"` // of the file
	By     string    `json:"by"`
	At     Millis    `json:"at"`
	Last   Millis    `json:"last"` // time of the last ImportStep
	Rows   int       `json:"rows"`
	Done   int       `json:"done"`
	Failed int       `json:"failed"`
	Ended  bool      `json:"ended"`
}

// AccountSheet (账号单) names the accounts that an import made for a unit. It is kept until somebody has printed
// it. It has no passwords: they are derived again from the request ID and the site's key.
type AccountSheet struct {
	Import   fusion.ID     `json:"import"`
	Line     int           `json:"line"`
	Unit     fusion.Number `json:"unit"`
	Request  fusion.ID     `json:"request"`
	User     string        `json:"user,omitempty"`
	Username string        `json:"username,omitempty"` // of the telephone
	// Password is a hash of the password's hash. It shows whether the user has a new password since.
	Password  []byte `json:"-" cbor:"password"`
	Telephone []byte `json:"-" cbor:"telephone"` // the same for the telephone
}

// ImportStep records the progress of an import, and the sheets of the accounts that the same batch makes.
type ImportStep struct {
	Import PeopleImport   `json:"import"`
	Sheets []AccountSheet `json:"sheets,omitempty"`
}

// SheetsPrinted says that the sheets of an import are printed: those of users, of telephones, or both.
type SheetsPrinted struct {
	Import     fusion.ID `json:"import"`
	Users      bool      `json:"users"`
	Telephones bool      `json:"telephones"`
}

const (
	// MaxImports limits the imports that are kept. Those with unprinted sheets are never deleted.
	MaxImports = 64
	// sheetsAtOnce limits the sheets that one command changes.
	sheetsAtOnce = 2000
)

func importKey(id fusion.ID) kv.Key { return tImport.Named(importTag).ID(id) }
func sheetKey(id fusion.ID) kv.Key  { return tImport.Named("s").ID(id) }

func (c *change) stepImport(x ImportStep) error {
	c.target = x.Import.Name
	if err := checkLabel("file's name", x.Import.Name); err != nil {
		return err
	}
	old, there := kv.Get[PeopleImport](c, importKey(x.Import.ID))
	updated := x.Import
	updated.By, updated.At, updated.Last = old.By, old.At, c.at()
	if !there {
		updated.By, updated.At = c.cmd.By, c.at()
		if err := c.trimImports(); err != nil {
			return err
		}
	}
	for _, s := range x.Sheets {
		c.saveSheet(updated.ID, s)
	}
	c.Save(importKey(updated.ID), updated)
	return nil
}

// trimImports makes room for another import.
func (c *change) trimImports() error {
	all := kv.List[PeopleImport](c, tImport.Named(importTag))
	if len(all) < MaxImports {
		return nil
	}
	slices.SortStableFunc(all, func(a, b PeopleImport) int { return cmp.Compare(a.Last, b.Last) })
	for _, x := range all {
		if !kv.Any(c, sheetKey(x.ID)) {
			c.Delete(importKey(x.ID))
			return nil
		}
	}
	return conflict("sheets_wait", "the account sheets of %d imports wait to be printed", len(all))
}

// saveSheet stores a sheet, with digests of the passwords that its accounts have now.
func (c *change) saveSheet(id fusion.ID, s AccountSheet) {
	s.Import = id
	s.Password, s.Telephone = passwordDigests(c, s)
	c.Save(sheetKey(id).U64(uint64(max(s.Line, 0))), s)
}

// passwordDigests returns short hashes of the secrets that the accounts of a sheet have now.
func passwordDigests(r kv.Source, s AccountSheet) (user, telephone []byte) {
	digest := func(text string) []byte { sum := sha256.Sum256([]byte(text)); return sum[:8] }
	if s.User != "" {
		secret, _ := kv.Get[UserSecret](r, tUserSecret.Named(s.User))
		user = digest(secret.Password)
	}
	if s.Username != "" {
		secret, _ := kv.Get[ExtensionSecret](r, tExtensionSecret.Of(s.Unit))
		telephone = digest(secret.SHA256)
	}
	return user, telephone
}

// clearPrinted removes the printed accounts from their sheets, and deletes the empty ones, up to
// sheetsAtOnce.
func (c *change) clearPrinted(x SheetsPrinted) error {
	imported, there := kv.Get[PeopleImport](c, importKey(x.Import))
	if !there {
		return missing("import_unknown", "there is no such import")
	}
	c.target = imported.Name
	for _, s := range sheetsFor(c, x, sheetsAtOnce) {
		if x.Users {
			s.User = ""
		}
		if x.Telephones {
			s.Username = ""
		}
		k := sheetKey(x.Import).U64(uint64(s.Line))
		if s.User == "" && s.Username == "" {
			c.Delete(k)
		} else {
			c.Save(k, s)
		}
	}
	return nil
}

// sheetsFor finds sheets that SheetsPrinted would change.
func sheetsFor(r kv.Source, x SheetsPrinted, limit int) (found []AccountSheet) {
	kv.Each(r, sheetKey(x.Import), nil, ascending, func(_ kv.Key, s AccountSheet) bool {
		if (x.Users && s.User != "") || (x.Telephones && s.Username != "") {
			found = append(found, s)
		}
		return len(found) < limit
	})
	return found
}

// SheetsLeft reports whether SheetsPrinted would still change any sheet, even if that names only accounts
// with new passwords.
func (v *View) SheetsLeft(x SheetsPrinted) (bool, error) {
	return kv.Ask(v.r, func(r kv.Source) bool { return len(sheetsFor(r, x, 1)) > 0 })
}

// PeopleImports lists the imports, the newest first.
func (v *View) PeopleImports() ([]PeopleImport, error) {
	all, err := all[PeopleImport](v, tImport.Named(importTag))
	slices.SortFunc(all, func(a, b PeopleImport) int { return cmp.Compare(b.At, a.At) })
	return all, err
}

// EachAccountSheet visits the unprinted sheets of an import behind a row, until visit returns false. It
// leaves out accounts whose password has changed since.
func (v *View) EachAccountSheet(id fusion.ID, after int, visit func(AccountSheet) bool) error {
	return v.try(func(r kv.Source) {
		from := sheetKey(id).U64(uint64(max(after, 0)) + 1)
		kv.Each(r, sheetKey(id), from, ascending, func(_ kv.Key, s AccountSheet) bool {
			user, telephone := passwordDigests(r, s)
			if !slices.Equal(user, s.Password) {
				s.User = ""
			}
			if !slices.Equal(telephone, s.Telephone) {
				s.Username = ""
			}
			nothingToPrint := s.User == "" && s.Username == ""
			return nothingToPrint || visit(s)
		})
	})
}
