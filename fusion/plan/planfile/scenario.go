package planfile

import (
	"cmp"
	_ "embed"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/plan"
	"github.com/guantong-net/guantong/fusion/state"
)

// ExampleScenario is the file of an example scenario for a double-blind exercise.
//
//go:embed scenario.yaml
var ExampleScenario string

type scenarioFile struct {
	Events []eventFile `yaml:"events"`
}

type eventFile struct {
	Do       string        `yaml:"do"`
	Title    string        `yaml:"title"`
	From     string        `yaml:"from"`
	To       nameList      `yaml:"to"`
	Text     string        `yaml:"text"`
	Urgent   bool          `yaml:"urgent"`
	Lat      *float64      `yaml:"lat"`
	Lon      *float64      `yaml:"lon"`
	Earliest time.Duration `yaml:"earliest"`
	Latest   time.Duration `yaml:"latest"`
	Within   time.Duration `yaml:"within"`
}

// ReadScenario reads the file of a scenario, and draws the time of each event. Every name must be known and every
// event must come before the exercise ends: otherwise nobody would notice that one is missing.
func ReadScenario(file []byte, names *plan.Names, exerciseLength time.Duration, rng *rand.Rand) ([]state.Inject, error) {
	var f scenarioFile
	if err := decode(file, &f); err != nil {
		return nil, err
	}
	if len(f.Events) == 0 || len(f.Events) > state.MaxInjects {
		return nil, badFile("a scenario has 1 to %d events", state.MaxInjects)
	}
	var list []state.Inject
	for n, e := range f.Events {
		i, err := e.inject(names, exerciseLength, rng)
		if err != nil {
			return nil, badFile("event %d (%.40s): %s", n+1, e.Title, fusion.DetailOf(err))
		}
		list = append(list, i)
	}
	slices.SortStableFunc(list, func(a, b state.Inject) int { return cmp.Compare(a.After, b.After) })
	return list, nil
}

// locationValid reports whether an event has no coordinates, or both within their ranges.
func (e eventFile) locationValid() bool {
	if e.Lat == nil || e.Lon == nil {
		return e.Lat == nil && e.Lon == nil
	}
	return math.Abs(*e.Lat) <= 90 && math.Abs(*e.Lon) <= 180
}

func (e eventFile) inject(names *plan.Names, exerciseLength time.Duration, rng *rand.Rand) (state.Inject, error) {
	i := state.Inject{Kind: state.InjectKind(strings.ToLower(e.Do)), Title: e.Title, Text: e.Text, Urgent: e.Urgent, Lat: e.Lat, Lon: e.Lon,
		Within: seconds(e.Within)}
	from, _ := names.Find(state.Step{To: []string{e.From}})
	to, missing := names.Find(state.Step{To: e.To})
	latest := cmp.Or(e.Latest, e.Earliest)
	switch {
	case len(from) != 1 || names.Kind(from[0]) != "unit" || from[0].InBook():
		return i, badFile("from: %.40q isn't one person or device with a number", e.From)
	case len(missing) > 0:
		return i, badFile("to: nobody here is called %.40q", missing[0])
	case slices.ContainsFunc(to, fusion.Number.InBook):
		return i, badFile("to: people who are only in the address book get no messages")
	case i.Kind == state.AlertInject && len(to) > 0 && names.Kind(to[0]) != "group":
		return i, badFile("to: an alert belongs to a group")
	case !e.locationValid():
		return i, badFile("a position is lat and lon in WGS 84 degrees")
	case e.Earliest < 0 || latest < e.Earliest:
		return i, badFile("latest is before earliest")
	case latest >= exerciseLength:
		return i, badFile("it may come after %s, but the exercise lasts only %s", latest, exerciseLength)
	}
	i.From, i.To = from[0], to
	i.After = seconds(e.Earliest) + rng.IntN(seconds(latest)-seconds(e.Earliest)+1)
	return i, i.Check()
}
