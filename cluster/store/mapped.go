package store

import "fmt"

const (
	// mappedLimit is how much memory the mapped tables and the program may use while little is written.
	mappedLimit = 96 << 20
	// quietWrites is the most transactions between two checks that count as little. Under load a compaction
	// would map its tables again at once.
	quietWrites = 200
)

// Release gives memory of mapped tables back to the system if they use much and little is written. Call it
// every few seconds. A compaction touches all tables that it merges, and their pages count as the process's
// memory, which hurts on a node with 1 GB.
func (s *Store) Release() error {
	if !s.mu.TryLock() {
		return nil // somebody is writing, or loading a state, which may take minutes
	}
	quiet := s.current.seq-s.seqAtMemoryRelease < quietWrites
	s.seqAtMemoryRelease = s.current.seq
	dir := s.current.dir
	s.mu.Unlock()
	if !quiet {
		return nil
	}
	n, err := mappedFiles()
	if err == nil && n > mappedLimit {
		err = pageOut(dir)
	}
	if err != nil {
		return fmt.Errorf("store: release memory: %w", err)
	}
	return nil
}
