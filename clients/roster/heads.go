package roster

import (
	"regexp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion/input"
)

// Many lists head a column with a role instead of 姓名 (name): 巡查责任人 (patrol officer) holds names, and
// 巡查责任人电话 their telephones. A heading is first looked up as a whole, then split into a role and the rest.
// 电话 is telephone, 手机 mobile, 责任人 the person responsible, 书记 party secretary, and 及 "and".

// column is the meaning of a list's column.
type column uint8

// The columns.
const (
	noColumn column = iota
	Number
	Name
	Kind
	Org
	Department
	Duty
	Mobile
	Telephone // of any kind
	Landline
	User
	Roles
	Extension
	Class
	Groups
	Division
	Deputy
	Superior
	Radio
	Beidou
	numColumns
)

// headings maps the headings of people's lists to columns. The first word for each column is its name in the
// API, which has one column for all telephone numbers.
type headings map[string]column

func newHeadings() headings {
	h := make(headings)
	for c, words := range [numColumns]string{
		Number:     "number 号码 短号 短号码 内部号码 本站号码",
		Name:       "name 姓名 名称 人员姓名 联系人 联系人姓名 成员姓名",
		Kind:       "kind 类型 类别",
		Org:        "org 单位 工作单位 单位名称 所在单位 所属单位 组织 组织机构 机构 机构名称",
		Department: "department 部门 科室 处室 股室 部门名称 所在部门 所属部门 科室名称 内设机构",
		Duty:       "duty 职务 职位 岗位 职务名称 职务/岗位",
		Mobile:     "mobile 手机 手机号 手机号码 移动电话 联系手机 现手机 现手机号 新手机 新手机号",
		Telephone:  "telephone phone 联系电话 联系方式 电话 电话号码 备用手机 备用手机号 备用电话 备用号码 其他电话 白天电话 夜间电话",
		Landline:   "办公电话 办公室电话 固定电话 座机 值班电话",
		User:       "user 登录名 账号 帐号 登录账号 登录帐号 用户名",
		Roles:      "roles role 角色 用户角色",
		Extension:  "extension username 分机 分机号 分机号码 话机账号 话机帐号",
		Class:      "class 外线权限 拨出级别 呼叫级别",
		Groups:     "groups group 通话组 所属通话组 所在通话组 对讲组 群组",
		Division:   "division 区划代码 行政区划代码 行政区划码 区划码 行政区划编码 区划编码",
		Deputy:     "deputy 替补 替补人 替补人员 代理人 代班人",
		Superior:   "superior 上级 直接上级 直属上级",
		Radio:      "radio radios 电台 电台号 电台号码 电台id 对讲机 对讲机号 对讲机号码 对讲机id 手台号 手台号码 集群号码 个呼号 个呼号码",
		Beidou:     "beidou 北斗 北斗号 北斗号码 北斗卡号 北斗终端号 北斗id",
	} {
		for word := range strings.FieldsSeq(words) {
			h[word] = column(c)
		}
	}
	return h
}

func (c column) isTelephone() bool { return c >= Mobile && c <= Landline }

// isShared reports whether one cell of this column can apply to several people.
func (c column) isShared() bool {
	return slices.Contains([]column{Kind, Org, Department, Roles, Class, Groups, Division}, c)
}

// normalizeHeading removes what lists put around a heading: "*姓名", "手机（必填）", "单位：", "姓名2".
func normalizeHeading(cell string) string {
	word, remark, _ := strings.Cut(strings.ToLower(input.Compact(cell)), "(")
	word = strings.TrimRight(strings.Trim(word, "*:"), "123456789")
	remark = strings.TrimRight(remark, ")*:")
	if telephoneWord.MatchString(word) && !aboutNumber.MatchString(remark) {
		return remark + word // the remark names the owner: 电话（网格员） becomes 网格员电话
	}
	return word
}

// telephoneWord matches a heading that says only "telephone": 电话, 手机号码, 联系方式.
var telephoneWord = regexp.MustCompile(`^(联系|移动)?(电话|手机|方式)(号码?)?$`)

// aboutNumber matches the remarks that describe a telephone number, such as 必填 (required) or 备用 (spare).
// Any other remark may name its owner.
var aboutNumber = regexp.MustCompile(
	`^[^\p{Han}]*$|^[主副备一二三]$|[填写位号]|多个|(手|座)机|固[话定]|办公|[备常]用|可选|移动|联通|电信|短信|微信|小时|畅通|白天|夜间|^值班$`)

// rolePattern splits a heading into a role (group 1) and the rest (group 2): 巡查责任人, 巡查责任人电话.
var rolePattern = regexp.MustCompile(`^(\p{Han}{0,8}(?:责任人|负责人|联系人|(?:联络|监测|预警|巡查)人员?|值班人员|领导|干部|书记|支书|主任|户主|` +
	`对象|业主|船主|家长|党员|受威胁户|转移(?:人员|群众)|[镇乡村队组站局所校院厂场河林]长|(?:联络|巡查|网格|管理|安全|信息|预警|值班|监测|驾驶)员|司机)|[ab][角岗])(.*)$`)

// shortRole matches a level, such as 县级 (county), or a task, such as 巡查 (patrol).
const shortRole = `([省市县区乡镇村]级|行政|技术|巡查|监测|预警)`

// shortRolePattern splits the heading of a telephone whose owner is named by a level or a task alone: 巡查电话.
var shortRolePattern = regexp.MustCompile(`^` + shortRole + `((?:联系)?(?:电话|手机|方式)(?:号码?)?)$`)

// shortNamePattern matches the heading of a name with a level or a task alone: 县级姓名.
var shortNamePattern = regexp.MustCompile(`^` + shortRole + `姓名$`)

// roleIn returns the role that a heading names, or "".
func roleIn(cell string) string {
	if m := rolePattern.FindStringSubmatch(normalizeHeading(cell)); m != nil && (m[2] == "" || meansName(m[2])) {
		return m[1]
	}
	return ""
}

// roleBefore returns the role in the heading of a telephone or a duty, or "": 书记 in 书记电话.
func roleBefore(cell string) string {
	if m := rolePattern.FindStringSubmatch(normalizeHeading(cell)); m != nil && roleIn(cell) == "" {
		return m[1]
	}
	return ""
}

// sameRole reports whether two headings may name one role: 村支书 (village secretary) and 支书 (secretary),
// but not 副镇长 (deputy town head) and 镇长 (town head).
func sameRole(a, b string) bool {
	if len(a) < len(b) {
		a, b = b, a
	}
	rest, ends := strings.CutSuffix(a, b)
	return b != "" && ends && !strings.HasSuffix(rest, "副")
}

// ownPrefix begins the heading of a person's own telephone: 本人电话.
var ownPrefix = regexp.MustCompile(`^[本个]人`)

func isOwnTelephone(cell string) bool { return ownPrefix.MatchString(normalizeHeading(cell)) }

// withTelephone matches the heading of a cell that has a name and its number: 责任人及电话.
var withTelephone = regexp.MustCompile(`及.*(电话|手机|联系方式)`)

// meansName reports whether the words behind a role say that the column has the name: 姓名, 及电话.
func meansName(rest string) bool {
	return strings.HasPrefix(rest, "姓名") || strings.HasPrefix(rest, "及")
}

// columnFor gives the column for a heading.
func (h headings) columnFor(cell string) column {
	word := normalizeHeading(cell)
	if c, known := h[word]; known {
		return c
	}
	if strings.ContainsAny(cell, "\t,;，") {
		return noColumn // a line of CSV that was read with the wrong separator
	}
	if strings.HasPrefix(word, "姓名及") {
		return Name
	}
	if c := h[ownPrefix.ReplaceAllString(word, "")]; c.isTelephone() {
		return c
	}
	m := rolePattern.FindStringSubmatch(word)
	switch {
	case m == nil:
		return noColumn
	case meansName(m[2]):
		return Name
	case h[m[2]].isTelephone(), h[m[2]] == Duty, h[m[2]] == Org:
		return h[m[2]]
	}
	return noColumn
}
