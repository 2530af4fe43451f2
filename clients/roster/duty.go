package roster

import (
	"cmp"
	"regexp"
	"strings"

	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/state"
)

// residentRole matches the headings of residents, such as 户主 (householder) or 转移人员 (evacuee).
var residentRole = regexp.MustCompile(`([户业船]主|家长|受威胁户|对象|转移人员|转移群众)$`)

// headedDuty returns the duty that the heading of a person's column names. Householders and evacuees have none:
// people with a duty must confirm warnings, and get those that aren't public.
func (x *Person) headedDuty() string {
	if residentRole.MatchString(x.Role) {
		return ""
	}
	return x.Role
}

// joinDuties joins two lists of duties (job titles) with "、", unless one contains the other. A person keeps
// all duties, since a plan may address people by any of them.
func joinDuties(duties, more string) string {
	switch {
	case input.HasDuties(duties, more):
		return duties
	case input.HasDuties(more, duties):
		return more
	}
	return duties + "、" + more
}

// addDuties takes the duties of another row of the same person.
func (x *Person) addDuties(again *Person) {
	if len(x.Cells[Duty])+len(x.Role) > state.MaxName {
		return // the duties are too long already; readDuty cuts them and warns
	}
	x.Cells[Duty] = joinDuties(x.Cells[Duty], again.Cells[Duty])
	x.Role = joinDuties(x.headedDuty(), again.headedDuty())
}

// readDuty returns a person's duties after the import. The column 职务 (duty) replaces the old ones, and the
// heading above the person's name adds one.
func (p *rowPlan) readDuty(old string, x *Person) string {
	duty := joinDuties(cmp.Or(input.Visible(x.Cells[Duty]), old), x.headedDuty())
	if !input.HasDuties(duty, old) {
		p.warn("duty_replaced", "the duty %q is replaced: if it still holds, write both", old)
	}
	end := strings.LastIndex(duty[:min(len(duty), state.MaxName)], "、") // of the last duty that fits
	if len(duty) > state.MaxName && end > 0 {
		p.warn("duties_cut", "there is no room for the duties from %q on", input.Excerpt(duty[end+len("、"):]))
		return duty[:end]
	}
	return duty
}
