package state

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/command"
	"github.com/guantong-net/guantong/fusion/kv"
)

// ErrUnknownCommand stops the application of the log: the command, or a field of it, comes from a newer
// version and must not be skipped. The node continues as an island until it is upgraded.
var ErrUnknownCommand = errors.New("state: command of a newer version")

// Machine applies commands. It has no state of its own: everything is in the transaction.
type Machine struct {
	version  uint32 // the highest cluster version whose commands it knows
	handlers map[command.Type]handler
}

// handler applies one type of command. If run returns a *fusion.Error, the command is refused. Failures of the
// store are kept by the overlay.
type handler struct {
	run   func(*change) error
	check func(command.Command) error // whether this version can read the payload
	since uint32                      // the cluster version that the command needs; 0: any
}

// New makes a Machine that knows all commands of this version.
func New() *Machine {
	m := &Machine{version: ClusterVersion, handlers: firstCommands()}
	for since, more := range laterCommands() {
		for t, h := range more {
			h.since = since
			m.handlers[t] = h
		}
	}
	m.handlers[command.Batch] = handler{run: on(m.batch).run, check: m.checkBatch}
	return m
}

// Knows reports whether this version can apply a type of command.
func (m *Machine) Knows(t command.Type) bool { _, ok := m.handlers[t]; return ok }

// Check refuses a command that this version can't read. It runs before a command goes into the log: an
// unknown field there would stop every node.
func (m *Machine) Check(cmd command.Command) error {
	h, ok := m.handlers[cmd.Type]
	if !ok || cmd.Version != command.Version {
		return bad("unknown_command", "no command of type %d in version %d", cmd.Type, cmd.Version)
	}
	return h.check(cmd)
}

// change is the application of one command.
type change struct {
	*kv.Overlay
	cmd    command.Command
	n      counters
	events []Event
	target string // the object that the audit entry names
	object bool   // the command made an object, which has the command's ID
}

// Apply applies a command, once per request ID, and returns its result and events. A refusal is a Result.
// After an error (ErrUnknownCommand, or a store that fails) the caller must not commit. The index is the
// command's position in the log; it appears in errors only.
func (m *Machine) Apply(tx kv.Tx, cmd command.Command, index uint64) (Result, []Event, error) {
	res, events, err := m.apply(tx, cmd)
	if err != nil {
		return Result{}, nil, fmt.Errorf("apply command %d (type %d) at index %d: %w", cmd.Version, cmd.Type, index, err)
	}
	return res, events, nil
}

func (m *Machine) apply(tx kv.Tx, cmd command.Command) (Result, []Event, error) {
	if !m.Knows(cmd.Type) || cmd.Version != command.Version {
		if cmd.Flags&command.Skippable != 0 {
			return Result{}, nil, nil
		}
		return Result{}, nil, ErrUnknownCommand
	}
	c := &change{Overlay: kv.NewOverlay(tx), cmd: cmd}
	c.n, _ = kv.Get[counters](c, tCounters.Key())
	before, done := recall(c, c.n, cmd)
	if done || c.Failed() != nil {
		return before, nil, c.Failed()
	}
	counts := c.n
	err := m.run(c)
	if err == nil {
		err = c.settle(nil)
	}
	if refusal := (*fusion.Error)(nil); c.Failed() == nil && errors.As(err, &refusal) {
		c = &change{Overlay: kv.NewOverlay(tx), cmd: cmd, n: counts, target: c.target}
		err = c.settle(refusal)
	}
	if err = cmp.Or(c.Failed(), err); err != nil {
		return Result{}, nil, err
	}
	res, _ := recall(c, c.n, cmd)
	return res, c.events, c.Flush(tx)
}

func (m *Machine) run(c *change) error {
	return m.handlers[c.cmd.Type].run(c)
}

// settle writes the records that follow from every command: its audit entry, its outcome, and the counters.
func (c *change) settle(refusal *fusion.Error) error {
	res := Result{}
	if refusal != nil {
		res = Result{Fault: uint8(refusal.Fault), Reason: refusal.Reason, Detail: refusal.Detail}
	} else if len(c.events) > 0 {
		res.Seq = c.n.Event
	}
	c.audit(res)
	c.remember(res)
	c.n.HLC = max(c.n.HLC, c.cmd.HLC)
	c.Save(tCounters.Key(), c.n)
	if refusal != nil {
		return nil
	}
	return c.CheckSize()
}

// emit appends an event with the new state of an object.
func (c *change) emit(kind, objectKey string, data any) {
	c.record(Event{Type: kind, Key: objectKey, Data: data})
}

// gone appends an event that says that an object was deleted.
func (c *change) gone(kind, objectKey string) {
	c.record(Event{Type: kind, Key: objectKey, Gone: true})
}

func (c *change) record(e Event) {
	c.n.Event++
	e.Seq, e.At = c.n.Event, c.at()
	c.events = append(c.events, e)
	c.saveEvent(e)
}

// next returns the sequence number of the next event. It becomes the revision of the object in that event.
func (c *change) next() uint64 { return c.n.Event + 1 }

func (c *change) at() Millis { return Millis(c.cmd.At) }

func payload[T any](cmd command.Command) (T, error) {
	var v T
	err := command.Unmarshal(cmd.Payload, &v)
	if errors.Is(err, command.ErrUnknownField) {
		return v, fmt.Errorf("%w: %w", ErrUnknownCommand, err)
	}
	if err != nil {
		return v, bad("bad_payload", "the payload of command type %d cannot be read", cmd.Type)
	}
	return v, nil
}

// on makes a handler from a function that takes the decoded payload.
func on[T any](f func(*change, T) error) handler {
	return handler{
		run: func(c *change) error {
			v, err := payload[T](c.cmd)
			if err != nil {
				return err
			}
			return f(c, v)
		},
		check: func(cmd command.Command) error {
			_, err := payload[T](cmd)
			return err
		},
	}
}

// firstCommands returns the commands that release b87ba9f knew.
func firstCommands() map[command.Type]handler {
	return map[command.Type]handler{
		command.GroupSet:         on((*change).setGroup),
		command.GroupDelete:      on((*change).deleteGroup),
		command.MemberSet:        on((*change).setMember),
		command.MemberDelete:     on((*change).deleteMember),
		command.UnitSet:          on((*change).setUnit),
		command.UnitDelete:       on((*change).deleteUnit),
		command.UserSet:          on((*change).setUser),
		command.UserDelete:       on((*change).deleteUser),
		command.UserSecretSet:    on((*change).setUserSecret),
		command.UserEndSessions:  on((*change).endSessions),
		command.ExtensionSet:     on((*change).setExtension),
		command.ExtensionDelete:  on((*change).deleteExtension),
		command.PositionSet:      on((*change).setPosition),
		command.PositionDelete:   on((*change).deletePosition),
		command.PositionTake:     on((*change).takePosition),
		command.PatchSet:         on((*change).setPatch),
		command.PatchPart:        on((*change).partPatch),
		command.MessagePost:      on((*change).postMessage),
		command.ReceiptAdd:       on((*change).addReceipt),
		command.AlertRaise:       on((*change).raiseAlert),
		command.AlertAck:         on((*change).ackAlert),
		command.AlertClear:       on((*change).clearAlert),
		command.AlertEscalate:    on((*change).escalateAlert),
		command.BurstIndex:       on((*change).indexBurst),
		command.CallLog:          on((*change).logCall),
		command.FileStored:       on((*change).storeFile),
		command.ObjectKeep:       on((*change).keepObject),
		command.AuditAdd:         on((*change).addAudit),
		command.Expire:           on((*change).expire),
		command.EventsTrim:       on((*change).trimEvents),
		command.SiteSet:          on((*change).setSite),
		command.NodeSet:          on((*change).setNode),
		command.NodeWish:         on((*change).wishNode),
		command.TokenAdd:         on((*change).addToken),
		command.TokenUse:         on((*change).useToken),
		command.SiteRecover:      on((*change).recoverSite),
		command.VersionRaise:     on((*change).raiseVersion),
		command.NodeAnnounce:     on((*change).announceNode),
		command.PeerSet:          on((*change).setPeer),
		command.PeerCut:          on((*change).cutPeer),
		command.GroupShare:       on((*change).shareGroup),
		command.RelayTake:        on((*change).takeLetters),
		command.RelayForwarded:   on((*change).forwarded),
		command.ContentHere:      on((*change).contentHere),
		command.ContentAt:        on((*change).progress),
		command.ContentGone:      on((*change).contentGone),
		command.SitePlaceSet:     on((*change).setPlace),
		command.SiteInvite:       on((*change).inviteSite),
		command.SiteEnrol:        on((*change).enrolInvited),
		command.EditAnswer:       on((*change).answerRequest),
		command.EditEnd:          on((*change).endOverlay),
		command.FixSet:           on((*change).setFix),
		command.SiteLost:         on((*change).loseSite),
		command.SiteFound:        on((*change).findSite),
		command.LayerAdd:         on((*change).addLayer),
		command.LayerDrop:        on((*change).dropLayer),
		command.RollCallSet:      on((*change).setRollCall),
		command.BurstSketch:      on((*change).sendSketch),
		command.ConferenceOpen:   on((*change).openConference),
		command.ConferenceAct:    on((*change).actInConference),
		command.ConferenceAttend: on((*change).attendConference),
		command.ArrangementSet:   on((*change).setArrangement),
		command.PictureAsk:       on((*change).askPictures),
		command.PictureReply:     on((*change).replyPictures),
	}
}

// laterCommands returns the commands that came later, by their cluster version.
func laterCommands() map[uint32]map[command.Type]handler {
	return map[uint32]map[command.Type]handler{
		5: {
			command.PositionGroups:      on((*change).setPositionGroups),
			command.SituationLinkAdd:    on((*change).addSituationLink),
			command.SituationLinkRevoke: on((*change).revokeSituationLink),
			command.ContactSet:          on((*change).setContact),
			command.UnitsSeen:           on((*change).seeUnits),
			command.EntryAdd:            on((*change).addEntry),
			command.IncidentOpen:        on((*change).openIncident),
			command.IncidentSet:         on((*change).setIncident),
			command.IncidentFile:        on((*change).fileItem),
			command.IncidentUnfile:      on((*change).unfileItem),
			command.PositionIncident:    on((*change).setPositionIncident),
		},
		6: {
			command.PeopleImport:  on((*change).stepImport),
			command.SheetsPrinted: on((*change).putSheetsAway),
		},
		8: {
			command.PhoneInvite:    on((*change).invitePhones),
			command.PhoneInviteEnd: on((*change).endPhoneInvitation),
			command.PhoneEnrol:     on((*change).enrolPhone),
			command.PhoneRevoke:    on((*change).revokePhone),
			command.PhonePush:      on((*change).subscribePhone),
		},
		9: {
			command.ReportDraft:   on((*change).draftReport),
			command.ReportDiscard: on((*change).discardReport),
			command.ReportSign:    on((*change).signReport),
			command.ReportGive:    on((*change).giveReport),
			command.ReportAttach:  on((*change).addReportPhotos),
			command.ReportReceive: on((*change).receiveReport),
			command.ReportPhone:   on((*change).phoneReport),
			command.ReportWaive:   on((*change).waiveReport),
			command.ReportMerge:   on((*change).mergeReports),
			command.ReportTimes:   on((*change).setReportTimes),
			command.ReportRules:   on((*change).setReportRules),
			command.ReportClock:   on((*change).jumpClock),

			command.NoticeAdd:    on((*change).addNotice),
			command.NoticeEnd:    on((*change).endNotice),
			command.NoticeList:   on((*change).listRecipients),
			command.NoticeFind:   on((*change).noteFindings),
			command.NoticeClaim:  on((*change).claimAttempts),
			command.NoticeOutlet: on((*change).stepOutlet),
			command.NoticeReport: on((*change).reportEvidence),
			command.TemplateSet:  on((*change).setTemplate),

			command.PlanSet:       on((*change).setPlan),
			command.PlanDelete:    on((*change).deletePlan),
			command.PlanStart:     on((*change).startPlan),
			command.RunLevel:      on((*change).setRunLevel),
			command.StepAdd:       on((*change).addStep),
			command.StepSkip:      on((*change).skipStep),
			command.StepProgress:  on((*change).progressStep),
			command.StepAnswer:    on((*change).answerStep),
			command.ExerciseBegin: on((*change).beginExercise),
			command.ExerciseEnd:   on((*change).endExercise),
			command.InjectPlay:    on((*change).playInject),
		},
		10: {
			command.AlertReal:  on((*change).declareReal),
			command.PeerHeard:  on((*change).hearIncarnation),
			command.PeerFollow: on((*change).chooseIncarnation),
			command.ReleaseSet: on((*change).setRelease),
			command.GapSettle:  on((*change).settleGap),
		},
	}
}

// batch applies several commands as one. If one is refused, all are.
func (m *Machine) batch(c *change, b BatchChange) error {
	if len(b.Commands) == 0 {
		return fusion.E(fusion.BadRequest, "empty_batch", "a batch holds at least one command")
	}
	for i, inner := range b.Commands {
		if err := m.inBatch(c, inner); err != nil {
			if refusal := (*fusion.Error)(nil); errors.As(err, &refusal) {
				return fusion.E(refusal.Fault, refusal.Reason, "command %d of the batch: %s", i+1, refusal.Detail)
			}
			return err
		}
	}
	return nil
}

func (m *Machine) checkBatch(cmd command.Command) error {
	b, err := payload[BatchChange](cmd)
	for _, inner := range b.Commands {
		if err == nil && inner.Type != command.Batch {
			err = m.Check(inner)
		}
	}
	return err
}

func (m *Machine) inBatch(c *change, cmd command.Command) error {
	if cmd.Type == command.Batch || cmd.ID.IsZero() {
		return fusion.E(fusion.BadRequest, "bad_batch", "an inner command is a batch itself, or has no request ID")
	}
	if !m.Knows(cmd.Type) || cmd.Version != command.Version {
		if cmd.Flags&command.Skippable != 0 {
			return nil
		}
		return ErrUnknownCommand
	}
	res, done := recall(c, c.n, cmd)
	if done {
		return res.Err()
	}
	inner := &change{Overlay: c.Overlay, cmd: cmd, n: c.n}
	if err := m.run(inner); err != nil {
		return err
	}
	if err := inner.settle(nil); err != nil {
		return err
	}
	c.n = inner.n
	c.events = append(c.events, inner.events...)
	return nil
}
