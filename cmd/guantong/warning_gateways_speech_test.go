package main

import (
	"strings"
	"testing"
)

func TestConfigCheckNamesAMissingSpeechProgram(t *testing.T) {
	for _, speech := range []string{"[]", "[guantong-has-no-such-program]"} {
		var said strings.Builder
		err := configCommand(t.Context(), []string{"check", write(t, "warnings_out: {speech: "+speech+"}")}, &said)
		if err != nil || !strings.Contains(said.String(), "built-in sentence") {
			t.Errorf("%s: %v, %s", speech, err, said.String())
		}
	}
}
