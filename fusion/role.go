package fusion

import "slices"

// Role is what a user may do at a place and below it. System, security and audit administration exclude
// one another (三员分立), except at a trial site and at a township with one administrator.
type Role string

// The roles.
const (
	Dispatcher    Role = "dispatcher"     // 调度员: talks in every group, breaks in, clears, monitors, patches
	Commander     Role = "commander"      // 指挥员: a dispatcher whose speech goes first
	Operator      Role = "operator"       // 运维: sees the machine, changes no right
	Auditor       Role = "auditor"        // 审阅: replays and exports
	UnitRole      Role = "unit"           // 终端用户: talks and writes where it is a member
	SystemAdmin   Role = "system_admin"   // 系统管理员: groups, units, extensions
	SecurityAdmin Role = "security_admin" // 安全管理员: users and their roles
	AuditAdmin    Role = "audit_admin"    // 审计管理员: reads the audit log
)

// Roles lists every role.
func Roles() []Role {
	return []Role{Dispatcher, Commander, Operator, Auditor, UnitRole, SystemAdmin, SecurityAdmin, AuditAdmin}
}

// Valid reports whether r is a known role.
func (r Role) Valid() bool {
	return slices.Contains(Roles(), r)
}

// BuiltInAccount is an administrator's account that a new site starts with.
type BuiltInAccount struct {
	Login string
	Name  string // of its unit
	Local uint16 // its unit's number within the site
	Role  Role
}

// BuiltInAccounts lists the accounts of the three administrators.
func BuiltInAccounts() []BuiltInAccount {
	return []BuiltInAccount{
		{"sysadmin", "系统管理员", 9991, SystemAdmin},
		{"secadmin", "安全管理员", 9992, SecurityAdmin},
		{"auditadmin", "审计管理员", 9993, AuditAdmin},
	}
}
