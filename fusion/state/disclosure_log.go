package state

import (
	"fmt"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/warning"
)

// logDisclosure writes into the duty log. The entry has no exercise's mark, since the partner sees real things.
func (c *change) logDisclosure(d Disclosure, by, what string) {
	p, _ := kv.Get[Partner](c, tPartner.OfID(d.Partner))
	c.putEntry(Entry{ID: c.opID("disclosure " + d.ID.String()), Kind: NoteEntry, At: c.at(), By: by,
		Text: p.Name + "：" + what + "：" + c.describeDisclosure(d)})
}

// describeDisclosure puts a scope into words, for the audit and the duty log.
func (c *change) describeDisclosure(d Disclosure) string {
	names := map[DisclosedKind]string{
		DisclosedIncident: "事件概况", DisclosedLocations: "人员位置", DisclosedAlerts: "紧急求救", DisclosedAnnotations: "标绘",
		DisclosedWarnings: "预警", DisclosedMessages: "消息", DisclosedSpeech: "语音",
	}
	var kinds []string
	for _, k := range d.Kinds {
		kinds = append(kinds, names[k])
	}
	parts := []string{strings.Join(kinds, "、")}
	if x, there := kv.Get[Incident](c, tIncident.OfID(d.Incident)); there {
		parts = append(parts, "事件 "+x.Title)
	}
	for _, n := range d.Groups {
		g, _ := kv.Get[Group](c, tGroup.Of(n))
		parts = append(parts, fmt.Sprintf("通话组 %s %s", n, g.Name))
	}
	if len(d.Area) > 0 {
		parts = append(parts, fmt.Sprintf("限定区域（%.4f, %.4f 等 %d 点）", d.Area[0].Lat, d.Area[0].Lon, len(d.Area)))
	}
	if d.Write {
		parts = append(parts, "对方可发言")
	}
	if d.EarlierOrders {
		parts = append(parts, "含此前下达、仍在执行的撤离令")
	}
	if d.Exercises {
		parts = append(parts, "含演练内容")
	}
	inWords := func(t Millis) string { return warning.TimeInWords(time.UnixMilli(int64(t))) }
	return strings.Join(append(parts, inWords(d.Since)+"至"+inWords(d.Until)), "；")
}

// logPartnersFlash writes the orders and corrections of a joint group's other side into the duty log.
func (c *change) logPartnersFlash(m Message) {
	if !m.Precedence.Above(fusion.Immediate) || len(m.To) != 1 {
		return
	}
	from, _ := kv.Get[Unit](c, tUnit.Of(m.From))
	if to, isGroup := kv.Get[Group](c, tGroup.Of(m.To[0])); isGroup && from.IsPartners() {
		c.putEntry(Entry{ID: m.ID.Derive("entry"), Kind: NoteEntry, At: c.at(), By: c.cmd.By, Exercise: m.Exercise,
			Text: PartnerLabel + from.Name + " → " + to.Name + "：" + m.Text})
	}
}

// PartnerLabel stands before a partner's name in the duty log, where it could be taken for a site's.
const PartnerLabel = "协同单位 "
