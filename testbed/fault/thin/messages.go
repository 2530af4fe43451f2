package thin

import (
	_ "embed" // for the messages
	"strings"
)

//go:embed messages.txt
var messages string

// Messages returns thirty typical texts from an emergency. They weren't used to train the text compression.
func Messages() []string { return strings.Split(strings.TrimSpace(messages), "\n") }
