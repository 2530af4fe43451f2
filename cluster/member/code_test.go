package member

import (
	"errors"
	"strings"
	"testing"
)

func TestACodeSurvivesAChatProgramAndAFileShowsDamage(t *testing.T) {
	code := Code{Token: Token{Site: 7, Secret: [16]byte{1}}, Township: true, Address: "192.0.2.1:7400"}
	text := code.String()
	if got, err := ParseCode(" " + text[:20] + "\r\n" + strings.Replace(text[20:], ":", "：", 1)); err != nil || got != code {
		t.Errorf("%+v, %v", got, err)
	}
	if got, err := ParseCode("接入码：" + text + "。请今天装好"); err != nil || got != code {
		t.Errorf("within a sentence: %+v, %v", got, err)
	}
	if _, _, err := ParseInvitation(text); err == nil {
		t.Error("a township's code counts as a node's token")
	}
	file, err := Carried{Code: text, Founding: Founding{Site: 8}}.Write()
	got, parseErr := ParseCode(file + "\n")
	if err != nil || parseErr != nil || got.Token != code.Token || got.Carried.Founding.Site != 8 {
		t.Fatalf("%+v, %v, %v", got, err, parseErr)
	}
	for _, damaged := range []string{"", text[:40], file[:len(file)-9], file[:40] + "AAAA" + file[44:]} {
		if _, err := ParseCode(damaged); !errors.Is(err, ErrBadCode) {
			t.Errorf("%q: %v", damaged, err)
		}
	}
}

func FuzzPastedTexts(f *testing.F) {
	code := Code{Token: Token{Site: 7}, Township: true, Address: "192.0.2.1:7400"}
	file, _ := Carried{Code: code.String()}.Write()
	reply, _ := code.Reply("card")
	for _, seed := range []string{code.String(), file, reply} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if c, err := ParseCode(text); err == nil && c.Site == 0 {
			t.Errorf("a code without a site: %+v", c)
		}
		if x, err := ReadReply(text); err == nil && x.Peer.Key == nil {
			t.Errorf("a reply without a key: %+v", x)
		}
	})
}
