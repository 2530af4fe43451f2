package wire

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// SituationTable is the leader's table: how bad it is at each site directly below, and at this one.
type SituationTable struct {
	// Exercise names the exercise whose figures these are. A real figure or call for help ends that.
	Exercise string         `json:"exercise,omitempty"`
	Rows     []SituationRow `json:"rows"`  // the worst first; this site's own is the last
	Total    SituationRow   `json:"total"` // the sum of the rows
}

// SituationRow adds up a site and all sites below it. This site's own row has the rest.
type SituationRow struct {
	Site fusion.Site `json:"site,omitempty"` // the site's number
	Name string      `json:"name,omitempty"` // the site's name
	// State is one of: here, reachable, forwarded, one_way, cut_off, expelled, stalled, unknown.
	State    string `json:"state,omitempty"`
	CutBelow int    `json:"cut_below,omitempty"` // cuts further down
	Delayed  bool   `json:"delayed,omitempty"`   // a cut or a thin link holds its news up
	Untaken  int    `json:"untaken,omitempty"`   // those of its calls for help that nobody has taken
	Unsigned bool   `json:"unsigned,omitempty"`  // a figure is from a draft, or a report that nobody has taken over
	// Figures has those of calls, moved, to_move, trapped, missing, injured and dead that are known. calls counts the
	// open calls for help, also those that a site below has taken by itself.
	Figures map[string]SituationFigure `json:"figures"`
}

// SituationFigure is a number in the leader's table.
type SituationFigure struct {
	Count int `json:"count"` // people, or calls for help
	// At is when it was last stated; for calls, when the oldest came. The total has the earliest of its rows.
	At      state.Millis `json:"at,omitempty"`
	Late    bool         `json:"late,omitempty"`     // its row is delayed, or it was stated over two hours ago
	AtLeast bool         `json:"at_least,omitempty"` // a part of the sum is unknown
}

// SituationSheet is the answer to GET /situation/table.
type SituationSheet struct {
	Site  string         `json:"site"`            // the site's name
	Time  state.Millis   `json:"time"`            // the server's clock
	Sites []SiteState    `json:"sites,omitempty"` // the neighbours, as a situation screen gets them
	Table SituationTable `json:"table"`           // the figures
}
