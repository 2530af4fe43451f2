package notices

import (
	"cmp"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
	"github.com/guantong-net/guantong/fusion/warning"
)

// This file stores the names of administrative divisions. A site sends those of its townships and villages up with
// a notice's evidence, so that the sites above can show where the recipients are.

func nameDivisions(c *apply.Change, x state.DivisionNaming) error {
	if len(x.Names) > state.MaxDivisionNames {
		return refuse.Bad("too_many_names", "at most %d divisions at once", state.MaxDivisionNames)
	}
	for _, d := range x.Names {
		if err := cmp.Or(state.CheckDivision(d.Code), state.CheckLabel("division's name", d.Name)); err != nil {
			return err
		}
		c.Save(table.DivisionName.Named(string(d.Code)), d)
	}
	return nil
}

// untoldNames returns the names of the recipients' divisions that dest hasn't got with this notice yet, and marks
// them as sent.
func untoldNames(c *apply.Change, x evidenceOp, dest fusion.Site) (names []state.DivisionName) {
	for _, r := range x.Recipients {
		for _, code := range []warning.Division{r.Division.At(warning.Township), r.Division} {
			told := state.ListKey(x.Notice, toldNameTag).Site(dest).Text(string(code))
			if d, named := kv.Get[state.DivisionName](c, table.DivisionName.Named(string(code))); named && !kv.Has(c, told) {
				c.Set(told, kv.Present)
				names = append(names, d)
			}
		}
	}
	return names
}

// takeNames stores the names of the townships and villages in which a site below has recipients.
func takeNames(c *apply.Change, x evidenceOp) error {
	return nameDivisions(c, state.DivisionNaming{Names: slices.DeleteFunc(x.Names, func(d state.DivisionName) bool {
		livesThere := func(r state.Recipient) bool { return d.Code.Contains(r.Division) }
		return d.Code.Level() < warning.Township || !slices.ContainsFunc(x.Recipients, livesThere)
	})})
}
