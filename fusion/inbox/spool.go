package inbox

import (
	"context"
	"log/slog"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/help"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/storage/sealed"
)

// Limits of a Spool, in texts.
const (
	ManySpooled = 256    // with so many waiting, one sender's texts are joined into one
	maxSpooled  = 10_000 // with so many waiting, the oldest of the least urgent texts is dropped
)

const (
	spoolRetry   = 2 * time.Second
	spoolTimeout = 30 * time.Second // of one try of all texts
	// orphanAfter is how long after the start a gateway has to ask for its texts.
	orphanAfter = time.Minute
)

// Spooled is a text that the record doesn't have yet.
type Spooled struct {
	Gateway string    `json:"gateway"`
	From    string    `json:"from"`
	Via     string    `json:"via,omitempty"` // the gateway's own note of how it came
	ID      string    `json:"id,omitempty"`  // the operator's
	Text    string    `json:"text"`
	At      time.Time `json:"at"`
}

// TakeSpooled stores a text. After an error or a crash it gets the same text again.
type TakeSpooled func(context.Context, Spooled) error

// Spool keeps on a node's disk the texts that are sent only once, until the record has them. It outlasts the
// gateways, which a reload replaces. It is safe for concurrent use.
type Spool struct {
	file           sealed.JSON[[]Spooled]
	orphans        TakeSpooled
	log            *slog.Logger
	opened         time.Time
	added, changed chan struct{}
	trying, saving sync.Mutex

	mu      sync.Mutex
	list    []*spoolEntry // by urgency, then by age
	taking  *spoolEntry
	unsaved bool
	takers  map[string]TakeSpooled // by gateway
}

type spoolEntry struct {
	Spooled
	urgency urgency
	kept    []func() // are called once it is on a disk
	failed  bool     // that was logged
}

type urgency int

const (
	sosText urgency = iota
	pleaText
	ordinaryText
)

func newSpoolEntry(x Spooled) *spoolEntry {
	switch {
	case help.IsSOS(x.Text):
		return &spoolEntry{Spooled: x, urgency: sosText}
	case help.MayBe(x.Text):
		return &spoolEntry{Spooled: x, urgency: pleaText}
	}
	return &spoolEntry{Spooled: x, urgency: ordinaryText}
}

// OpenSpool reads what an earlier run has left. orphans takes the texts of gateways that no longer exist.
func OpenSpool(file sealed.JSON[[]Spooled], orphans TakeSpooled, log *slog.Logger) *Spool {
	s := &Spool{file: file, orphans: orphans, log: log, opened: time.Now(), takers: make(map[string]TakeSpooled),
		added: make(chan struct{}, 1), changed: make(chan struct{}, 1)}
	left, err := file.Load()
	if err != nil { // new calls for help must still be taken
		aside := file.Name + ".damaged"
		log.Error("texts that waited for the record can't be read", "error", err, "moved_to", aside,
			"move_error", os.Rename(file.Name, aside))
	}
	for _, x := range left {
		s.insert(newSpoolEntry(x))
	}
	return s
}

// Serve says who takes a gateway's texts from now on, also after that gateway has stopped.
func (s *Spool) Serve(gateway string, take TakeSpooled) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.takers[gateway] = take
	jobs.Poke(s.added)
}

// Add keeps a text. It never waits, since its caller may also carry a radio's speech. kept is called once the text is
// on a disk, and may be nil.
func (s *Spool) Add(x Spooled, kept func()) {
	x.Text = fusion.Shorten(Printable(x.Text), MaxOutsideText)
	e := newSpoolEntry(x)
	if kept != nil {
		e.kept = []func(){kept}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.list) >= ManySpooled {
		s.makeRoom(e)
	}
	s.insert(e)
	s.noteChange()
	jobs.Poke(s.added)
}

func (s *Spool) firstAfter(u urgency) int {
	i, _ := slices.BinarySearchFunc(s.list, u+1, func(e *spoolEntry, u urgency) int { return int(e.urgency - u) })
	return i
}

func (s *Spool) insert(e *spoolEntry) { s.list = slices.Insert(s.list, s.firstAfter(e.urgency), e) }

func (s *Spool) noteChange() {
	s.unsaved = true
	jobs.Poke(s.changed)
}

// makeRoom moves an earlier text of the same sender into a new one, so that a flood pushes no other sender out.
func (s *Spool) makeRoom(e *spoolEntry) {
	i := slices.IndexFunc(s.list, func(old *spoolEntry) bool {
		return old != s.taking && old.urgency == e.urgency && old.Gateway == e.Gateway && old.From == e.From && old.Via == e.Via
	})
	switch {
	case i >= 0:
		e.Text, e.kept = joined(s.list[i].Text, e.Text), append(s.list[i].kept, e.kept...)
	case len(s.list) >= maxSpooled:
		i = s.firstAfter(s.list[len(s.list)-1].urgency - 1)
		s.log.Error("a text is lost, since too many wait for the record", "gateway", s.list[i].Gateway)
	default:
		return
	}
	s.list = slices.Delete(s.list, i, i+1)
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
func (s *Spool) Len() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.list)
}

// Keep saves each change at once, also while the record hangs, until ctx ends.
func (s *Spool) Keep(ctx context.Context) error {
	var failed error
	for range jobs.WhileBusy(ctx, spoolRetry, s.changed, func() bool { return failed != nil }) {
		err := s.save()
		if err != nil && failed == nil {
			s.log.ErrorContext(ctx, "a restart would lose the texts that wait for the record", "error", err)
		}
		failed = err
	}
	if err := s.save(); err != nil {
		s.log.ErrorContext(ctx, "this node stops, and texts are lost", "texts", s.Len(), "error", err)
	}
	return nil
}

func (s *Spool) save() error {
	s.saving.Lock()
	defer s.saving.Unlock()
	s.mu.Lock()
	entries, unsaved := slices.Clone(s.list), s.unsaved
	s.unsaved = false
	s.mu.Unlock()
	if !unsaved {
		return nil
	}
	texts := make([]Spooled, len(entries))
	for i, e := range entries {
		texts[i] = e.Spooled
	}
	if err := s.file.Save(texts); err != nil {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.unsaved = true
		return err
	}
	for _, e := range entries {
		s.reportKept(e)
	}
	return nil
}

func (s *Spool) reportKept(e *spoolEntry) {
	s.mu.Lock()
	waiting := e.kept
	e.kept = nil
	s.mu.Unlock()
	for _, kept := range waiting {
		kept()
	}
}

// Run offers the texts to their gateways until ctx ends.
func (s *Spool) Run(ctx context.Context) error {
	for range jobs.WhileBusy(ctx, spoolRetry, s.added, func() bool { return s.Len() > 0 }) {
		_ = s.try(ctx, func(string) bool { return true }) // it has logged the cause
	}
	return nil
}

// Flush saves the spool, and then offers one gateway's texts. It returns an error if some of them still wait.
func (s *Spool) Flush(ctx context.Context, gateway string) error {
	_ = s.save() // the record may still take them, and Keep logs the cause
	return s.try(ctx, func(g string) bool { return g == gateway })
}

func (s *Spool) try(ctx context.Context, wanted func(gateway string) bool) (lastErr error) {
	s.trying.Lock()
	defer s.trying.Unlock()
	ctx, cancel := context.WithTimeout(ctx, spoolTimeout)
	defer cancel()
	s.mu.Lock()
	waiting := slices.DeleteFunc(slices.Clone(s.list), func(e *spoolEntry) bool { return !wanted(e.Gateway) })
	s.mu.Unlock()
	for _, e := range waiting {
		take := s.begin(e)
		if take == nil {
			continue
		}
		err := take(ctx, e.Spooled)
		if s.end(e, err); err != nil {
			lastErr = err
		}
	}
	return lastErr
}

// begin returns who takes a text now. It returns nil if nobody does yet, or the text was joined to a later one.
func (s *Spool) begin(e *spoolEntry) TakeSpooled {
	s.mu.Lock()
	defer s.mu.Unlock()
	take := s.takers[e.Gateway]
	if take == nil && time.Since(s.opened) >= orphanAfter {
		take = s.orphans
	}
	if take == nil || !slices.Contains(s.list, e) {
		return nil
	}
	s.taking = e
	return take
}

func (s *Spool) end(e *spoolEntry, err error) {
	if err == nil {
		s.reportKept(e)
	} else if !e.failed {
		e.failed = true
		s.log.Warn("a text waits on this node's disk for the record", "gateway", e.Gateway, "error", err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.taking = nil; err == nil {
		s.list = slices.DeleteFunc(s.list, func(x *spoolEntry) bool { return x == e })
		s.noteChange()
	}
}
