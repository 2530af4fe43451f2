package baddays

import (
	"fmt"
	"maps"
	"regexp"
	"slices"

	"github.com/guantong-net/guantong/fusion/state"
)

// stolenServer follows steps 1 to 9 of stolen-server.md. Step 10 needs a public CA.
func (d *day) stolenServer() {
	a, b, stolen := d.county()
	a.configure("mumble: {listen: '%s:64738', announce: '%[1]s:64738'}", a.address)
	a.configure("metrics: {token_file: %s}", tokenFile)
	a.addDispatcher("night")
	a.put("sysadmin", "/units/"+telephoneUnit.String(), state.Unit{Name: "值班电话", Kind: state.PhoneUnit})
	old := a.handOutCredentials()
	a.accepts(old)
	city := d.cityAbove(a)
	a.run("guantong backup now")
	stolen.kill()
	a.notices("^node_down/.*node-3")
	a.write()
	a.countLost()

	city.run("guantong site cut %d", countySite)
	b.stop()
	a.stop()
	a.run("guantong ca replace -force")
	a.start()
	b.replaceDisk()
	b.join(a)
	c := d.newNode("node-4", countySite, d.deb).join(a)
	a.awaitThreeVoters()
	a.run("guantong ca limit")
	a.joinSite(city)
	for _, user := range slices.Sorted(maps.Keys(d.passwords)) {
		a.resetUser(user)
	}
	renewed := a.handOutCredentials()
	a.accepts(renewed)
	a.refuses(old)

	stolen.start() // the thief's copy stays alone, and disturbs nobody
	d.endsWell(a, b, c)
	d.isSound(city)
	stolen.notices("^(no_quorum|server_down)/node-3")

	a.writeKeyDown()
	a.run("guantong backup now") // a restore must take this one, although the old one is beside it
	for _, m := range []*machine{a, b, c} {
		m.kill()
	}
	a.replaceDisk()
	a.run("guantong restore -from %s -key %s -configuration /etc/guantong; guantong restore -from %[1]s -key %[2]s",
		"/var/backups/guantong", paperKey)
	a.start()
	a.accepts(renewed)
	a.countLost()
}

func (m *machine) accepts(list []credential) {
	for _, c := range list {
		m.await(c.name+" works", c.use)
	}
}

// refuses demands each credential's own refusal, since a timeout or a busy server proves nothing.
func (m *machine) refuses(list []credential) {
	for _, c := range list {
		var answer error
		m.await("the old "+c.name+" gets an answer", func() error {
			if answer = c.use(); answer != nil && !regexp.MustCompile(c.refusal).MatchString(answer.Error()) {
				return answer
			}
			return nil
		})
		if m.err == nil {
			m.Check("the old "+c.name, "refused", fmt.Sprint(answer), answer != nil)
		}
	}
}
