package drawing

import (
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion/input"
)

// nameProperties lists the properties that may hold an object's name, the best first. Surveyors abbreviate 名称
// (name) as MC.
func nameProperties() []string {
	return []string{
		"name:zh", "name_zh", "name_chn", "名称", "name", "地名", "xzqmc", "xmc", "mc", "dmmc", "标准名称", "中文名称", "中文名", "cname", "name_cn", "title", "标题", "label", "标注",
		"小区名", "村名", "乡镇", "乡镇名", "街道", "村", "县", "市", "全称", "简称", "nl_name_1", "placename", "caption", "text", "姓名",
	}
}

// rank rates how likely a property contains the object's name. 0 means that it doesn't.
func rank(property string) int {
	p := strings.ToLower(input.Compact(property))
	if i := slices.Index(nameProperties(), p); i >= 0 {
		return 100 - i
	}
	for i, end := range []string{"名称", "name", "mc", "名"} {
		if strings.HasSuffix(p, end) {
			return 10 - i
		}
	}
	return 0
}

// ranks caches the ranks of properties, since all objects of a map have the same few properties.
type ranks map[string]int

const maxRanks = 1000

func (r ranks) of(property string) int {
	n, known := r[property]
	if !known {
		n = rank(property)
		if len(r) < maxRanks {
			r[property] = n
		}
	}
	return n
}

// nameFinder finds the best name among the properties of one object.
type nameFinder struct {
	bestRank int
	name     string
	standard bool // the name is in a property that every console reads
}

func (n *nameFinder) consider(rank int, property, value string) {
	if rank > n.bestRank && value != "" {
		n.bestRank, n.name = rank, value
		n.standard = property == "name" || property == "NAME" || property == "名称" || property == "name:zh"
	}
}
