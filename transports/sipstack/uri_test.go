package sipstack

import (
	"testing"

	"github.com/emiago/sipgo/sip"
)

func TestUser(t *testing.T) {
	for text, want := range map[string]string{
		"sip:1001@192.0.2.1":                  "1001",
		"sips:1001@192.0.2.1:5061":            "1001",
		"sip:1001;phone-context=x@192.0.2.1":  "1001",
		"sip:%2B86139@192.0.2.1;user=phone":   "+86139",
		"tel:34020000001320000001":            "34020000001320000001",
		"tel:+86-139;phone-context=+86":       "+86-139",
		"sip:192.0.2.1":                       "",
		"sip:100%@192.0.2.1":                  "100%",
		"sip:%EF%BC%91%EF%BC%91%20@192.0.2.1": "１１ ",
	} {
		var u sip.Uri
		if err := sip.ParseUri(text, &u); err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		if got := User(u); got != want {
			t.Errorf("%s: %q, want %q", text, got, want)
		}
	}
}
