package notify

import (
	"regexp"

	"github.com/guantong-net/guantong/fusion/input"
)

// textable matches mobile numbers in China (13812345678, also after +86 or 0086), which include Tiantong (天通)
// satellite telephones, and numbers with any other country code than 86 (+85291234567).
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
