package broadcast

import (
	"crypto/ecdsa"
	"crypto/rand"
	"errors"
	"fmt"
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
	Divisions       []string      `yaml:"divisions"` // for a warning whose area has no codes; empty: it is refused
	Heartbeat       time.Duration `yaml:"heartbeat"` // [30 s]; negative: none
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
	if s.KeyFile == "" || s.Certificate == "" {
		errs = append(errs, errors.New("key_file and cert_sn are needed to sign packets"))
	}
	if _, unreadable := s.divisions(); len(unreadable) > 0 {
		errs = append(errs, fmt.Errorf("divisions: %q is not a code of 6, 9 or 12 digits", unreadable[0]))
	}
	if s.Heartbeat > 0 && s.Heartbeat < time.Second {
		errs = append(errs, errors.New("heartbeat: at least 1s"))
	}
	return errors.Join(errs...)
}

func (s Settings) divisions() ([]warning.Division, []string) {
	return warning.ParseDivisions(strings.Join(s.Divisions, ","))
}

// keys returns an envelope with our IDs and key, and the platform's key or nil.
func (s Settings) keys() (e Envelope, theirs *ecdsa.PublicKey, err error) {
	e.From, _ = ParseResource(s.From) // Check has parsed both
	e.To, _ = ParseResource(s.To)
	e.Signer = Signer{Certificate: s.Certificate, Random: rand.Reader}
	file, err := os.ReadFile(s.KeyFile)
	if err == nil {
		e.Signer.Key, err = ParsePrivateKey(file)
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
