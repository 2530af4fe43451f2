package notify

import (
	"cmp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
)

// Reachability says whom a warning could reach now, as far as this node's gateways show.
type Reachability struct {
	Total       int           `json:"total"`            // all people
	Unreachable int           `json:"unreachable"`      // those whom nothing reaches now
	Proved      int           `json:"proved"`           // those whom a test has reached
	Testing     int           `json:"testing"`          // those whose test is under way
	People      []PersonReach `json:"people,omitempty"` // at most 2000, the unreachable first
}

// PersonReach has the ways to one person, and the tests of their present numbers.
type PersonReach struct {
	Unit  fusion.Number  `json:"unit"`            // the person's number
	Name  string         `json:"name"`            // the person's name
	Org   string         `json:"org,omitempty"`   // the person's organisation
	Duty  string         `json:"duty,omitempty"`  // the person's duty (职务)
	Means []state.Medium `json:"means,omitempty"` // the ways that reach the person
	// Obstacle is no_address, no_gateway, gateway_down, offline, no_lines, or tests_failed if each way has failed its last test.
	Obstacle string            `json:"obstacle,omitempty"`
	Proved   bool              `json:"proved,omitempty"` // a last test got a key or a delivery report
	Tests    []state.ReachTest `json:"tests,omitempty"`  // the latest first
}

// Outages names the means that are configured, but reach nobody now.
type Outages struct {
	Texters []string
	Trunks  bool // all that notices may use
}

// Reachability checks the people whose name, organisation or duty contains a text.
func (s *Sender) Reachability(v *state.View, text string) (out Reachability, _ error) {
	people, err1 := residents(v)
	duty, err2 := s.OnDuty(v)
	if err := cmp.Or(err1, err2); err != nil {
		return out, err
	}
	var down Outages
	if s.deps.Means.Outages != nil {
		down = s.deps.Means.Outages()
	}
	for _, p := range people {
		u, err1 := v.Unit(p.Unit)
		tests, err2 := v.ReachTests(p.Unit)
		if err := cmp.Or(err1, err2); err != nil {
			return out, err
		}
		if p.Duty == "" && duty.Involves(p.Unit) && duty.StandIn(p.Unit) == 0 {
			p.Duty = "值班"
		}
		if p.bareAccount || !strings.Contains(p.name+" "+u.Org+" "+p.Duty, text) {
			continue
		}
		x := PersonReach{Unit: p.Unit, Name: p.name, Org: u.Org, Duty: p.Duty, Tests: tests}
		x.Means, x.Obstacle = s.meansTo(v, p.Contact, down)
		x.judgeTests()
		out.add(x)
	}
	slices.SortStableFunc(out.People, func(a, b PersonReach) int {
		return cmp.Or(firstIf(a.Obstacle != "", b.Obstacle != ""), firstIf(a.Duty != "", b.Duty != ""))
	})
	out.People = out.People[:min(len(out.People), state.MaxNamed)]
	return out, nil
}

// WithoutMeans counts the people for whom the site has no way at all. Somebody whose page or telephone is only
// offline doesn't count, and a gateway that is down is a problem of its own.
func (s *Sender) WithoutMeans(v *state.View) (n int, _ error) {
	people, err := residents(v)
	for _, p := range people {
		if _, obstacle := s.meansTo(v, p.Contact, Outages{}); obstacle == "" || p.bareAccount {
			continue
		}
		u, err1 := v.Unit(p.Unit)
		devices, err2 := v.Devices(u)
		if err := cmp.Or(err1, err2); err != nil {
			return 0, err
		}
		if !devices.Has(state.HasAccount | state.HasRadio | state.HasExtension) {
			n++
		}
	}
	return n, err
}

func (r *Reachability) add(x PersonReach) {
	r.Total, r.People = r.Total+1, append(r.People, x)
	if x.Obstacle != "" {
		r.Unreachable++
	} else if x.Proved {
		r.Proved++
	}
	if slices.ContainsFunc(x.Tests, func(t state.ReachTest) bool { return t.Outcome == "" }) {
		r.Testing++
	}
}

func personWith(c state.Contact) *person {
	return &person{Recipient: state.Recipient{Unit: c.Unit}, contact: c}
}

// meansTo returns the ways to a person, or why there is none.
func (s *Sender) meansTo(v *state.View, c state.Contact, down Outages) (means []state.Medium, obstacle string) {
	if !c.Unit.InBook() && s.deps.Listening(c.Unit) {
		means = append(means, state.ByPage)
	}
	gateways := s.gatewaysTo(state.Notice{}, personWith(c))
	if slices.ContainsFunc(gateways, func(name string) bool { return !slices.Contains(down.Texters, name) }) {
		means = append(means, state.ByText)
	}
	telephones := s.telephones("", personWith(c))
	rings := slices.ContainsFunc(telephones, func(number string) bool { return number == ownExtension || !down.Trunks })
	switch {
	case rings && s.cfg.Lines > 0 && s.deps.Means.Caller != nil:
		return append(means, state.ByCall), ""
	case means != nil:
		return means, ""
	case len(gateways) > 0 || (len(telephones) > 0 && !rings):
		return nil, string(state.GatewayDown)
	case rings:
		return nil, "no_lines"
	case len(c.Mobiles) > 0:
		return nil, string(state.NoGateway)
	}
	users, _ := v.UsersOf(c.Unit)
	if _, err := v.Extension(c.Unit); err == nil || len(users) > 0 {
		return nil, string(state.Offline)
	}
	return nil, string(state.NoAddress)
}

// judgeTests sets Proved if the last finished test of any way got a key press or a delivery report, and sets Obstacle
// if that of every way failed. A text that was only sent, or a call that was only answered, counts as neither.
func (x *PersonReach) judgeTests() {
	failed := 0
	for _, m := range x.Means {
		i := slices.IndexFunc(x.Tests, func(t state.ReachTest) bool {
			return t.Means == m && t.Outcome != "" && t.Outcome != state.AttemptDropped
		})
		if i < 0 {
			continue
		}
		if t := x.Tests[i]; t.Arrived || t.Outcome == state.AttemptConfirmed {
			x.Proved = true
		} else if t.Outcome != state.AttemptSent && t.Outcome != state.AttemptAnswered {
			failed++
		}
	}
	if failed > 0 && failed == len(x.Means) {
		x.Obstacle = "tests_failed"
	}
}
