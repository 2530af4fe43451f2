package terminal

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/transports/courier"
)

func TestASmallStickGetsAPartOfATerminalsLetters(t *testing.T) {
	c := enrolTerminal(t)
	defer kill(t, startTerminal(t, c))
	for i := range 20 {
		m := map[string]any{"to": []int{10001}, "text": fmt.Sprint(i, strings.Repeat("水位正常", 80))}
		if _, err := callAPI(t.Context(), c, http.MethodPost, "/v1/messages", m); err != nil {
			t.Fatal(err)
		}
	}
	path := filepath.Join(t.TempDir(), "out.gtc")
	if _, err := exportTo(t.Context(), c, path, 100); err == nil {
		t.Error("a full stick is written")
	}
	for room, tooSmall := range map[int64]bool{10 << 10: true, 1 << 20: false} {
		summary, err := exportTo(t.Context(), c, path, room)
		if err != nil || strings.Contains(summary, "TOO SMALL") != tooSmall {
			t.Fatalf("with room for %d octets: %s, %v", room, summary, err)
		}
		if file, err := os.ReadFile(path); len(file) < 5<<10 || int64(len(file)) > room {
			t.Errorf("%d of %d octets are written: %v", len(file), room, err)
		}
		if err := courier.Describe(path, new(strings.Builder)); err != nil {
			t.Errorf("the file isn't whole: %v", err)
		}
	}
}
