package state

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/warning"
)

// WarningTemplate is a template as this site has it.
type WarningTemplate struct {
	warning.Template
	Revision uint64 `json:"revision"` // 0: built in
}

const maxTemplateHours = 30 * 24

func templateName(h warning.Hazard, c warning.Colour) string { return string(h) + "/" + c.String() }
func templateKey(name string) kv.Key                         { return tNotice.Named("t").Text(name) }

// setTemplate changes a template. One without a headline returns to the built-in texts.
func (c *change) setTemplate(t WarningTemplate) error {
	h, ok := warning.ParseHazard(string(t.Hazard))
	colourValid := t.Colour >= warning.Red && t.Colour <= warning.Blue
	if !ok || h != t.Hazard || !colourValid {
		return bad("bad_template", "a template is for a national event code, such as 11B03, and a colour")
	}
	c.target = templateName(t.Hazard, t.Colour)
	k := templateKey(c.target)
	if t.Headline == "" {
		c.Delete(k)
		c.emit("warning_template", c.target, WarningTemplate{Template: warning.BuiltIn(t.Hazard, t.Colour)})
		return nil
	}
	old, there := kv.Get[WarningTemplate](c, k)
	if err := cmp.Or(c.checkRevision(there, old.Revision, t.Revision, "template"), checkText(t.Headline), checkText(t.Description),
		checkText(t.Instruction), checkText(t.Short), checkText(t.Spoken)); err != nil {
		return err
	}
	if t.Hours < 1 || t.Hours > maxTemplateHours {
		return bad("bad_period", "a template's warning is valid for 1 to %d hours", maxTemplateHours)
	}
	t.Revision = c.nextSeq()
	c.Save(k, t)
	c.emit("warning_template", c.target, t)
	return nil
}

// WarningTemplate returns the site's template for a hazard and a colour, or the built-in one.
func (v *View) WarningTemplate(h warning.Hazard, c warning.Colour) (WarningTemplate, error) {
	t, there, err := kv.Find[WarningTemplate](v.r, templateKey(templateName(h, c)))
	if !there {
		t.Template = warning.BuiltIn(h, c)
	}
	return t, err
}

// listedTemplates are the hazards whose built-in templates are listed. Those of all hazards would fill 800 kB.
var listedTemplates = []warning.Hazard{
	"11A01", "11B01", "11B02", "11B03", "11B04", "11B05", "11B06", "11B07", "11B09", "11B14", "11B15",
	"11B16", "11B17", "11B19", "11B20", "11B21", "11B22", "11B25", "11B31", "11B37", "11E02", "11E06",
}

// WarningTemplates lists the edited templates and those of listedTemplates, by hazard and colour.
func (v *View) WarningTemplates() ([]WarningTemplate, error) {
	list, err := all[WarningTemplate](v, templateKey(""))
	for _, h := range listedTemplates {
		for c := warning.Red; c <= warning.Blue; c++ {
			list = append(list, WarningTemplate{Template: warning.BuiltIn(h, c)})
		}
	}
	order := func(a, b WarningTemplate) int {
		return cmp.Or(cmp.Compare(a.Hazard, b.Hazard), cmp.Compare(a.Colour, b.Colour))
	}
	slices.SortStableFunc(list, order)
	return slices.CompactFunc(list, func(a, b WarningTemplate) bool { return order(a, b) == 0 }), err
}
