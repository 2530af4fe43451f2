package filesync

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
)

const (
	workers     = 2 // files that are fetched at the same time
	maxWanted   = 10_000
	surveyEvery = 10 * time.Minute
	firstWait   = 2 * time.Second // until a file that nobody has is tried again; doubled each time
	longestWait = 5 * time.Minute
	batch       = 64 // files that are located with one request
)

// wants is the list of files that this node lacks. Guarded by Keeper.mu.
type wants struct {
	list    map[string]*wanted
	surveys int // number of surveys that have begun
	returns int // how often a node has begun to answer
	more    int // missing files that don't fit the list
	fetched int
	failed  int
	why     string // reason of the last failure, until a transfer succeeds
}

type wanted struct {
	name string
	Worth
	survey  int // the last survey that had begun when it was added
	busy    bool
	retryAt time.Time // not before this time
	wait    time.Duration
	nowhere bool // no answering node has it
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
	s := Stats{Lacking: len(k.want.list) + k.want.more, Fetched: k.want.fetched, Failed: k.want.failed, Why: k.want.why, Silent: silent,
		Sent: k.client.pushed.Load() + k.server.served.Load(), Came: k.client.fetched.Load() + k.server.taken.Load(), Refused: k.server.bad.Load()}
	for _, w := range k.want.list {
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
	if k.want.list == nil {
		k.want.list = make(map[string]*wanted)
	}
	if w := k.want.list[name]; w != nil {
		w.raise(worth)
		w.retryAt, w.wait = time.Time{}, 0
		return
	}
	w := &wanted{name: name, Worth: worth, survey: k.want.surveys}
	k.want.list[name] = w
	if len(k.want.list) <= maxWanted {
		return
	}
	least := w
	for _, x := range k.want.list {
		if !x.busy && order(least, x) < 0 {
			least = x
		}
	}
	delete(k.want.list, least.name)
	k.want.more++
}

func (k *Keeper) wakeUp() { jobs.Poke(k.wake) }

// retryNow makes all postponed files due at once, because a node has returned. k.mu is held.
func (k *Keeper) retryNow() {
	k.want.returns++
	for _, w := range k.want.list {
		w.retryAt, w.wait = time.Time{}, 0
	}
	k.wakeUp()
}

// survey compares the files that the state names with those on the disk: at the start, regularly, and when a
// full list is done.
func (k *Keeper) survey(ctx context.Context) {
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
	return k.putRight(lacking)
}

// putRight updates the list after a survey. If it can't hold all files, it gets the most important ones.
func (k *Keeper) putRight(lacking []string) error {
	files := make([]*wanted, 0, len(lacking))
	for _, name := range lacking {
		w, named, err := k.cfg.Record.Worth(name)
		if err != nil {
			return err
		}
		if _, came := k.store.Has(name); named && !came {
			files = append(files, &wanted{name: name, Worth: w, survey: k.want.surveys})
		}
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	list := make(map[string]*wanted)
	for name, w := range k.want.list {
		if w.busy || w.survey == k.want.surveys { // the survey may have missed a file that was added meanwhile
			list[name] = w
		}
	}
	for i, w := range files {
		if old := k.want.list[w.name]; old != nil {
			old.raise(w.Worth)
			files[i] = old
		}
	}
	slices.SortFunc(files, order)
	k.want.more = 0
	for _, w := range files {
		switch {
		case list[w.name] != nil:
		case len(list) < maxWanted:
			list[w.name] = w
		default:
			k.want.more++
		}
	}
	k.want.list = list
	k.wakeUp()
	return nil
}

// raise sets the importance, unless the file was more important before.
func (w *wanted) raise(to Worth) {
	if byImportance(to, w.Worth) < 0 {
		w.Worth = to
	}
}

// byImportance orders files by importance.
func byImportance(a, b Worth) int {
	first := func(a, b bool) int {
		switch {
		case a == b:
			return 0
		case a:
			return -1
		}
		return 1
	}
	return cmp.Or(first(a.Urgent, b.Urgent), first(a.Keep, b.Keep), cmp.Compare(b.At, a.At))
}

// order decides which files stay on a full list: those that some node has, and of these the most important.
func order(a, b *wanted) int {
	if a.nowhere != b.nowhere {
		if b.nowhere {
			return -1
		}
		return 1
	}
	return cmp.Or(byImportance(a.Worth, b.Worth), cmp.Compare(a.name, b.name))
}

// next returns the most important file that is due, and others that may follow and can be located with the
// same request. If none is due, it returns how long to wait.
func (k *Keeper) next() (w *wanted, others []string, wait time.Duration) {
	k.mu.Lock()
	defer k.mu.Unlock()
	now := k.cfg.Now()
	var due []*wanted
	wait = surveyEvery
	for _, c := range k.want.list {
		switch {
		case c.busy:
		case c.retryAt.After(now):
			wait = min(wait, c.retryAt.Sub(now))
		default:
			due = append(due, c)
		}
	}
	if len(due) == 0 {
		return nil, nil, wait
	}
	slices.SortFunc(due, func(a, b *wanted) int {
		return cmp.Or(byImportance(a.Worth, b.Worth), cmp.Compare(a.name, b.name))
	})
	for _, c := range due[1:min(len(due), batch)] {
		others = append(others, c.name)
	}
	due[0].busy = true
	return due[0], others, 0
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
// including those among the others.
func (k *Keeper) fetchOne(ctx context.Context, w *wanted, others []string) {
	err := error(fusion.E(fusion.Conflict, "file_here", ""))
	nowhere := false
	k.mu.Lock()
	returns := k.want.returns // a node that returns after this may not be asked, so nothing is postponed then
	k.mu.Unlock()
	if _, here := k.store.Has(w.name); !here {
		found := k.locate(ctx, append([]string{w.name}, others...))
		k.putOff(others, found, returns)
		err = fusion.E(fusion.NotFound, "file_nowhere", "no node that answers has %s", w.name)
		nowhere = len(found[w.name]) == 0
		for _, from := range found[w.name] {
			if err = k.get(ctx, from, w.name, true); err == nil || ctx.Err() != nil {
				break
			}
		}
	}
	if ctx.Err() != nil {
		k.mu.Lock()
		defer k.mu.Unlock()
		w.busy = false
		return
	}
	k.settle(ctx, w, returns, nowhere, err)
}

func (k *Keeper) putOff(others []string, found map[string][]Peer, returns int) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if returns != k.want.returns {
		return
	}
	for _, name := range others {
		if w := k.want.list[name]; w != nil && !w.busy && len(found[name]) == 0 {
			w.postpone(k.cfg.Now(), true)
		}
	}
}

// postpone postpones a file, longer each time.
func (w *wanted) postpone(now time.Time, nowhere bool) {
	w.nowhere = nowhere
	w.wait = min(max(firstWait, 2*w.wait), longestWait)
	w.retryAt = now.Add(w.wait)
}

// settle records the result of an attempt.
func (k *Keeper) settle(ctx context.Context, w *wanted, returns int, nowhere bool, err error) {
	_, named, unread := k.cfg.Record.Worth(w.name)
	k.mu.Lock()
	defer k.mu.Unlock()
	w.busy = false
	switch reason := fusion.ReasonOf(err); {
	case err == nil, reason == "file_here":
		delete(k.want.list, w.name)
		if err == nil {
			k.want.fetched++
			k.want.why = ""
		}
	case unread == nil && !named: // retention has deleted it meanwhile
		delete(k.want.list, w.name)
	case nowhere && returns != k.want.returns: // it stays due
	default:
		w.postpone(k.cfg.Now(), nowhere)
		if reason != "file_busy" && !nowhere {
			k.want.failed++
			k.want.why = err.Error()
			k.cfg.Log.WarnContext(ctx, "a file was not fetched", "file", w.name, "error", err)
		}
	}
	if len(k.want.list) == 0 && k.want.more > 0 {
		k.want.more = 0
		k.Survey() // adds the files that didn't fit the list
	}
}
