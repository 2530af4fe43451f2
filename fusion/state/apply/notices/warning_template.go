package notices

import (
	"cmp"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/warning"
)

const maxTemplateHours = 30 * 24

// setTemplate changes the texts that a new warning of one hazard and colour starts with. A template without a
// headline restores the built-in texts.
func setTemplate(c *apply.Change, t state.WarningTemplate) error {
	h, ok := warning.ParseHazard(string(t.Hazard))
	colourValid := t.Colour >= warning.Red && t.Colour <= warning.Blue
	if !ok || h != t.Hazard || !colourValid {
		return refuse.Bad("bad_template", "a template is for a national event code, such as 11B03, and a colour")
	}
	c.Target = state.TemplateName(t.Hazard, t.Colour)
	k := state.TemplateKey(c.Target)
	if t.Headline == "" {
		c.Delete(k)
		c.Emit("warning_template", c.Target, state.WarningTemplate{Template: warning.BuiltIn(t.Hazard, t.Colour)})
		return nil
	}
	old, there := kv.Get[state.WarningTemplate](c, k)
	if err := cmp.Or(c.CheckRevision(there, old.Revision, t.Revision, "template"), state.CheckText(t.Headline),
		state.CheckText(t.Description),
		state.CheckText(t.Instruction), state.CheckText(t.Short), state.CheckText(t.Spoken)); err != nil {
		return err
	}
	if t.Hours < 1 || t.Hours > maxTemplateHours {
		return refuse.Bad("bad_period", "a template's warning is valid for 1 to %d hours", maxTemplateHours)
	}
	t.Revision = c.NextSeq()
	c.Save(k, t)
	c.Emit("warning_template", c.Target, t)
	return nil
}
