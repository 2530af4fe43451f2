package shortwave

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/transports/serial"
	"github.com/guantong-net/guantong/transports/serial/ptt"
	"github.com/guantong-net/guantong/transports/serial/rig"
)

// Settings are the settings of a radio in a configuration file, both at a site and at a field terminal.
type Settings struct {
	Name     string        `yaml:"name"`
	Port     string        `yaml:"port"`
	Baud     int           `yaml:"baud"`
	Commands string        `yaml:"commands"` // the modem's command port, if it has one
	Call     string        `yaml:"call"`     // our call sign
	Rate     int64         `yaml:"rate"`
	Delay    time.Duration `yaml:"delay"`
	Keying   time.Duration `yaml:"keying"`
	Packet   int           `yaml:"packet"`
	Lowest   string        `yaml:"lowest"` // the least urgent precedence that is sent
	Rig      string        `yaml:"rig"`    // host:port of rigctld, which controls the transceiver
	Keys     bool          `yaml:"keys"`   // this program switches the transmitter on, through rigctld
	Plan     []Hour        `yaml:"plan"`

	Unencrypted bool `yaml:"unencrypted"` // see Config.Clear
}

// Hour is a line of the frequency plan: the frequency that is used from a time of day on.
type Hour struct {
	From      string `yaml:"from"` // 07:00
	Frequency uint64 `yaml:"frequency"`
	Mode      string `yaml:"mode"`
	Passband  int    `yaml:"passband"`
}

// Config returns a configuration that Check accepts, or an error. The plan's times are in zone.
func (s Settings) Config(stations []Station, zone *time.Location) (Config, error) {
	port := serial.Config{Address: s.Port, Baud: s.Baud}
	c := Config{Name: s.Name, Port: s.Port, Call: s.Call, Stations: stations, Rate: s.Rate, Delay: s.Delay, Keying: s.Keying, Packet: s.Packet, Guard: ptt.Command,
		Clear: s.Unencrypted, Open: func(ctx context.Context) (serial.Port, error) { return serial.Open(ctx, port) }}
	lowestErr := c.Lowest.UnmarshalText([]byte(cmp.Or(s.Lowest, fusion.Routine.String())))
	errs := []error{port.Check(), lowestErr, c.Check()}
	if s.Commands != "" {
		commands := serial.Config{Address: s.Commands, Baud: s.Baud}
		errs = append(errs, commands.Check())
		c.Commands = func(ctx context.Context) (serial.Port, error) { return serial.Open(ctx, commands) }
	}
	if s.Delay < 0 || s.Keying < 0 {
		errs = append(errs, errors.New("delay and keying are not negative"))
	}
	if s.Keys && s.Commands == "" {
		errs = append(errs, errors.New("keys need the commands: only there a modem says when it transmits"))
	}
	if s.Rig == "" {
		if len(s.Plan) > 0 || s.Keys {
			errs = append(errs, errors.New("a plan, and keys, need the rig"))
		}
		return c, errors.Join(errs...)
	}
	if _, _, err := net.SplitHostPort(s.Rig); err != nil {
		errs = append(errs, fmt.Errorf("rig: %w", err))
	}
	c.Tuner = &Tuner{Rig: rig.New(s.Rig), Zone: zone, Keys: s.Keys}
	for _, h := range s.Plan {
		at, err := time.Parse("15:04", h.From)
		if err != nil || h.Frequency < 100_000 || h.Frequency > 500_000_000 {
			errs = append(errs, fmt.Errorf("plan: from %q is not 07:00, or %d Hz is no frequency", h.From, h.Frequency))
		}
		sinceMidnight := time.Duration(at.Hour())*time.Hour + time.Duration(at.Minute())*time.Minute
		c.Tuner.Plan = append(c.Tuner.Plan,
			Slot{From: sinceMidnight, Frequency: h.Frequency, Mode: h.Mode, Passband: h.Passband})
	}
	return c, errors.Join(errs...)
}
