package broadcast

import (
	"cmp"
	"crypto/ecdsa"
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"net/url"
	"os"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/warning"
	"github.com/guantong-net/guantong/transports/httpgate"
)

// Settings are a platform in the configuration file. Zero fields take the defaults in brackets.
type Settings struct {
	httpgate.Peer `yaml:",inline"`
	Lowest        string `yaml:"lowest"` // as in notify.Filter
	From          string `yaml:"from"`   // our resource ID
	To            string `yaml:"to"`     // the platform's
	KeyFile       string `yaml:"key_file"`
	Certificate   string `yaml:"cert_sn"`
	// PlatformKeyFile has the platform's public key or certificate. Without it, answers aren't verified and
	// results aren't taken.
	PlatformKeyFile string        `yaml:"platform_key_file"`
	Divisions       []string      `yaml:"divisions"` // for a warning whose area has no codes; empty: that of From
	Heartbeat       time.Duration `yaml:"heartbeat"` // [30 s]; negative: none

	Layout     Layout         `yaml:"layout"` // [gdj]
	Signs      Coverage       `yaml:"signs"`  // [file]
	Signer     SignerSettings `yaml:"signer"` // instead of KeyFile
	EventCodes EventCodes     `yaml:"event_codes"`
	Listen     string         `yaml:"listen"`      // host:port for results by plain HTTP
	ResultsURL string         `yaml:"results_url"` // told to the platform in each packet
}

// Check reports settings that can't work.
func (s Settings) Check() error {
	errs := []error{s.Peer.Check(), notify.Filter{Lowest: s.Lowest}.Check()}
	if _, err := ParseResource(s.From); err != nil {
		errs = append(errs, fmt.Errorf("from: %w", err))
	}
	if _, err := ParseResource(s.To); err != nil {
		errs = append(errs, fmt.Errorf("to: %w", err))
	}
	errs = append(errs, s.checkSigning(), s.checkResults())
	for hazard, code := range s.EventCodes {
		if parsed, _ := warning.ParseHazard(string(hazard)); parsed != hazard || !isDigits(code, len(otherEvent)) {
			errs = append(errs, fmt.Errorf("event_codes: %.20q: give a code such as 11B03 five digits", hazard))
		}
	}
	if _, unreadable := s.divisions(); len(unreadable) > 0 {
		errs = append(errs, fmt.Errorf("divisions: %q is not a code of 6, 9 or 12 digits", unreadable[0]))
	}
	if s.Heartbeat > 0 && s.Heartbeat < time.Second {
		errs = append(errs, errors.New("heartbeat: at least 1s"))
	}
	return errors.Join(errs...)
}

func (s Settings) checkSigning() error {
	if (s.KeyFile != "") == s.Signer.given() || s.Certificate == "" {
		return errors.New("key_file and cert_sn are needed to sign packets, or signer in place of key_file")
	}
	if err := s.Signer.check(); err != nil {
		return fmt.Errorf("signer: %w", err)
	}
	return s.layout().Check(Signer{Certificate: s.Certificate, Covers: s.Signs})
}

func (s Settings) layout() Layout {
	if s.Certificate != "" && certificateNumber(s.Certificate) == nil { // GD/J has no room for such a serial number
		return cmp.Or(s.Layout, Simple)
	}
	return cmp.Or(s.Layout, Standard)
}

func (s Settings) checkResults() error {
	u, err := url.Parse(s.ResultsURL)
	if s.ResultsURL != "" && (err != nil || u.Host == "" || len(s.ResultsURL) > 256) {
		return errors.New("results_url: write an address such as http://host:8089/, of at most 256 bytes")
	}
	if _, _, err := net.SplitHostPort(s.Listen); s.Listen != "" && (err != nil || s.PlatformKeyFile == "") {
		return errors.New("listen: write host:port, and give platform_key_file, since only signed results are taken")
	}
	return nil
}

func (s Settings) divisions() ([]warning.Division, []string) {
	if own, err := ParseResource(s.From); err == nil && len(s.Divisions) == 0 {
		divisions, _ := warning.ParseDivisions(own.division()) // a test ID may have no real code
		return divisions, nil
	}
	return warning.ParseDivisions(strings.Join(s.Divisions, ","))
}

// keys returns an envelope with our IDs and key, and the platform's key or nil.
func (s Settings) keys() (e Envelope, theirs *ecdsa.PublicKey, err error) {
	e.From, _ = ParseResource(s.From) // Check has parsed both
	e.To, _ = ParseResource(s.To)
	e.Signer = Signer{Certificate: s.Certificate, Random: rand.Reader, Covers: s.Signs}
	e.Layout, e.URL, e.EventCodes = s.layout(), s.ResultsURL, s.EventCodes
	var file []byte
	if s.KeyFile != "" {
		if file, err = os.ReadFile(s.KeyFile); err == nil {
			e.Signer.Key, err = ParsePrivateKey(file)
		}
	}
	if err != nil {
		return e, nil, fmt.Errorf("key_file: %w", err)
	}
	if s.PlatformKeyFile == "" {
		return e, nil, nil
	}
	if file, err = os.ReadFile(s.PlatformKeyFile); err == nil {
		theirs, err = ParsePublicKey(file)
	}
	if err != nil {
		return e, nil, fmt.Errorf("platform_key_file: %w", err)
	}
	return e, theirs, nil
}
