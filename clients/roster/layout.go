package roster

import (
	"cmp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion/input"
)

// One row may list several people, each under a role: 书记 (secretary), 电话 (telephone), 主任 (director), 电话.
// The layout first finds the columns of names, and then gives every other column to one of these people.
// In the examples, 姓名 is "name", 县级 "county level" and 责任人 "person responsible"; 监测员 is another role.

// everybody is the owner of a column that applies to all people of a row, such as their township.
const everybody = -1

// layout says what each column of a table means, and to which of a row's people it belongs.
type layout struct {
	labels      []string // the headings as written
	columns     []column
	owners      []int    // an index of nameColumns, or everybody
	nameColumns []int    // the column of each person's name
	roles       []string // for each person, a role that the headings name: 巡查责任人
	forSeveral  []bool   // for each column: it may hold the telephones of several people
}

// newLayout reads a row of headings; the row above it (upper) fills the gaps. It returns nil if no column has
// names.
func (h headings) newLayout(upper, cells []string) *layout {
	l := &layout{}
	for i := range max(len(upper), len(cells)) {
		label := cellAt(cells, i)
		if label == "" && countDistinct(upper) > 1 { // a row with a single text is a title, not headings
			label = cellAt(upper, i)
		}
		l.labels = append(l.labels, input.Visible(label))
		l.columns = append(l.columns, h.columnFor(label))
	}
	l.completeNames()
	l.completeRoles(h)
	l.findNamesBeforeTelephones()
	l.findNames()
	if len(l.nameColumns) == 0 {
		return nil
	}
	for _, at := range l.nameColumns {
		role := roleIn(l.labels[at])
		if len(l.nameColumns) > 1 {
			role = cmp.Or(role, roleIn(cellAt(upper, at)))
		}
		l.roles = append(l.roles, role)
	}
	l.owners = make([]int, len(l.columns))
	for c := Number; c < numColumns; c++ { // every kind of column except noColumn
		l.assignOwners(c)
	}
	l.dropStrangersTelephones()
	for i, c := range l.columns {
		l.forSeveral = append(l.forSeveral, c.isTelephone() && l.followsSeveralPeople(i))
	}
	return l
}

// completeNames reads 县级姓名 as 县级责任人姓名.
func (l *layout) completeNames() {
	for i, label := range l.labels {
		if m := shortNamePattern.FindStringSubmatch(normalizeHeading(label)); m != nil {
			l.labels[i], l.columns[i] = m[1]+"责任人姓名", Name
		}
	}
}

// completeRoles reads 县级电话 as 县级责任人电话, if only one role of the table begins with 县级.
func (l *layout) completeRoles(h headings) {
	for i, label := range l.labels {
		m := shortRolePattern.FindStringSubmatch(normalizeHeading(label))
		if m == nil || l.columns[i] != noColumn {
			continue
		}
		rolePrefix, telephoneSuffix := m[1], m[2]
		roles := slices.DeleteFunc(slices.Clone(l.labels), func(other string) bool {
			return !strings.HasPrefix(other, rolePrefix) || roleIn(other) == ""
		})
		if len(roles) == 1 {
			l.labels[i] = roleIn(roles[0]) + telephoneSuffix
			l.columns[i] = h.columnFor(l.labels[i])
		}
	}
}

// findNamesBeforeTelephones finds roles that are followed by as many telephones: 责任人, 监测员, 电话1, 电话2.
func (l *layout) findNamesBeforeTelephones() {
	if slices.Contains(l.columns, Name) {
		return
	}
	first := slices.IndexFunc(l.columns, column.isTelephone)
	if first < 0 {
		return
	}
	var roles []int
	for i, label := range l.labels[:first] {
		if roleIn(label) != "" {
			roles = append(roles, i)
		}
	}
	telephones := l.indexesOf(l.columns[first])
	if n := len(roles); n > 1 && n == len(telephones) && telephones[n-1] == first+n-1 { // the telephones are adjacent
		for _, i := range roles {
			l.columns[i] = Name
		}
	}
}

// findNames finds the columns of names. A column that is headed by a role alone holds names only if a
// telephone column belongs to it: one beside it (监测员, 电话), or one that repeats the role (监测员电话).
func (l *layout) findNames() {
	previousHasTelephone := true // so the next telephone column is free for a new person
	afterTelephone := func(i int) bool { return i > 0 && l.columns[i-1].isTelephone() }
	for i, c := range l.columns {
		telephonesLead := len(l.nameColumns) > 0 && afterTelephone(l.nameColumns[0]) // 电话, 书记, 电话, 主任
		telephoneBeside := (previousHasTelephone && l.telephoneFollows(i)) || (telephonesLead && afterTelephone(i))
		headedByRole := c == noColumn && roleIn(l.labels[i]) != ""
		switch {
		case headedByRole && (telephoneBeside || l.hasTelephoneByRole(i)):
			l.columns[i] = Name
			fallthrough
		case c == Name:
			l.nameColumns = append(l.nameColumns, i)
			previousHasTelephone = withTelephone.MatchString(l.labels[i]) // name and number share the cell
		case c.isTelephone():
			previousHasTelephone = true
		}
	}
	// Beside a column of people, 名称 (designation) is the name of their organisation.
	orgColumns := slices.DeleteFunc(slices.Clone(l.nameColumns), func(i int) bool { return normalizeHeading(l.labels[i]) != "名称" })
	if len(orgColumns) < len(l.nameColumns) {
		for _, i := range orgColumns {
			l.columns[i] = Org
		}
		l.nameColumns = l.indexesOf(Name)
	}
}

// telephoneFollows reports whether a telephone's column comes before the next person's. It skips columns that
// describe the same person: 户主 (householder), 性别 (sex), 电话.
func (l *layout) telephoneFollows(at int) bool {
	for i := at + 1; i < len(l.columns); i++ {
		if l.columns[i].isTelephone() {
			return true
		}
		if l.columns[i] == Name || roleIn(l.labels[i]) != "" || personHeading.MatchString(l.labels[i]) {
			break
		}
	}
	return false
}

// hasTelephoneByRole reports whether a telephone's heading names the role of a column: 书记电话 for 书记.
func (l *layout) hasTelephoneByRole(at int) bool {
	for i, c := range l.columns {
		if c.isTelephone() && sameRole(roleBefore(l.labels[i]), roleIn(l.labels[at])) {
			return true
		}
	}
	return false
}

func (l *layout) indexesOf(c column) (at []int) {
	for i, found := range l.columns {
		if found == c {
			at = append(at, i)
		}
	}
	return at
}

// assignOwners gives each column of one kind to a person, mostly the one whose name is next on its left.
// A role in the column's heading comes first: 书记电话 belongs to the 书记 wherever it stands.
func (l *layout) assignOwners(c column) {
	indexes := l.indexesOf(c)
	paired := l.pairsWithNames(indexes)
	for k, i := range indexes {
		namesBefore, _ := slices.BinarySearch(l.nameColumns, i+1)
		leftOfAllNames := namesBefore == 0
		aloneRightOfAllNames := len(indexes) == 1 && namesBefore == len(l.nameColumns)
		switch named := l.peopleWithRole(roleBefore(l.labels[i])); {
		case len(named) == 1:
			l.owners[i] = named[0]
		case paired:
			l.owners[i] = k
		case c.isShared() && (leftOfAllNames || aloneRightOfAllNames):
			l.owners[i] = everybody
		default:
			l.owners[i] = max(namesBefore-1, 0)
		}
	}
}

// peopleWithRole returns the people who have a role, as indexes of nameColumns. If nobody has exactly that
// role, it returns those who have it in a longer or shorter wording.
func (l *layout) peopleWithRole(role string) []int {
	var exactly, roughly []int
	for k, theirs := range l.roles {
		if role != "" && theirs == role {
			exactly = append(exactly, k)
		} else if sameRole(role, theirs) {
			roughly = append(roughly, k)
		}
	}
	if exactly != nil {
		return exactly
	}
	return roughly
}

// pairsWithNames reports whether there is a column for each name, and each stands before its name or all
// stand behind the last one.
func (l *layout) pairsWithNames(indexes []int) bool {
	if len(indexes) != len(l.nameColumns) {
		return false
	}
	eachBeforeItsName := true
	for k, i := range indexes {
		afterPreviousName := k == 0 || i > l.nameColumns[k-1]
		eachBeforeItsName = eachBeforeItsName && i < l.nameColumns[k] && afterPreviousName
	}
	return eachBeforeItsName || indexes[0] > l.nameColumns[len(l.nameColumns)-1]
}

// hasShortNumbers reports whether a column is 短号 (short number) in a table that also has telephones. There
// it mostly holds a mobile operator's short numbers, not this site's.
func (l *layout) hasShortNumbers(at int) bool {
	return strings.HasPrefix(normalizeHeading(l.labels[at]), "短号") && slices.ContainsFunc(l.columns, column.isTelephone)
}

// unknown lists the headings whose columns aren't read.
func (l *layout) unknown() (labels []string) {
	for _, i := range l.indexesOf(noColumn) {
		if l.labels[i] != "" {
			labels = append(labels, l.labels[i])
		}
	}
	return labels
}

func cellAt(cells []string, i int) string {
	if i < len(cells) {
		return cells[i]
	}
	return ""
}

// countDistinct counts the different texts of a row. A title has one, however many columns it is merged over.
func countDistinct(cells []string) int {
	filled := slices.DeleteFunc(slices.Clone(cells), func(c string) bool { return c == "" })
	return len(slices.Compact(filled))
}
