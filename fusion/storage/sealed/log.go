package sealed

import (
	"bufio"
	"bytes"
	"encoding/base64"
	"errors"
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

// LogReader returns the text of such a log. It skips damaged and altered lines.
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
		if err != nil && !errors.Is(err, bufio.ErrBufferFull) {
			return 0, err // a last line without its end is incomplete
		}
		ciphertext, err := base64.StdEncoding.AppendDecode(nil, bytes.TrimSuffix(line, []byte("\n")))
		if err != nil {
			continue
		}
		if l.text, err = l.vault.Open(l.purpose, ciphertext); err != nil {
			l.text = nil
		}
	}
	n := copy(p, l.text)
	l.text = l.text[n:]
	return n, nil
}
