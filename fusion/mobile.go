package fusion

import "regexp"

const (
	anyDigit = `[0-9０-９]`
	digitGap = `[-－—.\x{a0}\x{3000} ]?`
)

// MobileInText matches a mobile number as people write it: its beginning, the middle that a mask hides, and its end. It
// also matches inside longer numbers, since 86, 0086 or 0 may stand in front.
var MobileInText = regexp.MustCompile(
	`([1１][3-9３-９]` + anyDigit + `)((?:` + digitGap + anyDigit + `){4})((?:` + digitGap + anyDigit + `){4})`)
