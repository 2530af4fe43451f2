package mumble

import "testing"

func TestWordsMayFollowACode(t *testing.T) {
	code := CodeOf(Text{})
	for answer, want := range map[string]bool{
		"收到 " + code + "，马上撤": true, "收到" + code + " 马上撤": true,
		"收到" + code + "1": false, "没收到" + code: false,
	} {
		if repeatsCode(answer, Text{}) != want {
			t.Errorf("%q: want %v", answer, want)
		}
	}
}
