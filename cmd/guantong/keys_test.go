package main

import (
	"bytes"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestASiteThatHasLostItsCAIsNotGivenAnother(t *testing.T) {
	s := &server{cfg: config{Data: t.TempDir()}, log: slog.New(slog.DiscardHandler)}
	a, err := s.openAuthority()
	if err != nil {
		t.Fatal(err)
	}
	s.authority = a
	_, err = s.certificate()
	if err := errors.Join(err, os.Mkdir(filepath.Join(s.cfg.Data, "record"), 0o700), os.Remove(s.keyFile("ca.pem"))); err != nil {
		t.Fatal(err)
	}
	if _, err := s.openAuthority(); err == nil || !strings.Contains(err.Error(), "server.pem") {
		t.Fatalf("another CA was made: %v", err)
	}
	chain, err := os.ReadFile(s.keyFile("server.pem"))
	if err != nil {
		t.Fatal(err)
	}
	last := bytes.LastIndex(chain, []byte("-----BEGIN"))
	if err := os.WriteFile(s.keyFile("ca.pem"), chain[last:], 0o600); err != nil { // the repair that the error advises
		t.Fatal(err)
	}
	if restored, err := s.openAuthority(); err != nil || restored.Fingerprint() != a.Fingerprint() {
		t.Error(err)
	}
}
