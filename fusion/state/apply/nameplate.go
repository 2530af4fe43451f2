package apply

import (
	"bytes"

	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/refuse"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// NameplateSubject declares the site's emblem.
func NameplateSubject() Subject {
	return Subject{
		Commands: Commands{
			command.EmblemSet: OnCommand[state.Emblem]{Run: (*Change).setEmblem, Audit: "site.emblem"},
		},
		Events: Events{"nameplate": EventOf[state.Nameplate]},
	}
}

func (c *Change) setEmblem(e state.Emblem) error {
	const signature = "\x89PNG\r\n\x1a\n"
	c.Target = "site"
	switch {
	case len(e.PNG) == 0:
		c.Delete(table.Emblem.Key())
	case len(e.PNG) > state.MaxEmblem || !bytes.HasPrefix(e.PNG, []byte(signature)):
		return refuse.Bad("bad_emblem", "an emblem is a PNG of at most %d octets", state.MaxEmblem)
	default:
		c.Save(table.Emblem.Key(), e)
	}
	c.emitNameplate()
	return nil
}

func (c *Change) emitNameplate() {
	if c.Follows(NameplateHasEvents) {
		c.Emit("nameplate", "site", state.NameplateOf(c))
	}
}
