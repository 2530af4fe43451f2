package yamlfile

import (
	"strings"
	"testing"
	"time"
)

func TestDurationsMayBeDays(t *testing.T) {
	for text, want := range map[string]time.Duration{
		"keep: 180d": 180 * 24 * time.Hour, "keep: 0.5d": 12 * time.Hour, "keep: 90s": 90 * time.Second, "keep: 0": 0,
		"keep:": time.Minute, "<<: {keep: 1d}": 24 * time.Hour,
	} {
		c := struct{ Keep time.Duration }{time.Minute}
		if err := Decode([]byte(text), &c); err != nil || c.Keep != want {
			t.Errorf("%s: %v, %v", text, c.Keep, err)
		}
	}
	for _, text := range []string{"keep: 5", "keep: soon", "keep: xd", "keep: [1s]"} {
		var c struct{ Keep time.Duration }
		if err := Decode([]byte(text), &c); err == nil || !strings.Contains(err.Error(), "is no duration") {
			t.Errorf("%s: %v", text, err)
		}
	}
}
