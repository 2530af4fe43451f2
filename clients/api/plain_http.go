package api

import (
	"bufio"
	"io"
	"net/http"
	"strings"
	"time"
)

const (
	tlsRecord = 0x16 // first octet of a TLS connection
	// refusedPlain is net/http's answer to plain HTTP on an HTTPS port.
	refusedPlain = "HTTP/1.0 400 Bad Request\r\n\r\nClient sent an HTTP request to an HTTPS server"

	maxPlainRequest = 16 << 10        // octets that are read of a plain request
	plainWait       = 2 * time.Second // for the rest of its head, which may come in several packets
)

// Read remembers what comes on a connection without TLS: somebody typed http:// or no scheme into a browser.
func (c *countedConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	beginsPlain := n > 0 && !c.begun && p[0] != tlsRecord
	continuesPlain := n > 0 && c.plain != ""
	if beginsPlain || continuesPlain {
		c.plain += string(p[:n])
	}
	if n > 0 && !c.begun {
		c.begun = true
	}
	return n, err
}

// Write redirects such a browser to the same page by HTTPS, in place of an error that its user wouldn't
// understand.
func (c *countedConn) Write(p []byte) (int, error) {
	c.endTurn()
	if c.plain != "" && strings.HasPrefix(string(p), refusedPlain) {
		_ = c.SetReadDeadline(time.Now().Add(plainWait)) // if that fails, so does the read
		if to := httpsURL(io.MultiReader(strings.NewReader(c.plain), c.Conn)); to != "" {
			_, err := io.WriteString(c.Conn, "HTTP/1.1 307 Temporary Redirect\r\nLocation: "+to+"\r\nContent-Length: 0\r\nConnection: close\r\n\r\n")
			return len(p), err
		}
	}
	return c.cork.Write(p)
}

// httpsURL gives the HTTPS address for a plain request, or "" if that can't be told.
func httpsURL(plain io.Reader) string {
	r, err := http.ReadRequest(bufio.NewReader(io.LimitReader(plain, maxPlainRequest)))
	if err != nil || (r.Method != http.MethodGet && r.Method != http.MethodHead) || !strings.HasPrefix(r.RequestURI, "/") {
		return ""
	}
	if r.Host == "" || strings.ContainsAny(r.Host, "/\\@?# \t\r\n") {
		return ""
	}
	return "https://" + r.Host + r.RequestURI
}
