package server

import (
	"context"
	"crypto/tls"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/guantong-net/guantong/clients/partnerlink"
	"github.com/guantong-net/guantong/clients/situation"
	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/fusion/partner"
	"github.com/guantong-net/guantong/fusion/state"
)

// partnerSites links this site with those of partners (协同单位).
type partnerSites struct {
	*core
	nodes  *siteNodes
	people *people
	help   *helpCalls
	speech *siteSpeech

	gate  *partner.Gate
	links *partnerlink.Links
}

// open creates the gate for what partners send, and the links to their sites.
func (s *partnerSites) open(context.Context) error {
	secret, err := s.data.Authority.PasswordKey()
	if err != nil {
		return err
	}
	certificate, err := partnerlink.NewCertificate(secret)
	if err != nil {
		return err
	}
	now := func() time.Time { return s.now() }
	s.gate = partner.NewGate(s.node, now, s.log)
	s.gate.Raise = s.help.alarms.RaiseOf
	s.links = partnerlink.New(partnerlink.Deps{
		Record: s.node, Gate: s.gate, Talks: conversations{s.speech.talks, s.people.directory},
		Certificate: certificate, Addresses: s.addresses, Leader: s.nodeWithLinks, StandsIn: s.node.StandsIn,
		NewID: newID, Now: now, Log: s.log,
	})
	return nil
}

// addresses lists where a partner may find this site. Any node may lead.
func (s *partnerSites) addresses() (list []string) {
	urls := slices.Clone(s.cfg.Console.Nodes)
	for _, n := range s.nodes.overview.All() {
		if n.Role != string(state.NodeRemoved) {
			urls = append(urls, n.URL)
		}
	}
	for _, url := range urls {
		list = append(list, strings.TrimSuffix(strings.TrimPrefix(url, "https://"), "/"))
	}
	return list
}

func (s *partnerSites) nodeWithLinks() (node string, here bool) {
	if s.node.StandsIn() {
		return s.cfg.Node, true
	}
	return s.node.Leader(), s.node.Leads()
}

// run dials partners' sites and records refusals, until ctx ends.
func (s *partnerSites) run(ctx context.Context) error {
	g, ctx := errgroup.WithContext(ctx)
	g.Go(func() error { return s.gate.Run(ctx) })
	g.Go(func() error { return s.links.Run(ctx) })
	return g.Wait()
}

func (s *partnerSites) metrics(
	counter func(name, help string, f func() uint64), gauge func(name, help string, f func() float64),
) {
	gauge("partner_links", "Links to partners' sites.", func() float64 { return float64(s.links.Count()) })
	counter("partner_bursts_unheard_total", "Bursts of joint groups that one side didn't hear whole.",
		s.links.Unheard)
	counter("partner_refusals_total", "Requests and frames of partners that were refused.", s.gate.Refusals)
}

// certificate is what the console shows to a partner's site.
func (s *partnerSites) certificate(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
	return s.links.Certificate(hello)
}

var partnerCutOff = problem.Kind{
	Name: situation.PartnerCutOff, Urgent: true,
	What: problem.Say("与协同单位“{0}”的连接中断", "The link to the partner “{0}” is down"),
	Why: problem.Say("对方看不到共享内容，联合通话组互相听不到。",
		"It sees nothing, and joint groups don't hear each other."),
	Do: problem.Say("电话告知对方，并在“协同单位”页查看原因。不再需要时撤回共享。",
		"Telephone the partner, and see the page Partners. Withdraw what is no longer needed."),
}

var partnerRefused = problem.Kind{
	Name: "partner_refused",
	What: problem.Say("协同单位“{0}”的请求被拒绝", "The partner “{0}” was refused"),
	Why: problem.Say("对方发送过多、索取未共享的内容，或有人冒用其身份。",
		"It sent too much or asked for what isn't disclosed, or somebody claimed its identity."),
	Do: problem.Say("在“协同单位”页查看原因。怀疑链接或邀请码外泄时，移除后重新添加。",
		"See the reason on the page Partners. If its secret may have leaked, remove it and add it again."),
}

var disclosureWaits = problem.Kind{
	Name: "disclosure_waits",
	What: problem.Say("给“{0}”的共享等待批准", "A disclosure to “{0}” waits for approval"),
	Why:  problem.Say("批准之前，对方看不到这些内容。", "The partner sees none of it until then."),
	Do: problem.Say("请另一名调度员在“协同单位”页批准或撤回。",
		"Another dispatcher approves or withdraws it on the page Partners."),
}

var partnerOffers = problem.Kind{
	Name: "partner_offers",
	What: problem.Say("协同单位“{0}”邀请建立联合通话组", "The partner “{0}” offers a joint group"),
	Why:  problem.Say("接入之前，双方互相听不到。", "The two sides don't hear each other until it is joined."),
	Do: problem.Say("在“协同单位”页的“对方共享给我方”中接入。",
		"Join it on the page Partners, among what the partner shows us."),
}

var partnerAlerts = problem.Kind{
	Name: "partner_alerts", Urgent: true,
	What: problem.Say("协同单位“{0}”有尚未受理的紧急求救",
		"The partner “{0}” has a call for help that nobody has taken"),
	Why: problem.Say("对方共享的求救只能由对方的调度员受理。", "Only the partner's own dispatchers can take it."),
	Do: problem.Say("在“待处置”或地图上查看位置，并电话联系对方调度员。",
		"See where it is on the map, and telephone the partner's dispatcher."),
}

// problems is reported by the node that has the links.
func (s *partnerSites) problems() []problem.Problem {
	if !s.node.InCharge() {
		return nil
	}
	partners, _ := state.Look(s.node, (*state.View).Partners)
	disclosures, _ := state.Look(s.node, (*state.View).Disclosures)
	var list []problem.Problem
	for _, p := range partners {
		list = append(list, problemsOfPartner(p, disclosures, s.links.State(p.ID), state.MillisOf(s.now()))...)
	}
	return list
}

func problemsOfPartner(
	p state.Partner, all []state.Disclosure, link partnerlink.PartnerLink, now state.Millis,
) (list []problem.Problem) {
	const refusalShown, cutShown = state.Millis(3600e3), state.Millis(3600e3)
	has := func(is func(state.Disclosure) bool) bool {
		return slices.ContainsFunc(all, func(d state.Disclosure) bool { return d.Partner == p.ID && is(d) })
	}
	justCut := link.Since != 0 && now-link.Since < cutShown // the partner may be the only one that discloses
	inUse := justCut || has(func(d state.Disclosure) bool { return d.InForce(now) })
	if p.Kind == state.PartnerSite && !link.Up && inUse {
		list = append(list, partnerCutOff.Of(p.Name))
	}
	if p.Refused != nil && now-p.Refused.At < refusalShown {
		list = append(list, partnerRefused.Of(p.Name))
	}
	if has(func(d state.Disclosure) bool { return d.Approved == nil && !d.Over(now) }) {
		list = append(list, disclosureWaits.Of(p.Name))
	}
	if link.Alerts > 0 {
		list = append(list, partnerAlerts.Of(p.Name))
	}
	if len(link.Offers) > 0 {
		list = append(list, partnerOffers.Of(p.Name))
	}
	return list
}
