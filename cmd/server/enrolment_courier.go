package server

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/cmd/internal/cmdline"
	"github.com/guantong-net/guantong/cmd/internal/controlapi"
	"github.com/guantong-net/guantong/fusion"
)

// answerCourier carries out an operator's courier command.
func (s *siteEnrolment) answerCourier(ctx context.Context, words []string) (string, error) {
	if s.links.relay == nil {
		return "", errNoPort
	}
	switch {
	case len(words) >= 2 && words[0] == "export":
		return s.exportCourier(ctx, words[1], words[2:], math.MaxInt64)
	case len(words) >= 3 && words[0] == "export-within": // the command copies from a pipe, and knows the room
		room, err := strconv.ParseInt(words[2], 10, 64)
		if err != nil {
			return "", err
		}
		return s.exportCourier(ctx, words[1], words[3:], room)
	case len(words) == 2 && words[0] == "import":
		return s.importCourier(ctx, words[1])
	}
	return "", fmt.Errorf("courier %q: %w", words, cmdline.ErrUsage)
}

// exportCourier writes the bundles that other sites are owed to a file: all of them, or those for the named
// sites. The file appears only when it is complete, and takes at most room octets.
func (s *siteEnrolment) exportCourier(ctx context.Context, path string, to []string, room int64,
) (summary string, err error) {
	named := make([]fusion.Site, len(to))
	for i, word := range to {
		if named[i], err = parseDestination(word); err != nil {
			return "", err
		}
	}
	peers, err := s.links.stick().Receivers(ctx, named)
	if err != nil {
		return "", fmt.Errorf("nothing was written: %w", err)
	}
	f, err := controlapi.CreateFile(ctx, path)
	if err != nil {
		return "", err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, f.Discard())
		}
	}()
	b := bufio.NewWriterSize(f, 1<<20)
	w, err := s.links.courier().Begin(b)
	if err != nil {
		return "", err
	}
	if summary, err = s.links.stick().Write(ctx, w, peers, min(room, f.Room())); err != nil {
		return "", err
	}
	if err := errors.Join(w.Close(), b.Flush()); err != nil {
		return "", err
	}
	if err := f.Commit(); err != nil {
		return "", err
	}
	if err := f.Close(); err != nil {
		return "", err
	}
	s.links.auditCourier(ctx, "courier.export", path, "ok", strings.ReplaceAll(summary, "\n", "; "))
	return summary + "written to " + path + "; it stays owed until the other site has acknowledged it, whichever way", nil
}

// parseDestination parses the number of a site, or the full number of a field terminal's unit.
func parseDestination(word string) (fusion.Site, error) {
	n, err := strconv.ParseUint(word, 10, 32)
	if err != nil || !fusion.Site(n).Valid() {
		return 0, fmt.Errorf("%q is no number of a site or a field terminal", word)
	}
	return fusion.Site(n), nil
}

// importCourier imports a file for an operator, and audits it.
func (s *siteEnrolment) importCourier(ctx context.Context, path string) (string, error) {
	summary, err := s.links.courier().ReadFile(ctx, path)
	if err != nil {
		s.links.auditCourier(ctx, "courier.import", path, "refused", err.Error())
		return "", fmt.Errorf("%s, then: %w", summary, err)
	}
	s.links.auditCourier(ctx, "courier.import", path, "ok", summary)
	return summary, nil
}
