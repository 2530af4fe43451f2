package state

import (
	"testing"

	"pgregory.net/rapid"
)

func TestTheQuickCheckPassesEveryCallForHelp(t *testing.T) {
	phrases := rapid.StringMatching(frozenHelpWords.String())
	for seed := range 5000 {
		if phrase := phrases.Example(seed); !mayHaveHelpWords(phrase) {
			t.Fatalf("%q is overlooked", phrase)
		}
	}
}
