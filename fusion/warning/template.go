package warning

import (
	"maps"
	"slices"
	"strings"
)

// Template has the texts from which a warning of one hazard and colour is written. They may contain
// {发布单位} (issuer), {区域} (place) and {时间} (time).
type Template struct {
	Hazard      Hazard `json:"hazard"`
	Colour      Colour `json:"colour"`
	Headline    string `json:"headline"`
	Description string `json:"description"`
	Instruction string `json:"instruction"`
	Short       string `json:"short"`  // for text messages
	Spoken      string `json:"spoken"` // for calls and loudspeakers
	Hours       int    `json:"hours"`  // how long the warning is valid
}

// advice is what people should do about a hazard: to prepare at blue and yellow, and to act at orange and red.
// It names no thresholds, since those differ between provinces.
type advice struct {
	hours        int
	prepare, act string
}

var advices = map[Hazard]advice{
	"11A01": {24, "请远离河道，留意水位，做好转移准备。", "沿河和低洼地带人员请立即转移到高处，切勿涉水。"},
	"11B01": {24, "请加固门窗和搭建物，船只回港避风。", "请停止户外活动，危房和沿海低洼地带人员立即转移。"},
	"11B02": {2, "请留意天气变化，就近找好坚固的躲避处。", "请立即进入坚固房屋的底层，远离门窗和板房。"},
	"11B03": {6, "请远离河道、陡坡和低洼地带，做好转移准备。", "山洪、滑坡危险区人员请立即转移，切勿涉水通行。"},
	"11B04": {12, "请注意防寒防滑，加固棚架。", "请不要外出，撤离可能被积雪压塌的房屋和大棚。"},
	"11B05": {48, "请添衣保暖，做好作物和水管防冻。", "请减少外出，照看老人儿童，取暖时注意通风。"},
	"11B06": {12, "请关好门窗，加固搭建物，注意用火安全。", "请停止高空和水上作业，远离广告牌、大树和板房。"},
	"11B07": {12, "请关好门窗，外出戴口罩。", "请停止户外活动，车辆就近到安全处停靠。"},
	"11B09": {24, "请减少午后户外活动，多饮水。", "请停止高温时段露天作业，照看老弱人员，谨防中暑。"},
	"11B14": {6, "请减少户外活动，不要在树下避雨。", "请立即进入室内或车内，远离水面、高地和金属设施。"},
	"11B15": {2, "请妥善安置车辆、牲畜和户外物品。", "请立即进入坚固房屋躲避，远离玻璃门窗。"},
	"11B16": {24, "请为作物和花木做好防冻准备。", "请立即对作物采取覆盖等防冻措施。"},
	"11B17": {12, "驾车请开雾灯，减速慢行。", "请避免驾车出行，车辆和船只就近到安全处停靠。"},
	"11B19": {24, "请减少户外活动，外出戴口罩。", "请停止户外活动，老人、儿童和病人留在室内。"},
	"11B20": {6, "请关好门窗，减少户外活动。", "请停止户外和水上作业，立即进入坚固房屋躲避。"},
	"11B21": {12, "出行请注意防滑，驾车减速慢行。", "请不要驾车上山或过桥，服从交通管制。"},
	"11B22": {168, "请节约用水，做好蓄水准备。", "请优先保障人畜饮水，服从用水调度。"},
	"11B25": {24, "请不要在林区及周边用火。", "严禁一切野外用火，发现火情立即撤离并报警。"},
	"11B31": {6, "请防范雷电、大风和短时强降雨，减少外出。", "请立即进入坚固房屋躲避，远离河道和搭建物。"},
	"11B37": {24, "请加强隐患点巡查，发现裂缝、落石立即报告。", "隐患点和陡坡沟口人员请立即转移，解除前不要返回。"},
	"11E02": {24, "请远离海岸，加固养殖设施，船只回港。", "海塘外和沿海低洼地带人员请立即转移。"},
	"11E06": {24, "请远离海边礁石，小型船只不要出海。", "请停止一切海上活动，船只回港，人员上岸。"},
}

// Hazards lists the hazards that have a name and built-in templates.
func Hazards() []Hazard { return slices.Sorted(maps.Keys(hazardNames)) }

// BuiltIn returns the template that a site has until somebody edits it. The hazard may be one without a name.
func BuiltIn(h Hazard, c Colour) Template {
	a, known := advices[h]
	name := h.Name()
	if !known { // general advice, and the name "emergency"
		a, name = advice{24, "请注意防范，留意后续通知。", "请立即避险，听从现场指挥。"}, "突发事件"
	}
	name += c.Name() + "预警"
	instruction := a.prepare
	if c.Above(Yellow) {
		instruction = a.act
	}
	return Template{
		Hazard: h, Colour: c, Hours: a.hours, Instruction: instruction,
		Headline:    "{发布单位}发布" + name,
		Description: "{发布单位}{时间}发布" + name + "，影响范围：{区域}。",
		Short:       "{区域}" + name + "：" + instruction,
		Spoken:      "{发布单位}发布" + name + "，影响范围：{区域}。" + instruction,
	}
}

// Fill returns the template's texts with the issuer, the place and the time in them.
func (t Template) Fill(issuer, place, time string) Text {
	fill := strings.NewReplacer("{发布单位}", issuer, "{区域}", place, "{时间}", time).Replace
	text := Text{Language: "zh-CN", Event: t.Hazard.Name(), Issuer: issuer, Places: []string{place},
		Headline: fill(t.Headline), Description: fill(t.Description), Instruction: fill(t.Instruction)}
	for _, w := range []Wording{{SMS, t.Short}, {Speaker, t.Spoken}} {
		if w.Text != "" {
			text.Wordings = append(text.Wordings, Wording{w.Means, fill(w.Text)})
		}
	}
	return text
}
