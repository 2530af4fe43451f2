package roster

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion/input"
)

// everybody is the owner of a column that applies to all people of a row, such as their township.
const everybody = -1

// layout says what each column of a table means, and to which of a row's people it belongs.
type layout struct {
	labels      []string // the headings as written
	columns     []column
	owners      []int    // an index of nameColumns, or everybody
	nameColumns []int    // the column of each person's name
	roles       []string // for each person, a role that the headings name: 巡查责任人
}

// newLayout reads a row of headings; the row above it (upper) fills the gaps. It returns nil if no column has
// names.
func (h headings) newLayout(upper, cells []string) *layout {
	l := &layout{}
	for i := range max(len(upper), len(cells)) {
		label := cellAt(cells, i)
		if label == "" && countDistinct(upper) > 1 {
			label = cellAt(upper, i)
		}
		l.labels, l.columns = append(l.labels, input.Visible(label)), append(l.columns, h.columnFor(label))
	}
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
	for c := Number; c < numColumns; c++ {
		l.assignOwners(c)
	}
	l.dropStrangersTelephones()
	return l
}

// findNames finds the columns of names. A role counts if a telephone of its own follows: 巡查员, 电话.
func (l *layout) findNames() {
	gotTelephone := true // the last person has a telephone's column
	afterTelephone := func(i int) bool { return i > 0 && l.columns[i-1].isTelephone() }
	for i, c := range l.columns {
		telephonesLead := len(l.nameColumns) > 0 && afterTelephone(l.nameColumns[0]) // 电话, 书记, 电话, 主任
		hasOwn := gotTelephone && l.telephoneFollows(i) || telephonesLead && afterTelephone(i)
		switch {
		case c == noColumn && roleIn(l.labels[i]) != "" && (hasOwn || l.hasTelephone(i)):
			l.columns[i] = Name
			fallthrough
		case c == Name:
			l.nameColumns, gotTelephone = append(l.nameColumns, i), false
		case c.isTelephone():
			gotTelephone = true
		}
	}
	// Beside a column of people, 名称 is the name of their organisation.
	orgColumns := slices.DeleteFunc(slices.Clone(l.nameColumns), func(i int) bool { return normalizeHeading(l.labels[i]) != "名称" })
	if len(orgColumns) < len(l.nameColumns) {
		for _, i := range orgColumns {
			l.columns[i] = Org
		}
		l.nameColumns = l.indexesOf(Name)
	}
}

// telephoneFollows skips the columns that describe the same person: 户主, 性别, 家庭人口, 电话.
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

// hasTelephone reports whether a telephone's heading names the role of a column: 书记电话 for 书记.
func (l *layout) hasTelephone(at int) bool {
	for i, c := range l.columns {
		if c.isTelephone() && roleBefore(l.labels[i]) == roleIn(l.labels[at]) {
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
func (l *layout) assignOwners(c column) {
	at := l.indexesOf(c)
	paired := l.pairsWithNames(at)
	for k, i := range at {
		namesBefore, _ := slices.BinarySearch(l.nameColumns, i+1)
		role := roleBefore(l.labels[i])
		switch named := slices.Index(l.roles, role); {
		case role != "" && named >= 0 && !slices.Contains(l.roles[named+1:], role):
			l.owners[i] = named // the heading names the role of exactly one person
		case paired:
			l.owners[i] = k
		case c.isShared() && (namesBefore == 0 || len(at) == 1 && namesBefore == len(l.nameColumns)):
			l.owners[i] = everybody // it is left of all names, or the only one and right of all names
		default:
			l.owners[i] = max(namesBefore-1, 0)
		}
	}
}

// pairsWithNames reports whether there is a column for each name, and each stands before its name or all
// stand behind the last one.
func (l *layout) pairsWithNames(at []int) bool {
	if len(at) != len(l.nameColumns) {
		return false
	}
	leading := true
	for k, i := range at {
		leading = leading && i < l.nameColumns[k] && (k == 0 || i > l.nameColumns[k-1])
	}
	return leading || at[0] > l.nameColumns[len(l.nameColumns)-1]
}

// dropStrangersTelephones leaves out a person's second telephone if it names another role or follows an unknown
// heading, as in 姓名, 电话, 家属, 电话. A reply from that number would confirm for the wrong person.
func (l *layout) dropStrangersTelephones() {
	gotTelephone := map[int]bool{}
	for i, c := range l.columns {
		if !c.isTelephone() {
			continue
		}
		if l.belongsToUnknownPerson(i) {
			l.columns[i] = noColumn
			continue
		}
		role := roleBefore(l.labels[i])
		if gotTelephone[l.owners[i]] && (role != "" && role != l.roles[l.owners[i]] ||
			role == "" && c != Landline && l.followsStranger(i)) {
			l.columns[i] = noColumn
		}
		gotTelephone[l.owners[i]] = true
	}
}

// belongsToUnknownPerson reports whether a telephone stands between an unknown heading and the first name, although
// that name has its own: 船东, 电话, 责任人, 电话.
func (l *layout) belongsToUnknownPerson(at int) bool {
	first := l.nameColumns[0]
	if at > first || !slices.Contains(l.columns[:at], noColumn) {
		return false
	}
	for i := first + 1; i < len(l.columns); i++ {
		if l.columns[i].isTelephone() && l.columns[i] != Landline && l.owners[i] == 0 {
			return true
		}
	}
	return false
}

// contactHeading is a heading for another way to reach the same person.
var contactHeading = regexp.MustCompile(`(?i)传真|宅电|(住宅|家庭)电话|邮箱|邮件|邮编|mail|虚拟网|短号|内线|微信|qq|钉|地址|住址`)

// personHeading is a heading under which another person stands.
var personHeading = regexp.MustCompile(`[家亲]属|配偶|子女|父母|邻居|秘书|司机|领导|干部|[AB]角|(人|员|姓名)$`)

// followsStranger reports whether another person may stand between a telephone's column and the one before it.
// Any unknown heading may be a person's, except after an office telephone, where the mobile is still to come.
func (l *layout) followsStranger(at int) bool {
	unknown, hasOwn := false, false
	for i := at - 1; i >= 0 && l.columns[i] != Name && !hasOwn; i-- {
		switch c, label := l.columns[i], l.labels[i]; {
		case c.isTelephone():
			hasOwn = c != Landline
		case c == noColumn && personHeading.MatchString(label):
			return true
		case c == noColumn && label != "" && !contactHeading.MatchString(label):
			unknown = true
		}
	}
	return unknown && hasOwn
}

// hasShortNumbers reports whether a column is 短号 beside a telephone, where it mostly means an operator's group plan.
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
