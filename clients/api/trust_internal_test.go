package api

import (
	"slices"
	"testing"

	"github.com/guantong-net/guantong/clients/wire"
)

func TestALinkThatNeedsNoCAComesFirst(t *testing.T) {
	ca := &wire.SiteTrust{Fingerprint: "AB CD"}
	needed := map[string]*wire.SiteTrust{"a": ca, "b": ca}
	s := &phoneRoutes{trustByLink: func(link string) *wire.SiteTrust { return needed[link] }}
	links := []string{"a", "b", "public"}
	if s.trustFor(links) != nil || !slices.Equal(links, []string{"public", "a", "b"}) {
		t.Errorf("a CA is needed for %v", links)
	}
	if s.trustFor([]string{"a", "b"}) != ca {
		t.Error("the CA isn't offered")
	}
}
