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
	labels  []string // the headings as written
	columns []column
	owners  []int    // an index of names, or everybody
	names   []int    // the column of each person's name
	roles   []string // for each person, a role that the headings name: 巡查责任人
}

// newLayout reads a row of headings, and the row above it for what that leaves open. It returns nil if no
// column has names.
func (h heads) newLayout(upper, cells []string) *layout {
	l := &layout{}
	for i := range max(len(upper), len(cells)) {
		label := cellAt(cells, i)
		if label == "" && distinct(upper) > 1 {
			label = cellAt(upper, i)
		}
		l.labels, l.columns = append(l.labels, input.Visible(label)), append(l.columns, h.of(label))
	}
	l.findNames()
	if len(l.names) == 0 {
		return nil
	}
	for _, at := range l.names {
		role := roleIn(l.labels[at])
		if len(l.names) > 1 {
			role = cmp.Or(role, roleIn(cellAt(upper, at)))
		}
		l.roles = append(l.roles, role)
	}
	l.owners = make([]int, len(l.columns))
	for c := Number; c < columns; c++ {
		l.share(c)
	}
	l.dropStrangersTelephones()
	return l
}

// findNames finds the columns of names. A role counts if a telephone of its own follows: 巡查员, 电话.
func (l *layout) findNames() {
	served := true // the last person has a telephone's column
	for i, c := range l.columns {
		switch {
		case c == noColumn && roleIn(l.labels[i]) != "" && (served && l.telephoneFollows(i) || l.hasTelephone(i)):
			l.columns[i] = Name
			fallthrough
		case c == Name:
			l.names, served = append(l.names, i), false
		case c.telephone():
			served = true
		}
	}
	// Beside a column of people, 名称 is the name of their organisation.
	things := slices.DeleteFunc(slices.Clone(l.names), func(i int) bool { return headWord(l.labels[i]) != "名称" })
	if len(things) < len(l.names) {
		for _, i := range things {
			l.columns[i] = Org
		}
		l.names = l.all(Name)
	}
}

func (l *layout) telephoneFollows(at int) bool {
	next := slices.IndexFunc(l.columns[at+1:], func(c column) bool { return c != Duty && c != Org })
	return next >= 0 && l.columns[at+1+next].telephone()
}

// hasTelephone reports whether a telephone's heading names the role of a column: 书记电话 for 书记.
func (l *layout) hasTelephone(at int) bool {
	for i, c := range l.columns {
		if c.telephone() && roleBefore(l.labels[i]) == roleIn(l.labels[at]) {
			return true
		}
	}
	return false
}

func (l *layout) all(c column) (at []int) {
	for i, found := range l.columns {
		if found == c {
			at = append(at, i)
		}
	}
	return at
}

// share gives each column of one kind to a person, mostly the one whose name is next on its left.
func (l *layout) share(c column) {
	at := l.all(c)
	paired := l.pairs(at)
	for k, i := range at {
		before, _ := slices.BinarySearch(l.names, i+1)
		role := roleBefore(l.labels[i])
		switch named := slices.Index(l.roles, role); {
		case role != "" && named >= 0 && !slices.Contains(l.roles[named+1:], role):
			l.owners[i] = named
		case paired:
			l.owners[i] = k
		case c.common() && (before == 0 || len(at) == 1 && before == len(l.names)):
			l.owners[i] = everybody
		default:
			l.owners[i] = max(before-1, 0)
		}
	}
}

// pairs reports whether there is a column for each name, and each stands before its name or all stand behind
// the last one.
func (l *layout) pairs(at []int) bool {
	if len(at) != len(l.names) {
		return false
	}
	leading := true
	for k, i := range at {
		leading = leading && i < l.names[k] && (k == 0 || i > l.names[k-1])
	}
	return leading || at[0] > l.names[len(l.names)-1]
}

// dropStrangersTelephones leaves out a person's second telephone if it names another role or follows an unknown
// heading, as in 姓名, 电话, 家属, 电话. A reply from that number would confirm for the wrong person.
func (l *layout) dropStrangersTelephones() {
	served := map[int]bool{}
	for i, c := range l.columns {
		if !c.telephone() {
			continue
		}
		role := roleBefore(l.labels[i])
		if served[l.owners[i]] && (role != "" && role != l.roles[l.owners[i]] ||
			role == "" && c != Landline && l.followsStranger(i)) {
			l.columns[i] = noColumn
		}
		served[l.owners[i]] = true
	}
}

// contactHead is a heading for another way to reach the same person.
var contactHead = regexp.MustCompile(`(?i)传真|宅电|(住宅|家庭)电话|邮箱|邮件|邮编|mail|虚拟网|短号|内线|微信|qq|钉|地址|住址`)

// personHead is a heading under which another person stands.
var personHead = regexp.MustCompile(`[家亲]属|配偶|子女|父母|邻居|秘书|司机|领导|干部|[AB]角|(人|员|姓名)$`)

// followsStranger reports whether another person may stand between a telephone's column and the one before it.
// Any unknown heading may be a person's, except after an office telephone, where the mobile is still to come.
func (l *layout) followsStranger(at int) bool {
	unknown, hasOwn := false, false
	for i := at - 1; i >= 0 && l.columns[i] != Name && !hasOwn; i-- {
		switch c, label := l.columns[i], l.labels[i]; {
		case c.telephone():
			hasOwn = c != Landline
		case c == noColumn && personHead.MatchString(label):
			return true
		case c == noColumn && label != "" && !contactHead.MatchString(label):
			unknown = true
		}
	}
	return unknown && hasOwn
}

// hasShortNumbers reports whether a column is 短号 beside a telephone, where it mostly means an operator's group plan.
func (l *layout) hasShortNumbers(at int) bool {
	return strings.HasPrefix(headWord(l.labels[at]), "短号") && slices.ContainsFunc(l.columns, column.telephone)
}

// unknown lists the headings whose columns aren't read.
func (l *layout) unknown() (labels []string) {
	for _, i := range l.all(noColumn) {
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

// distinct counts the different texts of a row. A title has one, however many columns it is merged over.
func distinct(cells []string) int {
	filled := slices.DeleteFunc(slices.Clone(cells), func(c string) bool { return c == "" })
	return len(slices.Compact(filled))
}
