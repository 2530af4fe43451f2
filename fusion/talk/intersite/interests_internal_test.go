package intersite

import (
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

func TestTooManyGroupsOfANeighbourAreLoggedOnce(t *testing.T) {
	var log strings.Builder
	l := &session{bridge: &Bridge{cfg: Config{Log: slog.New(slog.NewTextHandler(&log, nil))}}}
	l.interests.theirs = map[fusion.Number]*datedInterest{}
	var msg controlMessage
	for n := range fusion.Number(maxInterests + 2) {
		msg.Interests = append(msg.Interests, interestState{Group: 10001 + n})
	}
	l.handleInterests(msg, time.Now())
	if l.refused.Load() != 2 || strings.Count(log.String(), "too many groups") != 1 {
		t.Errorf("%d were refused, and the log has %q", l.refused.Load(), log.String())
	}
}
