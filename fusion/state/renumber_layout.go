package state

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state/kv"
	"github.com/guantong-net/guantong/fusion/state/search"
)

// recordLayout says where a kind of record has numbers. The first layout of its table that matches counts;
// a record that matches none stays as it is.
type recordLayout struct {
	table kv.Table
	// key lists the first parts of the key: NUMBER, SITE, SEQ, ID, DIGITS for a number as text, or a literal tag.
	key   string
	value func(*SiteRenumbering, []byte) ([]byte, error) // nil: the value has no numbers
}

func peopleLayouts() []recordLayout {
	return []recordLayout{
		{tCounters, "", renumbered[counters]},
		{tSite, "", renumbered[Site]},
		{tGroup, "NUMBER", renumbered[Group]},
		{tUnit, "NUMBER", renumbered[Unit]},
		{tPosition, "NUMBER", renumbered[Position]},
		{tMember, "NUMBER NUMBER", renumbered[Member]},
		{tMembership, "NUMBER NUMBER", nil},
		{tMemberCount, "NUMBER", nil},
		{tUser, "", renumbered[User]},
		{tUserOfUnit, "NUMBER", nil},
		{tExtension, "NUMBER", renumbered[Extension]},
		{tExtensionName, "", renumbered[fusion.Number]},
		{tExtensionSecret, "NUMBER", renumbered[ExtensionSecret]},
		{tContact, "NUMBER", renumbered[Contact]},
		{tRoster, "r", renumbered[DutyRoster]},
		{tRoster, "a", renumbered[Absence]},
		{tReach, "t NUMBER", renumbered[[]ReachTest]},
		{tReach, "qcall NUMBER", nil},
		{tReach, "qtext NUMBER", nil},
		{tSeen, "NUMBER", renumbered[Seen]},
		{tFix, "NUMBER", renumbered[Fix]},
		{tTrack, "p NUMBER", nil},
		{tTrack, "e NUMBER", nil},
		{tTrackTime, "0 SEQ NUMBER", nil},
		{tTrackTime, "1 SEQ NUMBER", nil},
		{tTrackTime, "2 SEQ NUMBER", nil},
		{tPersonStatus, "NUMBER", renumbered[PersonStatus]},
		{tArrangement, "/ DIGITS", renumbered[PositionGroups]},
		{tArrangement, "", renumbered[Arrangement]},
		{tImport, "s", renumbered[AccountSheet]},
		{tPhone, "i", renumbered[PhoneInvitation]},
		{tPhone, "p", renumbered[EnrolledPhone]},
		{tPhone, "m NUMBER", renumbered[[]fusion.Number]},
		{tPhone, "n NUMBER", renumbered[Arrival]},
		{tMumble, "d", renumbered[MumbleDevice]},
		{tTAK, "", renumbered[TAKDevice]},
		{tLeftOut, "NUMBER", renumbered[[]fusion.Number]},
		{tEndedGroup, "NUMBER", nil},
		{tRetired, "NUMBER", nil},
		{tFormerMember, "m NUMBER", nil},
		{tFormerMember, "g NUMBER SEQ NUMBER", renumbered[FormerMember]},
		{tFormerMember, "u NUMBER SEQ NUMBER", renumbered[FormerMember]},
		{tEdit, "F NUMBER", nil},
		{tEdit, "I", renumbered[fusion.Number]},
		{tEdit, "S", renumbered[fusion.Number]},
		{tEdit, "W NUMBER", renumbered[memberSweep]},
		{tEdit, "m NUMBER NUMBER", renumbered[memberSet]},
		{tTree, "B", renumbered[BackupNumbers]},
		{tTree, "b", nil},
		{tTree, "g NUMBER", renumbered[GroupSharing]},
	}
}

func trafficLayouts() []recordLayout {
	return []recordLayout{
		{tPatch, "", renumbered[Patch]},
		{tPatchOf, "NUMBER", nil},
		{tMessage, "", renumbered[Message]},
		{tMailbox, "NUMBER", nil},
		{tUnsigned, "NUMBER", nil},
		{tUnreadOf, "NUMBER", nil},
		{tUnopened, "NUMBER NUMBER", renumbered[UnopenedThread]},
		{tReceipt, "ID NUMBER", renumbered[Receipt]},
		{tAlert, "", renumbered[Alert]},
		{tBurst, "", renumbered[Burst]},
		{tBurstGroup, "NUMBER", nil},
		{tBurstTalker, "NUMBER", nil},
		{tCall, "", renumbered[CallRecord]},
		{tFile, "", renumbered[storedFile]},
		{tRollCall, "", renumbered[RollCall]},
		{tRollIndex, "t", renumbered[untold]},
		{tRollIndex, "c NUMBER", nil},
		{tMessageCame, "l NUMBER", nil},
		{tStandingOrder, "NUMBER", nil},
		{tHeeded, "NUMBER", nil},
		{tUnlisted, "", renumbered[[]fusion.Number]},
		{tConference, "", renumbered[Conference]},
		{tConferenceOf, "NUMBER", nil},
		{tAttendee, "ID DIGITS", renumbered[Attendee]},
		{tMinute, "", renumbered[Minute]},
		{tPicture, "", renumbered[PictureRequest]},
	}
}

func dutyLayouts() []recordLayout {
	return []recordLayout{
		{tHandover, "NUMBER", renumbered[Handover]},
		{tEntry, "", renumbered[Entry]},
		{tIncident, "", renumbered[Incident]},
		{tIncidentItem, "ID unit/ DIGITS", renumbered[IncidentItem]},
		{tIncidentItem, "", renumbered[IncidentItem]},
		{tLayer, "", renumbered[Layer]},
		{tAnnotation, "a", renumbered[storedAnnotation]},
		{tAnnotation, "d", renumbered[TAKDevice]},
		{tAnnotation, "w", renumbered[[]ToldDrawing]},
		{tAnnotation, "g NUMBER", nil},
		{tZoneVisits, "", renumbered[ZoneVisits]},
		{tPartner, "", renumbered[Partner]},
		{tDisclosure, "", renumbered[Disclosure]},
		{tSituationLink, "", renumbered[SituationLink]},
		{tStreamKey, "", renumbered[StreamKey]},
		{tPlan, "p", renumbered[Plan]},
		{tPlan, "v", renumbered[Plan]},
		{tPlan, "r", renumbered[PlanRun]},
		{tPlan, "c", renumbered[PlanContent]},
		{tPlan, "s", renumbered[RunStep]},
		{tPlan, "e", renumbered[Exercise]},
		{tPlan, "i", renumbered[Inject]},
		{tPlan, "D NUMBER", nil},
		{tSignoff, "", renumbered[Signoff]},
		{tReport, "r", renumbered[Report]},
		{tReport, "c", renumbered[ReportChain]},
		{tReport, "s", renumbered[ReportRules]},
		{tReport, "instruction", renumbered[fusion.Number]},
		{tReport, "u NUMBER", nil},
		{tReport, "x NUMBER", nil},
		{tReport, "t SITE NUMBER", nil},
		{tReport, "w SITE NUMBER", nil},
		{tNotice, "n", renumbered[Notice]},
		{tNotice, "c NUMBER", renumbered[NoticeCall]},
		{tListed, "u NUMBER", nil},
		{tNoticeList, "ID r SITE NUMBER", renumbered[Recipient]},
		{tNoticeList, "ID a SITE NUMBER", nil},
		{tDivisionName, "", nil},
		{tNoticeList, "ID x", renumberedRecipientKey},
		{tNoticeList, "ID s SITE", renumbered[SiteTally]},
		{tNoticeList, "ID l", renumbered[NoticeOutlet]},
	}
}

// tablesWithoutNumbers stay as they are. So does the audit chain, whose hashes cover the old numbers.
func tablesWithoutNumbers() []kv.Table {
	return append(search.Tables(),
		tAudit, tUserSecret, tNode, tRecovery, tVersion, tPlace, tLimitedCA, tEmblem, tBaseMap, tDone, tDoneTime,
		tMessageTime, tMessageSeq, tLifetime, tUnreadText, tAlertTime, tAlertOpen, tAlertEnded, tBurstTime, tCallTime,
		tArrival, tCarried, tMissedCall,
		tFileTime, tFileRef, tConferenceTime, tAttendees, tEntryTime, tIncidentTime, tIncidentOpen, tIncidentItems,
		tRunTime, tExerciseTime, tAnnotationDeleted, tNoticeTime, tRelease, tCheckup, tLogin, tProgramKey,
		tHandOut, tTimeline, tOutage, tOrderDue,
	)
}

// tablesDroppedByRenumbering hold events, tokens that name the old number, and data for other sites.
func tablesDroppedByRenumbering() []kv.Table {
	return []kv.Table{
		tEvent, tToken, tInvitation, tTree, tCondition, tLookup, tFixFeed, tFixRelay, tAlertCopy,
		tCircular, tCircularDue, tCircularSent, tPeer, tShare, tWideShare, tCopy, tTold, tToldFar,
		tCarriage, tWideCarriage, tAwait, tAwaitOf, tRefused, tHeard, tLost, tMissed, tLineage, tBulletin,
	}
}
