package reply

import (
	"strings"
	"unicode"

	"golang.org/x/text/encoding/simplifiedchinese"
)

// A name is spelled from closed lists of characters. They lack all that negate, ask, or tell of harm or motion, so
// 我不在村 (I'm not in the village) and 水进村 (water enters the village) are no names. A reply with a rarer name
// only costs a dispatcher a look.
const (
	surnames = `王李张刘陈杨黄赵吴周徐孙马朱胡郭何林罗高郑梁谢宋唐许韩邓冯曹彭曾肖田董潘袁蔡蒋余于杜叶程魏苏吕丁任卢姚沈钟姜崔谭陆
		范汪廖石金韦贾夏付傅方邹熊白孟秦邱侯江尹薛闫段雷龙黎史陶贺毛郝顾龚邵万覃武钱戴严孔向常汤康易乔赖文施辛柯庄温季章鲁葛伍
		聂殷俞翟倪邢安颜岳齐兰牛庞樊尚耿焦左柳甘祝包宁符舒阮纪梅童凌毕单裴霍涂苗谷盛曲翁冉骆蓝游靳管柴蒙鲍华喻祁蒲滕屈饶牟艾
		穆卓古吉缪简项连芦麦褚娄窦戚岑景党宫费卜席卫柏宗瞿桂佟臧闵苟邬卞姬仇栾隋刁沙荣巫寇桑郎甄丛仲虞敖巩佘池麻苑邝詹欧阳`
	givenNames = `伟芳娜秀英敏静丽强磊军洋勇艳杰娟涛明超霞平刚桂华建国文玉兰志红梅海林金春德永成荣福生云凤珍忠祥贵新民庆东光兴宝
		晓小大学清龙飞鹏辉斌波峰宇浩凯健俊帅旭宁亮彬鑫毅阳婷雪慧莉萍玲燕琴芬娥莲花香翠菊淑惠美月琳颖倩洁丹蓉薇璐瑶欣怡佳嘉雅
		思梦诗涵轩博泽昊晨睿豪铭瑞振家世立正义仁礼智信孝友良善富财昌盛茂根树松柏山江河川天元长泉顺利安康寿喜庚卫爱继传宗克
		承启绍守培殿万广宏鸿汉兆士秋冬青银铁柱栓锁武雄威坤乾锋钢炳耀焕润先亚景锦贤才达胜群勤俭芝素彩巧桃君叶芹蕾娇媛妮露婉
		三四五六双满维远连中道朝恩书占显治和兵全方帆航晶哲聪琼珠碧爽炜烨楠桐森栋梁奎魁彪虎权科
		旺法坚珊娣妹姑土木锦泉源添发宏昆仙芸茹婵嫦凌标铨锡炎荷梁栋海忠孟仲伯叔`
	placeCharacters = `东西南北中上下前后左右里内大小高低长新老古双三四五六七八九十百千万一二两头口门尾角边心底背顶脚嘴咀
		山岭峰岗冈坡坪坝垭坳岙峪崖岩石沙土田地原塬川谷沟峡洞坑冲湾滩洲岛港浦埠渡桥溪河江湖海泉池塘潭井源洋汀泾浜圩堰渠沿岸
		家庄屯寨堡营店铺集场厂坊楼台亭庙寺观塔城关市州县府园院屋房宅窑仓库驿站街巷路道村社墩垄垅畈坂塆塝埔厝寮峒圳涌陂墟
		松柏杨柳桃李杏梅枣梨桑槐榆樟枫桐竹茶桂花莲荷兰菊芦草林木果栗檀楠杉藤麻棉禾稻麦苗梧椿柿橘榕芙蓉
		龙凤虎马牛羊鹿鹤鸡鹅鱼燕雁狮象麒麟鸭凰金银铜铁玉宝珠红黄青白黑绿紫蓝碧翠丹赤乌
		安宁平和太泰永兴隆盛丰富福寿吉祥瑞康乐仁义德信礼文武明光阳星月云天风春夏秋冬朝晖曙
		团结胜利民主建设联合共同友谊幸向先锋跃卫解放复振群众工农军旗华国昌顺清秀美仙神灵官张坦板岔半横圆方蒲甸峤屿
		公梓桑榔椒荆茅芝蔡柴炭盐油茨枧栎槽堂厅衙祠亩垸荡汊湫淀沱沅湘淮汉渭洛沂汾澄渔樵猫猴蛟鹰鸽燕峨嵩岱坎梁峁崮
		碶垟坞埕坵岽崀嶂磜漈塅塱朗沥滘氹埗壆寺坳坜垌峃岕浃泗溇漾渚濑澳礁鹭鸥螺蚝蟹鳌莆藕菱苇蕉荔柚杭苏闽越
		鼓钟笔架磨盘碾灶帽剑弓箭棋画印甘蔗樱棠蓬莱蒿葛藕椰棕杜鹃鸿雀蜂蝶龟鲤蚌贝壳灯联盟益沐浴汇济沧漳浙浔晋鲁豫秦蜀粤
		彩虹霞雾露霜雪峻陡埂坎窝凹弯拐叉岐岚屏廊亭阁殿陵碑坛驼骆狼豹熊獭猪狗鸦雅诚朴厚恒久常裕源淖甸旺`
)

var (
	surname   = character(surnames)
	givenName = oneOf(character(givenNames), rareCharacter)
	fullName  = seq(oneOf(surname, words("欧阳 司马 诸葛 上官")),
		oneOf(seq(oneOf(givenName, words("阿")), maybe(givenName)), words("(阿|金|德|永|福|顺)水")))
	title = words(`(村|副|支部|党支部|第一|)书记 (村|副|)主任 (村|)支书 (副|)(村|镇|乡|组|队|站|所|校|局)长 网格员 监测员 会计 文书
		村医 (村|驻村|包村)干部 妇女主任 (民兵|)连长 值班员 值班室 防汛办 应急办 责任人 村民 老师 师傅`)
	person = oneOf(seq(maybe(title), oneOf(fullName, seq(words("老 小"), surname))), seq(words("阿"), givenName),
		seq(surname, words("叔 婶 伯 哥 姐 大爷 大妈 阿姨")),
		seq(maybe(surname, fullName), title))

	// Water is in many names of places, and in many pleas. So it may only be in a name that ends with 村 or the like.
	dryCharacter   = oneOf(character(placeCharacters+surnames+givenNames), rareCharacter)
	placeCharacter = oneOf(dryCharacter, seq(character("水洪泥"), unless(character("上下"))))
	ordinal        = seq(maybe(words("第")), numeral)
	place          = some(
		seq(placeCharacter, maybe(placeCharacter), maybe(placeCharacter), maybe(placeCharacter),
			words("村 村委 村委会 自然村 社区 居委会 镇 镇政府 乡 乡政府 街道 街道办 县 区 组 屯 寨 庄 片区 小学 中学 卫生院 水库 电站 林场")),
		seq(ordinal, words("组 村 队 社 网格 号网格 小组 村民小组 号点")))
	// shortPlace is a place without 村 or the like. It is understood only before a name, or "received".
	shortPlace = seq(unless(words("马上 (楼|房|屋)顶")), dryCharacter, dryCharacter, maybe(dryCharacter))

	signature = oneOf(seq(place, maybe(seq(maybe(words("的")), person))), person, seq(shortPlace, person))
)

// rareCharacter matches a character outside the 3,755 common ones of GB 2312. Such a one is nearly always part
// of a name. Dialects write some negations with them, and those are left out.
func rareCharacter(clause []rune, from positions) (ends positions) {
	const firstCommon, lastCommon, firstCell = 0xB0, 0xD7, 0xA1
	for i := range (from &^ (1 << len(clause))).each {
		if c := clause[i]; unicode.Is(unicode.Han, c) && !strings.ContainsRune("唔冇毋勿呒嘸甭覅袂冧嚟咩乜", c) {
			code, err := simplifiedchinese.GBK.NewEncoder().String(string(c))
			if err != nil || code[0] < firstCommon || code[0] > lastCommon || code[1] < firstCell {
				ends |= 1 << (i + 1)
			}
		}
	}
	return ends
}
