package roster

import (
	"cmp"
	"encoding/csv"
	"io"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
)

// Export is the address book as a list that an Import takes back unchanged. It has no passwords.
type Export struct {
	OwnOnly bool                              // leave out the units of other sites
	Mask    func(state.Contact) state.Contact // what the user may see of an entry

	Logins, Extensions bool // the user may read these; their cells are empty otherwise, which an import leaves alone
}

// Table is the rows of an export.
type Table [][numColumns]string

type exportColumn struct {
	column column
	head   string
}

// exportColumns has all columns of a list. The department is part of the organisation.
func exportColumns() []exportColumn {
	return []exportColumn{{Number, "号码"}, {Name, "姓名"}, {Kind, "类型"}, {Org, "单位"}, {Duty, "职务"}, {Mobile, "手机"},
		{Division, "区划代码"}, {Deputy, "替补"}, {Superior, "上级"}, {Radio, "电台号"}, {Beidou, "北斗卡号"},
		{Groups, "通话组"}, {User, "登录名"}, {Roles, "角色"}, {Extension, "分机"}, {Class, "外线权限"}}
}

// Read reads the people, telephones and terminals from the record.
func (x Export) Read(v *state.View) (Table, error) {
	site, err1 := v.Site()
	units, err2 := v.Units()
	groups, err3 := v.Groups()
	if err := cmp.Or(err1, err2, err3); err != nil {
		return nil, err
	}
	var table Table
	words := groupWords(groups)
	for _, u := range units {
		if u.Revoked || u.Kind == state.GatewayUnit || (x.OwnOnly && !isOwn(u.Number, site.Number)) {
			continue
		}
		row, err := x.row(v, u, words)
		if err != nil {
			return nil, err
		}
		table = append(table, row)
	}
	return table, nil
}

func (x Export) row(v *state.View, u state.Unit, groups map[fusion.Number]string) (row [numColumns]string, _ error) {
	c, err1 := v.Contact(u.Number)
	users, err2 := v.UsersOf(u.Number)
	memberships, err3 := v.MembershipsOf(u.Number)
	extension, err4 := v.Extension(u.Number)
	if err4 != nil && fusion.FaultOf(err4) == fusion.NotFound {
		err4 = nil
	}
	radios, cards := SplitRadios(c.Radios)
	row = [numColumns]string{
		Number: u.Number.String(), Name: u.Name, Kind: kindWord(u.Kind), Org: u.Org, Duty: c.Duty,
		Mobile: strings.Join(x.Mask(c).Mobiles, "、"), Division: shortCode(c.Division),
		Deputy: mentionOf(v, c.Deputy), Superior: mentionOf(v, c.Superior),
		Radio:  joinWords(radios, func(r state.Radio) string { return string(r) }),
		Beidou: joinWords(cards, func(r state.Radio) string { _, number := r.Parts(); return number }),
		Groups: joinWords(memberships, func(m state.Member) string { return groups[m.Group] }),
	}
	if x.Extensions {
		row[Extension], row[Class] = extension.Username, extension.Class
	}
	if x.Logins && len(users) > 0 { // a row has room for one log-in, and an import leaves the others as they are
		row[User], row[Roles] = users[0].Name, joinWords(users[0].Roles, roleWord)
	}
	return row, cmp.Or(err1, err2, err3, err4)
}

// WriteCSV writes a file whose cells a spreadsheet program leaves as they are.
func (t Table) WriteCSV(w io.Writer) error {
	if _, err := io.WriteString(w, "\uFEFF"); err != nil { // the BOM tells spreadsheets that this is UTF-8
		return err
	}
	out, columns := csv.NewWriter(w), exportColumns()
	cells := make([]string, len(columns))
	for i, c := range columns {
		cells[i] = c.head
	}
	_ = out.Write(cells) // out.Error reports it
	for _, row := range t {
		for i, c := range columns {
			cells[i] = toCell(row[c.column])
		}
		_ = out.Write(cells)
	}
	out.Flush()
	return out.Error()
}

// joinWords lists the words that aren't empty.
func joinWords[T any](all []T, word func(T) string) string {
	var words []string
	for _, x := range all {
		if w := word(x); w != "" {
			words = append(words, w)
		}
	}
	return strings.Join(words, "、")
}

// groupWords names each lasting group: by its name if an import finds it by that, and else by its number.
func groupWords(groups []state.Group) map[fusion.Number]string {
	bearers := make(map[string]int)
	for _, g := range groups {
		bearers[input.Compact(g.Name)]++
	}
	words := make(map[fusion.Number]string)
	for _, g := range groups {
		switch {
		case g.Kind == state.TemporaryGroup:
		case bearers[input.Compact(g.Name)] == 1 && canNameGroup(g.Name) && !strings.ContainsFunc(g.Name, Separator):
			words[g.Number] = g.Name
		default:
			words[g.Number] = g.Number.String()
		}
	}
	return words
}

func kindWord(k state.UnitKind) string {
	return map[state.UnitKind]string{state.PersonUnit: "人员", state.PhoneUnit: "话机", state.TerminalUnit: "终端"}[k]
}

// shortCode writes a code as offices do: 6 digits for a county, 9 for a township, and 12 for a village.
func shortCode(d warning.Division) string {
	return strings.TrimSuffix(strings.TrimSuffix(string(d), "000"), "000")
}

// mentionOf names a person with their number, which tells them from namesakes.
func mentionOf(v *state.View, n fusion.Number) string {
	u, err := v.Unit(n)
	if err != nil || u.Revoked {
		return ""
	}
	return mention(u.Name, n)
}

func mention(name string, n fusion.Number) string { return name + " " + n.String() }
