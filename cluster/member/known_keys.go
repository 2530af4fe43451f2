package member

import (
	"os"
	"slices"
	"strings"
	"sync"

	"github.com/guantong-net/guantong/fusion/storage/osdir"
)

// KnownKeys remembers the pins (SHA-256 of the public key) of the nodes that this node has admitted. The
// record holds only the pins of nodes that have joined, so it lacks that of the site's first node.
type KnownKeys struct {
	file string
	mu   sync.Mutex
	pins []string
}

// LoadKnownKeys reads a file with one pin on each line. Without the file no key is known.
func LoadKnownKeys(file string) *KnownKeys {
	data, _ := os.ReadFile(file)
	return &KnownKeys{file: file, pins: strings.Fields(string(data))}
}

// Add remembers a pin. If the file can't be written, the next connection tries again.
func (k *KnownKeys) Add(pin string) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if slices.Contains(k.pins, pin) {
		return
	}
	pins := append(k.pins, pin)
	if osdir.WriteFile(k.file, []byte(strings.Join(pins, "\n")+"\n")) == nil {
		k.pins = pins
	}
}

// Has reports whether a pin was added.
func (k *KnownKeys) Has(pin string) bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	return slices.Contains(k.pins, pin)
}
