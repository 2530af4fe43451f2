package directory

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/fusion/switchboard/emergency"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/talk/branch"
)

// Config is what the configuration says about calls and groups.
type Config struct {
	Site      fusion.Site
	Entry     fusion.Number            // gets calls from outside; 0: the position with the lowest number
	Entries   map[string]fusion.Number // the same for single trunks, by name
	Trunks    []string                 // carry outgoing calls; emergency calls try them in this order
	Classes   []switchboard.Class      // classes of service of extensions
	Emergency emergency.Plan
	// Partners (协作单位) see only the pictures of these groups, by site. Other sites see those of all groups that
	// are shared with them.
	Partners map[fusion.Site][]fusion.Number
}

// Directory implements switchboard.Directory, and telephone.Accounts for the SIP registrar.
type Directory struct {
	watchers  jobs.Watchers[func()] // guarded by refreshMu
	cfg       atomic.Pointer[Config]
	record    state.Record
	online    func(fusion.Number) bool // whether a unit is at a console
	cache     atomic.Pointer[cache]
	refreshMu sync.Mutex // one Refresh at a time, so that the newest is stored last
}

// cache is a snapshot of the parts of the record that live traffic needs.
type cache struct {
	groups          map[fusion.Number]talk.GroupConfig
	shared          map[fusion.Site][]fusion.Number // the groups shared with each site
	conferenceSites map[fusion.Number][]fusion.Site // the other sites in each conference, by its group
	enrolled        map[fusion.Site]bool            // the neighbours that weren't cut out
	speechMap       branch.Map
	exerciseName    string
	presentExercise state.Exercise
}

// New makes a Directory. online reports whether a unit is at a console.
func New(cfg Config, r state.Record, online func(fusion.Number) bool) (*Directory, error) {
	d := &Directory{record: r, online: online}
	d.Configure(cfg)
	return d, d.Refresh()
}

// Configure replaces the configuration.
func (d *Directory) Configure(cfg Config) { d.cfg.Store(&cfg) }

// Refresh reloads the cache from the record.
func (d *Directory) Refresh() error {
	d.refreshMu.Lock()
	defer d.refreshMu.Unlock()
	c, err := state.Look(d.record, readCache)
	if err == nil {
		d.cache.Store(c)
		for f := range d.watchers.All {
			f()
		}
	}
	return err
}

// Subscribe calls f after each Refresh. f must not block.
func (d *Directory) Subscribe(f func()) (cancel func()) { return d.watchers.Add(&d.refreshMu, f) }

func readCache(v *state.View) (*cache, error) {
	c := &cache{groups: make(map[fusion.Number]talk.GroupConfig), shared: make(map[fusion.Site][]fusion.Number), conferenceSites: make(map[fusion.Number][]fusion.Site)}
	list, err := v.Groups()
	if err != nil {
		return nil, err
	}
	for _, g := range list {
		_, err := v.ConferenceOf(g.Number)
		if err != nil && fusion.FaultOf(err) != fusion.NotFound {
			return nil, err
		}
		isConference := err == nil
		c.groups[g.Number] = talk.GroupConfig{
			Duplex: isConference,
			Name:   g.Name, Broadcast: g.Kind == state.BroadcastGroup, Temporary: g.Kind == state.TemporaryGroup,
			Priority: g.Priority, Prec: g.Precedence, TalkLimit: time.Duration(g.TalkLimit) * time.Second,
		}
	}
	site, err := v.Site()
	if err != nil {
		return nil, err
	}
	c.exerciseName = site.Exercise
	if c.presentExercise, err = v.PresentExercise(); err != nil {
		return nil, err
	}
	peers, err := v.Peers()
	if err != nil {
		return nil, err
	}
	active := make(map[fusion.Site]bool, len(peers))
	for _, p := range peers {
		active[p.Site] = p.Cut == 0 // it hasn't been cut out of the network
	}
	c.enrolled = active
	return c, errors.Join(c.addSharedGroups(v, site.Number, list, active), c.addConferenceSites(v, active),
		c.addMap(v, site.Number, active))
}

// addConferenceSites adds the other sites that take part in each conference, except those that were cut out.
func (c *cache) addConferenceSites(v *state.View, active map[fusion.Site]bool) error {
	for n, g := range c.groups {
		if !g.Duplex { // not a conference
			continue
		}
		sites, err := v.Sharers(n)
		if err != nil {
			return err
		}
		c.conferenceSites[n] = slices.DeleteFunc(sites, func(s fusion.Site) bool {
			enrolled, known := active[s]
			return known && !enrolled // a site that is not our peer stays
		})
	}
	return nil
}

// addSharedGroups adds the groups that are shared with each site. Our own groups go to all sites that share
// them. Another site's group goes to its home site only, because only that site knows who else shares it.
func (c *cache) addSharedGroups(v *state.View, self fusion.Site, groups []state.Group,
	active map[fusion.Site]bool) (err error) {
	for _, g := range groups {
		with := []fusion.Site{g.Number.Site()}
		if g.Number.Site() == self {
			if with, err = v.Sharers(g.Number); err != nil {
				return err
			}
		}
		for _, s := range with {
			if active[s] {
				c.shared[s] = append(c.shared[s], g.Number)
			}
		}
	}
	return nil
}

// SharedWith returns the groups that this site shares with a neighbour, or the neighbour with it.
func (d *Directory) SharedWith(s fusion.Site) []fusion.Number { return d.cache.Load().shared[s] }

// Enrolled reports whether a site is a neighbour.
func (d *Directory) Enrolled(s fusion.Site) bool { return d.cache.Load().enrolled[s] }

// Holders returns the other sites that take part in a conference, whether or not they are neighbours.
func (d *Directory) Holders(group fusion.Number) []fusion.Site {
	return d.cache.Load().conferenceSites[group]
}

// Group returns the settings of a talk group for live speech.
func (d *Directory) Group(n fusion.Number) (talk.GroupConfig, bool) {
	g, ok := d.cache.Load().groups[n]
	return g, ok
}

// Exercise returns the name of the running exercise (演练), or "". It never waits, and may be a moment behind the record.
func (d *Directory) Exercise() string { return d.cache.Load().exerciseName }

// RecordedExercise is Exercise for what keeps its mark, such as an order, which may follow an exercise's end at once.
// It may wait for the record.
func (d *Directory) RecordedExercise() string {
	site, err := state.Look(d.record, (*state.View).Site)
	if err != nil {
		return d.Exercise()
	}
	if site.Exercise != d.Exercise() {
		_ = d.Refresh() // for the gateways' fence; the follower logs a failure
	}
	return site.Exercise
}

// Admits reports whether something with an exercise's mark may leave through a gateway. Everything that leads
// outside asks here.
func (d *Directory) Admits(gateway, mark string) bool {
	return d.cache.Load().presentExercise.Admits(gateway, mark)
}

// Joiner lets legs take part in conversations. *talk.Exchange implements it.
type Joiner interface {
	Join(ctx context.Context, t fusion.Talk, leg talk.Leg, opt talk.JoinOptions) (talk.Seat, error)
}

// Join joins a conversation. If the group is unknown, it refreshes the cache and tries again, since the user
// may have just created the group. Joining may wait for the record like this; live speech must not.
func (d *Directory) Join(ctx context.Context, joiner Joiner, t fusion.Talk, leg talk.Leg, opt talk.JoinOptions) (talk.Seat, error) {
	seat, err := joiner.Join(ctx, t, leg, opt)
	if fusion.ReasonOf(err) == "group_unknown" && d.Refresh() == nil {
		return joiner.Join(ctx, t, leg, opt)
	}
	return seat, err
}

// Resolve implements switchboard.Directory. It finds the group, position or unit that was dialled.
func (d *Directory) Resolve(digits string) (switchboard.DestKind, fusion.Number, bool) {
	n, err := fusion.ParseAddress(digits, d.cfg.Load().Site)
	if err != nil {
		return 0, 0, false
	}
	if _, ok := d.Group(n); ok {
		return switchboard.ToGroup, n, true
	}
	if _, ok := state.Find(d.record, (*state.View).Position, n); ok {
		return switchboard.ToPosition, n, true
	}
	if u, ok := state.Find(d.record, (*state.View).Unit, n); ok && !u.Revoked {
		return switchboard.ToUnit, n, true
	}
	return 0, 0, false
}

// TrunkEntry implements switchboard.Directory. It returns the number that gets a trunk's incoming calls.
func (d *Directory) TrunkEntry(trunk, _ string) (fusion.Number, bool) {
	if entry := cmp.Or(d.cfg.Load().Entries[trunk], d.cfg.Load().Entry); entry != 0 {
		return entry, true
	}
	list, err := state.Look(d.record, (*state.View).Positions)
	if err != nil || len(list) == 0 {
		return 0, false
	}
	return slices.MinFunc(list, func(a, b state.Position) int { return cmp.Compare(a.Number, b.Number) }).Number, true
}

// Membership implements switchboard.Directory. It returns a unit's rights in a group, if it may join.
func (d *Directory) Membership(unit, group fusion.Number) (opt talk.JoinOptions, err error) {
	err = d.record.View(func(v *state.View) error {
		u, err := v.Unit(unit)
		if err != nil {
			return err
		}
		g, err := v.Group(group)
		if err != nil {
			return err
		}
		m, err := v.Member(group, unit)
		member := err == nil
		if u.Revoked || (!member && !g.OpenTo(u)) {
			return fusion.E(fusion.NotAllowed, "not_a_member", "%s is not in %s", unit, group)
		}
		// Non-members may talk in an open group, unless it is a broadcast group.
		mayTalk := m.Talk || (!member && g.Kind != state.BroadcastGroup)
		opt = talk.JoinOptions{Name: u.Label(), MayTalk: mayTalk, MayEmergency: true, Priority: m.Priority}
		return nil
	})
	return opt, err
}

// Everywhere reports whether a unit's user may talk in every group, even without being a member.
func (d *Directory) Everywhere(unit fusion.Number) bool {
	users, _ := state.Find(d.record, (*state.View).UsersOf, unit)
	return slices.ContainsFunc(users, func(u state.User) bool {
		return !u.Disabled && identity.RightsOf(u.Roles).Has(identity.TalkAnywhere)
	})
}

// Duplex implements switchboard.Directory. It reports whether a group is a conference.
func (d *Directory) Duplex(group fusion.Number) bool {
	g, ok := d.Group(group)
	return ok && g.Duplex
}

// Class implements switchboard.Directory. It returns an extension's class of service.
func (d *Directory) Class(unit fusion.Number) switchboard.Class {
	e, ok := state.Find(d.record, (*state.View).Extension, unit)
	if !ok {
		return switchboard.Class{}
	}
	classes := d.cfg.Load().Classes
	if i := slices.IndexFunc(classes, func(k switchboard.Class) bool { return k.Name == e.Class && k.Name != "" }); i >= 0 {
		return classes[i]
	}
	return switchboard.Class{}
}

// Emergency implements switchboard.Directory. Any trunk may carry the call; they are tried in the order of the
// configuration.
func (d *Directory) Emergency(dialled string) (number string, trunks []string) {
	if number = d.cfg.Load().Emergency.Emergency(dialled); number == "" {
		return "", nil
	}
	return number, d.cfg.Load().Trunks
}

// Name implements switchboard.Directory.
func (d *Directory) Name(n fusion.Number) string {
	if u, ok := state.Find(d.record, (*state.View).Unit, n); ok {
		return u.Label()
	}
	if p, ok := state.Find(d.record, (*state.View).Position, n); ok {
		return p.Name
	}
	return n.String()
}

func (d *Directory) position(n fusion.Number) state.Position {
	p, _ := state.Find(d.record, (*state.View).Position, n)
	return p
}

// Phones implements switchboard.Directory. It returns the position's own telephones, then that of the person who
// sits there.
func (d *Directory) Phones(position fusion.Number) []fusion.Number {
	p := d.position(position)
	phones := slices.DeleteFunc(slices.Clone(p.Phones), func(n fusion.Number) bool { return !d.Extension(n) })
	if p.Occupant == "" {
		return phones
	}
	u, ok := state.Find(d.record, (*state.View).User, p.Occupant)
	if !ok || u.Unit == 0 || slices.Contains(phones, u.Unit) || !d.Extension(u.Unit) {
		return phones
	}
	return append(phones, u.Unit)
}

// DutyPhone implements switchboard.Directory.
func (d *Directory) DutyPhone(position fusion.Number) fusion.Number {
	return d.position(position).DutyPhone
}

// Overflow implements switchboard.Directory.
func (d *Directory) Overflow(position fusion.Number) fusion.Number {
	return d.position(position).Overflow
}

// Staffed implements switchboard.Directory. It lists the positions whose occupant is at a console.
func (d *Directory) Staffed() (list []fusion.Number) {
	positions, _ := state.Look(d.record, (*state.View).Positions)
	for _, p := range positions {
		u, ok := state.Find(d.record, (*state.View).User, p.Occupant)
		if p.Occupant != "" && ok && d.online(u.Unit) {
			list = append(list, p.Number)
		}
	}
	return list
}

// Colleagues implements switchboard.Directory. Colleagues share a talk group; broadcast groups don't count. A
// position's own telephones and its duty telephone may also pick up its calls.
func (d *Directory) Colleagues(extension, called fusion.Number) bool {
	if slices.Contains(append(d.Phones(called), d.DutyPhone(called)), extension) {
		return true
	}
	shared, _ := state.Look(d.record, func(v *state.View) (bool, error) {
		theirs, err := v.MembershipsOf(called)
		if err != nil {
			return false, err
		}
		for _, m := range theirs {
			g, known := d.Group(m.Group)
			if _, err := v.Member(m.Group, extension); err == nil && known && !g.Broadcast {
				return true, nil
			}
		}
		return false, nil
	})
	return shared
}

// Extension implements switchboard.Directory. It reports whether a unit has an extension.
func (d *Directory) Extension(unit fusion.Number) bool {
	_, ok := state.Find(d.record, (*state.View).Extension, unit)
	return ok
}

// Online implements switchboard.Directory.
func (d *Directory) Online(unit fusion.Number) bool { return d.online(unit) }

// DutyPhones returns the duty telephones of all positions.
func (d *Directory) DutyPhones() (list []fusion.Number) {
	positions, _ := state.Look(d.record, (*state.View).Positions)
	for _, p := range positions {
		if p.DutyPhone != 0 {
			list = append(list, p.DutyPhone)
		}
	}
	return list
}

// ByUser returns the account of a telephone by its user name.
func (d *Directory) ByUser(user string) (identity.Telephone, bool) {
	return d.account(func(v *state.View) (state.Extension, error) { return v.ExtensionByUsername(user) })
}

// ByUnit returns the account of a unit's telephone.
func (d *Directory) ByUnit(unit fusion.Number) (identity.Telephone, bool) {
	return d.account(func(v *state.View) (state.Extension, error) { return v.Extension(unit) })
}

func (d *Directory) account(find func(*state.View) (state.Extension, error)) (t identity.Telephone, ok bool) {
	t, err := state.Look(d.record, func(v *state.View) (t identity.Telephone, err error) {
		e, err := find(v)
		if err != nil {
			return t, err
		}
		s, err := v.ExtensionSecret(e.Unit)
		if err != nil {
			return t, err
		}
		u, err := v.Unit(e.Unit)
		ok = err == nil && !u.Revoked
		return identity.Telephone{Unit: e.Unit, User: e.Username, Name: u.Name, HA1MD5: s.MD5, HA1SHA256: s.SHA256, Class: e.Class, VAD: e.VAD}, err
	})
	return t, ok && err == nil
}
