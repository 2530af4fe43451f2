package dispatch

import (
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/quota"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/storage/files"
)

// FlashQuota limits each user's flash messages. If everybody sent flash, none would come first, and a Beidou
// card sends only sixty texts an hour. Each node counts separately.
type FlashQuota struct {
	perHour int // 0: no limit

	mu   sync.Mutex
	sent map[string][]sentFlash
}

type sentFlash struct {
	id fusion.ID
	at time.Time
}

// Take counts a message. Repeated requests for it count once.
func (q *FlashQuota) Take(user string, id fusion.ID, now time.Time) error {
	if q.perHour <= 0 {
		return nil
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	// Forget messages older than an hour, and those dated in the future because the clock was set back.
	list := slices.DeleteFunc(q.sent[user],
		func(f sentFlash) bool { return now.Sub(f.at) >= time.Hour || f.at.After(now) })
	if !slices.ContainsFunc(list, func(f sentFlash) bool { return f.id == id }) {
		if len(list) >= q.perHour {
			return fusion.E(fusion.Busy, "flash_quota",
				"%d flash messages in an hour are the most of one user; the next one in %s", q.perHour,
				time.Hour-now.Sub(list[0].at).Truncate(time.Minute))
		}
		list = append(list, sentFlash{id, now})
	}
	if q.sent == nil {
		q.sent = make(map[string][]sentFlash)
	}
	q.sent[user] = list
	return nil
}

// Limits of one phone at each node. A phone may be a stranger's, who got a forwarded invitation.
const (
	phoneUploadQuota = 300 << 20 // octets in phoneDay, whether the files are attached to anything or not
	phoneDay         = 24 * time.Hour
	minUploadCharge  = 256 << 10 // octets that each file counts at least, which limits their number

	// A phone may write phoneBurst messages at once, as after a day without a network, and then one in each
	// PhoneEvery. Its reports and files are counted in the same way, each kind by itself.
	phoneBurst = 60
	PhoneEvery = 10 * time.Second
)

// PhoneQuota keeps phones from filling the disk. It counts by user, since a user can enrol more phones.
type PhoneQuota struct {
	writes *quota.Rate

	mu      sync.Mutex
	uploads map[string]map[uploadKey]time.Time // by user: when each upload began
}

type uploadKey struct {
	hash string
	size int64
}

func newPhoneQuota(now func() time.Time) *PhoneQuota {
	return &PhoneQuota{
		writes:  quota.NewRate(1/PhoneEvery.Seconds(), phoneBurst, now),
		uploads: make(map[string]map[uploadKey]time.Time),
	}
}

// Allow counts something else that must not happen more often than a phone writes, such as an app's log-ins.
func (q *PhoneQuota) Allow(key string) bool { return q.writes.Allow(key) }

// write counts a command of an actor. Alerts and receipts are never limited here.
func (q *PhoneQuota) write(a *Actor, t command.Type) error {
	limited := t == command.MessagePost || t == command.ReportGive || t == command.ReportAttach ||
		t == command.FileStored || t == command.NoticeAnswer
	if !limited || !a.OnPhone() || q.writes.Allow(fmt.Sprint(a.User.Name, "/", a.Unit.Number, "/", int(t))) {
		return nil
	}
	tooFast := fusion.E(fusion.Busy, "too_many_requests", "this phone writes too fast; it may again in %s", PhoneEvery)
	return quota.Wait{Refusal: tooFast, Seconds: int(PhoneEvery.Seconds())}
}

// Upload counts a file that an actor announces. A resumed upload counts once. Call undo if it doesn't begin.
func (q *PhoneQuota) Upload(a *Actor, p files.Promise, now time.Time) (undo func(), err error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	own, file := q.uploads[a.User.Name], uploadKey{p.Hash, p.Size}
	maps.DeleteFunc(own, func(_ uploadKey, at time.Time) bool { return now.Sub(at).Abs() >= phoneDay })
	if _, counted := own[file]; counted || !a.OnPhone() {
		return func() {}, nil
	}
	left := int64(phoneUploadQuota)
	for other := range own {
		left -= max(other.size, minUploadCharge)
	}
	if max(p.Size, minUploadCharge) > left {
		return nil, fusion.E(fusion.NotAllowed, "phone_quota", "a phone uploads at most %d MiB in a day; send text instead",
			phoneUploadQuota>>20)
	}
	if own == nil {
		own = make(map[uploadKey]time.Time)
		q.uploads[a.User.Name] = own
	}
	own[file] = now
	return func() {
		q.mu.Lock()
		defer q.mu.Unlock()
		delete(own, file)
	}, nil
}
