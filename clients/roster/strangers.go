package roster

import (
	"regexp"
	"slices"
)

// A row may hold the telephone of a stranger: somebody who isn't imported, such as a relative. It must not
// become the listed person's number. In the examples, 姓名 is "name", 电话 "telephone", 家属 "relative",
// 船东 "ship owner" and 责任人 "person responsible".

// dropStrangersTelephones leaves out a telephone that names another role, and a second one behind an unknown
// heading, as in 姓名, 电话, 家属, 电话. A reply from that number would confirm for the wrong person.
func (l *layout) dropStrangersTelephones() {
	gotTelephone := map[int]bool{}
	for person, at := range l.nameColumns {
		gotTelephone[person] = withTelephone.MatchString(l.labels[at])
	}
	for i, c := range l.columns {
		if !c.isTelephone() {
			continue
		}
		owner, role := l.owners[i], roleBefore(l.labels[i])
		namesAnother := role != "" && !slices.Contains(l.peopleWithRole(role), owner)
		isSecond := gotTelephone[owner] && c != Landline
		ownerUnclear := isSecond && role == "" && !isOwnTelephone(l.labels[i])
		if namesAnother || (ownerUnclear && l.followsStranger(i)) || l.belongsToUnknownPerson(i) {
			l.columns[i] = noColumn
		} else {
			gotTelephone[owner] = true
		}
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
		if l.columns[i].isTelephone() && l.columns[i] != Landline && l.owners[i] == 0 { // 0: the row's first person
			return true
		}
	}
	return false
}

// contactHeading is a heading for another way to reach the same person: fax, e-mail, WeChat, address.
var contactHeading = regexp.MustCompile(`(?i)传真|宅电|(住宅|家庭)电话|邮箱|邮件|邮编|mail|虚拟网|短号|内线|微信|qq|钉|地址|住址`)

// personHeading is a heading under which another person stands: relative, neighbour, secretary, driver.
var personHeading = regexp.MustCompile(`[家亲]属|配偶|子女|父母|邻居|秘书|司机|领导|干部|[AB]角|(人|员|姓名)$`)

// followsStranger reports whether another person may stand between a telephone's column and the one before it.
// Any unknown heading may be a person's, except after an office telephone, where the mobile is still to come.
func (l *layout) followsStranger(at int) bool {
	unknownHeading, earlierMobile := false, false
	for i := at - 1; i >= 0 && l.columns[i] != Name && !earlierMobile; i-- {
		switch c, label := l.columns[i], l.labels[i]; {
		case c.isTelephone():
			earlierMobile = c != Landline
		case c == noColumn && personHeading.MatchString(label):
			return true
		case c == noColumn && label != "" && !contactHeading.MatchString(label):
			unknownHeading = true
		}
	}
	return unknownHeading && earlierMobile
}

// followsSeveralPeople reports whether a telephone's column is the only one for several columns of people.
func (l *layout) followsSeveralPeople(at int) bool {
	if roleBefore(l.labels[at]) != "" || isOwnTelephone(l.labels[at]) {
		return false
	}
	people := 0
	for i := at - 1; i >= 0 && !l.columns[i].isTelephone(); i-- {
		if l.columns[i] == Name || roleIn(l.labels[i]) != "" {
			people++
		}
	}
	return people > 1
}
