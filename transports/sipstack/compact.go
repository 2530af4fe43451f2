package sipstack

import (
	"maps"

	"github.com/emiago/sipgo/sip"
)

// Parser returns a parser that knows all short header names. The stack's own parser knows only some, so it
// would miss a transfer or a session timer that is written with a short name. It accepts every display name.
func Parser() *sip.Parser {
	parsers := maps.Clone(sip.DefaultHeadersParser())
	for _, name := range []string{"from", "f", "to", "t", "contact", "m", "refer-to", "referred-by"} {
		parsers[name] = anyName(parsers[name])
	}
	for short, long := range map[string]string{"r": "refer-to", "b": "referred-by"} {
		parsers[short] = parsers[long]
	}
	for short, long := range map[string]string{
		"a": "Accept-Contact", "d": "Request-Disposition", "e": "Content-Encoding", "j": "Reject-Contact", "k": "Supported", "n": "Identity-Info",
		"o": "Event", "s": "Subject", "u": "Allow-Events", "x": "Session-Expires", "y": "Identity",
	} {
		parsers[short] = func(_ []byte, value string) (sip.Header, error) { return sip.NewHeader(long, value), nil }
	}
	return sip.NewParser(sip.WithHeadersParsers(parsers))
}
