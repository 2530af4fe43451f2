package rulebook

import (
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/apply/apps"
	"github.com/guantong-net/guantong/fusion/state/apply/checkups"
	"github.com/guantong-net/guantong/fusion/state/apply/conferences"
	"github.com/guantong-net/guantong/fusion/state/apply/drawings"
	"github.com/guantong-net/guantong/fusion/state/apply/logins"
	"github.com/guantong-net/guantong/fusion/state/apply/lookups"
	"github.com/guantong-net/guantong/fusion/state/apply/matters"
	"github.com/guantong-net/guantong/fusion/state/apply/nodes"
	"github.com/guantong-net/guantong/fusion/state/apply/notices"
	"github.com/guantong-net/guantong/fusion/state/apply/partners"
	"github.com/guantong-net/guantong/fusion/state/apply/people"
	"github.com/guantong-net/guantong/fusion/state/apply/plans"
	"github.com/guantong-net/guantong/fusion/state/apply/reports"
	"github.com/guantong-net/guantong/fusion/state/apply/reviews"
	"github.com/guantong-net/guantong/fusion/state/apply/sites"
	"github.com/guantong-net/guantong/fusion/state/apply/speech"
	"github.com/guantong-net/guantong/fusion/state/migrate"
)

// Current is the machine of this release. Hooks and retention run in the order of this list, and retention stops at a
// limit. So all nodes need the same order to come to the same state: add a new subject at the end.
var Current = apply.NewMachine(
	partners.Hooks(), people.PersonStatusSubject(),
	apply.RelaySubject(),
	apply.MessageSubject(), apply.SearchSubject(),
	apply.GroupSubject(),
	apply.AlertSubject(),
	speech.CallSubject(),
	reports.Subject(),
	notices.Subject(),
	conferences.Subject(),
	apply.IncidentSubject(),
	plans.Subject(),
	apply.ExerciseSubject(),
	apply.EntrySubject(),
	drawings.LayerSubject(),
	speech.BurstSubject(),
	apply.PhoneSubject(),
	apply.FileSubject(),
	apply.PeerSubject(),
	apply.AuditSubject(),
	apply.RecordSubject(),
	apply.SiteSubject(),
	nodes.Subject(),
	apply.UnitSubject(),
	apply.UserSubject(),
	logins.Subject(),
	logins.ProgramKeySubject(),
	people.ErasureSubject(),
	apply.PositionSubject(),
	people.ImportSubject(),
	apply.RollCallSubject(),
	apply.FixSubject(),
	drawings.PictureSubject(),
	apply.ArrangementSubject(),
	logins.SituationLinkSubject(),
	apply.GroupEditSubject(),
	apply.EnrolmentSubject(),
	sites.LostSubject(),
	apply.LineageSubject(),
	apply.ReleaseSubject(),
	apply.TerminalSubject(),
	drawings.AnnotationSubject(),
	apply.NameplateSubject(),
	drawings.BaseMapSubject(),
	apply.TreeSubject(),
	apply.CircularSubject(),
	lookups.Subject(),
	sites.ConditionSubject(),
	checkups.Subject(),
	notices.RosterSubject(),
	notices.ArrivalSubject(),
	logins.LimitedCASubject(),
	apps.MumbleSubject(),
	drawings.TAKSubject(),
	plans.SignoffSubject(),
	notices.BulletinSubject(),
	drawings.TrackSubject(),
	drawings.DangerZoneSubject(),
	reviews.Subject(),
	reviews.OutageSubject(), reviews.DowntimeSubject(),
	partners.Subject(),
	sites.ThinMoveSubject(),
	apply.CarrierSubject(),
	apply.CopySubject(),
	sites.KeyContactsSubject(),
	apps.StreamKeySubject(),
	apps.EquipmentSubject(),
	sites.EnvelopeSubject(),
	sites.NetKeySubject(),
	migrate.Subject(),
	matters.Subject(),
	sites.FileSketchSubject(),
	sites.TownshipBookSubject(),
)
