package report

import (
	"fmt"
	"strings"

	"github.com/guantong-net/guantong/fusion"
)

// Stage is a report's position in the series about an event.
type Stage uint8

// The stages.
const (
	First    Stage = iota // 初报
	FollowUp              // 续报, numbered
	Last                  // 终报
)

// Count identifies one of a form's numbers.
type Count uint8

// The counts.
const (
	Dead Count = iota
	Missing
	Injured
	Severe // severely injured, also counted in Injured
	Trapped
	Affected
	Moved
	Collapsed // houses
	numCounts
)

// Supply identifies a service that may fail.
type Supply uint8

// The supplies.
const (
	Communication Supply = iota
	Power
	Road
	Water
	numSupplies
)

// State is the state of a supply.
type State uint8

// The states.
const (
	Unknown State = iota
	Works
	Partly
	Cut
)

// None means that a count isn't known. That isn't zero.
const None = -1

// Limits of a form.
const (
	MaxCount  = 1<<20 - 1
	MaxNumber = 15   // of a follow-up
	MaxRemark = 1024 // octets of UTF-8
)

// Form is one report.
type Form struct {
	Stage    Stage
	Number   int    // number of a follow-up, 1 to MaxNumber; otherwise 0
	Place    int    // the division: six digits of GB/T 2260
	Event    string // event code from the federation's own table: one to five digits and capital letters
	Located  bool
	Lat, Lon int32 // in 1/10000 degree, if Located
	Counts   [numCounts]int
	Supplies [numSupplies]State
	Remark   string // everything else, as one line of text
}

// New makes a form with only a place and an event.
func New(stage Stage, place int, event string) Form {
	f := Form{Stage: stage, Place: place, Event: event}
	for i := range f.Counts {
		f.Counts[i] = None
	}
	return f
}

// ErrForm means that something isn't a valid form.
var ErrForm = fusion.E(fusion.BadRequest, "report_invalid", "not a report of this form")

const maxLat, maxLon = 90 * 10000, 180 * 10000

// Check refuses a form with values outside its limits.
func (f *Form) Check() error {
	numbered, isFollowUp := f.Number != 0, f.Stage == FollowUp
	offTheGlobe := f.Lat < -maxLat || f.Lat > maxLat || f.Lon < -maxLon || f.Lon > maxLon
	strayCoordinates := !f.Located && (f.Lat != 0 || f.Lon != 0)
	switch {
	case f.Stage > Last || numbered != isFollowUp || f.Number < 0 || f.Number > MaxNumber:
		return fmt.Errorf("stage %d, number %d: %w", f.Stage, f.Number, ErrForm)
	case f.Place < 100000 || f.Place > 999999:
		return fmt.Errorf("place %d: %w", f.Place, ErrForm)
	case len(f.Event) < 1 || len(f.Event) > 5 || strings.Trim(f.Event, eventDigits) != "":
		return fmt.Errorf("event %q: %w", f.Event, ErrForm)
	case offTheGlobe || strayCoordinates:
		return fmt.Errorf("coordinates %d, %d: %w", f.Lat, f.Lon, ErrForm)
	case len(f.Remark) > MaxRemark || strings.ContainsAny(f.Remark, "\r\n"):
		return fmt.Errorf("a remark of %d octets: %w", len(f.Remark), ErrForm)
	}
	for i, n := range f.Counts {
		if n < None || n > MaxCount {
			return fmt.Errorf("%s %d: %w", countNames[i], n, ErrForm)
		}
	}
	for _, s := range f.Supplies {
		if s > Cut {
			return fmt.Errorf("state %d: %w", s, ErrForm)
		}
	}
	return nil
}

const eventDigits = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ"

// The words in a form's text, in the order of the constants above.
var (
	stageNames  = [...]string{"初报", "续报", "终报"}
	countNames  = [numCounts]string{"死亡", "失联", "受伤", "重伤", "被困", "受灾", "转移", "倒塌"}
	supplyNames = [numSupplies]string{"通信", "供电", "道路", "供水"}
	stateNames  = [...]string{"", "正常", "部分中断", "中断"}
)

const remarkName = "补充"
