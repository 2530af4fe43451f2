package notify

import (
	"regexp"

	"github.com/guantong-net/guantong/fusion/input"
)

// Mobile numbers in China, which include those of 天通, and international numbers.
var textable = regexp.MustCompile(`^((\+?86|0086)?1[3-9]\d{9}|\+([0-79]|8[0-57-9])\d{6,13})$`)

// Mobile returns the person's first number that can get texts, or "". Address books also have fixed lines.
func (p Person) Mobile() string {
	for _, written := range p.Mobiles {
		if number := input.Telephone(written); textable.MatchString(number) {
			return number
		}
	}
	return ""
}
