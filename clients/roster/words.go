package roster

import (
	"regexp"
	"strings"

	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/state"
)

// UnitKind gives the kind of unit, or "" if it is unknown.
func (x *Person) UnitKind() state.UnitKind {
	switch strings.ToLower(input.Compact(x.Cells[Kind])) {
	case "", "person", "人员", "个人":
		return state.PersonUnit
	case "phone", "电话", "话机", "固定电话":
		return state.PhoneUnit
	case "terminal", "终端", "手台", "对讲机", "车载台":
		return state.TerminalUnit
	case "gateway", "网关":
		return state.GatewayUnit
	}
	return ""
}

// orgSeparators turns the signs that people write between an organisation's levels into the record's "/".
var orgSeparators = strings.NewReplacer("／", "/", "\\", "/", "＼", "/", ">", "/", "＞", "/")

// orgPath writes an organisation as a path: 某县应急管理局/指挥中心.
func orgPath(text string) string {
	var levels []string
	for l := range strings.SplitSeq(orgSeparators.Replace(text), "/") {
		if l = input.Name(l); l != "" {
			levels = append(levels, l)
		}
	}
	return strings.Join(levels, "/")
}

// Org joins the columns 单位 (organisation) and 部门 (department), and merges them with the person's old
// organisation. Empty cells change nothing, and a department stays as long as its organisation does.
func (x *Person) Org(old string) string {
	org, department := orgPath(x.Cells[Org]), orgPath(x.Cells[Department])
	top, _, _ := strings.Cut(old, "/")
	switch {
	case org == "" && department == "", orgPath(org+"/"+department) == orgPath(old):
		return old
	case org == "" && strings.HasSuffix(old, "/"+department):
		return old
	case org == "" && !x.hasOrgAndDept: // the list has only a column for the department
		return department
	case org == "":
		return orgPath(top + "/" + department)
	case department == "" && strings.HasPrefix(old, org+"/"):
		return old
	}
	return orgPath(org + "/" + department)
}

// ordinal is the numbering before a title in a list: 一、, （二）, 3.
var ordinal = regexp.MustCompile(`^[(（]?([一二三四五六七八九十]+|\d+)[)）、.．]\s*`)

// SectionOrg gives the organisation in the title above the person's part of the list. Longer texts are notes.
func (x *Person) SectionOrg() string {
	if len([]rune(x.Section)) > 30 {
		return ""
	}
	return orgPath(strings.TrimRight(ordinal.ReplaceAllString(x.Section, ""), ":："))
}

// Name gives the name without what people put around it.
func (x *Person) Name() string { return input.Name(x.Cells[Name]) }

// Reached reports whether a person needs a number that can be called: for a log-in, a telephone, a group, a radio,
// or as a terminal.
func (x *Person) Reached() bool {
	return x.Cells[User]+x.Cells[Extension]+x.Cells[Groups] != "" || x.hasRadio() || x.UnitKind() != state.PersonUnit
}

func (x *Person) hasRadio() bool { return x.Cells[Radio]+x.Cells[Beidou] != "" }

// name returns the API's name of a column, which has one for all telephones.
func (c column) name() string {
	return [numColumns]string{Number: "number", Name: "name", Kind: "kind", Org: "org", Department: "department",
		Duty: "duty", Mobile: "mobile", Telephone: "mobile", Landline: "mobile", User: "user", Roles: "roles",
		Extension: "extension", Class: "class", Groups: "groups", Division: "division", Deputy: "deputy",
		Superior: "superior", Radio: "radio", Beidou: "beidou"}[c]
}

// Named gives all that has an effect: the filled cells by the API's names of their columns, the duty that a heading
// names, and as "section" the title that stands in for an organisation.
func (x *Person) Named() map[string]string {
	out := make(map[string]string)
	for c, cell := range x.Cells {
		if cell != "" {
			out[column(c).name()] = cell
		}
	}
	if section := x.SectionOrg(); section != "" && x.Org("") == "" {
		out["section"] = section
	}
	if duty := joinDuties(x.Cells[Duty], x.headedDuty()); duty != "" {
		out["duty"] = duty
	}
	return out
}

// Separator reports whether a character separates several values in one cell. Blanks are treated elsewhere.
func Separator(r rune) bool { return strings.ContainsRune(";,|/、，；\n", r) }
