package peer

import (
	"cmp"
	"fmt"
	"os"
	"strconv"
	"strings"
)

// noPlainPort keeps a server off the certificate page's port 8080.
const noPlainPort = "trust:\n  listen: \"\"\n"

// config returns the configuration of a drill's server: one address and its own ports. Everything else has
// its default.
func (s *Server) config() string {
	more := s.cfg.More
	if !s.cfg.Earlier { // an earlier release would refuse this key
		more = noPlainPort + more
	}
	names := strings.Join(append([]string{strconv.Quote(s.cfg.Host)}, s.cfg.Names...), ", ")
	rate := ""
	if s.cfg.RequestRate > 0 {
		rate = fmt.Sprintf("  request_rate: %d\n", s.cfg.RequestRate)
	}
	return fmt.Sprintf(`# Made by guantong-drill.
data: %q
console:
  listen: %q
  names: [%s]
%smedia:
  listen: %q
telephone:
  udp: %q
  tcp: %q
  tls: %q
  rtp_low: %d
  rtp_high: %d
%sdisk:
  reserve: %s
  warn: 32MB
desk:
  flash_hour: 0 # a load of messages is of all precedences
profile: %q
%s`,
		s.Data(), s.HTTP, names, rate, s.mediaAddr,
		s.SIP, s.SIP, s.cfg.SecureSIP, s.rtpLow, s.rtpLow+rtpRangeSize-1, s.cfg.Telephone,
		cmp.Or(s.reserve, "16MB"), s.Profile, more)
}

// SetReserve sets disk.reserve for the next start. With more than is free, the server takes its disk for full.
func (s *Server) SetReserve(octets uint64) error {
	s.reserve = fmt.Sprint(octets>>20, "MB")
	return os.WriteFile(s.configPath(), []byte(s.config()), 0o600)
}
