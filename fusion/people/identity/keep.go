package identity

import (
	"context"
	"fmt"
	"log/slog"
	"time"

	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/storage/sealed"
)

const (
	changeSaveInterval  = 500 * time.Millisecond // how soon a log-in or log-out is saved
	lastUseSaveInterval = time.Minute            // how soon the last use of a session is saved
	pausePerSession     = time.Millisecond       // each save writes them all, so a crowd's phones are saved less often
	longestSavePause    = 10 * time.Second
)

// Restore reads the sessions that Keep has saved. If that fails, everybody must log in again.
func (s *Sessions) Restore(file sealed.JSON[[]Saved], log *slog.Logger) {
	list, err := file.Load()
	if err != nil {
		log.Warn("sessions are lost: everybody logs in again", "error", err)
		return
	}
	s.Merge(list)
}

// Keep saves log-ins until ctx ends, so that dispatchers continue without a password after a restart of the node.
// The file holds hashes of the tokens, not the tokens.
func (s *Sessions) Keep(ctx context.Context, file sealed.JSON[[]Saved], log *slog.Logger) error {
	savedChanges, savedAt, pause := s.Changes(), time.Now(), time.Duration(0)
	for now := range jobs.Every(ctx, changeSaveInterval) {
		if s.saveSoon.Swap(false) {
			pause = 0
		}
		changes := s.Changes()
		if age := now.Sub(savedAt); age < pause || (changes == savedChanges && age < lastUseSaveInterval) {
			continue
		}
		list := s.Save()
		pause = min(time.Duration(len(list))*pausePerSession, longestSavePause)
		if err := file.Save(list); err != nil { // a full disk must not stop the server, and with it speech
			log.WarnContext(ctx, "sessions are not kept", "error", err)
		}
		savedChanges, savedAt = changes, now
	}
	if err := file.Save(s.Save()); err != nil {
		return fmt.Errorf("keep sessions: %w", err)
	}
	return nil
}

// noteLogIn lets only a phone's log-in wait to be saved, since its page logs in again by itself.
func (s *Sessions) noteLogIn(session *Session) {
	if session.Phone.IsZero() {
		s.saveSoon.Store(true)
	}
}
