package main

import (
	"bytes"
	"io"
	"testing"

	"github.com/guantong-net/guantong/testbed/check/needs"
)

func TestTheDemonstrationLetsAVisitorInAndLeavesNothing(t *testing.T) {
	needs.Browser(t)
	var progress bytes.Buffer
	if passed, err := command(t.Context(), []string{"run", "demo", "-short"}, nil, io.Discard, &progress); !passed {
		t.Fatalf("%v\n%s", err, &progress)
	}
}
