package filesync

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
)

// A node fetches the files that it lacks in the background, the most important first. It learns of them from
// Want, and from surveys: comparisons of all files that the record names with those on the disk.

const (
	workers     = 2 // files that are fetched at the same time
	maxWanted   = 10_000
	surveyEvery = 10 * time.Minute
	firstWait   = 2 * time.Second // until a file that nobody has is tried again; doubled each time
	longestWait = 5 * time.Minute
	locateBatch = 64 // files that are located with one request
)

// wantList is the list of files that this node lacks. Guarded by Keeper.mu.
type wantList struct {
	byName      map[string]*wantedFile
	surveys     int // number of surveys that have begun
	peerReturns int // how often a silent node has begun to answer
	overflow    int // missing files that don't fit the list
	fetched     int
	failed      int
	lastError   string // reason of the last failure, until a transfer succeeds
}

type wantedFile struct {
	name          string
	Worth             // its importance: urgent files first, then those flagged to be kept, then the newest
	addedInSurvey int // the last survey that had begun when it was added
	fetching      bool
	retryAt       time.Time // not before this time
	backoff       time.Duration
	nowhere       bool // no answering node has it
}

// Stats says how complete this node's files are.
type Stats struct {
	Lacking int      `json:"lacking"`           // files that the state names and this node lacks
	Nowhere int      `json:"nowhere,omitempty"` // of these, files that no answering node has
	Fetched int      `json:"fetched"`           // files since the start
	Failed  int      `json:"failed,omitempty"`  // attempts
	Why     string   `json:"why,omitempty"`     // why the last attempt failed
	Sent    int64    `json:"sent"`              // octets to other nodes, since the start
	Came    int64    `json:"came"`              // octets from other nodes, since the start
	Refused uint64   `json:"refused,omitempty"` // connections closed because of an unreadable frame
	Silent  []string `json:"silent,omitempty"`  // nodes that don't answer
}

// Stats returns how complete this node's files are.
func (k *Keeper) Stats() Stats {
	var silent []string
	for _, p := range k.cfg.Peers() {
		if !k.Alive(p.Node) {
			silent = append(silent, p.Node)
		}
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	s := Stats{Lacking: len(k.want.byName) + k.want.overflow, Fetched: k.want.fetched, Failed: k.want.failed, Why: k.want.lastError, Silent: silent,
		Sent: k.client.pushed.Load() + k.server.octetsSent.Load(), Came: k.client.fetched.Load() + k.server.octetsReceived.Load(), Refused: k.server.badFrames.Load()}
	for _, w := range k.want.byName {
		if w.nowhere {
			s.Nowhere++
		}
	}
	return s
}

// Want puts a file on the list of files to fetch, if it isn't here.
func (k *Keeper) Want(name string, worth Worth) {
	if _, here := k.store.Has(name); here {
		return
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	k.add(name, worth)
	k.wakeUp()
}

// add puts a file on the list. If the list is full, the least important file is only counted, and a later
// survey adds it. The caller holds k.mu.
func (k *Keeper) add(name string, worth Worth) {
	if k.want.byName == nil {
		k.want.byName = make(map[string]*wantedFile)
	}
	if w := k.want.byName[name]; w != nil {
		w.raiseWorth(worth)
		w.retryAt, w.backoff = time.Time{}, 0
		return
	}
	w := &wantedFile{name: name, Worth: worth, addedInSurvey: k.want.surveys}
	k.want.byName[name] = w
	if len(k.want.byName) <= maxWanted {
		return
	}
	least := w
	for _, x := range k.want.byName {
		if !x.fetching && byPlaceOnFullList(least, x) < 0 {
			least = x
		}
	}
	delete(k.want.byName, least.name)
	k.want.overflow++
}

func (k *Keeper) wakeUp() { jobs.Poke(k.wake) }

// retryNow makes all postponed files due at once, because a node has returned. k.mu is held.
func (k *Keeper) retryNow() {
	k.want.peerReturns++
	for _, w := range k.want.byName {
		w.retryAt, w.backoff = time.Time{}, 0
	}
	k.wakeUp()
}

// runSurveys compares the files that the state names with those on the disk: at the start, regularly, and
// when a list that had overflowed has been emptied.
func (k *Keeper) runSurveys(ctx context.Context) {
	for ctx.Err() == nil {
		if err := k.surveyOnce(); err != nil {
			k.cfg.Log.WarnContext(ctx, "what the record names cannot be compared with the files", "error", err)
		}
		timer := time.NewTimer(surveyEvery)
		select {
		case <-timer.C:
		case <-k.surveyDue:
		case <-ctx.Done():
		}
		timer.Stop()
	}
}

// Survey requests a new comparison, because some changes of the state were missed.
func (k *Keeper) Survey() { jobs.Poke(k.surveyDue) }

func (k *Keeper) surveyOnce() error {
	k.mu.Lock()
	k.want.surveys++
	k.mu.Unlock()
	here := make(map[string]bool)
	if err := k.store.Walk(func(name string, _ int64, _ time.Time) bool {
		here[name] = true
		return true
	}); err != nil {
		return err
	}
	var lacking []string
	if err := k.cfg.Record.EachFile(func(name string) error {
		if !here[name] {
			lacking = append(lacking, name)
		}
		return nil
	}); err != nil {
		return err
	}
	return k.applySurvey(lacking)
}

// applySurvey updates the list after a survey. If it can't hold all files, it gets the most important ones.
func (k *Keeper) applySurvey(lacking []string) error {
	files := make([]*wantedFile, 0, len(lacking))
	for _, name := range lacking {
		w, referenced, err := k.cfg.Record.Worth(name)
		if err != nil {
			return err
		}
		if _, arrived := k.store.Has(name); referenced && !arrived {
			files = append(files, &wantedFile{name: name, Worth: w, addedInSurvey: k.want.surveys})
		}
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	list := make(map[string]*wantedFile)
	for name, w := range k.want.byName {
		if w.fetching || w.addedInSurvey == k.want.surveys { // the survey may have missed a file that was added meanwhile
			list[name] = w
		}
	}
	for i, w := range files {
		if old := k.want.byName[w.name]; old != nil {
			old.raiseWorth(w.Worth)
			files[i] = old
		}
	}
	slices.SortFunc(files, byPlaceOnFullList)
	k.want.overflow = 0
	for _, w := range files {
		switch {
		case list[w.name] != nil: // it was kept above
		case len(list) < maxWanted:
			list[w.name] = w
		default:
			k.want.overflow++
		}
	}
	k.want.byName = list
	k.wakeUp()
	return nil
}

// raiseWorth sets the importance, unless the file was more important before.
func (w *wantedFile) raiseWorth(to Worth) {
	if byImportance(to, w.Worth) < 0 {
		w.Worth = to
	}
}

// byImportance sorts the more important file first.
func byImportance(a, b Worth) int {
	trueFirst := func(a, b bool) int {
		switch {
		case a == b:
			return 0
		case a:
			return -1
		}
		return 1
	}
	return cmp.Or(trueFirst(a.Urgent, b.Urgent), trueFirst(a.Keep, b.Keep), cmp.Compare(b.At, a.At))
}

// byPlaceOnFullList decides which files stay on a full list. It sorts them by importance, but puts those that
// no answering node has last.
func byPlaceOnFullList(a, b *wantedFile) int {
	if a.nowhere != b.nowhere {
		if b.nowhere {
			return -1
		}
		return 1
	}
	return cmp.Or(byImportance(a.Worth, b.Worth), cmp.Compare(a.name, b.name))
}

// next returns the most important file that is due, and the names of the next ones, so that one request
// can locate them all. If none is due, it returns how long to wait.
func (k *Keeper) next() (w *wantedFile, upcoming []string, wait time.Duration) {
	k.mu.Lock()
	defer k.mu.Unlock()
	now := k.cfg.Now()
	var due []*wantedFile
	wait = surveyEvery
	for _, c := range k.want.byName {
		switch {
		case c.fetching:
		case c.retryAt.After(now):
			wait = min(wait, c.retryAt.Sub(now))
		default:
			due = append(due, c)
		}
	}
	if len(due) == 0 {
		return nil, nil, wait
	}
	slices.SortFunc(due, func(a, b *wantedFile) int {
		return cmp.Or(byImportance(a.Worth, b.Worth), cmp.Compare(a.name, b.name))
	})
	for _, c := range due[1:min(len(due), locateBatch)] {
		upcoming = append(upcoming, c.name)
	}
	due[0].fetching = true
	return due[0], upcoming, 0
}

// work fetches one file after the other.
func (k *Keeper) work(ctx context.Context) {
	for ctx.Err() == nil {
		w, others, wait := k.next()
		if w == nil {
			timer := time.NewTimer(wait)
			select {
			case <-timer.C:
			case <-k.wake:
				timer.Stop()
			case <-ctx.Done():
				timer.Stop()
				return
			}
			continue
		}
		k.wakeUp() // the other worker may find something too
		k.fetchOne(ctx, w, others)
	}
}

// fetchOne fetches a file from the first node that delivers it. Files that nobody has are postponed,
// including the upcoming ones, which are only located here.
func (k *Keeper) fetchOne(ctx context.Context, w *wantedFile, upcoming []string) {
	err := error(fusion.E(fusion.Conflict, "file_here", "")) // the result if the file has arrived meanwhile
	nowhere := false
	k.mu.Lock()
	// If a node comes back after this point, locate may miss it. No file is postponed in that case.
	returnsBefore := k.want.peerReturns
	k.mu.Unlock()
	if _, here := k.store.Has(w.name); !here {
		found := k.locate(ctx, append([]string{w.name}, upcoming...))
		k.postponeNotFound(upcoming, found, returnsBefore)
		err = fusion.E(fusion.NotFound, "file_nowhere", "no node that answers has %s", w.name)
		nowhere = len(found[w.name]) == 0
		const background = true
		for _, from := range found[w.name] {
			if err = k.get(ctx, from, w.name, background); err == nil || ctx.Err() != nil {
				break
			}
		}
	}
	if ctx.Err() != nil {
		k.mu.Lock()
		defer k.mu.Unlock()
		w.fetching = false
		return
	}
	k.recordAttempt(ctx, w, returnsBefore, nowhere, err)
}

func (k *Keeper) postponeNotFound(upcoming []string, found map[string][]Peer, returnsBefore int) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if returnsBefore != k.want.peerReturns {
		return
	}
	for _, name := range upcoming {
		if w := k.want.byName[name]; w != nil && !w.fetching && len(found[name]) == 0 {
			const nowhere = true
			w.postpone(k.cfg.Now(), nowhere)
		}
	}
}

// postpone delays the next attempt, with exponential backoff.
func (w *wantedFile) postpone(now time.Time, nowhere bool) {
	w.nowhere = nowhere
	w.backoff = min(max(firstWait, 2*w.backoff), longestWait)
	w.retryAt = now.Add(w.backoff)
}

// recordAttempt records the result of an attempt.
func (k *Keeper) recordAttempt(ctx context.Context, w *wantedFile, returnsBefore int, nowhere bool, err error) {
	_, referenced, lookupErr := k.cfg.Record.Worth(w.name)
	k.mu.Lock()
	defer k.mu.Unlock()
	w.fetching = false
	switch reason := fusion.ReasonOf(err); {
	case err == nil, reason == "file_here":
		delete(k.want.byName, w.name)
		if err == nil {
			k.want.fetched++
			k.want.lastError = ""
		}
	case lookupErr == nil && !referenced: // retention has deleted it meanwhile
		delete(k.want.byName, w.name)
	case nowhere && returnsBefore != k.want.peerReturns: // a node came back meanwhile, so try again at once
	default:
		w.postpone(k.cfg.Now(), nowhere)
		if reason != "file_busy" && !nowhere { // busy: another transfer is bringing the file
			k.want.failed++
			k.want.lastError = err.Error()
			k.cfg.Log.WarnContext(ctx, "a file was not fetched", "file", w.name, "error", err)
		}
	}
	if len(k.want.byName) == 0 && k.want.overflow > 0 {
		k.want.overflow = 0
		k.Survey() // adds the files that didn't fit the list
	}
}
