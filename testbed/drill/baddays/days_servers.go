package baddays

import (
	"fmt"
	"regexp"
	"slices"
	"time"

	"github.com/guantong-net/guantong/testbed/drill/harness"
)

// oldRelease is the previous one, 0.4: an upgrade can only be undone to that.
const oldRelease = "a761fb67e"

func (m *machine) replaceDisk() { m.run("umount %s; %s; chown guantong: %[1]s", dataDir, newDisk) }

// deadDisk follows replace-server.md.
func (d *day) deadDisk() {
	a, b, c := d.county()
	a.kill()
	a.replaceDisk()
	b.notices("^node_down/.*node-1")
	b.write()
	b.run("guantong node remove node-1")
	b.notices("^node_missing/")
	a.join(b).awaitThreeVoters()
	d.endsWell(a, b, c)
}

// newAddresses follows addresses.md.
func (d *day) newAddresses() {
	a, b, c := d.county()
	nodes, city := []*machine{a, b, c}, d.cityAbove(a)
	for _, m := range nodes {
		m.stop()
	}
	for _, m := range nodes {
		m.moveTo(2)
		m.run("sed -i s/10.78.1/10.78.2/ %s", configFile)
		m.start()
	}
	a.notices("^address_changed/")
	c.write()
	a.run("guantong node address node-2 %s:7400; guantong node address node-3 %s:7400", b.address, c.address)
	a.awaitThreeVoters()
	a.run("guantong ca limit")
	d.endsWell(nodes...)
	d.isSound(city)
}

// clockAhead follows clocks.md.
func (d *day) clockAhead() {
	a, b, c := d.county()
	c.setClock(24 * time.Hour)
	c.write()
	a.write()
	for _, m := range []*machine{a, b, c} {
		m.notices("^clock_off/.*node-3")
		d.do(func() error {
			if keys := m.problems(); slices.ContainsFunc(keys, regexp.MustCompile("^clock.*node-[12]$").MatchString) {
				return fmt.Errorf("a right clock is blamed: %v", keys)
			}
			return nil
		})
	}
	c.setClock(0)
	d.endsWell(a, b, c)
}

// lostPassword has the security administrator guess in vain.
func (d *day) lostPassword() {
	m := d.newNode("node-1", countySite, d.deb).found()
	for guess := 0; guess < 10 && d.err == nil; guess++ {
		_, _ = m.logIn("secadmin", fmt.Sprint("Was-it-this-", guess))
		harness.Sleep(d.ctx, 2*time.Second)
	}
	m.notices("^admin_locked/.*secadmin")
	m.resetUser("secadmin")
	m.addDispatcher("night")
	d.endsWell(m)
	m.stop()
	m.run("guantong audit verify")
}

// upgradeAndBack follows upgrade.md.
func (d *day) upgradeAndBack() {
	d.do(func() error { return d.needPackage(d.ctx, &d.oldDeb, oldRelease) })
	m := d.newNode("node-1", countySite, d.oldDeb).found()
	changeTo := func(deb string) {
		m.install(deb)
		m.start()
		m.write()
		m.countLost()
	}
	m.stop()
	changeTo(d.deb)
	m.writeKeyDown() // the changelog's step: the data has a disk of its own
	m.notices("^upgrade_")
	m.stop()
	m.run("guantong upgrade undo")
	changeTo(d.oldDeb)
	m.stop()
	changeTo(d.deb)
	m.run("guantong upgrade confirm")
	d.endsWell(m)
}
