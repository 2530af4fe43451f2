package gb28181

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/help"
	"github.com/guantong-net/guantong/transports"
)

// Values of AlarmMethod. All but methodGPS have an AlarmType.
const methodDevice, methodGPS, methodVideo, methodFault = 2, 4, 5, 6

// troubleLasts is how long the gateway shows a device's trouble after its last report.
const troubleLasts = 24 * time.Hour

// alarmKind is an alarm's AlarmMethod and AlarmType. An emergency key has the method 2, and no type.
type alarmKind struct{ method, typ int }

var alarmNames = map[int][]string{ // by method and type
	methodDevice: {1: "视频丢失", "设备防拆", "磁盘已满", "设备高温", "设备低温"},
	methodVideo: {1: "人工视频报警", "运动目标", "遗留物", "物体移除", "绊线", "入侵", "逆行", "徘徊", "流量统计",
		"密度检测", "视频异常", "快速移动", "图像遮挡"},
	methodFault: {"设备故障", "磁盘故障", "风扇故障"},
}

// alarmKindOf clamps the numbers, which bounds the number of kinds that a device can cause.
func alarmKindOf(m message) alarmKind {
	var k alarmKind
	k.method, _ = strconv.Atoi(m.AlarmMethod)
	if m.Info != nil {
		k.typ, _ = strconv.Atoi(strings.TrimSpace(m.Info.AlarmType))
	}
	return alarmKind{min(max(k.method, 0), 9), min(max(k.typ, 0), 99)}
}

// name is empty for an alarm without a type.
func (k alarmKind) name() string {
	switch names := alarmNames[k.method]; {
	case k.typ < len(names):
		return names[k.typ]
	case k.typ == 0:
		return ""
	case k.method == methodFault:
		return fmt.Sprintf("设备故障 %d", k.typ)
	}
	return fmt.Sprintf("报警类型 %d", k.typ)
}

// isTrouble reports whether the alarm is about the device itself. A maker's own type may be a key, so it
// isn't.
func (k alarmKind) isTrouble() bool {
	const pictureFaulty, pictureCovered = 11, 13
	return k.method == methodFault || (k.method == methodDevice && k.typ >= 1 && k.typ < len(alarmNames[methodDevice])) ||
		(k.method == methodVideo && (k.typ == pictureFaulty || k.typ == pictureCovered))
}

// mayBeForHelp asks the shared rule. Every alarm may be a key, unless the standard says that no person raises it.
func (k alarmKind) mayBeForHelp(m message) bool {
	const byHand = 1 // the type of a video alarm that a person raises
	isAutomatic := k.isTrouble() || k.method == methodGPS || (k.method == methodVideo && k.typ != byHand)
	return help.Call{Key: !isAutomatic, Text: m.AlarmDescription}.MayBeForHelp()
}

// trouble gathers what a device has reported about itself.
type trouble struct {
	counts map[string]int // by name
	last   time.Time
}

func (d *device) noteTrouble(kind alarmKind, now time.Time) {
	d.server.bad.troubles.Add(1)
	d.server.mu.Lock()
	defer d.server.mu.Unlock()
	if now.Sub(d.trouble.last) >= troubleLasts {
		d.trouble.counts = make(map[string]int)
	}
	d.trouble.counts[kind.name()]++
	d.trouble.last = now
}

// showTroubles adds one line for each device, so that no device hides another.
func (s *Server) showTroubles(st *transports.GatewayState) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, id := range slices.Sorted(maps.Keys(s.devices)) {
		d := s.devices[id]
		if s.deps.Now().Sub(d.trouble.last) >= troubleLasts {
			continue
		}
		line := strings.TrimSpace(d.cfg.Name+" "+string(id)) + d.trouble.last.In(fusion.Beijing()).Format(" 01-02 15:04:05")
		for _, name := range slices.Sorted(maps.Keys(d.trouble.counts)) {
			line += fmt.Sprintf(" %s×%d", name, d.trouble.counts[name])
		}
		st.Facts = append(st.Facts, transports.Fact{Name: "device_trouble", Value: line})
	}
}
