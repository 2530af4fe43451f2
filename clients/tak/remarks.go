package tak

import (
	"cmp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/clients/tak/cot"
)

// casevac is the type of a request to evacuate casualties.
const casevac = "b-r-f-h-c"

// remarksOf returns what the user has written into a marker, for which an annotation has no room.
func remarksOf(e cot.Event) string {
	text := strings.TrimSpace(e.Detail.Child("remarks").Text)
	if e.Type == casevac {
		form := strings.Join(filledFields(e.Detail.Child("_medevac_")), "；")
		if strings.Contains(form, text) { // some apps have the remarks twice
			text = ""
		}
		text = strings.TrimSpace(textCasevac + form + " " + text)
	}
	text = strings.TrimSpace(text + " " + strings.Join(waypointsOf(e), "；"))
	if characters := []rune(text); len(characters) > maxText {
		return string(characters[:maxText]) + textCut
	}
	return text
}

// waypointsOf lists the points of a route that have a name or remarks.
func waypointsOf(e cot.Event) (list []string) {
	for _, link := range e.Detail.Children {
		name, remarks := strings.TrimSpace(link.Attr("callsign")), strings.TrimSpace(link.Attr("remarks"))
		if p := pointOf(link); p != nil && name+remarks != "" {
			list = append(list, "途经 "+name+"（"+degrees(p.Lat, p.Lon)+"）"+remarks)
		}
	}
	return list
}

// filledFields lists a CASEVAC's fields and those of its patients. An unknown field keeps its own name.
func filledFields(form cot.Element) (list []string) {
	labels := casevacLabels()
	for attr := range slices.Chunk(form.Attrs, 2) {
		name, value := attr[0], strings.TrimSpace(attr[1])
		if markings := map[string]string{"0": "信号布板", "1": "信号弹", "2": "烟雾", "4": "其他"}; name == "hlz_marking" {
			value = markings[value]
		}
		label, known := labels[name]
		switch {
		case known && label == "", slices.Contains([]string{"", "0", "0.0", "false", "none"}, strings.ToLower(value)):
		case strings.EqualFold(value, "true"):
			list = append(list, cmp.Or(label, name))
		default:
			list = append(list, cmp.Or(label, name)+" "+value)
		}
	}
	for _, child := range form.Children {
		list = append(list, filledFields(child)...)
	}
	return list
}

// casevacLabels has "" for the fields that say nothing to a dispatcher.
func casevacLabels() map[string]string {
	return map[string]string{
		"casevac": "", "equipment_none": "", "terrain_none": "", "zone_prot_selection": "", "zone_prot_marker": "",
		"title": "编号", "freq": "频率", "medline_remarks": "备注",
		"urgent": "危急伤员", "urgent_surgical": "急需手术", "priority": "优先伤员", "routine": "一般伤员",
		"convenience": "可缓送", "litter": "需担架", "ambulatory": "能行走", "child": "儿童",
		"us_military": "本国军人", "us_civilian": "本国群众", "nonus_military": "外国军人", "nonus_civilian": "外国群众",
		"hoist": "需绞车", "ventilator": "需呼吸机", "extraction_equipment": "需破拆器材",
		"equipment_other": "需其他器材", "equipment_detail": "器材",
		"hlz_marking": "起降点标志", "hlz_other": "其他标志", "marked_by": "标志", "hlz_remarks": "起降点",
		"obstacles": "障碍物", "winds_are_from": "风向", "terrain_slope": "坡地", "terrain_slope_dir": "坡向",
		"terrain_rough": "地面崎岖", "terrain_loose": "地面松软", "terrain_other": "", "terrain_other_detail": "地形",
		"z": "伤员号", "m": "致伤原因", "i": "伤情", "s": "体征", "t": "已做处置",
	}
}
