package wire

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// ImportReply answers POST /import. If Errors isn't 0, or with ?check=1, nothing was changed.
type ImportReply struct {
	Rows    []ImportRow `json:"rows"`    // the result for each person
	Errors  int         `json:"errors"`  // how many rows were refused
	Applied bool        `json:"applied"` // the list was imported
	// Omitted names the parts of the file that may hold names or numbers and aren't imported.
	Omitted []ImportOmission `json:"omitted,omitempty"`
}

// ImportOmission names a sheet, or cells of one kind in a sheet or column, that an import leaves out.
type ImportOmission struct {
	// Reason is sheet_hidden, sheet_without_heads, sheet_unreadable, column_unknown, column_without_head,
	// above_heads, note, short_number, second_value, ditto_first, ditto_unclear, owner_unclear,
	// telephone_elsewhere, repeated (imported from an earlier row), or more (further omissions, only counted).
	Reason  string `json:"reason"`
	Sheet   string `json:"sheet,omitempty"`  // the sheet's name
	Column  string `json:"column,omitempty"` // as a spreadsheet names it, such as AB
	Head    string `json:"head,omitempty"`   // the column's heading
	Line    int    `json:"line"`             // the first row
	Example string `json:"example"`          // the beginning of the first text
	Count   int    `json:"count"`            // how many are left out
}

// ImportRow is the result for one person of the file. Passwords are shown here only once.
type ImportRow struct {
	Sheet   string        `json:"sheet,omitempty"`   // if people come from several sheets
	Line    int           `json:"line"`              // the row in the file
	Number  fusion.Number `json:"number,omitempty"`  // the person's unit
	Name    string        `json:"name,omitempty"`    // the person's name
	Action  string        `json:"action"`            // create, change, same, refused
	Error   string        `json:"error,omitempty"`   // why the row is refused, in snake_case
	Detail  string        `json:"detail,omitempty"`  // explains Error or Warning
	Warning string        `json:"warning,omitempty"` // the first of Warnings, whose detail is in Detail
	Column  string        `json:"column,omitempty"`  // the column whose cell is refused, for errors such as bad_code
	Value   string        `json:"value,omitempty"`   // the text of that cell
	// Question is set if it isn't sure whom the row means. Until it is answered, Error is person_unclear.
	Question *ImportQuestion `json:"question,omitempty"`
	// Warnings are emergency_number (the number's short form is an emergency number), other_site,
	// class_unknown, zero_lost, telephone_renamed, names_split, names_unclear, namesake, was_revoked, merged,
	// mobile_odd, renamed, number_unused, cell_error, duty_replaced, duties_cut, division_replaced,
	// division_outside, division_differs, other_unknown, other_ambiguous, radio_moved and radio_system_unknown.
	Warnings []ImportWarning `json:"warnings,omitempty"`
	// Left are the parts that another administrator must import: unit, contact, extension, groups, user.
	Left     []string `json:"left,omitempty"`
	User     string   `json:"user,omitempty"`     // the log-in name
	Password string   `json:"password,omitempty"` // the user's password, if one was generated
	Username string   `json:"username,omitempty"` // the extension's user name
	Secret   string   `json:"secret,omitempty"`   // the extension's password, if one was generated
}

// ImportWarning names something that is imported but may be a mistake.
type ImportWarning struct {
	Warning string `json:"warning"`          // its kind, in snake_case
	Detail  string `json:"detail"`           // explains it in English
	Column  string `json:"column,omitempty"` // the column, for cell_error, division_outside and division_differs
	Value   string `json:"value,omitempty"`  // the row's code for division_outside, the others' for division_differs
}

// ImportQuestion asks whether a row means somebody whom the site knows already.
type ImportQuestion struct {
	ID         string            `json:"id"`               // the same as long as the row and its candidates are
	Candidates []ImportCandidate `json:"candidates"`       // the likeliest first
	Answer     string            `json:"answer,omitempty"` // the number of a candidate, or "new" for another person
}

// AnotherPerson is the answer that a row means none of its candidates.
const AnotherPerson = "new"

// ImportCandidate is somebody whom a row may mean.
type ImportCandidate struct {
	Number  fusion.Number `json:"number"`            // the person's unit
	Name    string        `json:"name"`              // the person's present name
	Org     string        `json:"org,omitempty"`     // the organisation
	Duty    string        `json:"duty,omitempty"`    // only for those who may see the address book
	Mobiles []string      `json:"mobiles,omitempty"` // likewise
}

// ImportAnswers says whom the rows with a question mean.
type ImportAnswers struct {
	Answers map[string]string `json:"answers"` // by the question's ID: the number of a candidate, or "new"
}

// Import is a list of people that is being imported, or whose account sheets are still to be printed.
type Import struct {
	ID   fusion.ID    `json:"id"`
	Name string       `json:"name"` // the file's name
	By   string       `json:"by"`   // the user who uploaded it
	At   state.Millis `json:"at"`   // when it was uploaded
	// State is one of: reading, checked, refused, running, waiting (for a quorum), done, stopped.
	State   string   `json:"state"`
	Sheet   string   `json:"sheet,omitempty"`   // the first sheet with people
	Ignored []string `json:"ignored,omitempty"` // unknown headings
	Rows    int      `json:"rows"`              // how many people it has
	Done    int      `json:"done"`              // rows that are checked or imported
	New     int      `json:"new"`               // rows that create a person
	Changed int      `json:"changed"`           // rows that change one
	Errors  int      `json:"errors"`            // refused rows
	Warned  int      `json:"warned"`            // rows with warnings
	Left    int      `json:"left"`              // rows with parts for another administrator
	Error   string   `json:"error,omitempty"`   // why the whole list is refused
	Detail  string   `json:"detail,omitempty"`  // explains Error
	Sheets  int      `json:"sheets"`            // account sheets that the caller can print

	Questions  int              `json:"questions,omitempty"`  // those of the refused rows that only wait for an answer
	Worksheets []string         `json:"worksheets,omitempty"` // all sheets with people
	Omitted    []ImportOmission `json:"omitted,omitempty"`    // parts of the file that are left out
	// MissingGroups are the first 200 groups that the list names and the site lacks. Their rows count as errors.
	MissingGroups []string `json:"missing_groups,omitempty"`
}

// ImportGroupsRequest says how the missing groups of a list are created.
type ImportGroupsRequest struct {
	DispatchersAssign bool `json:"dispatchers_assign,omitempty"` // dispatchers may change their members
}

// ImportLine is a row of a list with its result.
type ImportLine struct {
	ImportRow
	Cells map[string]string `json:"cells"` // by column
}

// AccountSheet has the log-in data that a person or a telephone gets on paper.
type AccountSheet struct {
	Line     int           `json:"line"`               // the row in the file
	Number   fusion.Number `json:"number"`             // the person's unit
	Name     string        `json:"name"`               // the person's name
	User     string        `json:"user,omitempty"`     // the log-in name
	Password string        `json:"password,omitempty"` // the user's first password
	Username string        `json:"username,omitempty"` // the telephone's user name
	Secret   string        `json:"secret,omitempty"`   // the telephone's password
}
