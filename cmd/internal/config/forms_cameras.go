package config

import (
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/transports/kind"
)

func plainOptions(values ...string) (list []kind.Choice) {
	for _, v := range values {
		list = append(list, kind.Option(v, strings.ToUpper(v), strings.ToUpper(v)))
	}
	return list
}

// cameraFields are those of any camera, after its own.
func cameraFields(own ...kind.Field) []kind.Field {
	return slices.Concat([]kind.Field{kind.CommonField("name")}, own, []kind.Field{
		kind.Ask("kind", "类型", "Kind").Aside().OneOf(kind.Option(string(video.Fixed), "固定摄像头", "fixed"),
			kind.Option(string(video.Mobile), "布控球", "mobile"), kind.Option(string(video.Body), "执法记录仪", "body camera"),
			kind.Option(string(video.Drone), "无人机", "drone")),
		kind.Ask("groups", "可以观看的通话组", "Groups that may watch").As(kind.Group).Say("留空则只有调度员能看。", "Empty: only dispatchers."),
		kind.Ask("unit", "使用人", "Who carries it").Seldom(),
		kind.Ask("place", "所在行政区划代码", "Its division's code").Like("330324").Seldom().Aside(),
	})
}

func listenField(usual string) kind.Field {
	return kind.Ask("listen", "监听的地址和端口", "Address and port to listen at").Like(usual).
		Say("通常填 "+usual+"，并在防火墙上放行。", "Usually "+usual+". Open it in the firewall.")
}

func cameraForms() []kind.Form {
	folder := kind.Ask("folder", "所在目录", "Folder").Like("楠溪江/大坝").Seldom().Aside()
	interrupts := problem.Say("保存时，此端口上的画面会中断，直到设备重新连上。", "Saving stops all video on this port until the devices reconnect.")
	return append([]kind.Form{
		{Key: "cameras.called", Title: problem.Say("摄像头（RTSP、SRT 取流）", "Camera that we call (RTSP, SRT)"), OneNode: true,
			Fields: append(cameraFields(
				kind.Ask("address", "取流地址", "Address").Like("rtsp://10.0.0.9:554/Streaming/Channels/101").Must().
					Say("地址中不要写用户名和口令。", "Without user and password."),
				kind.Ask("user", "用户名（SRT 为流 ID）", "User (for SRT, the stream ID)"), kind.Ask("password_file", "口令", "Password"),
				kind.Ask("second", "子码流地址", "Address of its smaller stream").Seldom(),
				kind.Ask("transport", "传输方式", "Transport").Seldom().Aside().OneOf(plainOptions("udp", "tcp")...),
				kind.Ask("fingerprint", "证书的 SHA-256（rtsps）", "SHA-256 of its certificate (rtsps)").Seldom(),
			), folder)},
		{Key: "cameras.rtmp", Device: "rtmp", Title: problem.Say("无人机推流端口（RTMP）", "Port for drones (RTMP)"), Hint: interrupts,
			Fields: []kind.Field{listenField("[::]:1935"),
				kind.Ask("listen_tls", "加密（RTMPS）的地址和端口", "Address and port for RTMPS").Like("[::]:1936"),
				kind.Ask("announce", "推流地址中的主机名", "Host in the senders' addresses").Seldom()}},
		{Key: "cameras.rtsp", Device: "rtsp", Title: problem.Say("编码器和大屏端口（RTSP）", "Port for encoders and walls (RTSP)"),
			Hint: interrupts, Fields: []kind.Field{listenField("[::]:8554").Must(),
				kind.Ask("media", "UDP 视频的地址和端口", "Address and port for video by UDP").Like("[::]:8000").Seldom()}},
		{Key: "cameras.srt", Device: "srt", Title: problem.Say("SRT 推流端口", "Port for SRT senders"), Hint: interrupts,
			Fields: []kind.Field{listenField("[::]:8890").Must(), kind.Ask("latency", "缓冲时间", "Latency").Like("120ms")}},
		{Key: "cameras.srt.streams", Needs: "cameras.srt.listen", Title: problem.Say("SRT 推流设备", "SRT sender"), Hint: interrupts,
			Fields: append(cameraFields(kind.Ask("stream", "流 ID", "Stream ID").Must().Aside(),
				kind.Ask("passphrase_file", "加密口令", "Passphrase").Must().Say("10 到 80 个字符。", "10 to 80 characters.")), folder)},
	}, gb28181Forms(interrupts)...)
}

func gb28181Forms(hint problem.Phrase) []kind.Form {
	const port = "cameras.gb28181.listen"
	media := kind.Ask("media", "视频传输方式", "How video comes").Seldom().Aside().OneOf(kind.Option("udp", "UDP", "UDP"),
		kind.Option("tcp", "TCP（设备连入，适合 4G）", "TCP, from the device"), kind.Option("tcp-active", "TCP（本站连出）", "TCP, from us"))
	id := func(key, zh, en string) kind.Field {
		return kind.Ask(key, zh, en).Must().Say("20 位数字。", "20 digits.")
	}
	return []kind.Form{
		{Key: "cameras.gb28181", Device: "gb28181", Title: problem.Say("国标端口（GB/T 28181）", "Port for GB/T 28181"), Hint: hint,
			Fields: []kind.Field{listenField("[::]:5062").Must(), id("id", "本平台的国标编号", "Our number as a platform"),
				kind.Ask("secret_file", "设备的通用口令", "Password for all devices").
					Say("留空则只有逐个添加的国标设备能注册。", "Empty: only the listed devices register."),
				media, kind.Ask("announce", "NAT 外的地址", "Address outside a NAT").Seldom(),
				kind.Ask("from", "允许接入的网段", "Networks that may connect").Like("10.0.0.0/24").Seldom()}},
		{Key: "cameras.gb28181.devices", Needs: port, Title: problem.Say("国标设备", "GB/T 28181 device"), Hint: hint,
			Fields: append(cameraFields(id("id", "设备的国标编号", "Its number"),
				kind.Ask("password_file", "口令", "Password").Say("留空则用通用口令。", "Empty: that for all devices."),
				kind.Ask("talks", "参加对讲的通话组", "Groups that it talks in").As(kind.Group).Seldom(),
				kind.Ask("second", "子码流参数", "How to ask for its smaller stream").Like("streamnumber:1").Seldom().Aside()), media)},
		{Key: "cameras.gb28181.upwards", Needs: port, OneNode: true, Hint: hint,
			Title: problem.Say("上级视频平台（国标级联）", "Higher video platform (GB/T 28181)"),
			Fields: []kind.Field{kind.CommonField("name"),
				kind.Ask("address", "平台的地址和端口", "Its address and port").Like("10.0.0.5:5060").Must(),
				kind.Ask("tcp", "使用 TCP", "Use TCP"), id("id", "平台的国标编号", "Its number"),
				id("user", "本站在该平台的编号", "Our number there"), kind.Ask("password_file", "口令", "Password").Must(),
				kind.Ask("cameras", "共享的摄像头", "Cameras that it sees").Aside().Table(kind.Ask("source", "摄像头名称", "Name").Must(),
					kind.Ask("id", "在该平台的编号", "Number there").Must(), kind.Ask("steer", "允许控制云台", "It may steer"))}},
	}
}
