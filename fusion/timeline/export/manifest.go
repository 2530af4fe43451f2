package export

import (
	"crypto/ed25519"
	"crypto/sha256"
	"fmt"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

const (
	format        = "guantong-review-1"
	manifestName  = "manifest.json"
	signatureName = "manifest.sig"
	// signedPrefix keeps the signature from passing for one of the site's letters.
	signedPrefix = "guantong review export/1\n"
)

// Manifest describes an export, and lists all its other files.
type Manifest struct {
	Format   string       `json:"format"`
	Site     fusion.Site  `json:"site"`
	SiteName string       `json:"site_name"`
	Title    string       `json:"title"`
	From     state.Millis `json:"from"`
	To       state.Millis `json:"to"`
	By       string       `json:"by"`
	At       state.Millis `json:"at"`
	Masked   bool         `json:"masked"`
	Items    int          `json:"items"`
	Gaps     int          `json:"gaps"`   // that the timeline names
	Absent   int          `json:"absent"` // recordings and attachments that the site couldn't add
	Key      []byte       `json:"key"`    // Ed25519
	Files    []Listed     `json:"files"`
}

// Listed is a file of an export.
type Listed struct {
	Name   string `json:"name"`
	Size   int64  `json:"size"`
	SHA256 string `json:"sha256"`
	Items  int    `json:"items,omitempty"` // of the timeline, one on each line
}

// Fingerprint names a key in a form that people can compare: the first half of its SHA-256.
func Fingerprint(key ed25519.PublicKey) string {
	sum := sha256.Sum256(key)
	var groups []string
	for i := 0; i < len(sum)/2; i += 2 {
		groups = append(groups, fmt.Sprintf("%X", sum[i:i+2]))
	}
	return strings.Join(groups, "-")
}
