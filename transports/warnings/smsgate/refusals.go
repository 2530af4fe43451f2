package smsgate

import (
	"regexp"
	"sync"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
)

const (
	// Within recentSuccess of taking a text, a gateway counts as working until it refuses this many numbers.
	maxRefusalsInARow = 3
	recentSuccess     = 10 * time.Minute
	retriedWithin     = 20 * time.Minute // longer than the longest pause between the tries of a text
	maxRemembered     = 10_000           // numbers whose last refusal is kept
)

// blamesNumber matches the words with which operators refuse one number: 黑名单 (blacklist), 空号 (unassigned
// number), 退订 (unsubscribed), and the clouds' codes for a wrong number.
var blamesNumber = regexp.MustCompile(`(?i)黑名单|空号|退订|black.?list|MOBILE_NUMBER_ILLEGAL|IncorrectPhoneNumber`)

// refusals tells a number on the operator's blacklist from a gateway that takes nothing.
type refusals struct {
	mu          sync.Mutex
	lastSuccess time.Time
	inARow      int // new refusals since then
	byNumber    map[string]refusal
}

type refusal struct {
	detail string
	at     time.Time
}

// concernsOnlyNumber records the result of a text, and reports whether it is a refusal that shouldn't mark
// the gateway as down. A repeated refusal never does: retries go on for hours, with no success in between.
func (r *refusals) concernsOnlyNumber(to string, err error, now time.Time) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	if err == nil {
		r.lastSuccess, r.inARow = now, 0
		delete(r.byNumber, to)
	}
	if err == nil || fusion.ReasonOf(err) != "sms_refused" {
		return err != nil && fusion.ReasonOf(err) == notify.NumberLimited
	}
	if r.byNumber == nil || len(r.byNumber) >= maxRemembered {
		r.byNumber = make(map[string]refusal)
	}
	last, detail := r.byNumber[to], fusion.DetailOf(err)
	r.byNumber[to] = refusal{detail, now}
	if last.detail == detail && now.Sub(last.at) < retriedWithin {
		return true
	}
	r.inARow++
	return r.inARow < maxRefusalsInARow && (now.Sub(r.lastSuccess) < recentSuccess || blamesNumber.MatchString(detail))
}
