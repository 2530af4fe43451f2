package sealed

import (
	"bufio"
	"bytes"
	"encoding/base64"
	"io"
)

// maxLogWrite is the longest text in one line of a sealed log.
const maxLogWrite = 64 << 10

// LogWriter returns a writer for an encrypted log that many runs append to and that may be damaged anywhere.
// Each Write becomes a line in base64.
func (v Vault) LogWriter(w io.Writer, purpose string) io.Writer {
	if !v.Sealed() {
		return w
	}
	return logWriter{v, w, purpose}
}

type logWriter struct {
	vault   Vault
	out     io.Writer
	purpose string
}

// Write implements io.Writer.
func (l logWriter) Write(p []byte) (n int, err error) {
	for len(p) > 0 {
		piece := p[:min(len(p), maxLogWrite)]
		ciphertext, err := l.vault.Seal(l.purpose, piece)
		if err != nil {
			return n, err
		}
		line := append(base64.StdEncoding.AppendEncode(nil, ciphertext), '\n')
		if _, err := l.out.Write(line); err != nil {
			return n, err
		}
		p, n = p[len(piece):], n+len(piece)
	}
	return n, nil
}

// lostLine stands for a damaged line. It is a line of its own, since the damaged one may have begun within another.
const lostLine = "\n(lost)\n"

// LogReader returns the text of such a log. For a damaged or altered line it returns the line "(lost)".
func (v Vault) LogReader(r io.Reader, purpose string) io.Reader {
	if !v.Sealed() {
		return r
	}
	return &logReader{vault: v, lines: bufio.NewReaderSize(r, 2*maxLogWrite), purpose: purpose}
}

type logReader struct {
	vault   Vault
	lines   *bufio.Reader
	purpose string
	text    []byte
}

// Read implements io.Reader.
func (l *logReader) Read(p []byte) (int, error) {
	for len(l.text) == 0 {
		line, err := l.lines.ReadSlice('\n')
		if err != nil && len(line) == 0 {
			return 0, err
		}
		ciphertext, err := base64.StdEncoding.AppendDecode(nil, bytes.TrimSuffix(line, []byte("\n")))
		if err == nil && len(ciphertext) > 0 {
			l.text, err = l.vault.Open(l.purpose, ciphertext)
		}
		if err != nil {
			l.text = []byte(lostLine)
		}
	}
	n := copy(p, l.text)
	l.text = l.text[n:]
	return n, nil
}
