package dangerzone

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

const maxNames = 10 // in one line of an alert

// wording has the formats of an alert and a message. Both take the zone's name.
type wording struct{ desk, person string }

func onEntry() wording { // "located inside …"; "take care, and leave unless you have a task there"
	return wording{desk: "定位在“%s”内", person: "您最近的定位在危险区“%s”内。请注意安全，无任务请立即离开。"}
}

func afterOrder() wording { // "not seen to leave … after the order"; "evacuate now, and report to the duty room"
	return wording{desk: "在撤离令后未见离开“%s”", person: "撤离令已下达，定位未显示您离开危险区“%s”。请立即撤离并报告值班室。"}
}

func (n news) zoneName() string { return cmp.Or(n.zone.Text, "未命名区域") }

func (n news) alertText(w wording, people []finding, now state.Millis) string {
	var names []string
	for _, p := range people[:min(len(people), maxNames)] {
		names = append(names, p.describe())
	}
	list := strings.Join(names, "、")
	if len(people) > maxNames {
		list += "等，其余见地图"
	}
	if len(n.visits.Visits) == state.MaxZoneVisits { // "the limit is reached: further people raise no alert"
		list += fmt.Sprintf("。区内已达 %d 人上限，其余人员不再告警，请缩小区域或另行通知", state.MaxZoneVisits)
	}
	what := fmt.Sprintf(w.desk, n.zoneName())
	return fmt.Sprintf("%s%s 有 %d 人%s：%s。", state.ZoneHeading, clock(now, time.TimeOnly), len(people), what, list)
}

func (n news) messageText(w wording) string {
	text := fmt.Sprintf(w.person, n.zoneName()) + "（系统自动发送，请勿回复）"
	if n.site.Exercise != "" && n.zone.Exercise == "" {
		return "【真实情况，不是演练】" + text // "real, not an exercise"
	}
	return text
}

// describe names a person, with the reasons to doubt their location.
func (p finding) describe() string {
	var doubts []string
	if p.visit.Stale || p.fix.At < p.visit.Ordered {
		doubts = append(doubts, clock(p.fix.At, "1月2日 15:04")+" 后定位未更新")
	}
	if p.unsure {
		doubts = append(doubts, fmt.Sprintf("误差约 %.0f 米，可能在区外", p.fix.Accuracy))
	}
	if p.fix.Unit.InBook() {
		doubts = append(doubts, "收不到消息，请电话通知")
	}
	if len(doubts) == 0 {
		return p.name
	}
	return p.name + "（" + strings.Join(doubts, "；") + "）"
}

func clock(at state.Millis, layout string) string {
	return time.UnixMilli(int64(at)).In(fusion.Beijing()).Format(layout)
}
