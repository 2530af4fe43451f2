package main

import (
	"errors"
	"path/filepath"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/fusion/state/audit"
)

func TestAnAuditChainIsHeldAgainstTheHeadThatWasKept(t *testing.T) {
	data := filepath.Join(t.TempDir(), "data")
	var out strings.Builder
	if err := initCommand(t.Context(), []string{"-data", data}, &out); err != nil {
		t.Fatal(err)
	}
	verify := func(since ...string) (string, error) {
		var out strings.Builder
		err := auditCommand(t.Context(), append([]string{"verify", "-data", data}, since...), &out)
		return strings.TrimSpace(out.String()), err
	}
	said, err := verify()
	if err != nil {
		t.Fatal(err)
	}
	_, head, _ := strings.Cut(said, "head ")
	if _, err := verify("-since", head); err != nil {
		t.Errorf("%s: %v", head, err)
	}
	number, hash, _ := strings.Cut(head, ":")
	for what, kept := range map[string]string{"taken from its end": number + "0:" + hash, "written anew": number + ":" + strings.Repeat("0", len(hash))} {
		if _, err := verify("-since", kept); !errors.Is(err, audit.ErrBroken) {
			t.Errorf("%s: %v", what, err)
		}
	}
	for _, bad := range []string{"", hash, number, "0:" + hash, number + ":x"} {
		if _, err := verify("-since", bad); !errors.Is(err, errUsage) {
			t.Errorf("%q: %v", bad, err)
		}
	}
}
