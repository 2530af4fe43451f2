package baddays

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/peer"
)

const (
	countySite, citySite               = 1, 2
	dispatcherUnit, team fusion.Number = 10500, 10600
	ownPassword                        = "Wind-and-rain-2417"
)

var (
	firstPassword = regexp.MustCompile(`user +(\S+) +password (\S+)`)
	tokenInText   = regexp.MustCompile(`\S+@\S+:7400`)
)

func (d *day) newNode(name string, site int, deb string) *machine {
	m := d.newMachine(name, deb)
	m.run(": >%s", configFile)
	m.configure(`data: %s
site: {number: %d, name: 站点%[2]d}
node: %s
nodes: {listen: ":7400", announce: "%s:7400"}
disk: {reserve: 256MB, warn: 512MB}`, dataDir, site, name, m.address)
	return m
}

// found sets a production site up at a machine, with a dispatcher who has written something.
func (m *machine) found() *machine {
	for _, match := range firstPassword.FindAllStringSubmatch(m.run("guantong init"), -1) {
		m.passwords[match[1]] = match[2]
	}
	m.start()
	m.put("sysadmin", "/units/"+dispatcherUnit.String(), state.Unit{Name: "值班员", Kind: state.PersonUnit})
	m.put("sysadmin", "/groups/"+team.String(),
		state.Group{Name: "抢险队", Kind: state.TalkGroup, Open: true, Precedence: fusion.Routine})
	m.addDispatcher("duty")
	m.write()
	return m
}

// paperKey is where the administrator has typed the backup key.
const paperKey = "/etc/guantong/paper.key"

func (m *machine) writeKeyDown() {
	m.run("guantong backup key | grep -E '^ +[0-9a-f-]+$' >%s", paperKey)
}

func (m *machine) addDispatcher(name string) {
	m.passwords[name] = "First-of-all-9053"
	user := state.User{Name: name, Unit: dispatcherUnit, Roles: []fusion.Role{fusion.Dispatcher}}
	m.put("secadmin", "/users/"+name, map[string]any{"user": user, "password": m.passwords[name]})
}

func (m *machine) join(running *machine) *machine {
	m.run("guantong init -join %s", tokenInText.FindString(running.run("guantong token")))
	m.start()
	return m
}

// county sets up a site of three nodes.
func (d *day) county() (a, b, c *machine) {
	a = d.newNode("node-1", countySite, d.deb).found()
	b = d.newNode("node-2", countySite, d.deb).join(a)
	c = d.newNode("node-3", countySite, d.deb).join(a)
	a.awaitThreeVoters()
	a.run("guantong ca limit")
	d.isSound(a, b, c)
	return a, b, c
}

func (m *machine) awaitThreeVoters() {
	m.await("three nodes vote", func() error {
		var status struct{ Nodes []wire.NodeState }
		out, err := m.try("guantong status")
		err = cmp.Or(err, json.Unmarshal([]byte(out), &status))
		if n := len(slices.DeleteFunc(status.Nodes, func(n wire.NodeState) bool { return n.Role != "voter" })); n != 3 {
			return cmp.Or(err, fmt.Errorf("%d do", n))
		}
		return nil
	})
}

// cityAbove sets up the site above a county.
func (d *day) cityAbove(county *machine) *machine {
	city := d.newNode("city", citySite, d.deb)
	city.run("guantong init")
	city.start()
	city.run("guantong site place 331100")
	county.joinSite(city)
	d.isSound(county, city)
	return city
}

func (m *machine) joinSite(city *machine) {
	m.run("guantong site join %s 331124", tokenInText.FindString(city.run("guantong site invite %d", countySite)))
	m.await("the sites are linked", func() error {
		_, err := city.try("guantong site list | grep reachable")
		return err
	})
}

func (m *machine) logIn(user, password string) (*peer.API, error) {
	certificate, err := peer.Certificate(m.ctx, m.address+":8443")
	if err != nil {
		return nil, err
	}
	api, _, err := peer.NewAPI(m.address+":8443", certificate).Login(m.ctx, user, password)
	return api, err
}

// as does something as a user, who first replaces a password that was handed out.
func (m *machine) as(user string, work func(*peer.API) error) {
	m.await(user+" works at "+m.name, func() error {
		api, err := m.logIn(user, m.passwords[user])
		if old := m.passwords[user]; err == nil && !strings.HasPrefix(old, ownPassword) {
			change := map[string]string{"old": old, "new": ownPassword + old}
			if err = api.Call(m.ctx, http.MethodPost, "/me/password", change, nil); err == nil {
				m.passwords[user] = change["new"]
				api, err = m.logIn(user, m.passwords[user])
			}
		}
		if err != nil {
			return err
		}
		return work(api)
	})
}

func (m *machine) put(user, path string, body any) {
	m.as(user, func(api *peer.API) error { return api.Call(m.ctx, http.MethodPut, path, body, nil) })
}

func (m *machine) post(user, path string, body, reply any) {
	m.as(user, func(api *peer.API) error { return api.Call(m.ctx, http.MethodPost, path, body, reply) })
}

func (m *machine) resetUser(name string) {
	line, _, _ := strings.Cut(m.run("guantong user reset %s", name), "\n")
	m.passwords[name] = line[strings.LastIndex(line, " ")+1:]
}
