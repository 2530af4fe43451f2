package gb28181

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"net/netip"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/radio"
	"github.com/guantong-net/guantong/fusion/video"
	"github.com/guantong-net/guantong/fusion/video/sound"
)

// Config is the gateway's configuration. Defaults are in brackets.
type Config struct {
	Name      string     `yaml:"-"`                          // the gateway's name
	Listen    string     `yaml:"listen" address:"host:port"` // host:port for SIP over UDP and TCP
	ID        ID         `yaml:"id"`                         // our own ID
	Advertise netip.Addr `yaml:"-"`                          // the address that devices send to, if it isn't the one that they reach us at
	Low       uint16     `yaml:"media_low"`                  // ports for media, UDP and TCP; each call takes two
	High      uint16     `yaml:"media_high"`
	Media     Media      `yaml:"media"` // default for devices that don't set it [UDP]

	// Secret is the password of all devices that have none of their own. If it is empty, they can't register.
	Secret  string         `yaml:"-"`
	From    []netip.Prefix `yaml:"-"` // where devices may come from; empty: anywhere
	Devices []Device       `yaml:"devices"`
	Upwards []Platform     `yaml:"upwards"` // higher platforms (级联)

	Silence  time.Duration `yaml:"silence"` // a device is lost after this long without a sign of life [3 min]
	Cameras  int           `yaml:"cameras"` // maximum number of cameras of one device [2000]
	Accepted int           `yaml:"-"`       // maximum number of devices [5000]
	// Automatic alarms of the grades 1 (the highest) to this one raise alerts; at most 4; 0: none. A key always does.
	Alarms int `yaml:"alarms"`
}

// Device is the configuration of a device, or of one camera behind a device or platform.
type Device struct {
	ID           ID     `yaml:"id"`
	Name         string `yaml:"name"`          // name to show; empty: the device's own
	Password     string `yaml:"-"`             // empty: Config.Secret
	PasswordFile string `yaml:"password_file"` // Settings.WithPasswords reads Password from this file
	PasswordFrom string `yaml:"password_from"` // or from this environment variable
	Media        Media  `yaml:"media"`         // empty: Config.Media
	// SDP attribute that requests the smaller stream (子码流), such as streamnumber:1; empty: there is none.
	Second   string          `yaml:"second"`
	Kind     video.Kind      `yaml:"kind"`
	Place    string          `yaml:"place"`  // administrative division (GB/T 2260)
	Watchers []fusion.Number `yaml:"groups"` // groups whose members may watch it; empty: only dispatchers
	// Unit carries the device: the device's position is the unit's, and its alarm raises the unit's alert.
	Unit fusion.Number `yaml:"unit"`
	// AlertUnit gets the alerts of a device that nobody carries. AlertGroup is the group that alerts call, if
	// it isn't the first of Groups.
	AlertUnit  fusion.Number `yaml:"alert_unit"`
	AlertGroup fusion.Number `yaml:"alert_group"`
	// Groups are the talk groups that the device joins by talk-back (语音广播, 语音对讲), the most important one
	// first. Empty: none.
	Groups []fusion.Number `yaml:"talks"`
}

// Platform is a higher platform, for which we are a device.
type Platform struct {
	Name         string        `yaml:"name"`
	ID           ID            `yaml:"id"`
	Address      string        `yaml:"address"` // host:port
	TCP          bool          `yaml:"tcp"`     // SIP over TCP
	User         ID            `yaml:"user"`    // our ID there
	Password     string        `yaml:"-"`
	PasswordFile string        `yaml:"password_file"` // Settings.WithPasswords reads Password from this file
	PasswordFrom string        `yaml:"password_from"` // or from this environment variable
	Expires      time.Duration `yaml:"expires"`       // requested lifetime of the registration [1 h]
	Alive        time.Duration `yaml:"alive"`         // time between signs of life [60 s]
	Cameras      []Offer       `yaml:"cameras"`
}

// Offer is a source that a higher platform may see.
type Offer struct {
	ID     ID     `yaml:"id"`     // its ID there
	Source string `yaml:"source"` // its name here
	Steer  bool   `yaml:"steer"`  // the platform may steer it
}

// Deps are what the gateway needs. Now may be nil.
type Deps struct {
	Video   *video.Switch
	Radio   radio.Deps
	Located func(unit fusion.Number, lat, lon float64, at time.Time) // in WGS 84 degrees
	Alarm   func(Alarm)
	// Where returns a unit's location, for higher platforms; may be nil.
	Where  func(unit fusion.Number) (lat, lon float64, at time.Time, ok bool)
	Places Places        // stores the networks that devices came from; nil: they are forgotten at each restart
	Visits Visits        // stores registrations; nil: likewise
	Ears   *sound.Helper // decodes AAC; nil: microphones with AAC can't be heard
	Log    *slog.Logger
	Now    func() time.Time
}

// Alarm is an alarm that raises an alert.
type Alarm struct {
	ID     fusion.ID // the same when the device repeats the alarm
	Sender ID        // the device that has sent it
	// Unverified says that the sender's request was refused, or names another device.
	Unverified bool
	Unit       fusion.Number // 0: the configuration names none
	Device     string        // the device's name if nobody carries it
	Group      fusion.Number // the group to call; 0: none
	Grade      int           // 1 (the highest) to 4; 0: unknown
	// 1 telephone, 2 device, 3 message, 4 GPS, 5 video, 6 device fault, 7 other; 0: unknown.
	Method   int
	Text     string // the name of its type, and the device's own text
	At       time.Time
	Lat, Lon *float64
}

func (c Config) withDefaults() Config {
	c.Media = cmp.Or(c.Media, UDP)
	c.Silence = cmp.Or(c.Silence, 3*time.Minute)
	c.Cameras = cmp.Or(c.Cameras, 2000)
	c.Accepted = cmp.Or(c.Accepted, 5000)
	return c
}

// Check returns all errors of a configuration.
func (c Config) Check() error {
	c = c.withDefaults()
	var errs []error
	bad := func(format string, args ...any) { errs = append(errs, fmt.Errorf(format, args...)) }
	if !c.ID.Valid() {
		bad("id: %q has not 20 digits", c.ID)
	}
	firstEvenPort := c.Low + c.Low%2 // RTP takes an even port, and RTCP the next one
	if c.Low == 0 || c.High < firstEvenPort+1 {
		bad("ports %d to %d", c.Low, c.High)
	}
	if !c.Media.valid() {
		bad("media: %q is not udp, tcp or tcp-active", c.Media)
	}
	if c.Alarms < 0 || c.Alarms > 4 {
		bad("alarms: %d is not 0 to 4", c.Alarms)
	}
	seen := make(map[ID]bool)
	for _, d := range c.Devices {
		if !d.ID.Valid() || seen[d.ID] {
			bad("device %q: an ID of its own, of 20 digits", d.ID)
		}
		if d.Media != "" && !d.Media.valid() {
			bad("device %s: media: %q is not udp, tcp or tcp-active", d.ID, d.Media)
		}
		if !validSecond(d.Second) {
			bad("device %s: second: %q is no attribute of an SDP, as streamnumber:1", d.ID, d.Second)
		}
		if d.AlertGroup != 0 && d.Unit == 0 && d.AlertUnit == 0 {
			bad("device %s: an alert is somebody's: alert_group needs alert_unit, or unit", d.ID)
		}
		seen[d.ID] = true
	}
	names := make(map[string]bool)
	for _, p := range c.Upwards {
		if err := p.check(); err != nil {
			bad("higher platform %q: %w", p.Name, err)
		}
		if names[p.Name] {
			bad("two higher platforms have the name %q", p.Name)
		}
		names[p.Name] = true
	}
	return errors.Join(errs...)
}

func (p Platform) check() error {
	if !p.ID.Valid() || !p.User.Valid() || p.Password == "" || !strings.Contains(p.Address, ":") {
		return errors.New("it needs an ID, ours there, a password and host:port")
	}
	seen := make(map[ID]bool)
	for _, o := range p.Cameras {
		if !o.ID.Valid() || o.Source == "" || seen[o.ID] {
			return fmt.Errorf("camera %q needs an ID of its own there, of 20 digits, and a source", o.ID)
		}
		seen[o.ID] = true
	}
	return nil
}
