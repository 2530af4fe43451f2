package queue

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/reply"
	"github.com/guantong-net/guantong/fusion/state"
)

// A carrier's text is for people, also at older sites. These are its limits.
const (
	distressOctets = 600                  // of one plea or report
	quotedOctets   = 300                  // of any other text
	unreadOctets   = state.MaxText - 1000 // of all those together; the record needs room to merge two versions
)

// unmarkedNote follows the words of a part that has lost its mark: "sent during the exercise, please verify".
const unmarkedNote = "（演练期间发出，请核实）"

// distressWords has a line for each part. The record shortens a text that is too long.
func distressWords(parts []QueuePart) string {
	var lines []string
	for _, p := range parts {
		lines = append(lines, p.line(distressOctets))
	}
	return strings.Join(slices.Compact(lines), "\n")
}

// unreadWords counts texts and calls, and quotes each, since any of them may be a plea. It returns the parts that fit.
func unreadWords(parts []QueuePart) (text string, quoted []QueuePart) {
	var lines strings.Builder
	n := 0
	for _, p := range parts {
		line := "\n" + p.line(min(max(p.Count, 1)*quotedOctets, unreadOctets/2))
		if lines.Len()+len(line) > unreadOctets {
			break
		}
		lines.WriteString(line)
		n, quoted = n+max(p.Count, 1), append(quoted, p)
	}
	head := fmt.Sprintf("%d 条消息或来电无人处理", n) // "nobody has dealt with n texts or calls"
	if len(quoted) < len(parts) {
		head += "，接警后还有下一批" // "more follow when this alert is taken"
	}
	return head + lines.String(), quoted
}

// line says who has written what.
func (p QueuePart) line(octets int) string {
	words := cmp.Or(p.summary, p.Words, "（附件）") // "(attachment)"
	if p.Kind == Plea && p.Count > 1 {          // the plea may be anywhere in a message that gathers a flood
		isCalm := func(text string) bool { return !reply.Distress(text) }
		words = cmp.Or(strings.Join(slices.DeleteFunc(strings.Split(words, "\n"), isCalm), " "), words)
	}
	words = fusion.Shorten(strings.Join(strings.Fields(words), " "), octets)
	if p.unmarked {
		words += unmarkedNote
	}
	if writer := strings.TrimSpace(p.Who + " " + p.Number); writer != "" {
		return writer + "：" + words
	}
	return words
}
