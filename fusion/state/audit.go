package state

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"strconv"

	"github.com/guantong-net/guantong/fusion/command"
	"github.com/guantong-net/guantong/fusion/kv"
)

// AuditAlg names the hash algorithm of the audit chain. Another one, such as SM3, would get its own name.
const AuditAlg = "sha256"

// Digest computes the hash of the entry: over its canonical CBOR with Alg and Prev, without Hash.
func (a Audit) Digest() ([]byte, error) {
	a.Hash = nil
	data, err := command.Marshal(a)
	if err != nil {
		return nil, err
	}
	sum := sha256.Sum256(data)
	return sum[:], nil
}

// audited returns the audit action of the commands that Apply audits by itself, including refused ones: all
// that change a right, a definition or the record. Messages, receipts, bursts and calls are in the journal
// and aren't repeated here.
func audited(t command.Type) string {
	switch t {
	case command.GroupSet:
		return "group.set"
	case command.GroupDelete:
		return "group.delete"
	case command.MemberSet:
		return "member.set"
	case command.MemberDelete:
		return "member.delete"
	case command.UnitSet:
		return "unit.set"
	case command.UnitDelete:
		return "unit.delete"
	case command.UserSet:
		return "user.set"
	case command.UserDelete:
		return "user.delete"
	case command.UserSecretSet:
		return "user.secret"
	case command.UserEndSessions:
		return "user.end_sessions"
	case command.ExtensionSet:
		return "extension.set"
	case command.ExtensionDelete:
		return "extension.delete"
	case command.PositionSet:
		return "position.set"
	case command.PositionDelete:
		return "position.delete"
	case command.PositionTake:
		return "position.take"
	case command.PositionGroups:
		return "position.groups"
	case command.PatchSet:
		return "patch.set"
	case command.PatchPart:
		return "patch.part"
	case command.AlertAck:
		return "alert.acknowledge"
	case command.AlertClear:
		return "alert.clear"
	case command.ObjectKeep:
		return "object.keep"
	case command.NodeSet:
		return "node.set"
	case command.NodeWish:
		return "node.wish"
	case command.TokenAdd:
		return "node.token"
	case command.TokenUse:
		return "node.join"
	case command.SiteSet:
		return "site.set"
	case command.SiteRecover:
		return "site.recover"
	case command.VersionRaise:
		return "site.version"
	case command.PeerSet:
		return "peer.set"
	case command.PeerCut:
		return "peer.cut"
	case command.PeerFollow:
		return "peer.follow"
	case command.GapSettle:
		return "peer.settle"
	case command.GroupShare:
		return "group.share"
	}
	return auditedBetweenSites(t)
}

func auditedBetweenSites(t command.Type) string {
	switch t {
	case command.SitePlaceSet:
		return "site.place"
	case command.SiteInvite:
		return "peer.invite"
	case command.SiteEnrol:
		return "peer.enrol"
	case command.EditAnswer:
		return "group.answer"
	case command.EditEnd:
		return "group.withdraw"
	case command.SiteLost:
		return "site.lost"
	case command.SiteFound:
		return "site.found"
	case command.LayerAdd:
		return "layer.add"
	case command.LayerDrop:
		return "layer.drop"
	case command.ContactSet:
		return "contact.set"
	case command.NoticeAdd:
		return "notice.add"
	case command.NoticeEnd:
		return "notice.end"
	case command.TemplateSet:
		return "template.set"
	case command.SheetsPrinted:
		return "import.printed"
	case command.ConferenceOpen:
		return "conference.open"
	case command.PictureAsk:
		return "pictures.ask"
	case command.ConferenceAct:
		return "conference.act"
	case command.SituationLinkAdd:
		return "situation.link"
	case command.SituationLinkRevoke:
		return "situation.revoke"
	case command.PhoneInvite:
		return "phone.invite"
	case command.PhoneInviteEnd:
		return "phone.uninvite"
	case command.PhoneEnrol:
		return "phone.enrol"
	case command.PhoneRevoke:
		return "phone.revoke"
	case command.IncidentOpen:
		return "incident.open"
	case command.IncidentSet:
		return "incident.set"
	case command.IncidentUnfile:
		return "incident.unfile"
	}
	return auditedReports(t)
}

func auditedReports(t command.Type) string {
	switch t {
	case command.ReportDraft:
		return "report.draft"
	case command.ReportDiscard:
		return "report.discard"
	case command.ReportSign:
		return "report.sign"
	case command.ReportReceive:
		return "report.receive"
	case command.ReportPhone:
		return "report.phone"
	case command.ReportWaive:
		return "report.waive"
	case command.ReportMerge:
		return "report.merge"
	case command.ReportTimes:
		return "report.times"
	case command.ReportRules:
		return "report.rules"
	case command.ReportClock:
		return "report.clock"
	}
	return auditedPlans(t)
}

// auditedPlans leaves InjectPlay out: the audit must not tell a scenario.
func auditedPlans(t command.Type) string {
	switch t {
	case command.PlanSet:
		return "plan.set"
	case command.PlanDelete:
		return "plan.delete"
	case command.PlanStart:
		return "plan.start"
	case command.RunLevel:
		return "plan.level"
	case command.StepAdd:
		return "step.add"
	case command.StepSkip:
		return "step.skip"
	case command.StepAnswer:
		return "step.answer"
	case command.ExerciseBegin:
		return "exercise.begin"
	case command.AlertReal:
		return "exercise.real"
	case command.ExerciseEnd:
		return "exercise.end"
	}
	return ""
}

// audit writes the entry of the current command, if its type is audited.
func (c *change) audit(res Result) {
	action := audited(c.cmd.Type)
	if action == "" {
		return
	}
	outcome := "ok"
	if res.Reason != "" {
		outcome = res.Reason
	}
	c.chain(Audit{By: c.cmd.By, Action: action, Target: c.target, Result: outcome, From: c.cmd.From})
}

// addAudit writes the entry of something that isn't a command: a log-in, a break-in, an export.
func (c *change) addAudit(a Audit) error {
	for _, label := range []string{a.By, a.Action, a.Target, a.Result, a.From} {
		if !printable(label, 256) {
			return bad("bad_audit", "an audit entry's fields are printable and at most 256 octets")
		}
	}
	if err := checkText(a.Detail); err != nil {
		return err
	}
	if a.Action == "" || a.Action == trimAction {
		return bad("bad_audit", "an audit entry names an action of its own")
	}
	a.By = cmp.Or(a.By, c.cmd.By)
	a.From = cmp.Or(a.From, c.cmd.From)
	c.chain(a)
	return nil
}

// chain appends an entry to the audit chain.
func (c *change) chain(a Audit) {
	c.n.Audit++
	a.Seq, a.Alg, a.Prev = c.n.Audit, AuditAlg, c.n.Head
	a.At = cmp.Or(a.At, c.at())
	var err error
	a.Hash, err = a.Digest()
	c.Fail(err)
	c.n.Head = a.Hash
	c.n.Oldest = cmp.Or(c.n.Oldest, 1)
	c.Save(tAudit.Seq(a.Seq), a)
}

// trimAction marks the entry that says up to which entry retention has deleted the chain, with the hash of
// that entry.
const trimAction = "audit.trim"

// trimAudit deletes entries that are older than until. It writes this into the chain, so that an auditor can
// tell retention from manipulation.
func (c *change) trimAudit(until Millis, limit *int) {
	var last Audit
	kv.Each(c, tAudit.Key(), nil, false, func(_ kv.Key, a Audit) bool {
		if a.At >= until || *limit == 0 || a.Seq == c.n.Audit {
			return false
		}
		last = a
		*limit--
		return true
	})
	if last.Seq == 0 {
		return
	}
	for seq := c.n.Oldest; seq <= last.Seq; seq++ {
		c.Delete(tAudit.Seq(seq))
	}
	c.n.Oldest = last.Seq + 1
	c.chain(Audit{By: "system", Action: trimAction, Target: strconv.FormatUint(last.Seq, 10), Result: "ok", Detail: hex.EncodeToString(last.Hash)})
}
