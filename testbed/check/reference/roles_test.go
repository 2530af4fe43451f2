package reference

import (
	"maps"
	"slices"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/people/identity"
)

const rolesIntro = `# Roles and rights

A user has one or more roles, and gets the rights of all of them. The API takes and gives the names on this page.
Every user may talk and write in the groups in which its unit is a member; that needs no right.

The three administrators' roles exclude one another (三员分立), except at a trial site. None of them lets its holder
hear or read what others say. [Users and keys](../operate/users.md) says how to give somebody a role.
`

var roleMeanings = map[fusion.Role]string{
	fusion.Dispatcher:    "调度员: works at a dispatch position",
	fusion.Commander:     "指挥员: a dispatcher whose push-to-talk has the highest priority",
	fusion.Operator:      "运维: watches the servers, and changes nobody's rights",
	fusion.Auditor:       "审阅: reviews what was said and written",
	fusion.UnitRole:      "终端用户: a person or a program that takes part in its own groups",
	fusion.SystemAdmin:   "系统管理员: manages groups, units and telephones",
	fusion.SecurityAdmin: "安全管理员: manages users and their roles",
	fusion.AuditAdmin:    "审计管理员: checks what the other administrators do",
}

var rightMeanings = map[identity.Right]string{
	identity.TalkAnywhere: "hear and talk in every group, and read its messages",
	identity.BreakIn:      "break in on a talker or a call (强插)",
	identity.ForceClear:   "cut off a talker or a call (强拆)",
	identity.Monitor:      "listen to a group or a call without taking part (监听)",
	identity.Patch:        "patch groups together (派接), and make temporary groups",
	identity.AdmitCall:    "answer the queue of a dispatch position, let a call into a group, and send it video",
	identity.DialOut:      "place telephone calls from the console",
	identity.Warn:         "issue warnings (预警), and call lists of people (叫应)",
	identity.ReplayAll:    "replay everybody's recordings, and read everybody's messages",
	identity.Export:       "export recordings, messages and other records",
	identity.AdminObjects: "change groups, units, extensions and dispatch positions",
	identity.AdminUsers:   "change users and their roles",
	identity.ReadAudit:    "read the audit log",
	identity.SeeStatus:    "see the state of nodes, links and gateways",
	identity.Exercise:     "begin and end an exercise (演练)",
	identity.Plans:        "write and run plans (预案)",
	identity.Steer:        "pan, tilt and zoom cameras (云台)",
	identity.Stun:         "stun and revive radios (遥晕), unless the screen is locked",
}

func TestThePageOfRolesIsCurrent(t *testing.T) {
	page := rolesIntro + "\n## Roles\n" + head("role", "who has it", "rights")
	holders := map[identity.Right][]string{}
	for _, role := range fusion.Roles() {
		if roleMeanings[role] == "" {
			t.Errorf("roleMeanings lacks %s", role)
		}
		rights := identity.RightsOf([]fusion.Role{role})
		page += row(spans(string(role)), roleMeanings[role], spans(rights.Names()...))
		for right := range rights {
			holders[right] = append(holders[right], string(role))
		}
	}
	page += "\n## Rights\n" + head("right", "its holder may", "roles")
	for _, right := range slices.Sorted(maps.Keys(holders)) {
		if rightMeanings[right] == "" {
			t.Errorf("rightMeanings lacks %s", right)
		}
		page += row(spans(string(right)), rightMeanings[right], spans(holders[right]...))
	}
	page += "\n## The accounts of a new production site\n" + head("user", "role")
	for _, account := range fusion.BuiltInAccounts() {
		page += row(spans(account.Login), spans(string(account.Role)))
	}
	checkPage(t, "roles.md", page)
}
