package sipstack

import (
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/emiago/sipgo/sip"
	"golang.org/x/text/encoding/simplifiedchinese"
)

func inviteFrom(name string) []byte {
	return []byte("INVITE sip:1@a SIP/2.0\r\nFrom: " + name + " <sip:139@b>;tag=x\r\nt: " + name + " <sip:1@a>\r\n" +
		"Contact: " + name + " <sip:139@c>, <sip:139@d>\r\nContent-Length: 0\r\n\r\n")
}

func TestEveryDisplayNameIsRead(t *testing.T) {
	gbk := func(s string) string {
		out, err := simplifiedchinese.GB18030.NewEncoder().String(s)
		if err != nil {
			t.Fatal(err)
		}
		return out
	}
	for written, want := range map[string]string{
		gbk(`"县政府总值班室"`):           "县政府总值班室",
		gbk(`"王錦"`):                "王錦",
		gbk(`"永誠"`):                "永誠",
		gbk(`"王錦\"`):               "王錦", // by a gateway that escapes octets
		gbk(`"錦江"`):                "錦江",
		gbk(`王錦`):                  "王錦",
		gbk(`"叶平"`):                "叶平", // valid UTF-8, too
		`"` + gbk("值班室")[:5] + `"`: "值班",
		`"` + "值班室"[:8] + `"`:      "值班",
		`"值班室"`:                    "值班室",
		`"Müller"`:                 "Müller",
		`"Li \"Si\""`:              `Li "Si"`,
		`"Li Si`:                   "Li Si",
	} {
		m, err := Parser().ParseSIP(inviteFrom(written))
		if err != nil {
			t.Errorf("%q: %v", written, err)
			continue
		}
		from := m.From()
		if got := DisplayName(from.DisplayName); got != want || from.Address.User != "139" {
			t.Errorf("%q is %q at %s, want %q", written, got, from.Address.User, want)
		}
		if len(m.GetHeaders("Contact")) != 2 || m.To().Address.User != "1" {
			t.Errorf("%q: the other addresses are lost in\n%s", written, m)
		}
		answer := sip.NewResponseFromRequest(m.(*sip.Request), 200, "OK", nil).String()
		if !strings.Contains(answer, strings.Trim(written, `"`)) || !strings.Contains(answer, "<sip:139@b>;tag=x") {
			t.Errorf("%q isn't repeated in\n%s", written, answer)
		}
		if u, err := AddressURI(written + " <sip:139@b>"); err != nil || u.User != "139" {
			t.Errorf("%q: the asserted number is %q, %v", written, u.User, err)
		}
	}
}

func FuzzDisplayName(f *testing.F) {
	f.Add("\"\xcd\xf5\xe5\\\"")
	f.Fuzz(func(t *testing.T, name string) {
		_, _ = Parser().ParseSIP(inviteFrom(name)) // it must not panic
		if got := DisplayName(name); !utf8.ValidString(got) {
			t.Errorf("%q became %q", name, got)
		}
	})
}
