package clocks

import (
	"cmp"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

// A courier file's date is the only reading of a site without a link. Its age is unknown, so it has no vote.

// longestJourney is how long a stick may be on its way before its date is doubted.
const longestJourney = 48 * time.Hour

// HearFile notes the date of a courier file that has just brought news from a site.
func (b *Board) HearFile(from fusion.Site, written time.Time) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if _, known := b.files[from]; known || len(b.files) < MaxReadings {
		b.files[from] = heard{Reading: Reading{Time: min(max(written.UnixMilli(), 0), maxMillis)}, at: b.cfg.Uptime()}
	}
}

// OddFiles returns the sites whose latest file came from the future, or from too long ago. A site's own answer
// settles that, and so does setting our clock.
func (b *Board) OddFiles() (list []Difference) {
	b.mu.Lock()
	defer b.mu.Unlock()
	wall, uptime := b.cfg.Wall().UnixMilli(), b.cfg.Uptime()
	for site, file := range b.files {
		source, ahead := Source{Site: site}, millis(file.Time-wall)+uptime-file.at
		answer, answered := b.readings[source]
		switch {
		case uptime-file.at > keptFor, answered && (answer.at > file.at || answer.fresh(source, uptime)):
			delete(b.files, site)
		case ahead > Tolerance, ahead < -longestJourney:
			list = append(list, Difference{source, ahead})
		}
	}
	slices.SortFunc(list, func(x, y Difference) int { return cmp.Compare(x.Site, y.Site) })
	return list
}
