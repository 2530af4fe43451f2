package reply_test

import (
	"testing"

	"github.com/guantong-net/guantong/fusion/reply"
)

var requests = cases(`
	盐场村安置点急需饮用水50箱、棉被100床、发电机2台 | 无伤亡，库尾村路断，需发电机两台 | 急需饮用水 | 需要物资 | 缺帐篷 | 急需50箱水
	急需：帐篷20顶 棉被 100 床 | 急需 方便面和矿泉水各30箱，谢谢 | 请求支援帐篷20顶 | 请县里尽快调拨棉被200床 | 收到，我村还需折叠床30张
	全镇停电停水，急需饮用水和食品 | 已转移86人，安置点急需棉被一批 | 学校安置点120人急需食品、被子等物资，请尽快解决 | 石门村，缺柴油，王建国
	暂无人员伤亡，进村道路中断 | 桥断了，人员都安全 | 停电了，但没有人员伤亡 | 无人受伤，需要手电筒10个`)

func TestARequestForSuppliesNeedsAHumanButIsNoPlea(t *testing.T) {
	for _, text := range append(requests, "【需要物资】急需帐篷20顶\n位置 28.44912, 119.48170") {
		m := reply.Read(text)
		if !m.Request || m.Distress || reply.Distress(text) || !m.NeedsHuman() || m.Confirms || m.Figures != nil {
			t.Errorf("%s: %+v", text, m)
		}
	}
}

func TestARequestKeepsItsWordsOfDistress(t *testing.T) {
	for text, want := range map[string]bool{"急需帐篷": true, "无伤亡，路断了": true, "缺帐篷": false} {
		if reply.Read(text).DistressWords != want || reply.DistressWords(text) != want {
			t.Errorf("%s: want %t", text, want)
		}
	}
}

func TestWhatIsMoreThanARequestStaysAPlea(t *testing.T) {
	for _, text := range cases(`急需 | 急需水 | 急需支援 | 急需支援，帐篷20顶 | 需要支援 物资 | 急需胰岛素 | 急需氧气 | 急需救生衣20件 | 急需沙袋
		急需挖掘机 | 急需奶粉 | 急需帐篷和冲锋舟 | 老人急需饮用水 | 急需饮用水，三天没喝了 | 急需发电机，呼吸机停了 | 急需食品，我们在楼顶
		急需棉被，还有8人未转移 | 急需帐篷？ | 急需帐篷😭 | 库尾村路断 | 路断，需发电机两台 | 无伤亡，房子塌了 | 无伤亡，3人被困
		无伤亡，路断，出不去 | 有伤亡，路断 | 伤亡不明，路断 | 无伤亡？路断 | 无伤亡，决堤了 | 无伤亡，路断，急需支援 | 一切正常，桥断了
		水冲村急需帐篷 | SOS 急需饮用水 | 断粮了，急需食品`) {
		if m := reply.Read(text); m.Request || !m.Distress || !reply.Distress(text) {
			t.Errorf("%s: %+v", text, m)
		}
	}
}

func TestOtherTextsAboutSuppliesAreNoRequests(t *testing.T) {
	for _, text := range append(cases(`帐篷20顶 | 不需要帐篷 | 需要帐篷吗 | 物资已到位 | 停电了 | 无伤亡 | 人员安全`), confirmations...) {
		if reply.Read(text).Request {
			t.Errorf("%s is taken for a request", text)
		}
	}
}

func TestNoRequestCarriesAPlea(t *testing.T) {
	for _, request := range requests {
		for _, plea := range pleas {
			for _, text := range []string{request + plea, request + " " + plea, plea + "，" + request} {
				if m := reply.Read(text); m.Request || m.Understood {
					t.Errorf("%s: %+v", text, m)
				}
			}
		}
	}
}
