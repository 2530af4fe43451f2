package rosterfile

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/state"
)

// columnKind is the meaning of a column.
type columnKind uint8

const (
	unknownColumn columnKind = iota
	ignoredColumn
	remarkColumn
	dateColumn
	endColumn // of a period that the dateColumn begins
	monthColumn
	weekdayColumn
	hoursColumn
	placeColumn    // names each row's roster
	postNameColumn // names each row's post
	peopleColumn
	telephoneColumn
)

// column is a column with all that its headings say.
type column struct {
	kind         columnKind
	heading      string
	post, roster string // of a peopleColumn
}

// isAside reports whether a column says nothing about who is on duty.
func (c column) isAside() bool { return c.kind == ignoredColumn || c.kind == remarkColumn }

const (
	defaultPost = "值班员"
	maxColumns  = 200
)

var (
	dateHeading      = regexp.MustCompile(`^(值班|起止|开始|起始)?(日期|时间)(/?星期)?$|^日$`)
	endHeading       = regexp.MustCompile(`^(结束|截止|终止)(日期|时间)$`)
	monthHeading     = regexp.MustCompile(`^(值班)?月份?$`)
	weekdayHeading   = regexp.MustCompile(`^(星期几?|周几)$`)
	remarkHeading    = regexp.MustCompile(`备注|说明|记录|情况`)
	hoursHeading     = regexp.MustCompile(`^(值班)?(班次|班别|时段|时间段)$`)
	placeHeading     = regexp.MustCompile(`^(值班)?(乡镇|镇街|街道|乡|单位)(/?街道)?(名称)?$`)
	postNameHeading  = regexp.MustCompile(`^(值班)?(岗位|角色|类别)$`)
	telephoneHeading = regexp.MustCompile(`^[^及和/]*(电话|手机|联系方式|号码)`)
	ignoredHeading   = regexp.MustCompile(`序号|星期|周次|职务|科室|部门|签[名字]|地点|组别|短号|车辆|合计|农历|不导入`)
	postHeading      = regexp.MustCompile(`领导|[值带主副正白日夜晚备早中]班|白天|夜间|[上下]午|晚上|半夜|[大小]夜|员|[班组]长|司机|姓名|干部|责任?人`)
	// notOfPost matches the parts of a heading that don't name the post.
	notOfPost  = regexp.MustCompile(`[及和/].*|[大小]夜班?|[白日夜晚早中]班|白天|夜间|[上下]午|晚上|[上下前后]半夜|次日|姓名|名单|[-~至\d:*]|[一二三四]$`)
	remark     = regexp.MustCompile(`\([^)]*\)`)
	placeName  = regexp.MustCompile(`^\p{Han}+(镇|乡|街道|局|县|区|市|村|办|指挥部|中心)`)
	countyPart = regexp.MustCompile(`^\p{Han}{2,}[县区市](\p{Han}{2,}(镇|乡|街道))$`)
	office     = regexp.MustCompile(`(镇|乡|街道)(人民政府|政府|办事处).*`)
)

// placeIn returns the township or office with which a title begins, or "".
func placeIn(title string) string {
	title = monthWord.ReplaceAllString(yearWord.ReplaceAllString(input.Compact(title), ""), "")
	title, _, _ = strings.Cut(strings.TrimLeft(title, "份度"), "值班")
	return countyPart.ReplaceAllString(placeName.FindString(office.ReplaceAllString(title, "$1")), "$1")
}

// postIn returns the post that a heading names. Plans name posts, so the usual ones have one spelling.
func postIn(heading string) string {
	post := remark.ReplaceAllString(input.Compact(heading), "")
	switch post = notOfPost.ReplaceAllString(clockTime.ReplaceAllString(post, ""), ""); post {
	case "", "人员", "值班", "值班人", "值班组", "班组", "班":
		return defaultPost
	case "带班", "领导":
		return "带班领导"
	}
	return strings.Replace(post, "值班人员", defaultPost, 1)
}

// columnOf reads a column's headings, which may stand in two rows.
func columnOf(upper, lower string) (c column) {
	upper, lower = input.Compact(upper), input.Compact(lower)
	if upper == lower {
		lower = ""
	}
	if c.heading = upper + lower; upper != "" && placeIn(upper) == upper && !placeHeading.MatchString(upper) {
		c.roster, upper, lower = upper, cmp.Or(lower, defaultPost), ""
	}
	switch word := remark.ReplaceAllString(cmp.Or(lower, upper), ""); {
	case strings.ContainsAny(word, ",;") || len(c.heading) > state.MaxName: // a line read with the wrong separator
	case dateHeading.MatchString(word):
		c.kind = dateColumn
	case endHeading.MatchString(word):
		c.kind = endColumn
	case monthHeading.MatchString(word):
		c.kind = monthColumn
	case weekdayHeading.MatchString(word):
		c.kind = weekdayColumn
	case hoursHeading.MatchString(word):
		c.kind = hoursColumn
	case placeHeading.MatchString(word):
		c.kind = placeColumn
	case postNameHeading.MatchString(word):
		c.kind = postNameColumn
	case telephoneHeading.MatchString(word):
		c.kind = telephoneColumn
	case remarkHeading.MatchString(word):
		c.kind = remarkColumn
	case ignoredHeading.MatchString(word):
		c.kind = ignoredColumn
	case postHeading.MatchString(upper + lower), len(TimesIn(word)) == 2:
		c.kind, c.post = peopleColumn, postIn(upper)
		if (c.post == defaultPost && !wholeDay.MatchString(lower)) || strings.Contains(lower, "领导") {
			c.post = postIn(lower)
		}
	}
	return c
}

// columnsOf reads one or two rows of headings. It returns nil unless they have days and people.
func columnsOf(upper, lower []string) (columns []column) {
	above, dates, periods, people := "", 0, 0, 0
	for i := range max(len(upper), len(lower)) {
		if cellAt(upper, i) != "" || cellAt(lower, i) == "" { // CSV has a merged heading only in its first column
			above = cellAt(upper, i)
		}
		c := columnOf(above, cellAt(lower, i))
		switch {
		case c.kind == dateColumn && dates > 0 && !slices.Contains(columns, c): // 日期, then 时间
			c.kind = hoursColumn
		case c.kind == dateColumn:
			dates++
		case c.kind == monthColumn, c.kind == weekdayColumn:
			periods++
		case c.kind == placeColumn && people > 0 && strings.Contains(c.heading, "单位"): // a person's employer
			c.kind = ignoredColumn
		case c.kind == peopleColumn:
			people++
		}
		columns = append(columns, c)
	}
	if dates+periods == 0 || people == 0 {
		return nil
	}
	return columns
}

func cellAt(cells []string, i int) string {
	if i >= 0 && i < len(cells) {
		return cells[i]
	}
	return ""
}
