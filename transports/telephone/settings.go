package telephone

import (
	"fmt"
	"net/netip"
	"os"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/fusion/switchboard/emergency"
	"github.com/guantong-net/guantong/transports"
)

// Settings are the section "telephone" of the configuration file.
type Settings struct {
	UDP        string               `yaml:"udp" address:"host:port"`
	TCP        string               `yaml:"tcp" address:"host:port"`
	TLS        string               `yaml:"tls" address:"host:port"`
	RTPLow     uint16               `yaml:"rtp_low"`
	RTPHigh    uint16               `yaml:"rtp_high"`
	Announce   string               `yaml:"announce" address:"IP"`
	Entry      fusion.Number        `yaml:"entry"`
	Trunks     []TrunkSettings      `yaml:"trunks"`
	Classes    []switchboard.Class  `yaml:"classes"` // which prefixes may be dialled, through which trunk
	Emergency  emergency.DigitsList `yaml:"emergency"`
	PickUp     emergency.Digits     `yaml:"pick_up"`
	PerAddress uint16               `yaml:"per_address"`
}

// TrunkSettings are a Trunk in the configuration file.
type TrunkSettings struct {
	Trunk        `yaml:",inline"`
	From         []string      `yaml:"peers"`
	PasswordFile string        `yaml:"password_file"`
	Entry        fusion.Number `yaml:"entry"`
}

// Listens reports whether telephones can register.
func (c Settings) Listens() bool { return c.UDP != "" || c.TCP != "" || c.TLS != "" }

// Check reports invalid settings. Classes may use the trunks and the named satellite phones.
func (c Settings) Check(satphones []string) (errs []error) {
	trunks := make(map[string]bool)
	for i, t := range c.Trunks {
		if t.Name == "" || len(t.Hosts) == 0 || trunks[t.Name] {
			errs = append(errs, fmt.Errorf("telephone.trunks[%d]: needs a name of its own and a host", i))
		}
		trunks[t.Name] = true
		for _, p := range t.From {
			if _, err := netip.ParsePrefix(p); err != nil {
				errs = append(errs, fmt.Errorf("telephone.trunks[%d]: peer %q is not address/bits", i, p))
			}
		}
	}
	for _, name := range satphones {
		trunks[name] = true
	}
	for i, k := range c.Classes {
		for _, p := range k.Prefixes {
			if !trunks[p.Trunk] || p.Strip > len(p.Digits) || p.Strip < 0 {
				errs = append(errs, fmt.Errorf("telephone.classes[%d]: prefix %q: its trunk must exist, and strip is at most its length", i, p.Digits))
			}
		}
	}
	if code := string(c.PickUp); code != "" && !strings.ContainsAny(code[:1], "*#") {
		errs = append(errs, fmt.Errorf("telephone.pick_up: %q: a service code begins with * or #, so that it hides no number", code))
	}
	return errs
}

// Emergencies returns the site's emergency numbers, and the codes for an outside line that people may dial
// first.
func (c Settings) Emergencies(site fusion.Site) emergency.Plan {
	var numbers, codes []string
	for _, n := range c.Emergency {
		numbers = append(numbers, string(n))
	}
	for _, k := range c.Classes {
		for _, p := range k.Prefixes {
			if p.Strip > 0 && p.Strip <= len(p.Digits) {
				// Strip counts the leading digits that the trunk doesn't get: the code for an outside line.
				codes = append(codes, string(p.Digits[:p.Strip]))
			}
		}
	}
	return emergency.NewPlan(site, numbers, codes)
}

// Config returns the gateway's configuration, with the passwords of the trunks.
func (c Settings) Config() (out Config, err error) {
	out = Config{UDP: c.UDP, TCP: c.TCP, TLS: c.TLS, RTPLow: c.RTPLow, RTPHigh: c.RTPHigh, Limits: c.limits()}
	if c.Announce != "" {
		if out.Advertise, err = netip.ParseAddr(c.Announce); err != nil {
			return out, err
		}
	}
	for _, t := range c.Trunks {
		if t.Peers, err = transports.Prefixes(t.From); err != nil {
			return out, err
		}
		if t.PasswordFile != "" {
			b, err := os.ReadFile(t.PasswordFile)
			if err != nil {
				return out, fmt.Errorf("trunk %s: password_file: %w", t.Name, err)
			}
			t.Password = strings.TrimSpace(input.Secret(b))
		}
		out.Trunks = append(out.Trunks, t.Trunk)
	}
	return out, nil
}

// limits scales the default limits for an unknown address, which are for 16 telephones.
func (c Settings) limits() Limits {
	n := int(c.PerAddress)
	rate, burst := float64(n)*20/16, n*100/16
	return Limits{ConnsPerAddr: n, StrangerRate: rate, StrangerBurst: burst,
		StrangersRate: max(400, 2*rate), StrangersBurst: max(400, 2*burst), Conns: max(1024, 2*n)}
}
