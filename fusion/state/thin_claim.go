package state

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/relay/op"
	"github.com/guantong-net/guantong/fusion/relay/tree"
	"github.com/guantong-net/guantong/fusion/state/command"
	"github.com/guantong-net/guantong/fusion/state/kv"
)

const shortOp = 256 // octets of payload

// crossing is an op that waits for a thin link.
type crossing struct {
	kv.Source
	*op.Op
	to       fusion.Site
	circular bool
}

// Claim returns what an op for a site asks of a thin link. Claims aren't stored, so a release may change them.
func (v *View) Claim(o *op.Op, to fusion.Site) (op.Claim, error) {
	return kv.Ask(v.r, func(r kv.Source) op.Claim {
		inner := o.Inside()
		rule, known := declared.ops[inner.Type]
		if !known { // a later release wrote it
			return op.Claim{Class: op.Words}
		}
		claim := rule.claim(crossing{r, inner, to, inner != o})
		claim.For, claim.Routed = sitesServed(o, to), inner != o
		if o.Type == op.CircularVouched && len(claim.Needs) > 0 {
			claim.Needs = claim.Needs[1:] // it brings its sender's name
		}
		setIf(&claim.Class, op.Words, claim.Defines != "" && isNeededAlready(r, o))
		if o.Type == op.CircularPassed && !worthAGuess(o, claim) && claim.For.Minus(routesOf(r).Guessed).Empty() {
			claim.Class = op.Later
		}
		setIf(&claim.Class, op.Later, inner.Origin == to) // it has sent us this, so it knows no way on
		// Outside a tree there is little housekeeping, and a fast link may never come.
		if claim.Class == op.Later && !o.Type.FastOnly() && len(o.Payload) <= shortOp && !treeOf(r).Members.Has(to) {
			claim.Class = op.State
		}
		return claim
	})
}

// isNeededAlready reports whether a definition that we pass on has come by a thin link or on a detour. It then follows
// an op that needs it, which may have left here already.
func isNeededAlready(r kv.Source, o *op.Op) bool {
	self, _ := kv.Get[Site](r, tSite.Key())
	if o.Type != op.CircularPassed {
		return o.Origin != self.Number && treeOf(r).Members.Has(o.Origin)
	}
	p, _ := opPayload[op.Parcel](o)
	return len(p.Path) > 0 && thinNeighbours(r, self.Number).Has(p.Path[len(p.Path)-1])
}

// worthAGuess reports whether a parcel may use a thin link to a neighbour that perhaps can't pass it on. Only flash
// and calls for help are guessed at twice, and so try every station.
func worthAGuess(o *op.Op, c op.Claim) bool {
	p, _ := opPayload[op.Parcel](o)
	least := fusion.Immediate
	setIf(&least, fusion.Flash, len(p.Path) > 0)
	return c.Class == op.Help || c.Vital || o.Level() <= least
}

func sitesServed(o *op.Op, to fusion.Site) tree.Set {
	switch o.Type {
	case op.CircularPassed:
		p, _ := opPayload[op.Parcel](o)
		return op.BranchOf(p.Branches, to)
	case op.CircularVouched:
		x, _ := opPayload[vouchedOp](o)
		return cmp.Or(x.For, tree.SetOf(to))
	}
	return tree.SetOf(to)
}

// ReadsDenseFrames reports whether a neighbour reads the frames that thin links use since release 0.4.
func (v *View) ReadsDenseFrames(s fusion.Site) (bool, error) {
	return kv.Ask(v.r, func(r kv.Source) bool { return !mayRun03(r, s) })
}

func (o crossing) atTerminal() bool { return o.to.Terminal() || o.Origin.Terminal() }

// definitionsOf names a unit, and then the groups.
func definitionsOf(unit fusion.Number, groups ...fusion.Number) []string {
	refs := []string{unitRef(unit)}
	for _, g := range groups {
		refs = append(refs, groupRef(g))
	}
	return refs
}

func (x messageOp) claim(o crossing) op.Claim {
	c := op.Claim{Class: op.Words, Sender: x.From, Needs: definitionsOf(x.From, x.To...)}
	m := Message{From: x.From, To: x.To, Position: x.Position, Text: x.Text}
	if c.Vital = isWithCaller(o, m, o.to); m.HasHelpWords() || (!c.Vital && m.CallsForHelp()) {
		c.Class, c.Subject, c.Chat = op.Help, messageRef(o.ID), !m.HasHelpWords()
	} else if ours, _ := kv.Get[Message](o, tMessage.OfID(o.ID)); ours.Exercise == "" {
		c.Leads = !ours.Order.IsZero() || !ours.CallsOff.IsZero()
	}
	return c
}

// isWithCaller reports whether a message for a site is from or for somebody with an open alert.
// Desks answer another site's people in the alert's group.
func isWithCaller(r kv.Source, m Message, to fusion.Site) bool {
	return slices.ContainsFunc(openAlerts(r), func(a Alert) bool {
		callerIsThere := a.Unit.Site() == to || a.Unit.Terminal() == to
		answer := callerIsThere && m.Position != 0 && slices.Contains(m.To, a.Group)
		return a.Unit == m.From || slices.Contains(m.To, a.Unit) || answer
	})
}

func (x mailOp) claim(o crossing) op.Claim {
	return messageOp{From: x.From, Position: x.Position, To: x.To, Text: x.Text}.claim(o)
}

// An alert names no sender, since nothing that its caller has written may hold it back.
func (x alertOp) claim(crossing) op.Claim {
	c := op.Claim{Class: op.Words, Needs: definitionsOf(x.Unit, x.Group), Leads: x.AckedAt != 0 && x.ClearedAt == 0}
	if x.AckedAt == 0 && x.ClearedAt == 0 {
		c.Class, c.Subject = op.Help, alertRef(x.Alert)
	}
	return c
}

// definition waits until an op needs it.
func (o crossing) definition(ref string) op.Claim {
	c := op.Claim{Class: op.Later, Defines: ref}
	setIf(&c.Written, o.At, !o.circular)
	return c
}

func (x groupOp) claim(o crossing) op.Claim { return o.definition(groupRef(x.Number)) }

func (x unitOp) claim(o crossing) op.Claim {
	c := o.definition(unitRef(x.Number))
	setIf(&c.Class, op.Words, x.Revoked)
	return c
}

// Only changes of the far end's own people cross, since they decide who gets a message there.
func (x membersOp) claim(o crossing) op.Claim {
	t := treeOf(o)
	isThere := func(n fusion.Number) bool {
		return n.Site() == o.to || (t.Within(n.Site(), o.to) && !t.Within(o.Origin, o.to))
	}
	added := slices.ContainsFunc(x.Adds, func(a addOp) bool { return isThere(a.Unit) })
	removed := slices.ContainsFunc(x.Gone, func(g goneOp) bool { return isThere(g.Unit) })
	if x.Whole || !(added || removed) {
		return op.Claim{Class: op.Later}
	}
	return op.Claim{Class: op.State, Needs: []string{groupRef(x.Group)}}
}

// A receipt crosses if the sender waits for this very person.
func (x receiptOp) claim(o crossing) op.Claim {
	m, _ := kv.Get[Message](o, tMessage.OfID(x.Message))
	signed := slices.ContainsFunc(x.Steps, func(s stepOp) bool { return s.State == Signed })
	readAtDesk := (m.Plea != nil || (m.Unclear != nil && m.DutyRoom)) && m.ReadAtDesk() &&
		slices.ContainsFunc(x.Steps, func(s stepOp) bool { return s.By == *m.deskReader() })
	switch {
	case readAtDesk || (signed && o.atTerminal()):
		return op.Claim{Class: op.Words}
	case signed || o.atTerminal() || slices.Contains(m.To, x.Recipient) || hasOpenAlert(o, x.Recipient):
		return op.Claim{Class: op.State}
	}
	return op.Claim{Class: op.Later}
}

func (x evidenceOp) claim(o crossing) op.Claim {
	switch {
	case slices.ContainsFunc(x.Recipients, func(r Recipient) bool { return r.Answers.Help.Yes() }):
		subject := evidenceRef(x.Notice)
		for _, r := range x.Recipients {
			subject += fmt.Sprint(" ", r.Site, "/", r.Unit)
		}
		return op.Claim{Class: op.Help, Subject: subject}
	case len(x.Recipients) > 0:
		return op.Claim{Class: op.Later}
	}
	// The precedence rises with the first overdue person, who thus doesn't wait for the sum's pause.
	return op.Claim{Class: op.Sum, Subject: fmt.Sprint(evidenceRef(x.Notice), o.Origin, o.Precedence)}
}

// An order's start and end are words. The lists of those who have confirmed it are not.
func (x orderOp) claim(o crossing) op.Claim {
	if x.Cause != "" || o.Level() == fusion.Flash {
		return op.Claim{Class: op.Words, Leads: x.Cause == ""}
	}
	return op.Claim{Class: op.State}
}

// A fix is urgent only if it is the place of an alert.
func (x fixOp) claim(o crossing) op.Claim {
	c := op.Claim{Class: op.State, Sender: x.Unit, Needs: definitionsOf(x.Unit)}
	setIf(&c.Class, op.Words, o.Level() != fusion.Routine)
	return c
}

// ifFromNeighbour lets a state cross only as a plain op.
func (o crossing) ifFromNeighbour() op.Claim {
	if o.circular {
		return op.Claim{Class: op.Later}
	}
	return op.Claim{Class: op.State}
}

// News of a burst brings no speech, and only a neighbour of the talker's site gets a sketch of it.
func (x burstOp) claim(o crossing) op.Claim {
	c := o.ifFromNeighbour()
	c.Sender, c.Needs = x.Talker, definitionsOf(x.Talker, x.Groups...)[1:]
	return c
}

func (heardOp) claim(o crossing) op.Claim { return o.ifFromNeighbour() }

// Each site above tells whom it has asked to take an alert, and the parent passes all of that on.
func (callsOp) claim(o crossing) op.Claim { return o.ifFromNeighbour() }

// Without its acknowledgement a circular would cross again.
func (x acksOp) claim(o crossing) op.Claim {
	if slices.ContainsFunc(x.Acks, func(a circularAck) bool { return a.Heard == nil }) {
		return op.Claim{Class: op.Sum, Subject: o.ID.String()}
	}
	return op.Claim{Class: op.Later}
}

func (x pictureOp) claim(crossing) op.Claim {
	return op.Claim{Class: op.Words, Sender: x.Unit, Needs: definitionsOf(x.Unit, x.Group)}
}

func (x reachedOp) claim(crossing) op.Claim {
	return op.Claim{Class: op.Sum, Subject: reachedRef(x.Message)}
}

// Cargo is what an op brings, as a dispatcher knows it.
type Cargo struct {
	Kind string // message, alert, warning, report or other
	ID   fusion.ID
	From fusion.Number // 0: nobody
	Text string        // its text or title
	At   Millis
}

// CargoOf describes an op, or the one inside a parcel or a vouched copy. An unreadable one has only its kind.
func (v *View) CargoOf(o *op.Op) (Cargo, error) {
	o = o.Inside()
	return kv.Ask(v.r, func(r kv.Source) Cargo {
		c := Cargo{Kind: "other", ID: o.ID, At: Millis(o.At)}
		switch o.Type {
		case op.MessageSent:
			x, _ := opPayload[messageOp](o)
			c.Kind, c.From, c.Text = "message", x.From, x.Text
		case op.MailSent:
			x, _ := opPayload[mailOp](o)
			c.Kind, c.ID, c.From, c.Text = "message", x.Message, x.From, x.Text
		case op.AlertChanged, op.AlertCopied:
			x, _ := opPayload[alertOp](o)
			c.Kind, c.ID, c.From, c.Text = "alert", x.Alert, x.Unit, x.Text
		case op.NoticeSent:
			x, _ := opPayload[noticeOp](o)
			n, _ := kv.Get[Notice](r, noticeKey(x.noticeID()))
			c.Kind, c.ID, c.Text = "warning", x.noticeID(), n.Title
		case op.ReportBriefed:
			x, _ := opPayload[briefOp](o)
			c.Kind, c.Text = "report", x.Title
		case op.ReportSent:
			x, _ := opPayload[reportOp](o)
			c.Kind, c.ID, c.Text = "report", x.Report, x.Form.Title
		}
		return c
	})
}

// WithRelayed returns a view in which a message waits for its sites, as if it had been sent. It changes nothing.
func (v *View) WithRelayed(m Message) (*View, error) {
	cmd := command.Command{ID: m.ID, At: int64(m.At), By: m.By}
	c := &change{Overlay: kv.NewOverlay(v.r), rules: declared, cmd: cmd}
	c.counters, _ = kv.Get[counters](c, tCounters.Key())
	c.relayMessage(m)
	return NewView(c.Overlay), c.Failed()
}

// ThinFurtherOn returns those of some sites whose way begins with a fast link, and has a thin one further on.
func (v *View) ThinFurtherOn(sites tree.Set) (tree.Set, error) {
	return kv.Ask(v.r, func(r kv.Source) (thin tree.Set) {
		routes, t := routesOf(r), treeOf(r)
		for s := range sites.Minus(routes.Fast).All() {
			parent := t.Parents.Get(s)
			untried := routes.Reachable.Has(parent) && linksOf(r, parent).Untried.Has(s)
			if routes.Fast.Has(routes.Next.Get(s)) && (untried || routes.Reachable.Has(s)) {
				thin.Add(s)
			}
		}
		return thin
	})
}
