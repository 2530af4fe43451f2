package terminal

import (
	_ "embed"
	"errors"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/url"
	"strings"
	"time"

	"github.com/guantong-net/guantong/cmd/internal/devices"
	"github.com/guantong-net/guantong/fusion/input/yamlfile"
	"github.com/guantong-net/guantong/transports/internet/nearby"
)

// defaultConfig is the commented configuration. The terminal takes its defaults from it.
//
//go:embed field.yaml
var defaultConfig []byte

// config is the terminal's configuration. field.yaml explains each key.
type config struct {
	Data       string          `yaml:"data"`
	KeyFile    string          `yaml:"key_file"`
	Listen     string          `yaml:"listen"`
	Home       []string        `yaml:"home"`
	OtherSites []string        `yaml:"other_sites"`
	Nearby     nearby.Settings `yaml:"nearby"`
	DialFrom   string          `yaml:"dial_from"`
	DutyNumber string          `yaml:"duty_number"`
	KeepDays   int             `yaml:"keep_days"`
	Largest    int64           `yaml:"largest"`
	Reserve    uint64          `yaml:"reserve"`
	Position   positionConfig  `yaml:"position"`
	Online     onlineConfig    `yaml:"online"`
	Camera     cameraConfig    `yaml:"camera"`
	Sound      soundConfig     `yaml:"sound"`
	Scale      []string        `yaml:"scale"` // the command that makes a photo smaller
	Language   string          `yaml:"language"`
	Log        string          `yaml:"log"`

	Sections yamlfile.Sections `yaml:"-"` // those of the kinds of transports
	kinds    devices.Kinds     `yaml:"-"`
}

type positionConfig struct {
	GPSD    string        `yaml:"gpsd"`
	Command []string      `yaml:"command"`
	Every   time.Duration `yaml:"every"`
	Moved   float64       `yaml:"moved"`
}

type onlineConfig struct {
	Nodes        []string `yaml:"nodes"`
	User         string   `yaml:"user"`
	PasswordFile string   `yaml:"password_file"`
}

// cameraConfig configures the terminal's camera.
type cameraConfig struct {
	Command []string `yaml:"command"`
	Most    uint64   `yaml:"most"`
}

type soundConfig struct {
	Record  []string      `yaml:"record"`
	Play    []string      `yaml:"play"`
	Bitrate int           `yaml:"bitrate"`
	Longest time.Duration `yaml:"longest"`
}

// parseCommand reads the configuration of a command: first the defaults, then the file, then the flags.
func (p Program) parseCommand(name string, args []string) (c config, rest []string, err error) {
	fs := flag.NewFlagSet("guantong-field "+name, flag.ContinueOnError)
	fs.SetOutput(io.Discard)
	path := fs.String("config", "", "configuration file")
	data := fs.String("data", "", "the terminal's directory")
	lang := fs.String("lang", "", "zh or en")
	if err := fs.Parse(args); err != nil {
		return c, nil, fmt.Errorf("%s: %w: %w", name, err, errUsage)
	}
	if c, err = p.loadConfig(*path); err != nil {
		return c, nil, err
	}
	if *data != "" {
		c.Data = *data
	}
	if *lang != "" {
		c.Language = *lang
	}
	return c, fs.Args(), c.check()
}

func (p Program) loadConfig(path string) (c config, err error) {
	c.kinds = p.kinds()
	if c.Sections, err = c.kinds.Sections(new(config)); err != nil {
		return c, err
	}
	if err := yamlfile.Decode(defaultConfig, &c); err != nil {
		return c, fmt.Errorf("built-in configuration: %w", err)
	}
	if path == "" {
		return c, nil
	}
	return c, yamlfile.ReadFile(path, &c)
}

func (p Program) showConfig(out io.Writer) error {
	further, err := devices.Kinds(p.Kinds).ForTerminals().Samples()
	if err == nil {
		_, err = io.WriteString(out, string(defaultConfig)+further)
	}
	return err
}

// check reports all settings that can't work, before anything starts.
func (c config) check() error {
	if len(c.DutyNumber) > 20 || strings.Trim(c.DutyNumber, "+-0123456789") != "" {
		return fmt.Errorf("duty_number: %q is no telephone number of up to 20 characters", c.DutyNumber)
	}
	var errs []error
	bad := func(format string, args ...any) { errs = append(errs, fmt.Errorf(format, args...)) }
	if c.Data == "" {
		bad("data: must not be empty")
	}
	if c.Listen != "" {
		host, _, err := net.SplitHostPort(c.Listen)
		if ip := net.ParseIP(host); err != nil || ip == nil || !ip.IsLoopback() {
			bad("listen: %q: a loopback address and a port", c.Listen)
		}
	}
	for _, h := range c.Home {
		if _, _, err := net.SplitHostPort(h); err != nil {
			bad("home: %q is not host:port", h)
		}
	}
	for _, h := range c.OtherSites {
		if _, _, err := net.SplitHostPort(h); err != nil {
			bad("other_sites: %q is not host:port", h)
		}
	}
	if c.KeepDays < 1 || c.KeepDays > 3660 {
		bad("keep_days: %d: 1 to 3660", c.KeepDays)
	}
	if c.Reserve < 64<<20 {
		bad("reserve: %d: at least 67108864, which the store needs to tidy up", c.Reserve)
	}
	if c.Language != "zh" && c.Language != "en" {
		bad("language: %q: zh or en", c.Language)
	}
	var level slog.Level
	if err := level.UnmarshalText([]byte(c.Log)); err != nil {
		bad("log: %q: debug, info, warn or error", c.Log)
	}
	return errors.Join(append(errs, c.checkOptionalParts()...)...)
}

func (c config) checkOptionalParts() (errs []error) {
	bad := func(format string, args ...any) { errs = append(errs, fmt.Errorf(format, args...)) }
	if c.Position.GPSD != "" {
		if _, _, err := net.SplitHostPort(c.Position.GPSD); err != nil || len(c.Position.Command) > 0 {
			bad("position: gpsd is host:port, and stands alone")
		}
	}
	if c.Position.Every < time.Second || c.Position.Every > 24*time.Hour || !(c.Position.Moved >= 0) { // also refuses NaN
		bad("position: every is 1s to 24h, moved not negative")
	}
	const anyHomeSite = 1 // the real one is in the credential, which isn't read yet
	if _, err := c.kinds.Describe(c.Sections, c.forKinds(anyHomeSite)); err != nil {
		errs = append(errs, err)
	}
	for _, n := range c.Online.Nodes {
		if u, err := url.Parse(n); err != nil || u.Scheme != "https" || u.Host == "" {
			bad("online.nodes: %q is not https://host:port", n)
		}
	}
	if len(c.Online.Nodes) > 0 && (c.Online.User == "" || c.Online.PasswordFile == "") {
		bad("online: nodes ask for a user and a password_file")
	}
	if c.Sound.Bitrate < 6000 || c.Sound.Bitrate > 64000 {
		bad("sound.bitrate: %d: 6000 to 64000", c.Sound.Bitrate)
	}
	if c.Sound.Longest < time.Second || c.Sound.Longest > 10*time.Minute {
		bad("sound.longest: 1s to 10m")
	}
	return errs
}

func (c config) logger(w io.Writer) *slog.Logger {
	var level slog.Level
	_ = level.UnmarshalText([]byte(c.Log)) // validated by check
	return slog.New(slog.NewTextHandler(w, &slog.HandlerOptions{Level: level}))
}
