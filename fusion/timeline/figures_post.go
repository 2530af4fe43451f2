package timeline

import (
	"cmp"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
)

// Post says where a person belongs, as far as this site knows.
type Post struct {
	Township string `json:"township,omitempty"` // the township's name
	Village  string `json:"village,omitempty"`  // the village's name
	Duty     string `json:"duty,omitempty"`     // the person's duty (职务)
}

// posts finds people's posts. It keeps the first failure of the store in err.
type posts struct {
	names
	divisions map[warning.Division]string
}

func newPosts(v *state.View) *posts {
	p := &posts{newNames(v), make(map[warning.Division]string)}
	known, err := notify.Divisions(v)
	p.note(err)
	for _, d := range known {
		p.divisions[d.Code] = d.Name
	}
	return p
}

// of prefers what a notice has listed, which also has the people of the sites below. It is nil if nothing is known.
func (p *posts) of(unit fusion.Number, notice string) *Post {
	if unit == 0 || p.nameOf(unit) == state.ErasedName {
		return nil
	}
	id, _ := fusion.ParseID(notice) // orders and steps have no such list
	listed, _, listErr := p.view.Recipient(id, unit.Site(), unit)
	contact, err := p.view.Contact(unit)
	p.note(listErr)
	p.note(err)
	d := cmp.Or(listed.Division, contact.Division)
	post := Post{p.divisionAt(d, warning.Township), p.divisionAt(d, warning.Village), cmp.Or(listed.Duty, contact.Duty)}
	if post == (Post{}) {
		return nil
	}
	return &post
}

func (p *posts) divisionAt(d warning.Division, level warning.Level) string {
	if d.Level() < level {
		return ""
	}
	return p.divisions[d.At(level)]
}
