package state

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/compact/report"
	"github.com/guantong-net/guantong/fusion/state/refuse"
)

// ReportForm is what a report says. It travels between sites as it is, so its keys are numbers.
type ReportForm struct {
	Kind     string   `json:"kind" cbor:"1,keyasint"`                         // event code; report.Kinds lists the usual ones
	Title    string   `json:"title" cbor:"2,keyasint"`                        // its headline
	Level    uint8    `json:"level,omitempty" cbor:"3,keyasint,omitempty"`    // as an incident's
	Place    string   `json:"place,omitempty" cbor:"4,keyasint,omitempty"`    // where, in words
	Division string   `json:"division,omitempty" cbor:"5,keyasint,omitempty"` // 6, 9 or 12 digits
	Lat      *float64 `json:"lat,omitempty" cbor:"6,keyasint,omitempty"`      // WGS 84 degrees
	Lon      *float64 `json:"lon,omitempty" cbor:"7,keyasint,omitempty"`      // WGS 84 degrees
	Occurred Millis   `json:"occurred,omitempty" cbor:"8,keyasint,omitempty"` // 事发时间
	Learned  Millis   `json:"learned,omitempty" cbor:"9,keyasint,omitempty"`  // 接报时间
	Source   string   `json:"source,omitempty" cbor:"10,keyasint,omitempty"`  // 信息来源
	// Counts has the keys of report.CountKeys. A count that is absent isn't known, which isn't zero.
	Counts   map[string]int    `json:"counts,omitempty" cbor:"11,keyasint,omitempty"`
	Supplies map[string]string `json:"supplies,omitempty" cbor:"12,keyasint,omitempty"` // works, partly or cut
	Details  map[string]string `json:"details,omitempty" cbor:"13,keyasint,omitempty"`  // what the kind asks for
	Text     string            `json:"text,omitempty" cbor:"14,keyasint,omitempty"`     // what happened
	Measures string            `json:"measures,omitempty" cbor:"15,keyasint,omitempty"` // with the leaders on site
	Trend    string            `json:"trend,omitempty" cbor:"16,keyasint,omitempty"`    // final: the assessment
	Requests string            `json:"requests,omitempty" cbor:"17,keyasint,omitempty"` // the help that is asked for
	// Contact is the commander on site, with post and telephone.
	Contact string       `json:"contact,omitempty" cbor:"18,keyasint,omitempty"`
	Photos  []Attachment `json:"photos,omitempty" cbor:"19,keyasint,omitempty"` // uploaded files
}

const (
	maxDetails     = 16
	MaxReportTime  = Millis(1) << 43 // the year 2248; later times can't be shown by every client
	countyDigits   = 6               // of a division's code
	CodedPerDegree = 1e4             // a coded report's coordinates are ten-thousandths of a degree
)

// Check refuses a form with values outside its limits.
func (f ReportForm) Check() error {
	switch {
	case !report.ValidEvent(f.Kind):
		return refuse.Bad("bad_kind", "a report's kind is an event code of 1 to 5 digits and capital letters")
	case f.Level > LowestLevel:
		return refuse.Bad("bad_level", "an incident's level is 1 to %d", LowestLevel)
	case (f.Lat == nil) != (f.Lon == nil),
		f.Lat != nil && !(math.Abs(*f.Lat) <= 90 && math.Abs(*f.Lon) <= 180):
		return refuse.Bad("bad_position", "a position is a latitude and a longitude in WGS 84 degrees")
	case min(f.Occurred, f.Learned) < 0 || max(f.Occurred, f.Learned) > MaxReportTime:
		return refuse.Bad("bad_time", "a report's times are milliseconds since 1970")
	case !slices.Contains([]int{0, 6, 9, 12}, len(f.Division)) || strings.Trim(f.Division, "0123456789") != "":
		return refuse.Bad("bad_code", "a division's code has 6, 9 or 12 digits")
	case len(f.Photos) > MaxFiles:
		return refuse.Bad("too_many_files", "a report carries at most %d files", MaxFiles)
	}
	return cmp.Or(CheckName("report's title", f.Title), CheckLabel("place", f.Place), CheckLabel("source", f.Source),
		CheckLabel("contact", f.Contact), CheckText(f.Text), CheckText(f.Measures), CheckText(f.Trend), CheckText(f.Requests),
		f.checkLists())
}

// checkLists goes through the keys in order, so that every node finds the same fault first.
func (f ReportForm) checkLists() error {
	for _, key := range slices.Sorted(maps.Keys(f.Counts)) {
		if n := f.Counts[key]; !slices.Contains(report.CountKeys(), key) || n < 0 || n > report.MaxCount {
			return refuse.Bad("bad_count", "the count %.20q is unknown, or not 0 to %d", key, report.MaxCount)
		}
	}
	for _, key := range slices.Sorted(maps.Keys(f.Supplies)) {
		// State 0 is "unknown", which a form says by leaving the supply out.
		if !slices.Contains(report.SupplyKeys(), key) || slices.Index(report.StateKeys(), f.Supplies[key]) < 1 {
			return refuse.Bad("bad_supply", "the supply %.20q is unknown, or its state is not works, partly or cut", key)
		}
	}
	if len(f.Details) > maxDetails {
		return refuse.Bad("bad_details", "a report has at most %d details", maxDetails)
	}
	for _, key := range slices.Sorted(maps.Keys(f.Details)) {
		if err := cmp.Or(CheckName("detail's name", key), CheckLabel("detail", f.Details[key])); err != nil {
			return err
		}
	}
	return nil
}

// Coded returns the form's figures as a coded report, the short form for thin links, without a remark.
func (f ReportForm) Coded(stage ReportStage, number int) (report.Form, error) {
	place, _ := strconv.Atoi(fusion.Shorten(f.Division, countyDigits))
	x := report.New(stage.coded(), cmp.Or(place, report.NoPlace), f.Kind)
	x.Number = number
	x.Located = f.Lat != nil && f.Lon != nil
	if x.Located {
		x.Lat, x.Lon = int32(math.Round(*f.Lat*CodedPerDegree)), int32(math.Round(*f.Lon*CodedPerDegree))
	}
	for i, key := range report.CountKeys() {
		if n, known := f.Counts[key]; known {
			x.Counts[i] = n
		}
	}
	for i, key := range report.SupplyKeys() {
		x.Supplies[i] = report.State(max(slices.Index(report.StateKeys(), f.Supplies[key]), 0))
	}
	return x, x.Check()
}

// ReportStage is a report's position in its chain.
type ReportStage string

// The stages.
const (
	FirstReport    ReportStage = "first"     // 初报
	FollowUpReport ReportStage = "follow_up" // 续报
	FinalReport    ReportStage = "final"     // 终报
)

func ReportStages() []ReportStage { return []ReportStage{FirstReport, FollowUpReport, FinalReport} }

// coded converts a stage for a coded report. An unknown stage becomes an invalid one.
func (s ReportStage) coded() report.Stage { return report.Stage(slices.Index(ReportStages(), s)) }

// Check refuses an unknown stage.
func (s ReportStage) Check() error {
	if !slices.Contains(ReportStages(), s) {
		return refuse.Bad("bad_stage", "a report's stage is first, follow_up or final")
	}
	return nil
}
