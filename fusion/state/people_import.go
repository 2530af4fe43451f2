package state

import (
	"cmp"
	"crypto/sha256"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
)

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

// MaxImports limits the imports that are kept. Those with unprinted sheets are never deleted.
const MaxImports = 64

// PasswordDigests returns short hashes of the secrets that the accounts of a sheet have now.
func PasswordDigests(r kv.Source, s AccountSheet) (user, telephone []byte) {
	digest := func(text string) []byte { sum := sha256.Sum256([]byte(text)); return sum[:8] }
	if s.User != "" {
		secret, _ := kv.Get[UserSecret](r, table.UserSecret.Named(s.User))
		user = digest(secret.Password)
	}
	if s.Username != "" {
		secret, _ := kv.Get[ExtensionSecret](r, table.ExtensionSecret.Of(s.Unit))
		telephone = digest(secret.SHA256)
	}
	return user, telephone
}

// SheetsFor finds sheets that SheetsPrinted would change.
func SheetsFor(r kv.Source, x SheetsPrinted, limit int) (found []AccountSheet) {
	kv.Each(r, SheetKey(x.Import), nil, kv.Ascending, func(_ kv.Key, s AccountSheet) bool {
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
	return kv.Ask(v.r, func(r kv.Source) bool { return len(SheetsFor(r, x, 1)) > 0 })
}

// PeopleImports lists the imports, the newest first.
func (v *View) PeopleImports() ([]PeopleImport, error) {
	all, err := all[PeopleImport](v, table.Import.Named(table.ImportTag))
	slices.SortFunc(all, func(a, b PeopleImport) int { return cmp.Compare(b.At, a.At) })
	return all, err
}

// EachAccountSheet visits the unprinted sheets of an import that follow the line after, until visit returns false.
// It leaves out accounts whose password has changed since.
func (v *View) EachAccountSheet(id fusion.ID, after int, visit func(AccountSheet) bool) error {
	return v.try(func(r kv.Source) {
		from := SheetKey(id).U64(uint64(max(after, 0)) + 1)
		kv.Each(r, SheetKey(id), from, kv.Ascending, func(_ kv.Key, s AccountSheet) bool {
			user, telephone := PasswordDigests(r, s)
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

// SheetKey is the prefix of an import's sheets, by their line in the file.
func SheetKey(id fusion.ID) kv.Key { return table.Import.Named("s").ID(id) }
