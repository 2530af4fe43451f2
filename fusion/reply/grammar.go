package reply

// kind is what a phrase says.
type kind uint8

const (
	one        kind = iota // the 1 that a warning's text asks for
	received               // 收到, 好的
	thanks                 // 谢谢, 辛苦了
	present                // 到, the answer to a roll-call
	atPost                 // 已到岗
	away                   // 未到岗
	figure                 // 已转移35人
	increase               // 又转移5人
	total                  // 累计35人
	detail                 // 其中老人8人, 应转50人
	remainder              // 未转8人
	correction             // 报错了
	acting                 // 马上转移, 已通知村民
	allIsWell              // 一切正常, 无人受伤
	aside                  // 加强巡查, 雨很大: it adds to a reply, but is none by itself
	filler                 // a name or a greeting

	// Only a request has these.
	need         // 急需饮用水50箱
	moreSupplies // 棉被100床, after a need
	damage       // 库尾村路断, 停电
	noCasualties // 无伤亡
)

// production is the rule for one kind of phrase. Of two that match the same words, the first counts.
type production struct {
	kind kind
	rule rule
}

// replyGrammar is all that is understood as a reply.
var replyGrammar = []production{
	{one, onePhrase},
	{received, oneOf(receivedPhrase, agreedPhrase)},
	{thanks, thanksPhrase},
	{present, alone(maybe(self, fullName, place), some(words("到 在 在的 在呢 在线 已到 到了")))},
	{atPost, atPostPhrase},
	{away, awayPhrase},
	{figure, figurePhrase},
	{increase, increasePhrase},
	{total, totalPhrase},
	{detail, detailPhrase},
	{remainder, remainderPhrase},
	{correction, alone(words("更正 更正一下 不对 (刚才|)(报|说|写|打|数|)错了"))},
	{acting, actingPhrase},
	{allIsWell, allIsWellPhrase},
	{aside, asidePhrase},
	{filler, fillerPhrase},
}

// particles may end any phrase. None of them asks a question.
var particles = many(character("了啦哈哦噢喔啊呀嘞咯喽啰哒咧哟哩噻咗哉喇嘅晒撒嗷昂吼哇呗嘛"))

// These rules say that the text has come.
var (
	// A 1 before other words may count people: 1人被困.
	onePhrase = oneOf(
		seq(maybe(words("(已|)(回|回复|扣) +")), words("1 11 111"),
			before(oneOf(clauseEnd, words("收 好 已 在岗 到岗 谢 明白 知道 晓得 马上")))),
		seq(clauseStart, signature, words("1"), clauseEnd),
		alone(maybe(words("回 回复")), words("一 壹 幺 yi")))
	gotIt = words(`收(到|倒|道|悉|讫|着) (已|以)收 (手|受|搜|首)到 收收到 shoudao sd 知(道|到|晓|悉) (指|只|直)道了 造了
		晓(得|的) 小得了 明(白|了) 了解 清楚 懂了 (已|)阅(悉|知) 已(阅|读|知|悉|看|查收) 看(到|见|过) 看了 接到
		确认 记(住|下)了 收(到|倒)起 received roger copy noted get zhidao(le|) mingbai 收d 收到(le|到) (明|名)(百|白) 敬悉 获悉 领会
		知(了|啦|影|得|喇) 晓(得|的)(个|嘅) 有数 明晒 (睇|瞅|瞧|看|望)(到|见|着)`)
	theText = seq(maybe(words("这条 这个 那个 本次 该 此 你们(发|)的 (两|三|四|几|2|3|4)(条|个)"), seq(office, maybe(words("的 发的")))),
		oneOf(warnings, words("(预警|)(短信|信息|消息|通知) 来信 简讯 指令 命令 提醒 指示 要求 撤离(令|通知|命令) 转移(指令|通知|命令)")))
	receivedPhrase = seq(
		maybe(words("回复 报告")), maybe(signature, seq(maybe(place), we), seq(shortPlace, before(words("收到 已收到 收悉")))),
		maybe(theText, words("这个")), maybe(we),
		many(words("已 已经 以 己 巳 有 都 均 也 全 全部 刚 刚刚 才 刚才 确已 现予")), gotIt, particles, maybe(theText),
		maybe(seq(signature, clauseEnd)))

	agreedPhrase = oneOf(
		words(`好 好的(呢|呐) 好(的|滴|嘞|哒|勒|咧|啊|呀|哦|嘛|吧|呢|得|地|叻) ok okk okay ojbk 欧(了|克) 嗯 恩恩 嗯(呐|哪|呢) 要得
			(没|冇|没得|冇得|没有|木|木有|莫得|无)问题 遵命 得令 照办 照做 是的 好(个|嘅|来|使|势) 行(嘞|啊|行) 妥(了|啦|妥的|嘞)
			得(咗|嘞|啦|喇) 中(嘞|啊|咧|中) 么(麻|嘛)(达|哒) 么问题 阔以 必须的 会的 安啦 haode`),
		alone(some(words("行 行的 中 成 妥 妥妥的 得 可以 可以的 阅 是 恩 管 能成 对 对的 yes")), particles))
)

// These rules are only polite.
var (
	superior  = words("领导 各位领导 书记 主任 镇长 乡长 村长")
	office    = seq(words("上级 (县|镇|乡|区|市)里 (县|镇|区|市|)(应急局|防指|防办|指挥部)"), maybe(words("(的|)(同志|领导)(们|)")))
	addressee = oneOf(superior, office,
		words("你 您 侬 恁 你们 你郎家 大家 各位 同志 同志们 政府 组织 值班员 值班室 党和政府"))
	thanksPhrase = oneOf(
		seq(maybe(words("非常 十分 太")), words("谢谢 多谢 感谢 谢了 谢啦 感恩 唔该 谢射 thanks thx 3q"), maybe(addressee),
			maybe(words("(的|)(提醒|通知|关心|告知|提示)"))),
		seq(maybe(addressee), maybe(words("也 都")), words("辛苦 费心 受累 不容易 保重 多保重"), particles, maybe(addressee)),
		seq(maybe(words("请")), maybe(addressee), words("放心 放心(吧|就行|好了) 勿念 (不用|不必|别|莫)(担心|操心|挂念)")),
		seq(addressee, words("也 也要"), words("注意安全 小心 当心")),
		seq(words("麻烦 有劳 辛苦"), addressee, words("了 啦")), words("劳您费心 (愿|祝)(大家|各位)(都|)平安 不用回(电|复) 特此(回复|报告)"))
	fillerPhrase = oneOf(
		alone(signature), seq(words("我是 这里是"), oneOf(signature, seq(shortPlace, words("的"), person))),
		seq(clauseStart, superior, before(oneOf(gotIt, self))), seq(superior, clauseEnd),
		seq(clauseStart, some(words("喂 哎 诶 呃 啊 哦 噢"))), words("那个"), // speech to text keeps these
		seq(some(words("不好意思 抱歉 对不起 sorry 请见谅")), before(oneOf(clauseEnd, words("刚 才 回")))), words("回(复|)(晚|迟)了"),
		seq(words("刚 刚才 刚刚"), words("在(开车|骑车|开会|忙|睡觉|干活|地里|充电|吃饭|路上) 睡醒 开完会 没(看|带)手机 没看到")),
		seq(maybe(office, superior), words("(您|你|你们)好")), alone(words("报告"), maybe(office, superior)),
		alone(some(words("回复 领导好 over 完毕 "+politeSign))))
)

// These rules say where the writer is. Only the writer can be away: 老王不在岗 is about somebody else.
var (
	post = oneOf(words("到岗 到岗到位 到位 在岗 在岗在位 在岗位(上|) 上岗 进岗 就位 到刚 道岗"),
		words("(到|到达|赶到|返到|回到|到哒)(岗位|岗位上|现场|值班室)"),
		words("在(现场|值班室) (在|到)(村里|村部|村委|村委会|单位|镇里|)(值班|值守)"))
	minutes      = oneOf(seq(numeral, maybe(words("分"))), words("半"))
	clock        = seq(numeral, oneOf(seq(words(":"), numeral), seq(words("点 时"), maybe(minutes))))
	atPostPhrase = seq(maybe(words("报告")), maybe(signature), many(we, now, staff, words("人")),
		maybe(asOrdered, seq(clock, before(words("已")))),
		many(words("已 已经 以 刚 刚刚 全部 全员 均 都 正 正在 一直")), post, particles, maybe(words("值守 值班 待命 履职 中 的")))
	awayPhrase = seq(clauseStart, many(self, now), maybe(words("暂 暂时 还 尚")), oneOf(
		seq(words("没 没有 未 未能 不 不能 无法 没法"), words("到岗 到位 在岗 上岗")), words("到不了岗 已离岗")))
)
