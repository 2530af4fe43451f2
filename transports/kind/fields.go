package kind

import "fmt"

// CommonField returns a field that means the same in several kinds. It panics for any other key.
func CommonField(key string) Field {
	for _, f := range commonFields() {
		if f.Key == key {
			return f
		}
	}
	panic(fmt.Sprintf("there is no common field %q", key))
}

// CommonFields returns several of them.
func CommonFields(keys ...string) (list []Field) {
	for _, key := range keys {
		list = append(list, CommonField(key))
	}
	return list
}

func commonFields() []Field {
	return []Field{
		Ask("name", "名称", "Name").Must().Aside(),

		Ask("port", "接口", "Port").Must().OneOf(Option("", "串口", "Serial port").And(SerialPort),
			Option("tcp://", "网络（串口服务器）", "Network (device server)").And(HostPort)),
		Ask("baud", "波特率", "Baud rate").Like("115200"),

		Ask("groups", "通话组", "Talk groups").As(Group).Must().
			Say("电台同一时间只听一个组，靠前的优先。", "The radio hears one at a time, and prefers the earlier ones."),
		Ask("net", "电台网名称", "Radio net").Seldom().Aside().
			Say("互相听得到的电台须填同一名称，以免话音绕回。留空则用设备名称。",
				"Radios that hear one another have the same, so that speech doesn't come back. Empty: the name."),
		Ask("level", "静噪门限（dBm0）", "Squelch level (dBm0)").Like("-40").Seldom().Say("-90 到 0。", "-90 to 0."),
		Ask("lead", "发射建立时间", "Time until others hear").Like("200ms").Seldom().
			Say("对方听不到第一个字时调大，最长 2s。", "Raise it if the first word is lost, up to 2s."),
		Ask("tail", "讲完后保持发射", "Transmit after the last word").Like("100ms").Seldom().Say("最长 2s。", "Up to 2s."),
		Ask("hold", "停顿多久算讲完", "Pause that ends a burst").Like("700ms").Seldom().Say("最长 10s。", "Up to 10s."),
		Ask("hang", "留在本组等待回话", "Wait in the group for an answer").Like("3s").Seldom(),
		Ask("echo", "忽略中继台尾音", "Ignore a repeater's tail").Like("250ms").Seldom(),
		Ask("duplex", "发射时也能接收（中继台、基地台）", "It hears while it sends").Seldom(),

		Ask("record", "声音输入", "Sound input").As(Recording),
		Ask("play", "声音输出", "Sound output").As(Playing),

		Ask("site", "站点", "Site"),
		Ask("lowest", "最低可用的紧急程度", "Least urgent messages").Seldom().
			Say("求救总能发送。留空则都可以发。", "A call for help always goes. Empty: all.").
			OneOf(Option("routine", "普通", "routine"), Option("priority", "平急", "priority"),
				Option("immediate", "加急", "immediate"), Option("flash", "特急", "flash"),
				Option("flash-override", "特提", "flash override")),
		Ask("unencrypted", "不加密", "Unencrypted").Seldom().
			Say("仅用于执照不许加密的台站。任何人收到都能读。", "Only if the licence forbids encryption. All who listen can read."),

		Ask("inbox", "接收短信的席位", "Position for texts").As(Position).Seldom().
			Say("留空则为默认席位。", "Empty: the usual one."),
		Ask("entry", "接听来电的席位", "Position for calls").As(Position).Say("留空则为默认席位。", "Empty: the usual one."),

		Ask("ca_file", "对方的根证书（PEM）", "Their root certificates (PEM)").As(Certificates).Seldom().
			Say("仅在对方使用自有证书时填写。", "Only if they have an authority of their own."),
		Ask("plain", "允许不加密的连接", "Allow a connection without encryption").Seldom().
			Say("仅用于专线。", "Only on a leased line."),
		Ask("characters", "每条最多字数", "Longest text").Like("335").Seldom(),
		Ask("rate", "每秒最多条数", "Texts a second").Like("20").Seldom().Say("1 到 1000。", "1 to 1000."),
	}
}
