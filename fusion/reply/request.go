package reply

import (
	"regexp"
	"slices"
)

// A request asks for supplies, or tells of damage and says that nobody is hurt. People word it with 急需 or 路断, which
// are words of distress elsewhere. So it has a grammar of its own, and one word outside that leaves it a plea.

// These rules say what is needed. Whatever rescues or treats people is left out, such as boats, ropes, excavators,
// sandbags, medicine and baby milk.
var (
	goods = words(`(饮用|矿泉|纯净|桶装|瓶装)水 食品 食物 干粮 方便面 泡面 面包 饼干 火腿肠 八宝粥 牛奶 大米 面粉 食用油 盒饭
		棉被 被子 被褥 毛毯 毛巾被 棉衣 棉大衣 衣物 衣服 帐篷 (折叠|行军)床 床垫 防潮垫 睡袋 雨衣 雨(靴|鞋) 彩条布
		(柴油|汽油|)发电机 柴油 汽油 手电 手电筒 (应急|照明)灯 蜡烛 电池 充电宝 对讲机 消毒(液|水|用品) 卫生(纸|巾) 毛巾
		(生活|救灾|)物资 生活用品`)
	amount = oneOf(words("一批 一些 若干"), seq(maybe(words("约 各")), numeral, maybe(words("多 余")),
		words("箱 件 瓶 桶 袋 包 盒 份 床 条 顶 张 套 双 台 部 个 只 支 把 盏 节 卷 升 吨 斤 公斤"), maybe(words("左右"))))
	// Plain 水 needs an amount: 急需水 may come from under the rubble.
	supply     = oneOf(seq(goods, maybe(amount, numeral)), seq(amount, oneOf(goods, words("水"))), seq(words("水"), amount))
	supplyList = seq(supply, many(seq(maybe(words("和 及 与 以及")), supply)), maybe(words("等 等物资")))

	wanting = oneOf(words("急需 急缺 需 需要 缺 缺少 缺乏 申请"),
		seq(words("请 请求 急需 需 需要 申请"), maybe(office), maybe(words("尽快")), words("支援 调拨 补充 提供 送")))
	needPhrase = seq(maybe(place), many(we, now, seq(maybe(refuge), shelter, maybe(headcount))),
		maybe(words("还 另 另外 也 但")), wanting, supplyList)
)

// These rules say what is broken. Houses and dikes are left out, since people live in and behind them.
var (
	damagePhrase = seq(maybe(words("但 但是")), maybe(place), many(we, now, words("部分")), oneOf(
		some(words("(停|断)(电|水|网) (电力|供电|供水|通信|通讯)中断 没(有|)(电|信号)")),
		seq(maybe(words("进村 进村的 出村")), words("路 道路 公路 村道 交通 桥"), maybe(words("已")), words("断 中断 不通"))))
	noCasualtiesPhrase = seq(maybe(words("但 但是")), maybe(place), many(we, now), oneOf(
		seq(none, maybe(words("人 人员 群众 村民")), words("伤亡")), words("(零|0)伤亡 人员(均|都|全部|)(安全|平安)")))
)

// requestGrammar also has the harmless phrases that may stand beside a request.
var requestGrammar = []production{
	{need, needPhrase},
	{moreSupplies, supplyList},
	{damage, damagePhrase},
	{noCasualties, noCasualtiesPhrase},
	{one, onePhrase},
	{received, oneOf(receivedPhrase, agreedPhrase)},
	{thanks, thanksPhrase},
	{atPost, atPostPhrase},
	{figure, figurePhrase},
	{allIsWell, allIsWellPhrase},
	{filler, oneOf(fillerPhrase, alone(words("请 望"), words("尽快"), words("解决 调拨 送达")))},
}

var (
	// requestWords has a word of every request, and spares most texts the parsing.
	requestWords = newLexicon("需 缺 请 伤亡 人员")
	// listOpens finds the colon or blank in 急需：帐篷, which ends no clause.
	listOpens = regexp.MustCompile(`(需要?|缺少?)[: ]+`)
	// location matches the line that our smartphone page adds to a quick report.
	location = regexp.MustCompile(`;(?:位置|at) -?\d+\.\d+, -?\d+\.\d+$`)
	// These match the words of distress that a need, and damage, may have.
	inNeed   = regexp.MustCompile(`急需|支援`)
	inDamage = regexp.MustCompile(`[路桥]断`)
)

// isRequest reports whether a folded text is a request, and nothing else.
func isRequest(text string) bool {
	if !requestWords.foundIn(text) {
		return false
	}
	text = replace(text, location, ";", "")
	var kinds []kind
	for _, clause := range clausesOf(replace(text, listOpens, ": ", "$1")) {
		phrases := parse(requestGrammar, clause)
		if phrases == nil {
			return false
		}
		for _, p := range phrases {
			kinds = append(kinds, p.kind)
		}
	}
	needs, nobodyHurt := slices.Contains(kinds, need), slices.Contains(kinds, noCasualties)
	if nobodyHurt {
		text = inDamage.ReplaceAllString(text, ",")
	}
	// A name can spell words of distress too, as in 水冲村.
	return (needs || (nobodyHurt && slices.Contains(kinds, damage))) && !inDistress(inNeed.ReplaceAllString(text, ","))
}
