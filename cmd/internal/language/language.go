package language

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/mattn/go-isatty"

	"github.com/guantong-net/guantong/fusion/duty/problem"
)

// Terminal returns the language of the operator's terminal: "zh" or "en".
func Terminal() string {
	if strings.HasPrefix(cmp.Or(os.Getenv("LC_ALL"), os.Getenv("LC_MESSAGES"), os.Getenv("LANG")), "zh") {
		return "zh"
	}
	return "en"
}

// ReadsChinese reports whether w is a Chinese terminal, or its reader has chosen Chinese. Scripts read pipes and
// files, which stay English.
func ReadsChinese(w io.Writer) bool {
	if c, ok := w.(chosen); ok {
		return c.language == "zh"
	}
	return IsTerminal(w) && Terminal() == "zh"
}

type chosen struct {
	io.Writer
	language string
}

// Choose returns w with the language that its reader has asked for. An empty one changes nothing.
func Choose(w io.Writer, language string) io.Writer {
	if language == "" {
		return w
	}
	return chosen{w, language}
}

// IsTerminal reports whether a person reads w.
func IsTerminal(w io.Writer) bool {
	file, isFile := w.(*os.File)
	return isFile && isatty.IsTerminal(file.Fd())
}

// For chooses the text for the reader of w.
func For(w io.Writer, zh, en string) string {
	if ReadsChinese(w) {
		return zh
	}
	return en
}

// Error is an English error that also has a Chinese text.
type Error struct {
	error
	Zh string
}

func (e Error) Unwrap() error { return e.error }

// Errorf fills both formats with the same arguments.
func Errorf(zh, en string, args ...any) error {
	return Error{fmt.Errorf(en, args...), fmt.Sprintf(zh, args...)}
}

// Lines puts each phrase on a line.
func Lines(phrases []problem.Phrase, language string) string {
	var lines []string
	for _, p := range phrases {
		lines = append(lines, p.In(language))
	}
	return strings.Join(lines, "\n")
}
