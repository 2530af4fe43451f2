package inbox

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"
	"unicode"

	"github.com/guantong-net/guantong/fusion/help"
	"github.com/guantong-net/guantong/fusion/state"
)

const (
	// ManyUnstored is how many texts may wait before those of one sender are joined.
	ManyUnstored = 256
	// MaxOutsideText limits the octets of a text from outside. It leaves room for the gateway's label.
	MaxOutsideText = state.MaxText - 4*state.MaxName
)

// Unstored keeps the texts of devices that send only once, until the record has them. Its zero value is empty.
type Unstored[Sender comparable] struct {
	mu   sync.Mutex
	list []Kept[Sender]
}

// Kept is a text that the record doesn't have yet.
type Kept[Sender comparable] struct {
	From Sender
	Text string
	At   time.Time
}

// Add keeps a text. An SOS goes first, and joins no other kind. If many wait, those of one sender are joined, so
// that each sender needs a bounded amount of memory and none is dropped.
func (u *Unstored[Sender]) Add(x Kept[Sender]) {
	isSOS := help.IsSOS(x.Text)
	u.mu.Lock()
	defer u.mu.Unlock()
	i := -1
	if len(u.list) >= ManyUnstored {
		i = slices.IndexFunc(u.list, func(old Kept[Sender]) bool {
			return old.From == x.From && help.IsSOS(old.Text) == isSOS
		})
	}
	switch {
	case i >= 0:
		x.Text = joined(u.list[i].Text, x.Text)
		u.list[i] = x
	case isSOS:
		u.list = slices.Insert(u.list, 0, x)
	default:
		u.list = append(u.list, x)
	}
}

func joined(old, text string) string {
	if strings.Contains(old, text) {
		return old
	}
	text = old + "\n" + text
	for len(text) > MaxOutsideText && strings.Contains(text, "\n") { // the oldest lines make room
		_, text, _ = strings.Cut(text, "\n")
	}
	return text
}

// Len returns how many texts wait.
func (u *Unstored[Sender]) Len() int {
	u.mu.Lock()
	defer u.mu.Unlock()
	return len(u.list)
}

// Try offers each text to take, and returns the last error. A text that fails is kept, for Lifetime at most.
func (u *Unstored[Sender]) Try(ctx context.Context, take func(context.Context, Kept[Sender]) error) (lastErr error) {
	const timeout = 30 * time.Second
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	u.mu.Lock()
	waiting := u.list
	u.list = nil
	u.mu.Unlock()
	for _, x := range waiting {
		if err := take(ctx, x); err != nil && time.Since(x.At).Milliseconds() <= int64(Lifetime) {
			u.Add(x)
			lastErr = err
		}
	}
	return lastErr
}

// Printable removes what a message can't contain. Telephones send form feeds and other control characters.
func Printable(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) && r != '\n' && r != '\t' {
			return -1
		}
		return r
	}, strings.ToValidUTF8(text, ""))
}
