package county

import (
	"slices"
)

// network is all lines, with their controls.
type network struct {
	county    *site
	beidou    *beidouNet
	lines     []*line
	controls  []*control
	ipLines   []*ipLine
	addresses map[*site][]any // that the county dials
}

func newNetwork(county *site) *network {
	return &network{county: county, beidou: newBeidouNet(county.deviceNode()), addresses: make(map[*site][]any)}
}

// connect lays a line from the county to a site. It must be called before their nodes start.
func (n *network) connect(s *site, bearer string) error {
	switch bearer {
	case fibre:
		ip := n.addIP(s.id, fibre, Text{"切断%s光纤", "Cut %s's fibre"}.with(s.name))
		return n.dial(s, ip, "", s.deviceNode().settings.Nodes)
	case satellite:
		if err := addDish(slices.Concat(n.county.nodes, s.nodes)); err != nil {
			return err
		}
		ip := n.addIP(s.id, satellite, Text{"%s卫星天线被吹倒", "Lose %s's dish"}.with(s.name))
		label := Text{"%s卫星雨衰", "Rain on %s's dish"}.with(s.name)
		n.controls = append(n.controls, newSwitch("rain-"+s.id, networkFaults, label, &ip.rain, ip.setRain))
		return n.dial(s, ip, "vsat://", s.deviceNode().settings.Satellite.Listen)
	case shortwave:
		label := Text{"%s短波电台故障", "Break %s's shortwave"}.with(s.name)
		n.addCuttable(s.id, shortwave, newShortwaveLine(n.county, s), label)
	case beidou:
		n.addCuttable(s.id, beidou, n.beidou.addSite(s), Text{"%s北斗终端故障", "Break %s's Beidou"}.with(s.name))
	case stick:
		r := &road{county: n.county, township: s}
		n.add(s.id, stick, r)
		label := Text{"%s派摩托车送U盘", "Send a stick from %s"}.with(s.name)
		n.controls = append(n.controls, newButton("ride-"+s.id, roadFaults, label, r.ride))
	}
	return nil
}

func (n *network) dial(s *site, through *ipLine, scheme, target string) error {
	address, err := through.leadTo(target)
	n.addresses[s] = append(n.addresses[s], scheme+address)
	return err
}

func (n *network) add(place, bearer string, e emulator) *line {
	l := &line{place: place, bearer: bearer, emulator: e}
	n.lines = append(n.lines, l)
	return l
}

func (n *network) addCuttable(place, bearer string, e cuttable, label Text) {
	l := n.add(place, bearer, e)
	n.controls = append(n.controls, newSwitch("cut-"+place+"-"+bearer, networkFaults, label, &l.cut, e.setCut))
}

func (n *network) addIP(place, bearer string, label Text) *ipLine {
	ip := &ipLine{bearer: bearer}
	n.ipLines = append(n.ipLines, ip)
	n.addCuttable(place, bearer, ip, label)
	return ip
}

func (n *network) close() {
	for _, l := range n.ipLines {
		l.close()
	}
}
