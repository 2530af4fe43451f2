package reply

import (
	"regexp"
	"strings"
)

// distressWords only make a human look sooner, so the list is generous. No safety rests on its being complete.
// The bare names of hazards aren't in it, since every warning and every report has them.
var distressWords = newLexicon(`
	🆘 救(命|救|我|人|下|一下|火) (来|快|求|呼|速|待|施)救 求(助|援|求你) 就命 久命 jiuming 帮帮 帮(我|个忙|一下) 快(点|些|)来 来人(啊|呀|哪|帮)
	(需要|需|请求|请|要|求|等待|等)(紧急|马上|立即|尽快|派人|人|人员|你们|来|)(支援|增援|救援|帮助|帮忙|援助|救助) 急需 急救 救护车 后送请求
	(请|快|速|赶紧|快点)派 派(条|艘|个|辆|)(船|艇|冲锋舟|直升机) 派(人|车)来 (叫|打)(120|119) 十万火急 情况(紧急|危急) (很|太|非常|好|生命)危险

	被(困|埋|淹|压|砸|冲|卡|围|水) 遭(困|埋|淹|冲|压|砸) 受困 (困|埋|卡|陷)(在|住|到|起) 压(住|着|到) 压在(下|里|底|房|墙|石) 围困
	(出|过|下|回|上)不(来|去) (走|跑|逃|出|动|撤|转移)不(了|动|脱|掉|出) (无法|没法|不能)(转移|撤离|出去|动弹|脱身|行走) (撑|坚持|顶|扛)不(住|了)
	(在|上|到|爬上)(房顶|屋顶|楼顶|树上) 没(有|)(吃的|喝的|路了) 断(粮|药)

	落水 溺水 掉(进|到|下|)(河|水|沟|江|塘|井|坑) 掉下去 (冲|卷)(走|跑|倒|垮|毁|断|塌|没) 翻(船|车) (船|车)翻 失(踪|联) 联系不上 下落不明
	(人|孩子|小孩|娃|爸|妈|民)(不见了|找不到|没找到)

	(受|重|轻|砸|摔|烧|撞|压)伤 伤(员|者|亡|得|势) 骨折 (腿|脚|手|臂|膊|腰|砸|摔|压)断 流血 出血 (多|是)血 (昏|晕)(倒|迷|过去) 叫不醒 摔倒
	没(有|)(呼吸|心跳|气了|反应) (喘|透)不(上|过) 呼吸困难 不行了 (要|淹|砸|压|电|人)死 死(人|亡) 遇难 触电 中毒 心脏病 (发|犯)病 病(危|犯) 要生了 中风 高烧

	进水 水(都|已|已经|快|快要|就要|)(进|漫|淹|灌|冲|涌|围|满|齐|没过) 淹(了|到|没|过|水|进) (齐|过)(腰|胸|膝)
	水(都|已|已经|快|快要|)(涨|)(到|上)(了|)(脖|胸|腰|膝|大腿|床|二楼|三楼|屋|房|家|门|窗) 水(还在|一直|越|猛)涨 水(涨|上)(上来|来了|得)

	(塌|垮|溃|裂|滑坡|塌方)了 (倒|坍|垮)塌 (房|屋|房子|屋子|墙|楼)(倒|塌|垮|要倒|要塌|快倒|快塌|开裂) (要|快)(塌|垮|溃) (桥|路)(断|塌|垮)
	(泥石流|山洪|洪水|石头|山体|山)(下来|冲下|滑下|滚下) (泥石流|山洪|水|海啸)来了 山洪(暴|爆)发
	决(口|堤) 溃(堤|坝|口) 漫(堤|坝|顶) 管涌 (坝|堤)(漏|渗|裂) (着|起|失)火 爆炸

	不是(在|)演(练|习) 非演(练|习) 需支援 needhelp trapped injured drowning mayday needsupport`)

const (
	harmWords = `被困|被埋|被淹|受困|落水|溺水|[受重轻]伤|伤亡|伤员|死亡|失[踪联]|决口|溃[堤坝]|管涌|进水|倒塌|触电`
	helpWords = `[支增救]援|帮助|帮忙|援助|救助|求[助救援]`
	aNumber   = `[` + numerals + `]+`
)

var (
	// noDistress matches words of distress that deny it, warn of it or thank for help.
	noDistress = regexp.MustCompile(
		`(?:没[有得]?|冇|未|无|^[0零]|[^` + numerals + `][0零]|防止|谨防|严防|避免|以防)(?:发现|发生|出现|见)?(?:任何)?` +
			`(?:人员?|群众|村民|房屋)?(?:(?:` + harmWords + `)[和或及、]?)+|` +
			`(?:(?:` + harmWords + `)(?:人[员数]|群众)?[:为]?[0零]人?、?)+($|[^` + numerals + `])|(?:` + harmWords + `):?无(?:$|、)|` +
			`(?:不再?|无|没有?|未)(?:人员?|群众)?(?:需要?|用|必|要|请求)?(?:` + helpWords + `)|需要(?:帮助|救助)的|救命之恩|` +
			`(?:需要?|要)(?:` + helpWords + `)[吗么不]|(?:是否|要不要|需不需)要?需?要?(?:` + helpWords + `)|` +
			`是不是在?演[练习]|不是在?演[练习](?:[吗吧么?]|的话)|促进水|推进水`)
	// allRescued matches a whole sentence, since 被困5人已救出2人 is a call for help.
	allRescued = regexp.MustCompile(`^(?:所有|` + aNumber + `[名个位])?(?:被困|失联)的?(?:人员|群众|村民|老人|` + aNumber +
		`[人名]|均|都)+已经?(?:全部|安全|成功|被)*(?:救出|获救|解救|转移|脱险|联系上)了?$`)
	// supposed matches the rest of a sentence after "if". 如果再不来 (if nobody comes) supposes nothing.
	supposed = regexp.MustCompile(`(?:如果|如需|如有|若有|若需|万一|一旦|必要时)[^不]*$`)

	inEnglish = regexp.MustCompile(`\bs[. ]?o[. ]?s\b|\bhelp\b`)
	// typedSOS matches a text that opens with a call for help, or has one that can mean nothing else.
	typedSOS  = regexp.MustCompile(`^[\pP\s]*(?:(?:s[. ]?o[. ]?s)+(?:[^a-z]|$)|(?:紧急)?求救|呼救|救人|就命|mayday|help[\pP\s]*$)`)
	noCry     = strings.NewReplacer(" ", "", "救命之恩", "")
	cryOfHelp = newLexicon("救命 救我 救救 🆘")
)

// isSOS reports whether a folded text is an explicit call for help.
func isSOS(text string) bool {
	return typedSOS.MatchString(text) || cryOfHelp.foundIn(noCry.Replace(text))
}

// inDistress reports whether a folded text has words of distress that it doesn't deny.
func inDistress(text string) bool {
	endsSentence := func(c rune) bool { return strings.ContainsRune(",。!;", c) }
	for sentence := range strings.FieldsFuncSeq(strings.ReplaceAll(text, " ", ""), endsSentence) {
		if !distressWords.foundIn(sentence) || allRescued.MatchString(sentence) {
			continue
		}
		if distressWords.foundIn(supposed.ReplaceAllString(noDistress.ReplaceAllString(sentence, ",$1"), "")) {
			return true
		}
	}
	return strings.ContainsAny(text, "sh") && inEnglish.MatchString(text)
}
