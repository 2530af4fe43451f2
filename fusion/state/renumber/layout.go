package renumber

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/matter"
	"github.com/guantong-net/guantong/fusion/state/search"
	"github.com/guantong-net/guantong/fusion/state/table"
)

// The number of a unit, group or position contains its site's number. This file lists where each table has such
// numbers, in its keys and its values. Every table must be listed here, or renumbering fails.

// recordLayout says where a kind of record has numbers. The first layout of its table that matches counts;
// a record that matches none stays as it is.
type recordLayout struct {
	table kv.Table
	// key is a pattern for the start of the key. Its parts are NUMBER, SITE, SEQ (8 octets), ID, DIGITS (a number as
	// text) and literal tags, such as "r", which tell the kinds of record in one table apart.
	key   string
	value func(*Site, []byte) ([]byte, error) // nil: the value has no numbers
}

func peopleLayouts() []recordLayout {
	return []recordLayout{
		{table.Counters, "", renumbered[state.Counters]},
		{table.Site, "", renumbered[state.Site]},
		{table.Group, "NUMBER", renumbered[state.Group]},
		{table.Unit, "NUMBER", renumbered[state.Unit]},
		{table.Position, "NUMBER", renumbered[state.Position]},
		{table.Member, "NUMBER NUMBER", renumbered[state.Member]},
		{table.Membership, "NUMBER NUMBER", nil},
		{table.MemberCount, "NUMBER", nil},
		{table.User, "", renumbered[state.User]},
		{table.UserOfUnit, "NUMBER", nil},
		{table.Extension, "NUMBER", renumbered[state.Extension]},
		{table.ExtensionName, "", renumbered[fusion.Number]},
		{table.ExtensionSecret, "NUMBER", renumbered[state.ExtensionSecret]},
		{table.Contact, "NUMBER", renumbered[state.Contact]},
		{table.RadioOwner, "", renumbered[fusion.Number]},
		{table.Roster, "r", renumbered[state.DutyRoster]},
		{table.Roster, "a", renumbered[state.Absence]},
		{table.Reach, "t NUMBER", renumbered[[]state.ReachTest]},
		{table.Reach, "qcall NUMBER", nil},
		{table.Reach, "qtext NUMBER", nil},
		{table.Seen, "NUMBER", renumbered[state.Seen]},
		{table.Fix, "NUMBER", renumbered[state.Fix]},
		{table.Track, "p NUMBER", nil},
		{table.Track, "e NUMBER", nil},
		{table.TrackTime, "0 SEQ NUMBER", nil},
		{table.TrackTime, "1 SEQ NUMBER", nil},
		{table.TrackTime, "2 SEQ NUMBER", nil},
		{table.PersonStatus, "NUMBER", renumbered[state.PersonStatus]},
		{table.Arrangement, "/ DIGITS", renumbered[state.PositionGroups]},
		{table.Arrangement, "", renumbered[state.Arrangement]},
		{table.Import, "s", renumbered[state.AccountSheet]},
		{table.Phone, "i", renumbered[state.PhoneInvitation]},
		{table.Phone, "p", renumbered[state.EnrolledPhone]},
		{table.Phone, "m NUMBER", renumbered[[]fusion.Number]},
		{table.Phone, "n NUMBER", renumbered[state.Arrival]},
		{table.Mumble, "d", renumbered[state.MumbleDevice]},
		{table.TAK, "", renumbered[state.TAKDevice]},
		{table.LeftOut, "NUMBER", renumbered[[]fusion.Number]},
		{table.EndedGroup, "NUMBER", nil},
		{table.Retired, "NUMBER", nil},
		{table.FormerMember, "m NUMBER", nil},
		{table.FormerMember, "g NUMBER SEQ NUMBER", renumbered[state.FormerMember]},
		{table.FormerMember, "u NUMBER SEQ NUMBER", renumbered[state.FormerMember]},
		{table.Edit, "F NUMBER", nil},
		{table.Edit, "I", renumbered[fusion.Number]},
		{table.Edit, "N NUMBER", renumbered[state.PastNames]},
		{table.Edit, "S", renumbered[fusion.Number]},
		{table.Edit, "W NUMBER", renumbered[state.MemberSweep]},
		{table.Edit, "m NUMBER NUMBER", renumbered[state.MemberSet]},
		{table.Tree, "B", renumbered[state.BackupNumbers]},
		{table.Tree, "b", nil},
		{table.Tree, "g NUMBER", renumbered[state.GroupSharing]},
	}
}

func trafficLayouts() []recordLayout {
	return []recordLayout{
		{table.Patch, "", renumbered[state.Patch]},
		{table.PatchOf, "NUMBER", nil},
		{table.Message, "", renumbered[state.Message]},
		{table.Mailbox, "NUMBER", nil},
		{table.Unsigned, "NUMBER", nil},
		{table.UnreadOf, "NUMBER", nil},
		{table.Unopened, "NUMBER NUMBER", renumbered[state.UnopenedThread]},
		{table.Receipt, "ID NUMBER", renumbered[state.Receipt]},
		{table.Alert, "", renumbered[state.Alert]},
		{table.Burst, "", renumbered[state.Burst]},
		{table.BurstGroup, "NUMBER", nil},
		{table.BurstTalker, "NUMBER", nil},
		{table.Call, "", renumbered[state.CallRecord]},
		{table.File, "", renumbered[state.StoredFile]},
		{table.RollCall, "", renumbered[state.RollCall]},
		{table.RollIndex, "t", renumbered[apply.Untold]},
		{table.RollIndex, "c NUMBER", nil},
		{table.MessageCame, "l NUMBER", nil},
		{table.StandingOrder, "NUMBER", nil},
		{table.Heeded, "NUMBER", nil},
		{table.Unlisted, "", renumbered[[]fusion.Number]},
		{table.Conference, "", renumbered[state.Conference]},
		{table.ConferenceOf, "NUMBER", nil},
		{table.Attendee, "ID DIGITS", renumbered[state.Attendee]},
		{table.Minute, "", renumbered[state.Minute]},
		{table.Picture, "", renumbered[state.PictureRequest]},
	}
}

func dutyLayouts() []recordLayout {
	return []recordLayout{
		{table.Handover, "NUMBER", renumbered[state.Handover]},
		{table.Entry, "", renumbered[state.Entry]},
		{table.Incident, "", renumbered[state.Incident]},
		{table.IncidentItem, "ID unit/ DIGITS", renumbered[state.IncidentItem]},
		{table.IncidentItem, "", renumbered[state.IncidentItem]},
		{table.Layer, "", renumbered[state.Layer]},
		{table.Annotation, "a", renumbered[state.StoredAnnotation]},
		{table.Annotation, "d", renumbered[state.TAKDevice]},
		{table.Annotation, "w", renumbered[[]state.ToldDrawing]},
		{table.Annotation, "g NUMBER", nil},
		{table.ZoneVisits, "", renumbered[state.ZoneVisits]},
		{table.Partner, "", renumbered[state.Partner]},
		{table.Disclosure, "", renumbered[state.Disclosure]},
		{table.SituationLink, "", renumbered[state.SituationLink]},
		{table.StreamKey, "", renumbered[state.StreamKey]},
		{table.Plan, "p", renumbered[state.Plan]},
		{table.Plan, "v", renumbered[state.Plan]},
		{table.Plan, "r", renumbered[state.PlanRun]},
		{table.Plan, "c", renumbered[state.PlanContent]},
		{table.Plan, "s", renumbered[state.RunStep]},
		{table.Plan, "e", renumbered[state.Exercise]},
		{table.Plan, "i", renumbered[state.Inject]},
		{table.Plan, "D NUMBER", nil},
		{table.Signoff, "", renumbered[state.Signoff]},
		{table.Matter, "m", renumbered[matter.Matter]},
		{table.Matter, "p ID", nil},
		{table.MatterEnded, "", nil},
		{table.Report, "r", renumbered[state.Report]},
		{table.Report, "c", renumbered[state.ReportChain]},
		{table.Report, "s", renumbered[state.ReportRules]},
		{table.Report, "instruction", renumbered[fusion.Number]},
		{table.Report, "u NUMBER", nil},
		{table.Report, "x NUMBER", nil},
		{table.Report, "t SITE NUMBER", nil},
		{table.Report, "w SITE NUMBER", nil},
		{table.Notice, "n", renumbered[state.Notice]},
		{table.Notice, "c NUMBER", renumbered[state.NoticeCall]},
		{table.Listed, "u NUMBER", nil},
		{table.NoticeList, "ID r SITE NUMBER", renumbered[state.Recipient]},
		{table.NoticeList, "ID a SITE NUMBER", nil},
		{table.DivisionName, "", nil},
		{table.NoticeList, "ID x", renumberedRecipientKey},
		{table.NoticeList, "ID s SITE", renumbered[state.SiteTally]},
		{table.NoticeList, "ID l", renumbered[state.NoticeOutlet]},
	}
}

// tablesWithoutNumbers stay as they are. So does the audit chain, whose hashes cover the old numbers.
func tablesWithoutNumbers() []kv.Table {
	return append(search.Tables(),
		table.Audit, table.UserSecret, table.Node, table.Recovery, table.Version, table.Place, table.LimitedCA, table.Emblem, table.BaseMap, table.Done, table.DoneTime,
		table.MessageTime, table.MessageSeq, table.Lifetime, table.UnreadText, table.AlertTime, table.AlertOpen, table.AlertEnded, table.BurstTime, table.CallTime,
		table.Arrival, table.Carried, table.MissedCall,
		table.FileTime, table.FileRef, table.ConferenceTime, table.Attendees, table.EntryTime, table.IncidentTime, table.IncidentOpen, table.IncidentItems,
		table.RunTime, table.ExerciseTime, table.AnnotationDeleted, table.NoticeTime, table.Release, table.Checkup, table.Login, table.ProgramKey,
		table.HandOut, table.Timeline, table.Outage, table.OrderDue, table.Stun, table.Equipment,
	)
}

// tablesDroppedByRenumbering hold events, tokens that name the old number, and data for other sites.
func tablesDroppedByRenumbering() []kv.Table {
	return []kv.Table{
		table.Event, table.Token, table.Invitation, table.Tree, table.Condition, table.Lookup, table.FixFeed, table.FixRelay, table.AlertCopy,
		table.Circular, table.CircularDue, table.CircularSent, table.Peer, table.Share, table.WideShare, table.Copy, table.Told, table.ToldFar,
		table.Carriage, table.WideCarriage, table.Await, table.AwaitOf, table.Refused, table.Heard, table.Lost, table.Missed, table.Lineage, table.Bulletin,
		table.FileSketch, table.TownshipBook,
	}
}
