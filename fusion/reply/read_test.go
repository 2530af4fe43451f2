package reply_test

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/fusion/reply"
)

// cases splits a list of texts at bars and at the ends of lines. The texts are model-written and model-labelled.
func cases(list string) (texts []string) {
	for _, text := range strings.FieldsFunc(list, func(c rune) bool { return c == '|' || c == '\n' }) {
		if text = strings.TrimSpace(text); text != "" {
			texts = append(texts, text)
		}
	}
	return texts
}

var confirmations = cases(`
	1 | １ | 1。 | 111 | 收到1 | 1收到 | 收到了 | 已收到！ | 确认收到 | 收到收到收到 | 好的，收到 | 好 | 好滴 | 嗯嗯 | 行 | 中 | 要得
	Ok | 👌 | 收到👍🏻 | 好的[握手][握手] | 收到🙏 | 晓得咯 | 知道啦 | 明白了，谢谢 | 收道 | 以收到 | 已知悉 | 看到了 | 收到，謝謝
	短信已收到 | 预警信息已收到，谢谢提醒 | 收到通知 | 领导，收到 | 收到，请领导放心 | 辛苦了，收到 | 好的，你们也注意安全
	柳树湾村收到 | 清水镇收到 | 收到 王建国 | 李家坪收到 | 三组收到 | 收到（双河村 刘志强） | 我是东岭村的陈主任，收到 | 老张收到
	大坪村网格员赵丽已收到 | 收到——黄岩村
	收到马上转移 | 好的 这就走 | 收到，我们马上撤 | 收到，正在组织群众转移 | 明白，立即执行 | 收到，已通知各组组长 | 已转发到村民群
	收到，马上挨家挨户通知 | 收到，已安排专人值守 | 好的，我会注意的 | 收到，按要求落实 | 知道了，这就带老人去安置点 | 正在撤离
	收到，已传达到位 | 收到，我马上到岗 | 收到，马上去现场查看 | 收悉，已启动应急预案，加强巡查 | 收到，有情况及时上报
	收到，马上组织低洼地带群众转移到安全地带 | 收到，已通知村民做好防范 | 好的，正在往学校转移 | 收到，保证完成任务 | 收到，在路上了
	收到，已派人巡查河堤 | 好的，我们已经到安置点了 | 收到，全家已转移到亲戚家 | 收到，村干部已全部到岗 | 收到，我尽快安排
	收到，已落实专人巡查 | 明白了，我们马上往高处走 | 收到，已通过大喇叭广播 | 收到，已告知村民不要外出 | 收到，各组已通知 | 阅
	收到，一切正常 | 收到，目前无险情 | 好的，我们都很安全 | 收到，家里没进水 | 收到，暂无人员伤亡 | 收到，这边雨不大 | 收到，水位正常
	收到，没有人被困或受伤 | 收到，被困0人 | 收到，不需要支援 | 知道了，我家地势高，没事
	一 | 1️⃣ | ① | 已回复1 | 1 周桂香 | 收到^_^ | 晓得哉 | 有数了 | 知影啦 | 睇到喇，唔该 | 妥了，这就弄 | 要得，马上切通知 | 么麻达
	哎那个短信我看到了啊好的 | 抱歉才看见，收到 | 麻烦你们了，知道了 | 收到，坚决落实上级要求，确保不漏一人 | 麻坞村沈阿福已到岗
	1 篁墩村 吴金水 7点半已到岗 | 刚才在开会，收到`)

func TestPlainConfirmationsNeedNoHuman(t *testing.T) {
	for _, text := range confirmations {
		if m := reply.Read(text); !m.Confirms || !m.Present || m.NeedsHuman() || m.Distress || m.HasFigure {
			t.Errorf("%s: %+v", text, m)
		}
	}
}

var unclear = cases(`
	没收到 | 还没有收到 | 木有收到 | 莫收到 | 没 收到 | 未确认 | 不知道 | 不明白 | 不好 | 不行 | 好像不对 | 确认不了 | 收到的是乱码
	收到? | 收到了吗 | 收到没 | 收到了吧 | 你收到了 | 谁收到了 | 知道什么 | 确认一下 | 收到请回复1 | 回1可以不 | 12 | 2 | 收到 120
	收到，我不走 | 收到，不用转移 | 收到，明天再走 | 收到，我不出门 | 收到，我已经调走了 | 收到，我不在村 | 好的，我在外地 | 收到才怪
	收到，老人不肯走 | 收到，还有三户没有转移 | 收到，往哪里转移 | 收到，已通知但没人听 | 收到，已安排不了 | 收到，安排车
	收到，赶紧安排人 | 收到，马上叫人 | 收到，老人走了 | 收到，停电了 | 收到，河水很大 | 收到 洪峰到了 | 收到😭 | 收到[流泪] | 收到，严重
	【自动回复】已收到 | 您的信息已收到 | 好的，我在开会，稍后联系 | 我正在开车 | 他收到了 | 张三代收到 | 老王不在岗 | 退订 | TD
	收到，孩子已经去河边了 | 收到，村民都回危房了 | 马上确认 | 要求马上转移 | 大家立即撤离 | 收到，大水下村 | 楼顶收到 | 老天知道
	王建国 | 石门村 | 你好 | 🙏 | 。。。 | 马上来 | 雨很大 | 已到岗，未到岗 | （1月1日08时01分发出）收到
	一人 | 1个 | 收到T_T | 不好意思，我不在 | 对不起 | 喂 | 喂喂喂 | 你们好 | 麻烦你们 | 麻烦你们马上安排 | 有收到吗 | 收到，有困难
	1 人 | 9点到岗 | 刚才在开会 | 收到，唔走 | 收到，林伯唔喺`)

func TestAnyOtherWordConfirmsNothingAndNeedsAHuman(t *testing.T) {
	for _, text := range append(unclear, "", strings.Repeat("收到，", 50)) {
		if m := reply.Read(text); m.Understood || m.Confirms || m.Present || !m.NeedsHuman() || m.Distress {
			t.Errorf("%s: %+v", text, m)
		}
	}
}

var pleas = cases(`
	需要救援 | 需要支援 | 快派人来 | 3人联系不上 | 请派冲锋舟来 | 急需冲锋舟2艘 | 无人受伤，但急需救援 | 3人被困怎么办？ | 1人被困 | 10人被困
	被困10人 | 被困20人 | 被困5人已救出2人 | 部分被困人员已获救 | 如果再不来就要淹死了 | 收到，水进村 | 收到 水漫村 | 好的，孩子掉沟里了
	收到，堤坝管涌 | 奶奶叫不醒 | 头上流了好多血 | 我们在屋顶 | 水都到胸口了 | 桥垮了回不去 | 老人走不动，来人帮一下 | 车被水冲走了 | 房子要塌
	这不是演练 | please help | 没有人受伤，2人失联 | 死亡0失踪2 | 收到，山洪来了 | 死亡 1 人。`)

func TestWordsOfDistressAreFoundAndConfirmNothing(t *testing.T) {
	for _, text := range append(pleas, strings.Repeat("水位平稳。", 1600)+"有人被困") {
		if m := reply.Read(text); !m.Distress || !reply.Distress(text) || m.SOS || m.Understood || m.Confirms {
			t.Errorf("%.60s: %+v", text, m)
		}
	}
}

func TestDenialsAndPrecautionsAreNoDistress(t *testing.T) {
	for _, text := range cases(`被困0人 | 0人被困 | 伤亡：0，失联：0 | 死亡0 失踪0 | 无人员被困或受伤 | 未发现决口 | 不需要支援 | 无需帮助 | 需要支援吗
		如需支援再联系 | 感谢救命之恩 | 被困3人已全部救出 | 3名被困人员已获救 | 被困群众已安全转移 | 需要帮助的老人都已安置 | 救援队已到位
		电压在正常范围 | 水到警戒线 | 电断了 | 防止人员被困 | 注意山体滑坡 | 是不是演练 | sosad`) {
		if reply.Read(text).Distress {
			t.Errorf("%s is taken for distress", text)
		}
	}
}

func TestAnExplicitCallIsAnSOS(t *testing.T) {
	for _, text := range cases(`SOS | ｓｏｓ 桥头 | S.O.S | sos船翻了 | 🆘 | 收到🆘 | 救命 | 救 命 | 就命 | 求救：北岸 | 我被困了，救命！ | 救救我们`) {
		if m := reply.Read(text); !m.SOS || !m.Distress || m.Confirms {
			t.Errorf("%s: %+v", text, m)
		}
	}
}

// A slot that swallowed a word would let one of these joined texts through.
func TestNoConfirmationCarriesAPleaOrARefusal(t *testing.T) {
	others := append(cases(`我不走 | 走不了 | 没人管 | 我已退休 | 吗 | 不了 | 个屁 | 是不可能的 | 家里有病人 | 找别人`), pleas...)
	for _, good := range confirmations {
		for _, other := range others {
			for _, text := range []string{good + other, good + " " + other, other + "，" + good} {
				if m := reply.Read(text); m.Understood {
					t.Errorf("%s: %+v", text, m)
				}
			}
		}
	}
}

func TestARollCallsAnswerConfirmsNoOrder(t *testing.T) {
	for text, want := range map[string]bool{"到": true, "“到”": true, "到到": true, "在": true, "我在": true, "张伟到": true,
		"到不了": false, "在吗": false, "不在": false, "水到了": false, "谢谢": false, "一切正常": false} {
		if m := reply.Read(text); m.Present != want || m.Confirms {
			t.Errorf("%s: %+v", text, m)
		}
	}
}

func TestOnlyAnAcknowledgementIsBare(t *testing.T) {
	for text, want := range map[string]bool{"好的收到👌": true, "石门村收到，谢谢": true, "谢谢": true,
		"收到，马上去": false, "收到，一切正常": false, "收到，已到岗": false, "收到，我不走": false} {
		if reply.Read(text).Bare != want {
			t.Errorf("%s: want %t", text, want)
		}
	}
}

func TestWritersSayWhetherTheyAreAtTheirPosts(t *testing.T) {
	for want, texts := range map[string]string{
		"true": `已到岗 | 收到，我已到岗。 | 1 在岗 | 到岗了 | 已到岗，暂不需要支援 | 收到通知，已到岗 | 人已到岗，暂无转移 | 已到岗，0人被困
			已到岗 无人员被困或受伤 | 已到岗已转移12人`,
		"false": `未到岗 | 还没到岗 | 我不在岗 | 收到，无法到岗`,
		"":      `马上到岗 | 到岗了吗 | 已到岗？ | 需要到岗吗 | 老王不在岗 | 预计半小时，到岗 | 已到位，准备转移30人`,
	} {
		for _, text := range cases(texts) {
			got, m := "", reply.Read(text)
			if m.AtPost != nil {
				got = fmt.Sprint(*m.AtPost)
			}
			if got != want || (m.Away() && !m.NeedsHuman()) {
				t.Errorf("%s: %q, %+v", text, got, m)
			}
		}
	}
}

func TestFiguresAreReadAsPeopleTypeThem(t *testing.T) {
	for want, texts := range map[int]string{
		35: `已转移35人 | 转移 ３５ 人 | 转移了 35 人 | 转移35 | 已转移群众三十五名 | 已转移12户35人 | 转移12户，35人 | 35人已全部转移
			应转移50人，已转移35人，还有15人未转移 | 又转移5人，累计35人 | 已转移5人，累计转移35人 | 截至18:30已转移35人到村委会
			已转移35人，其中转移老人8人 | 已转移35人。已转移35人 | 更正：转移35人 | 应转50人，已转35人 | 被困0人，伤亡0人，转移35人
			已转移35人，其中老人8人，小孩3人 | 已转移5人，错了，已转移35人 | 全村共转移35人 | 古市镇后山村已转移35人 | 1 已转移35人
			已全部转移，共35人 | 转移人数：35 | 三组已转移35人 | 王三已转移35人`,
		135: `135人已全部转移`, 1200: `已转移1,200人 | 转移一千二人`, 105: `撤离一百零五人`, 250: `已转移两百五`, 5: `已转移 5 人`,
	} {
		for _, text := range cases(texts) {
			if m := reply.Read(text); len(m.Figures) != 1 || m.Figures[0].People != want || !m.HasFigure || !m.Confirms {
				t.Errorf("%s: %+v", text, m)
			}
		}
	}
}

func TestADoubtfulFigureIsOnlyPointedOut(t *testing.T) {
	for _, text := range cases(`计划转移30人 | 正在转移30人 | 需转移30人 | 未转移30人 | 30人未转移 | 30人拒绝转移 | 已转移30人？ | 已转移30人 吗
		又转移5人 | 已转移12户 | 转移20-30人 | 转移20~30人 | 转移二三十人 | 转移30多人 | 转移1.5万人 | 转移3 5人 | 转移13900001111
		听说后山村已转移30人 | 前村转移5人，后村转移5人 | 一组转移5人，二组转移5人 | 去年转移30人 | 计划转移5人，累计35人 | 请后山村转移30人
		转移20人到30人 | 已转移5人，不对，是6人 | 已转移低洼地带群众20人，危房群众15人 | 已转移20人，又转移5人 | 已通知转移30人
		马上组织，转移30人 | 收到通知转移30人 | 正在转移，共30人 | 应转50人 | 1,200人已转移 | 已转移30人，老李不肯走 | 已转移30人，2人被困
		已转移30人，共5人 | 已转移300只鸡 | 35人 | 已转移20人，老人3人`) {
		if m := reply.Read(text); m.Figures != nil || m.Confirms || !m.HasFigure || !m.NeedsHuman() {
			t.Errorf("%s: %+v", text, m)
		}
	}
}

func TestPeopleWhoAreLeftNeedAHumanThoughTheFigureCounts(t *testing.T) {
	for text, want := range map[string]bool{"应转30人，已转26人，未转4人": true, "应转26人，已转26人，未转0人": false} {
		if m := reply.Read(text); len(m.Figures) != 1 || m.NeedsHuman() != want {
			t.Errorf("%s: %+v", text, m)
		}
	}
}

func TestAReplyNamesItsWarnings(t *testing.T) {
	for text, want := range map[string]string{
		"收到台风红色预警": "[{台风 红色}] []", "台风、暴雨预警均已收到": "[{台风 } {暴雨 }] []", "橙色预警收到": "[{ 橙色}] []",
		"地灾点已转移8人": "[{地质 }] [地质8]", "台风转移120人，山洪转移30人": "[{台风 } {山洪 }] [台风120 山洪30]",
		"台风预警收到，已转移9人": "[{台风 }] [台风9]", "暴雨很大，已转移6人": "[] [6]",
	} {
		m, figures := reply.Read(text), []string{}
		for _, f := range m.Figures {
			figures = append(figures, fmt.Sprint(f.Hazard, f.People))
		}
		if got := fmt.Sprint(m.Warnings, figures); got != want {
			t.Errorf("%s: %s, want %s", text, got, want)
		}
	}
}

func TestACodeFollowsTheWordThatConfirms(t *testing.T) {
	for text, want := range map[string]string{
		"收到 123": "123 true", "收到１２３。": "123 true", "好的，123": "123 true", "收到123 马上撤": "123 true", "收到123马上撤": "123 true",
		"收到 123，我不走": "123 false", "收到1234": " false", "没收到123": " false", "收到": " true", "已转移123": " true",
		"收到，123人已转移": " true",
	} {
		if code, m := reply.ReadCoded(text); fmt.Sprint(code, " ", m.Confirms) != want {
			t.Errorf("%s: %q, %+v", text, code, m)
		}
	}
}

func TestTriageSortsAsReadDoes(t *testing.T) {
	for _, text := range []string{"", "收到", "收到，我不走", "我不走，收到", "好的 有人掉河里了", "SOS", "未到岗", "收到，急需帐篷", "缺棉被",
		"应转50人，已转42人，未转8人", "已转移 35 人 ^_^", "台风、暴雨预警收到", strings.Repeat("收到", 80)} {
		got, want := reply.Triage(text), reply.Read(text)
		if reply.SaysReceived(text) != (want.Understood && want.Acknowledges) {
			t.Errorf("%q: SaysReceived differs from %+v", text, want)
		}
		if !want.Understood {
			want.Acknowledges, want.HasFigure = false, false
		}
		if !reflect.DeepEqual(got, want) {
			t.Errorf("%q: %+v, want %+v", text, got, want)
		}
	}
}

func FuzzRead(f *testing.F) {
	for _, text := range []string{"已到岗，全村已转移一百零五人，需要支援", "石门村收到[抱拳]", "收到 123，1,200人", "\xff1 ",
		strings.Repeat("好", 63), strings.Repeat("马上通知", 16), "又转移5人，累计九万九千人", "无伤亡，路断，急需：水5箱"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		m := reply.Read(text)
		reply.ReadCoded(text)
		rest := reply.Meaning{Acknowledges: m.Acknowledges, HasFigure: m.HasFigure, Distress: m.Distress, SOS: m.SOS,
			Request: m.Request, DistressWords: m.DistressWords}
		switch {
		case !m.Understood && !reflect.DeepEqual(m, rest):
			t.Errorf("%q isn't understood, but says %+v", text, m)
		case m.Understood && (m.Distress || strings.ContainsAny(text, "?？")), m.Distress != reply.Distress(text):
			t.Errorf("%q: %+v", text, m)
		case m.Request && (m.Understood || m.Distress), len(text) < 1000 && reply.Read(text+"，孩子还在里面").Request:
			t.Errorf("%q as a request: %+v", text, m)
		case len(text) < 1000 && reply.Read(text+"，我不走").Understood:
			t.Errorf("%q swallows a refusal", text)
		}
		for _, figure := range m.Figures {
			if figure.People < 0 || figure.People > reply.MaxPeople {
				t.Errorf("%q counts %d people", text, figure.People)
			}
		}
	})
}

func BenchmarkRead(b *testing.B) {
	for name, text := range map[string]string{"confirmation": "石门村收到，马上通知村民", "chat": "三号车已经过了收费站，大约二十分钟后到",
		"longest": strings.Repeat("无人被困转移", 1365)} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				reply.Read(text)
			}
		})
	}
}
