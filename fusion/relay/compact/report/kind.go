package report

import (
	"cmp"
	"slices"
	"strconv"
)

// Kind is a kind of incident, with what its form asks for.
type Kind struct {
	Code    string   `json:"code"`    // the form's Event
	Name    string   `json:"name"`    // the kind's name
	Counts  []string `json:"counts"`  // keys from CountKeys, in the order of the form
	Details []string `json:"details"` // keys of the texts that only this kind asks for
	// Supplies: the form asks for the state of communication, power, roads and water.
	Supplies bool `json:"supplies,omitempty"`
}

// CountKeys returns the names that programs use for the counts, in the order of Count.
func CountKeys() []string {
	return []string{"dead", "missing", "injured", "severe", "trapped", "affected", "moved", "collapsed"}
}

// SupplyKeys returns the names that programs use for the supplies, in the order of Supply.
func SupplyKeys() []string { return []string{"communication", "power", "road", "water"} }

// StateKeys returns the names that programs use for the states, in the order of State.
func StateKeys() []string { return []string{"", "works", "partly", "cut"} }

// ToMove is the detail that says how many people must be moved to safety. It is no count, since the coded form has no
// room for another.
const ToMove = "to_move"

// Kinds lists the kinds of incident. Hazards that are warned of have their national event code. Names become
// titles in the record, so only a new cluster version may change codes or names.
func Kinds() []Kind {
	disaster, accident := CountKeys(), []string{"dead", "missing", "injured", "severe", "trapped", "moved"}
	withoutMoved := accident[:5]
	return []Kind{
		// The national codes are flood, rainstorm, typhoon and geological hazard.
		{"11A01", "洪水", disaster, []string{ToMove, "river", "water_level", "loss"}, true},
		{"11B03", "暴雨", disaster, []string{ToMove, "rainfall", "loss"}, true},
		{"11B01", "台风", disaster, []string{ToMove, "wind", "rainfall", "loss"}, true},
		{"11B37", "地质灾害", disaster, []string{ToMove, "volume", "loss"}, true},
		{"QUAKE", "地震", disaster, []string{ToMove, "magnitude", "loss"}, true},
		{"WILD", "森林草原火灾", accident, []string{"burnt_area", "wind", "forces"}, false},
		{"FIRE", "火灾", accident, []string{"company", "burnt_area", "cause", "loss"}, false},
		{"ROAD", "交通事故", withoutMoved, []string{"vehicles", "cause"}, false},
		{"MINE", "矿山事故", withoutMoved, []string{"company", "underground", "cause", "loss"}, false},
		{"CHEM", "危化品事故", accident, []string{"company", "substance", "wind", "cause"}, false},
		{"WORK", "生产安全事故", accident, []string{"company", "cause", "loss"}, false},
		{"EPID", "公共卫生事件", []string{"dead"}, []string{"disease", "cases"}, false},
		{"CROWD", "社会安全事件", []string{"dead", "injured", "severe"}, []string{"crowd", "cause"}, false},
		{"OTHER", "其他事件", disaster, []string{ToMove, "cause", "loss"}, true},
	}
}

// KindName returns the Chinese name of an event code, or the code itself if it isn't one of Kinds.
func KindName(code string) string {
	kinds := Kinds()
	if i := slices.IndexFunc(kinds, func(k Kind) bool { return k.Code == code }); i >= 0 {
		return kinds[i].Name
	}
	return code
}

// ValidEvent reports whether a form can carry an event code.
func ValidEvent(code string) bool {
	f := New(First, NoPlace, code)
	return f.Check() == nil
}

// Heading returns the stage with its number, such as 续报2 (second follow-up).
func Heading(s Stage, number int) string {
	if number > 0 {
		return stageNames[s] + strconv.Itoa(number)
	}
	return stageNames[s]
}

// Name returns the count's word in a form's text.
func (c Count) Name() string { return countNames[c] }

// Name returns the supply's word in a form's text.
func (s Supply) Name() string { return supplyNames[s] }

// Name returns the state's word in a form's text.
func (s State) Name() string { return stateNames[s] }

// NoPlace is the Place of a sender that doesn't know its division. It is the code of the whole country.
const NoPlace = 100000

// Division returns the code of the form's place, or "" for NoPlace.
func (f *Form) Division() string {
	if f.Place == NoPlace {
		return ""
	}
	return strconv.Itoa(f.Place)
}

// DetailName returns the Chinese name of a detail, or its key if no kind asks for it.
func DetailName(key string) string {
	names := map[string]string{
		"river": "河流、水库", "water_level": "水位", "loss": "直接经济损失", "rainfall": "雨量", "wind": "风力风向",
		"volume": "方量", "magnitude": "震级", "burnt_area": "过火面积", "forces": "扑救力量", "company": "事发单位",
		"cause": "初步原因", "vehicles": "涉事车辆", "underground": "当班下井人数", "substance": "危化品及数量",
		"disease": "病种或症状", "cases": "发病人数", "crowd": "涉及人数", ToMove: "应转移人数",
	}
	return cmp.Or(names[key], key)
}
