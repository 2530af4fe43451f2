package api

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"net/http"
	"strconv"
	"strings"
	"sync"

	"github.com/guantong-net/guantong/fusion/state"
)

// unitListCache is the list of all units that consoles get at log-in. It is encoded once for all: after a
// power cut hundreds log in at the same moment, and each list would cost tens of milliseconds.
type unitListCache struct {
	mu            sync.Mutex
	built         bool
	seq           uint64 // the last event that it includes
	body, gzipped []byte
}

// get gives the present list, plain and compressed.
func (u *unitListCache) get(s *unitRoutes) (body, gzipped []byte, err error) {
	u.mu.Lock()
	defer u.mu.Unlock()
	err = s.record.View(func(v *state.View) error {
		lastEvent, err := v.LastEvent()
		if err != nil || (u.built && s.sameUnits(u.seq, lastEvent)) { // the cache stays while no unit has changed
			return err
		}
		units, err := v.UnitsWithUnnamed()
		if err != nil {
			return err
		}
		u.built, u.seq = true, lastEvent
		return u.encode(units)
	})
	return u.body, u.gzipped, err
}

func (u *unitListCache) encode(units []state.Unit) error {
	body, err := json.Marshal(pageOf(units))
	if err != nil {
		return err
	}
	var gzipped bytes.Buffer
	z, err := gzip.NewWriterLevel(&gzipped, gzip.BestSpeed)
	if err != nil {
		return err
	}
	_, _ = z.Write(body) // writing to a buffer never fails
	_ = z.Close()
	u.body, u.gzipped = body, gzipped.Bytes()
	return nil
}

func (u *unitListCache) serve(s *unitRoutes, w http.ResponseWriter, r *http.Request) error {
	body, gzipped, err := u.get(s)
	if err != nil {
		return err
	}
	h := w.Header()
	h.Set("Content-Type", "application/json")
	h.Add("Vary", "Accept-Encoding")
	if strings.Contains(r.Header.Get("Accept-Encoding"), "gzip") {
		h.Set("Content-Encoding", "gzip")
		body = gzipped
	}
	h.Set("Content-Length", strconv.Itoa(len(body)))
	_, _ = w.Write(body) // it fails only if the client is gone
	return nil
}
