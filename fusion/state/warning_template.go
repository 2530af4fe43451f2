package state

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/table"
	"github.com/guantong-net/guantong/fusion/warning"
)

// A template has the wording of a warning for one hazard and colour. The program has built-in ones. A site stores
// only those that it has edited, and a stored template replaces the built-in one.

// WarningTemplate is a template as this site has it.
type WarningTemplate struct {
	warning.Template
	Revision uint64 `json:"revision"` // 0: built in
}

// WarningTemplate returns the site's template for a hazard and a colour, or the built-in one.
func (v *View) WarningTemplate(h warning.Hazard, c warning.Colour) (WarningTemplate, error) {
	t, there, err := kv.Find[WarningTemplate](v.r, TemplateKey(TemplateName(h, c)))
	if !there {
		t.Template = warning.BuiltIn(h, c)
	}
	return t, err
}

// listedTemplates are the hazards whose built-in templates are listed. Those of all hazards would fill 800 kB.
var listedTemplates = []warning.Hazard{
	"11A01", "11B01", "11B02", "11B03", // flood, typhoon, tornado, rainstorm
	"11B04", "11B05", "11B06", "11B07", // snowstorm, cold wave, gale, sandstorm
	"11B09", "11B14", "11B15", "11B16", // heat, lightning, hail, frost
	"11B17", "11B19", "11B20", "11B21", // fog, haze, thunderstorm with gale, icy roads
	"11B22", "11B25", "11B31", "11B37", // drought, forest fire risk, severe convection, geological hazard
	"11E02", "11E06", // storm surge, high waves
}

// WarningTemplates lists the edited templates and those of listedTemplates, by hazard and colour.
func (v *View) WarningTemplates() ([]WarningTemplate, error) {
	list, err := all[WarningTemplate](v, TemplateKey(""))
	for _, h := range listedTemplates {
		for c := warning.Red; c <= warning.Blue; c++ {
			list = append(list, WarningTemplate{Template: warning.BuiltIn(h, c)})
		}
	}
	order := func(a, b WarningTemplate) int {
		return cmp.Or(cmp.Compare(a.Hazard, b.Hazard), cmp.Compare(a.Colour, b.Colour))
	}
	// An edited template stays before its built-in one in the stable sort, and CompactFunc keeps the first.
	slices.SortStableFunc(list, order)
	return slices.CompactFunc(list, func(a, b WarningTemplate) bool { return order(a, b) == 0 }), err
}

// TemplateName identifies a template by hazard code and colour.
func TemplateName(h warning.Hazard, c warning.Colour) string { return string(h) + "/" + c.String() }

func TemplateKey(name string) kv.Key { return table.Notice.Named("t").Text(name) }
