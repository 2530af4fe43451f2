package telephone

import (
	"net/netip"

	"github.com/emiago/sipgo/sip"

	"github.com/guantong-net/guantong/transports/sipstack"
)

// screen decides which datagrams reach the stack.
func (s *Server) screen() *sipstack.Screen {
	return &sipstack.Screen{
		Guard: s.guard, Parser: s.parser, Stranger: s.stranger, Response: s.isOurResponse,
		Limited: &s.counters.Limited, Malformed: &s.counters.Malformed,
	}
}

// isOurResponse reports whether a response belongs to a request that we sent in a call or for a busy-lamp
// subscription. Its source may be unknown here, since the telephone may be registered at another node.
func (s *Server) isOurResponse(res sip.Message) bool {
	if res.From() == nil || res.CallID() == nil {
		return false
	}
	tag, _ := res.From().Params.Get("tag")
	dialog := dialogKey(res.CallID().Value(), tag)
	return s.calls.has(dialog) || s.lamps.has(dialog)
}

// connections limits the open TCP and TLS connections.
func (s *Server) connections() *sipstack.Connections {
	l := s.cfg.Limits
	return &sipstack.Connections{
		Guard: s.guard, Most: l.Conns, Kept: l.DutyConns, Stranger: l.ConnsPerAddr, Login: s.cfg.Timers.StrangerConn,
		Reserved: s.registrar.dutyAddr, Closed: s.registrar.flowClosed,
		Limited: &s.counters.Limited, Refused: &s.counters.ConnsRefused,
	}
}

// guardLimits returns the limits on what telephones, trunks and strangers send.
func (l Limits) guardLimits() sipstack.Limits {
	return sipstack.Limits{
		Stranger:  sipstack.Rate{Second: l.StrangerRate, Burst: l.StrangerBurst},
		Strangers: sipstack.Rate{Second: l.StrangersRate, Burst: l.StrangersBurst},
		Known:     sipstack.Rate{Second: l.PhoneRate, Burst: l.PhoneBurst},
		Sources:   l.Sources,
	}
}

// stranger decides on a request from an unknown source. It passes if it belongs to a call, or if its nonce
// shows that the sender receives our answers.
func (s *Server) stranger(req *sip.Request, src netip.AddrPort) (pass bool, answer *sip.Response) {
	if s.calls.byRequest(req) != nil {
		return true, nil
	}
	nonceState := s.nonces.Shown(s.now(), req, src.Addr())
	if nonceState == sipstack.Good {
		return true, nil
	}
	switch req.Method {
	case sip.ACK:
		return false, nil
	case sip.REGISTER, sip.INVITE, sip.SUBSCRIBE, sip.MESSAGE:
		s.counters.Challenged.Add(1)
		return false, s.challenge(req, src.Addr(), nonceState == sipstack.Stale)
	case sip.OPTIONS:
		return false, s.optionsAnswer(req)
	case sip.BYE, sip.CANCEL, sip.INFO, sip.UPDATE, sip.REFER, sip.NOTIFY, sip.PRACK:
		return false, sip.NewResponseFromRequest(req, 481, "Call/Transaction Does Not Exist", nil)
	}
	return false, notAllowed(req)
}

func (s *Server) challenge(req *sip.Request, addr netip.Addr, stale bool) *sip.Response {
	c := sipstack.Challenge{Realm: s.cfg.Realm, Nonce: s.nonces.Make(s.now(), addr), Algorithms: s.algorithms(req), Stale: stale}
	return c.Answer(req)
}

// algorithms returns the digest algorithms to ask the caller for. Some telephones that only know MD5 (those
// built on the library libre) give up if they get a second challenge. So SHA-256 is used only for extensions
// without an MD5 secret, or if the configuration says so.
func (s *Server) algorithms(req *sip.Request) []string {
	user := sipstack.User(req.From().Address)
	if acc, ok := s.deps.Accounts.ByUser(user); ok && acc.HA1MD5 == "" {
		return []string{"SHA-256"}
	}
	return s.cfg.Digest
}

const (
	allowed   = "INVITE, ACK, CANCEL, BYE, OPTIONS, INFO, UPDATE, REFER, REGISTER, NOTIFY, SUBSCRIBE, PRACK, MESSAGE"
	supported = "timer, replaces"
)

func notAllowed(req *sip.Request) *sip.Response {
	res := sip.NewResponseFromRequest(req, 405, "Method Not Allowed", nil)
	res.AppendHeader(sip.NewHeader("Allow", allowed))
	return res
}

func (s *Server) optionsAnswer(req *sip.Request) *sip.Response {
	res := sip.NewResponseFromRequest(req, 200, "OK", nil)
	res.AppendHeader(sip.NewHeader("Allow", allowed))
	res.AppendHeader(sip.NewHeader("Accept", "application/sdp"))
	res.AppendHeader(sip.NewHeader("Supported", supported+", outbound"))
	return res
}
