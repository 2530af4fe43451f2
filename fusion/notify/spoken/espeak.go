package spoken

import (
	"path/filepath"
	"strings"
)

// homophones replaces characters that have several readings with ones that have only the right one. espeak-ng knows one
// reading for each character, and says "de zhen" for 地震 (dìzhèn, earthquake).
var homophones = strings.NewReplacer("地", "第", "调整", "条整", "更新", "耕新", "变更", "变耕", "处置", "楚置",
	"应急", "硬急", "响应", "响硬", "不得", "不德", "原为", "原围", "级为", "级围", "代为", "代围",
	"县长", "县掌", "镇长", "镇掌", "乡长", "乡掌", "队长", "队掌", "中暑", "众暑", "中毒", "众毒")

// respell returns a text as a program must be given it to pronounce it rightly.
func respell(program, text string) string {
	if strings.HasPrefix(filepath.Base(program), "espeak") {
		return homophones.Replace(text)
	}
	return text
}
