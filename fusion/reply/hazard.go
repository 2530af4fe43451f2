package reply

import (
	"regexp"
	"strings"
)

const hazardWords = `山洪|地质|地灾|台风|暴雨|洪水|内涝|风暴潮|海啸|地震|暴雪|大风|森林火|大雾|雷电|冰雹|高温|寒潮|强对流|道路结冰`

var (
	hazard = seq(words("("+hazardWords+")"), maybe(words("灾害 灾 险")))
	colour = words("(红|橙|黄|蓝)色")
	// warnings matches 台风和暴雨预警, 山洪红色预警 and 预警.
	warnings = oneOf(
		seq(hazard, maybe(colour), many(seq(maybe(words("和 及 与")), hazard, maybe(colour))), maybe(words("预警 预警(信号|信息|短信)"))),
		seq(maybe(colour), words("预警 预警信号")))
	// hazardZone matches what a figure is about: 山洪危险区, 因台风.
	hazardZone = seq(maybe(words("因 防")), hazard, maybe(colour), maybe(words("预警 危险区 风险区 隐患点 点 方面")))

	namedWarning = regexp.MustCompile(`(` + hazardWords + `)(?:灾害?|险)?([红橙黄蓝]色)?|([红橙黄蓝]色)预警`)
	listedHazard = regexp.MustCompile(`(` + hazardWords + `)、`)
)

// Warning is a warning as a reply names it. Either part may be empty.
type Warning struct {
	Hazard string // a part of the hazard's name, such as 暴雨 or 地质
	Colour string // such as 红色
}

// joinHazards keeps 台风、暴雨预警 in one clause.
func joinHazards(text string) string { return replace(text, listedHazard, "、", "${1}和") }

func warningsIn(text string) (named []Warning) {
	for _, m := range namedWarning.FindAllStringSubmatch(text, -1) {
		named = append(named, Warning{strings.ReplaceAll(m[1], "地灾", "地质"), m[2] + m[3]})
	}
	return named
}
