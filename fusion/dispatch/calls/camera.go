package calls

import (
	"log/slog"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/dispatch"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/video"
)

// Cameras finds the sources of pictures that an actor may watch.
type Cameras struct {
	Video  *video.Switch
	Record state.Record
	Log    *slog.Logger
	Now    func() time.Time
	Viewer *dispatch.Viewer
}

// MayWatch reports whether the actor may watch a source. Dispatchers may watch all. Others may watch their
// own sources and those shown to one of their groups.
func MayWatch(vis *dispatch.Visibility, i video.Info) bool {
	return vis.May(identity.TalkAnywhere) || vis.IsOwn(i.Unit) ||
		slices.ContainsFunc(i.Groups, func(g fusion.Number) bool { return vis.Groups[g] })
}

// Source finds a source that MayWatch allows, or that is shown in one of the actor's conferences. Any other
// one is reported as missing.
func (c *Cameras) Source(vis *dispatch.Visibility, id fusion.ID) (*video.Source, error) {
	if src := c.Video.Source(id); src != nil && (MayWatch(vis, src.Info()) || c.ShownTo(vis)[id]) {
		return src, nil
	}
	return nil, fusion.E(fusion.NotFound, "source_unknown", "there is no such source for you")
}

// ShownTo gives the cameras that are shown in the actor's conferences. It gives nil for actors who may
// watch every camera anyway.
func (c *Cameras) ShownTo(vis *dispatch.Visibility) map[fusion.ID]bool {
	if vis.May(identity.TalkAnywhere) {
		return nil
	}
	out, err := state.Look(c.Record, func(v *state.View) (map[fusion.ID]bool, error) {
		out := make(map[fusion.ID]bool)
		for g := range vis.Groups {
			x, err := v.ConferenceOf(g)
			if err != nil && fusion.FaultOf(err) != fusion.NotFound {
				return nil, err
			}
			for _, id := range x.Sources {
				stillOpen := x.End == 0
				out[id] = out[id] || stillOpen
			}
		}
		return out, nil
	})
	if err != nil {
		c.Log.Error("cameras of conferences are not read", "error", err)
	}
	return out
}

// pushGrantLife is how long a message lets its recipients watch a source.
const pushGrantLife = 24 * time.Hour

// PushedSource finds a source that a dispatcher has pushed to the actor. The message itself grants the
// right: it contains "video:" and the source's ID. The right ends with the message's lifetime, or after
// pushGrantLife at the latest.
func (c *Cameras) PushedSource(vis *dispatch.Visibility, source, message fusion.ID) (*video.Source, error) {
	refused := fusion.E(fusion.NotFound, "source_unknown", "there is no such source for you")
	err := c.Record.View(func(v *state.View) error {
		m, err := v.Message(message)
		if err != nil {
			return err
		}
		age := c.Now().Sub(time.UnixMilli(int64(m.HereSince())))
		pastLifetime := m.Lifetime > 0 && age > time.Duration(m.Lifetime)*time.Second
		expired := m.Expired || age > pushGrantLife || pastLifetime
		if !vis.SeesMessage(m) || expired || !strings.Contains(m.Text, "video:"+source.String()) {
			return refused
		}
		sender, err := v.User(m.By)
		if err == nil && !identity.RightsOf(sender.Roles).Has(identity.TalkAnywhere) {
			err = refused
		}
		return err
	})
	if fusion.FaultOf(err) == fusion.NotFound {
		return nil, refused
	}
	if err != nil {
		return nil, err
	}
	if src := c.Video.Source(source); src != nil {
		return src, nil
	}
	return nil, refused
}

// Info describes a source that the actor may watch.
func (c *Cameras) Info(by *dispatch.Actor, id fusion.ID) (video.Info, error) {
	return dispatch.Look(c.Viewer, by, func(_ *state.View, vis *dispatch.Visibility) (video.Info, error) {
		src, err := c.Source(vis, id)
		if err != nil {
			return video.Info{}, err
		}
		return src.Info(), nil
	})
}
