package input_test

import (
	"testing"

	"github.com/guantong-net/guantong/fusion/input"
)

func TestASpreadsheetCalculatesNothingThatPeopleWrote(t *testing.T) {
	for text, want := range map[string]string{
		"": "", "张三": "张三", "O'Neil": "O'Neil", "'张三": "'张三", "=1+1": "'=1+1", "+cmd|' /C calc'!A0": "'+cmd|' /C calc'!A0", "\t=1": "'\t=1", "＝1": "'＝1",
		" +86139": "' +86139", "＠所有人": "'＠所有人", "-": "'-", "张三=李四": "张三=李四",
		"-三号": "'-三号", "+8613857712345": "+8613857712345", "+8613857712345、057767222222": "+8613857712345、057767222222", "+1+1": "'+1+1",
	} {
		cell := input.ToCell(text)
		if back := input.FromCell(cell); cell != want || back != text {
			t.Errorf("%q: %q, and back %q", text, cell, back)
		}
	}
}
