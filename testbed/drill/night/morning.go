package night

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/guantong-net/guantong/clients/sdk"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/federation"
	"github.com/guantong-net/guantong/testbed/rig/site"
)

// Morning is what a review of a night starts from.
type Morning struct {
	Log          Log
	Began        time.Time
	City         *site.Node
	Dispatcher   peer.Account // of the city
	Below        []fusion.Site
	Speech       Speech
	SharedTalker string // of the county, who talks once in the group that all sites share
	Late         string // the tag of a message that the township wrote while it was cut off
}

// Speech is a burst in a township's own group, during which people of the county moved. Its times are the drill's.
type Speech struct {
	Talker string
	Group  string
	Began  time.Time // its first packet
	Moves  map[fusion.Number]time.Time
}

// RunReview plays a night whose township has a clock that is a day off. It then calls review, while the sites are up.
func RunReview(ctx context.Context, c Config, review func(context.Context, Morning) error) error {
	m := Morning{Began: time.Now()}
	by := []time.Duration{24 * time.Hour, -24 * time.Hour}[c.Seed%2]
	_, err := run(ctx, c, func(n *night) error { return n.misadjustClock(by) }, func(n *night) (err error) {
		n.console.close() // two more browsers would take the CPU from the one that is measured
		n.phone.close()
		if m.Speech, err = n.speakWhileOthersMove(); err != nil {
			return err
		}
		m.SharedTalker = n.county().withRole(clerk).name
		if err := n.speakToAllSites(n.county().withRole(clerk)); err != nil {
			return err
		}
		if m.Late, err = n.writeWhileCutOff(); err != nil {
			return err
		}
		m.City, m.Dispatcher = n.city().node, n.city().withRole(dispatcher).account
		for _, s := range n.below(n.city())[1:] {
			m.Below = append(m.Below, s.number)
		}
		n.withLog(func(l *Log) { m.Log = *l })
		return review(n.ctx, m)
	})
	return err
}

func (n *night) speakWhileOthersMove() (Speech, error) {
	const seconds = 12
	talker, movers := n.township().withRole(warden), n.county().present(clerk, warden, driver, shepherd, office, head)
	s := Speech{Talker: talker.name, Group: talker.place.patrol.name, Moves: make(map[fusion.Number]time.Time)}
	place := func(i int, lat float64, at time.Time) error {
		fix := state.Fix{Lat: lat, Lon: 119.40 + float64(i)*0.02, At: state.MillisOf(at)}
		api := n.county().withRole(dispatcher).session()
		return api.Call(n.ctx, http.MethodPut, "/units/"+movers[i].unit.String()+"/fix", fix, nil)
	}
	speaker, err := federation.NewSpeaker(n.ctx, talker.place.node, talker.session(), talker.place.patrol.number, seconds)
	if err != nil {
		return s, err
	}
	defer speaker.Close()
	for i := range movers {
		err = errors.Join(err, place(i, 28.44+float64(i%2)*0.02, time.Now().Add(-30*time.Second)))
	}
	n.Say("%s talks while people of %s move", talker.name, n.county().name)
	said := make(chan error, 1)
	go func() {
		pressed := time.Now()
		_, access, err := speaker.Say(n.ctx)
		s.Began = pressed.Add(access)
		said <- err
	}()
	for i, p := range movers {
		n.pause(1500 * time.Millisecond)
		s.Moves[p.unit] = time.Now()
		err = errors.Join(err, place(i, 28.45, s.Moves[p.unit]))
	}
	err = errors.Join(err, <-said)
	return s, err
}

func (n *night) speakToAllSites(p *person) error {
	speaker, err := federation.NewSpeaker(n.ctx, p.place.node, p.session(), n.shared.number, 2)
	if err != nil {
		return err
	}
	defer speaker.Close()
	_, _, err = speaker.Say(n.ctx)
	return err
}

// writeWhileCutOff cuts the township off until its site must have noticed, and lets it write to all sites meanwhile.
func (n *night) writeWhileCutOff() (tag string, err error) {
	s, tag := n.township(), n.newTag()
	heal := n.cut(s)
	n.pause(5 * time.Second)
	m := wire.MessageRequest{To: []fusion.Number{n.shared.number}, Text: tag + " 道路中断", Precedence: fusion.Immediate}
	err = n.post(s.withRole(dispatcher), sdk.NewID(), "/messages", m, nil)
	n.pause(outageLag + 10*time.Second)
	heal()
	if !n.await(minute, func() bool { return n.knows(tag, n.city().name, Received) }) {
		err = errors.Join(err, errors.New("the township's message doesn't come after the cut"))
	}
	n.pause(20 * time.Second) // sites note the return of a link within that
	return tag, err
}
