package notify

import (
	"regexp"
	"strings"

	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
)

// A clause counts only if it fits a pattern as a whole. A doubtful one is left to the dispatcher, who gets every
// such text. Only a call for help is believed in doubt.
const (
	numeral  = `([0-9]+|[零〇一二两三四五六七八九十百千万]+)`
	speaker  = `^(?:1|好的|已?收到了?|报告)?(?:我们?|本人|目前|现在?|人员?|全部|均|都)*`
	post     = `(?:到岗到位|到岗|到位|在岗在位|在岗位?|上岗|就位|到达?(?:岗位|现场))`
	ofPeople = `(?:了|安置|危险区|低洼地带|受威胁|群众|人员|村民|居民|人数|更正为|共计?|:)*`
)

var (
	clauses   = regexp.MustCompile(`[^,。!;~?]+\??`)
	thousands = regexp.MustCompile(`(\d),(\d{3})`)
	// A blank or a dot ends a clause only after a word that can end one: 已转移 35 人 is one clause.
	softBreak = regexp.MustCompile(`([人岗位到了援助]|^1)[ .、]+`)
	postFirst = regexp.MustCompile(`(到岗|到位|在岗)了?并?(已|共|转移|需)`)
	question  = regexp.MustCompile(`\?|[吗么没]$|是否|是不是|要不要|需不需|有没有|多少`)
	condition = regexp.MustCompile(`如果|如需|如有|若|万一|一旦|必要时`)
	retracts  = regexp.MustCompile(`^(?:不对|[说写打发数]?错了|更正|应该?[是为])`)
	// notYet begins a plan, an order or a look back. It holds for the following clauses, unless they say 已.
	notYet = regexp.MustCompile(`计划|预计|准备|打算|明天|明早|稍后|要求|通知|去年|上次|昨`)

	atPost = regexp.MustCompile(speaker + `(?:已经?|刚刚?)?(?:全部)?` + post + `(?:了|啦|值守|值班|待命)?$`)
	away   = regexp.MustCompile(speaker +
		`(?:暂时?|还|尚)?(?:(?:没有?|未能?|不能?|无法|没法)` + post + `|到不了岗|已?离岗)[了呢]?$`)

	// moved captures the words before the verb and the number of people. A number of households is skipped.
	moved = regexp.MustCompile(`^(.*?)(?:转移|[已实]转|撤离|疏散|撤出)` + ofPeople + `(?:[0-9一二两三四五六七八九十百]+户共?计?)?` +
		numeral + `(?:个?人|[名位个](?:群众|村民|居民|人员)?)了?(?:[到至]\D.*)?$`)
	movedBare = regexp.MustCompile(`^(.*?)转移` + ofPeople + `([0-9]+)$`)
	movedLast = regexp.MustCompile(`^(\D*?)(?:\d+户)?` + numeral +
		`(?:个?人|名群众|名村民)(?:已经?|全部|均|安全)+(?:转移|撤离|疏散)(?:完毕|完成|了|[到至].+)?$`)
	households = regexp.MustCompile(`户[, 、]+(共?\d+ ?人)`)
	// asFact matches what may precede the verb: a time, a place, and words such as "already" or "in all".
	asFact = regexp.MustCompile(speaker + `(?:更正:?|应?该?是)?(?:截[至止](?:目前|现在|[0-9:点时分]+))?` +
		`(?:\p{Han}{1,6}(?:村|社区|镇|乡|街道|县|区|组|网格))?` +
		`(?:目前|现在?|已经?|累计|合计|总计|共计?|一共|总共|实际|安全|紧急|组织|成功|完成|有|:)*$`)
	hearsay = regexp.MustCompile(`其中|听说|据说|隔壁|邻|请|要|需|让|不是|另|又|再`)
	inAll   = regexp.MustCompile(`累计|合计|总计|共`)
	// totalOnly is the second clause of 又转移5人，累计35人.
	totalOnly = regexp.MustCompile(`^((?:目前|现)?(?:累计|合计|总计|一共|总共))` + numeral + `人$`)

	needsHelp = regexp.MustCompile(`(?:需要?|请求?|要|求)(?:紧急|马上|立即|尽快|派人|人员?|你们|来)*(?:[支增救]援|帮助|帮忙|援助|救助)|急需|(?:请|快|速)派|` +
		`[1-9一二两三四五六七八九十几]0?[个名位]?(?:人|老人|村民|小孩|孩子)(?:联系不上|找不到|下落不明)`)
	noHelp = regexp.MustCompile(`(?:不再?|无|没有?|未)(?:人员?|群众)?(?:需要?|用|必|要|请求)?(?:[支增救]援|帮助|帮忙|援助|救助|求[助救援])|` +
		`救命之恩|(?:没有?|未发现|无|^[0零])(?:人员?|群众)?(?:(?:被困|受伤|失联|失踪|伤亡)[和或及、]?)+|(?:不是|非)演[练习]|需要(?:帮助|救助)的`)
	// nobodyInNeed matches a whole clause, since 被困5人已救出2人 is a call for help.
	nobodyInNeed = regexp.MustCompile(`^(?:目前|人员)?(?:(?:被困|受伤|失联|失踪|伤亡)(?:人[员数]|群众|[:为、])*(?:[0零]人?|无)、?)+$|` +
		`^(?:所有|` + numeral + `[名个位])?(?:被困|失联)的?(?:人员|群众|村民|老人|` + numeral + `[人名]|均|都)+` +
		`已经?(?:全部|安全|成功|被)*(?:救出|获救|解救|转移|脱险|联系上)了?$`)

	// After a figure, a further number of people may have been moved too, unless its words say otherwise.
	somePeople = regexp.MustCompile(numeral + `个?[人名]`)
	notMoved   = regexp.MustCompile(`[未没不拒剩应需待困伤亡失岗值]|安置|出动|投亲|正在|巡查`)

	scopes = map[warning.Level]*regexp.Regexp{
		warning.Village:  regexp.MustCompile(`(村|社区)[^组格]*$`),
		warning.Township: regexp.MustCompile(`(镇|乡|街道)[^村区组格]*$`),
		warning.County:   regexp.MustCompile(`(县|[全我本]区)[^镇乡道村区组格]*$`),
	}
)

// readStatement finds the answers in a text of somebody whose division has the given level.
func readStatement(text string, level warning.Level) (said state.Statement) {
	text = input.Plain(strings.NewReplacer("\n", ";", "。", ";").Replace(withoutHazards(text)))
	text = households.ReplaceAllString(thousands.ReplaceAllString(text, "$1$2"), "户$1")
	text = postFirst.ReplaceAllString(softBreak.ReplaceAllString(text, "$1,"), "$1,$2")
	var figures []figure
	planned, afterMoving, itemised := false, false, false
	for _, clause := range clauses.FindAllString(joinWords(text), -1) {
		if callsForHelp(clause) {
			said.Help = new(true)
		}
		planned = notYet.MatchString(clause) || condition.MatchString(clause) ||
			(planned && !strings.Contains(clause, "已"))
		if retracts.MatchString(clause) {
			figures = nil
		}
		switch {
		case question.MatchString(clause):
		case away.MatchString(clause):
			said.AtPost = new(false)
		case planned:
		case atPost.MatchString(clause):
			said.AtPost = new(true)
		default:
			found := figuresIn(clause, afterMoving)
			itemised = itemised || strings.HasPrefix(clause, "其中")
			morePeople := !itemised && somePeople.MatchString(clause) && !notMoved.MatchString(clause)
			if found == nil && figures != nil && morePeople {
				found = []figure{{}} // so that only a stated total counts
			}
			figures = append(figures, found...)
		}
		afterMoving = moved.MatchString(clause)
	}
	said.Moved, said.Whole = totalOf(figures, level)
	return said
}

var splitNumber = regexp.MustCompile(`(\d)[ ~]+(\d)`)

// joinWords removes blanks, but doesn't make one number of two, nor part a number or a question from its verb.
func joinWords(text string) string {
	text = strings.ReplaceAll(splitNumber.ReplaceAllString(text, "$1-$2"), " ", "")
	return strings.NewReplacer("转移了,", "转移了", ",?", "?", ",吗", "吗").Replace(text)
}

// callsForHelp also believes a question with words such as 救命 or 被困.
func callsForHelp(clause string) bool {
	if nobodyInNeed.MatchString(clause) {
		return false
	}
	clause = noHelp.ReplaceAllString(clause, ",")
	asksForHelp := needsHelp.MatchString(clause) && !question.MatchString(clause)
	hypothetical := condition.MatchString(clause) && !strings.Contains(clause, "救命")
	return !hypothetical && (asksForHelp || state.Message{Text: clause}.HasHelpWords())
}
