package telephones

import (
	"net/netip"
	"slices"
	"testing"

	"github.com/guantong-net/guantong/fusion/voice/codec"
)

func TestEachOfThirtyMakesUnderstandsItself(t *testing.T) {
	at := netip.MustParseAddrPort("127.0.0.1:4000")
	var names []string
	for _, p := range All() {
		if p.Name == "" || p.Agent == "" || slices.Contains(names, p.Name) {
			t.Errorf("profile %q lacks a unique name or a user agent", p.Name)
		}
		names = append(names, p.Name)
		to, list, err := parseSDP(p.describe(at, 1, p.offers(), "sendrecv", false))
		if err != nil || to != at {
			t.Errorf("%s: %v, %v", p.Name, to, err)
		}
		answer := p.answerFormats(list)
		if speech := slices.IndexFunc(answer, func(f format) bool { return f.id != codec.None }); speech < 0 {
			t.Errorf("%s answers its own offer with %v", p.Name, answer)
		}
	}
	if len(names) != 30 {
		t.Errorf("%d profiles, want 30", len(names))
	}
}

func TestHeaderNamesAreSpelledAsAMakeDoes(t *testing.T) {
	for spelling, want := range map[Spelling][3]string{
		Usual: {"Call-ID", "CSeq", "User-Agent"}, Short: {"i", "CSeq", "User-Agent"}, Lower: {"call-id", "cseq", "user-agent"}, Upper: {"CALL-ID", "CSEQ", "USER-AGENT"},
	} {
		for i, name := range []string{"call-id", "cseq", "user-agent"} {
			if got := spelling.name(name); got != want[i] {
				t.Errorf("%q, want %q", got, want[i])
			}
		}
	}
}
