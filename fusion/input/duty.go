package input

import (
	"regexp"
	"slices"
)

// dutySeparator stands between a person's duties, or around a note such as （代）, "acting". 兼, 兼任 and
// 兼职 mean "also serving as".
var dutySeparator = regexp.MustCompile(`[、,，;；/／()（）\s\p{Zs}]|兼任|兼职|兼`)

// Duties splits a text such as 党委副书记、镇长 (deputy party secretary, town mayor) into its duties (职务),
// each without white space.
func Duties(text string) (duties []string) {
	for _, part := range dutySeparator.Split(text, -1) {
		if part = Compact(part); part != "" {
			duties = append(duties, part)
		}
	}
	return duties
}

// HasDuties reports whether a text names all duties of another.
func HasDuties(text, other string) bool {
	has := Duties(text)
	return !slices.ContainsFunc(Duties(other), func(duty string) bool { return !slices.Contains(has, duty) })
}
