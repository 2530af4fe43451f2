package notify

import (
	"regexp"
	"strings"

	"github.com/guantong-net/guantong/fusion/state"
)

// namesWarning finds the hazard and the colour in 山洪红色预警收到, and in 收到山洪预警.
var namesWarning = regexp.MustCompile(`^(?:已?收到(\p{Han}{2,8}?)(.色)?预警(?:信号)?|` +
	`(\p{Han}{2,8}?)(.色)?(?:预警)?(?:信号)?,?已?(?:收到|收悉)了?)(?:$|[.。!,])`)

// reply is a text that may confirm something.
type reply struct {
	text      string
	hasActed  bool         // it says "at my post", or how many were moved
	otherText state.Millis // when the number last got a text that is no notice's
}

var receivedAll = regexp.MustCompile(`^(?:[两三四几2-9][条个])?(?:预警|短信)?(?:都|均|全部?)已?收到了?(?:$|[.。!,])`)

// forAll reports whether the reply is 都收到了 or the like.
func (r reply) forAll() bool { return receivedAll.MatchString(plainReply(r.text)) }

// namesSeveral finds the hazards in 台风、山洪预警均已收到.
var namesSeveral = regexp.MustCompile(`^((?:\p{Han}{2,6}?[,、和及与])+\p{Han}{2,4}?)(?:预警)?[均都]?已?收到了?(?:$|[.。!,])`)

// receivedToo joins the two clauses of 山洪收到，台风也收到.
var receivedToo = regexp.MustCompile(`已?收到了?[,.。;](\p{Han}{2,6}?)也?已?收到`)

var adjoiningHazards = regexp.MustCompile(`(` + hazardWords + `)(` + hazardWords + `)(` + hazardWords + `)?`)

func (r reply) severalHazards() namedHazards {
	text := adjoiningHazards.ReplaceAllStringFunc(receivedToo.ReplaceAllString(plainReply(r.text), ",${1}收到"),
		func(run string) string {
			return strings.TrimSuffix(adjoiningHazards.ReplaceAllString(run, "$1,$2,$3"), ",")
		})
	m := namesSeveral.FindStringSubmatch(text)
	if m == nil || strings.ContainsAny(m[1], "没未不") {
		return nil
	}
	return strings.FieldsFunc(m[1], func(c rune) bool { return strings.ContainsRune(",、和及与预警", c) })
}

func (r reply) mayConfirm() bool {
	return Confirms(r.text) || r.hasActed || r.forAll() || r.severalHazards() != nil ||
		namesWarning.MatchString(plainReply(r.text))
}

func isNamed(n state.Notice, part int, named []string) bool {
	p, hazard, colour := n.Part(part), named[1]+named[3], named[2]+named[4]
	return n.Kind.Warns() && strings.Contains(p.HazardName(), hazard) && (colour == "" || colour == p.Colour.Name())
}
