package timeline

import (
	"cmp"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// names looks up each name once for a page. It keeps the first failure of the store in err.
type names struct {
	view    *state.View
	err     error
	numbers map[fusion.Number]named
	users   map[string]named
}

type named struct {
	name  string
	group bool
	past  state.PastNames
}

// at returns the name of a moment.
func (x named) at(moment Millis) string { return cmp.Or(x.past.At(moment), x.name) }

func newNames(v *state.View) names {
	return names{view: v, numbers: make(map[fusion.Number]named), users: make(map[string]named)}
}

// note keeps an error, unless it only says that an object is gone.
func (n *names) note(err error) {
	if err != nil && fusion.FaultOf(err) != fusion.NotFound {
		n.err = cmp.Or(n.err, err)
	}
}

func (n *names) lookUp(number fusion.Number) named {
	x, known := n.numbers[number]
	if known || number == 0 {
		return x
	}
	name, err := n.view.NameOf(number)
	kind, kindErr := n.view.KindOf(number)
	n.note(cmp.Or(err, kindErr))
	if kind == "position" {
		position, err := n.view.Position(number)
		name = position.Name
		n.note(err)
	}
	deleted, err := n.view.DeletedName(number)
	n.note(err)
	endedGroup := kind == "" && name != "" && deleted == ""
	if name == "" && number == state.DutyRoom(number) {
		name = "值班室" // the duty room
	}
	if deleted != "" { // many records keep the name of their time, and one person must have one name
		name = strings.TrimSuffix(name, state.DeletedMark)
	}
	past, err := n.view.PastNamesOf(number)
	n.note(err)
	x = named{cmp.Or(name, number.String()), kind == "group" || endedGroup, past}
	n.numbers[number] = x
	return x
}

func (n *names) nameOf(number fusion.Number) string { return n.lookUp(number).name }

// nameAt returns the name that a number had at a moment.
func (n *names) nameAt(number fusion.Number, at Millis) string { return n.lookUp(number).at(at) }

// recipients returns the names of those numbers that are no groups, as of a moment, and the names of the groups.
func (n *names) recipients(at Millis, numbers ...fusion.Number) (people, groups []string) {
	for _, number := range numbers {
		if x := n.lookUp(number); x.group {
			groups = append(groups, x.name)
		} else if number != 0 {
			people = append(people, x.at(at))
		}
	}
	return people, groups
}

// siteOfUser returns the site in a name such as zhang@331121, or 0 for a user of this site.
func siteOfUser(user string) fusion.Site {
	_, digits, _ := strings.Cut(user, "@")
	site, _ := strconv.ParseUint(digits, 10, 32)
	return fusion.Site(site)
}

// person returns the name that a user had at a moment. The server itself has none.
func (n *names) person(user string, at Millis) string {
	x, known := n.users[user]
	if known || user == "" || user == "system" {
		return x.at(at)
	}
	if site := siteOfUser(user); site != 0 {
		x.name = n.siteName(site)
		if login, _, _ := strings.Cut(user, "@"); login != "" && login != "system" {
			x.name += "（账号 " + login + "）" // "account": other sites send only the log-in
		}
	} else {
		u, err := n.view.User(user)
		n.note(err)
		x = n.lookUp(u.Unit)
		x.name = cmp.Or(x.name, user)
	}
	n.users[user] = x
	return x.at(at)
}

// sender names a user like person does, but another site's by the unit that has sent a message.
func (n *names) sender(user string, message fusion.ID, at Millis) string {
	if site := siteOfUser(user); site != 0 {
		if m, err := n.view.Message(message); err == nil && n.nameOf(m.From) != m.From.String() {
			return n.siteName(site) + " " + n.nameAt(m.From, at)
		}
	}
	return n.person(user, at)
}

func (n *names) siteName(site fusion.Site) string {
	name, err := n.view.SiteName(site)
	n.note(err)
	return cmp.Or(name, strconv.Itoa(int(site)))
}
