package baddays

import (
	"time"

	"github.com/guantong-net/guantong/testbed/peer"
)

// addModem connects a Beidou terminal.
func (m *machine) addModem() *peer.BeidouTerminal {
	card := peer.OrdinaryBeidouCard(4200001)
	terminal, port := peer.NewBeidouSky(peer.BeidouSkyConfig{}).Terminal(card), ""
	m.do(func() (err error) {
		port, err = terminal.ServePTY(m.Life)
		return err
	})
	m.run("chown guantong %s", port)
	m.configure("beidou: [{name: beidou-1, port: %s}]", port)
	return terminal
}

// deadModem lets a terminal fall silent with its cable in place. The site above must learn of it too.
func (d *day) deadModem() {
	m := d.newNode("node-1", countySite, d.deb)
	terminal := m.addModem()
	city := d.cityAbove(m.found())
	terminal.Change(func(c *peer.BeidouCard) { c.Mute = true })
	m.notices("^gateway_down/.*beidou-1")
	d.await("the city sees it", func() error {
		_, err := city.try("guantong site tree | grep gateway_down")
		return err
	})
	terminal.Change(func(c *peer.BeidouCard) { c.Mute = false })
	d.endsWell(m)
}

// fullDisk follows disk-and-power.md.
func (d *day) fullDisk() {
	m := d.newNode("node-1", countySite, d.deb).found()
	d.isSound(m)
	m.run("mount -o remount,size=1g %[1]s; ! cat /dev/zero >%[1]s/films", dataDir)
	m.notices("^disk_(full|reserve)/node-1")
	m.run("rm %[1]s/films; mount -o remount,size=6g %[1]s", dataDir)
	d.endsWell(m)
}

// weekWithoutBackup pulls the stick, and lets a week pass on the server's clock. It follows backup.md.
func (d *day) weekWithoutBackup() {
	const plugIn = "mount --bind /media/.stick /media/stick"
	m := d.newNode("node-1", countySite, d.deb)
	m.run("mkdir /media/stick /media/.stick; mount -t tmpfs stick /media/.stick; %s", plugIn)
	m.run("install -d -o guantong /media/stick/guantong")
	m.configure("backup: {to: [/media/stick/guantong]}")
	m.found().run("guantong backup now")
	m.writeKeyDown()
	d.isSound(m)
	m.run("umount /media/stick")
	m.setClock(7 * 24 * time.Hour)
	m.notices("^backup_old/")
	m.write()
	m.run("%s; guantong backup now", plugIn)
	d.isSound(m)
	m.stop()
	m.replaceDisk()
	m.run("guantong restore -from /media/stick/guantong -key %s", paperKey)
	m.start()
	m.countLost()
}
