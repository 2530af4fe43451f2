package server

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"time"

	"github.com/guantong-net/guantong/clients/roster/townshipbook"
	"github.com/guantong-net/guantong/cmd/internal/config"
	"github.com/guantong-net/guantong/cmd/internal/datadir"
	"github.com/guantong-net/guantong/fusion"
)

// server is one node. It only joins its parts: newServer opens them, and parts.go lists their jobs.
type server struct {
	core
	out        io.Writer // shows the passwords of a new site
	siteSource           // how the node gets its site

	clock     nodeClock
	power     powerSupply
	nodes     siteNodes
	storage   storage
	people    people
	help      helpCalls
	speech    siteSpeech
	pictures  sitePictures
	telephony telephony
	links     siteLinks
	enrolment siteEnrolment
	equipment equipment
	warnings  warningDesk
	orders    orderDesk
	duty      dutyJobs
	townships townshipbook.Keeper
	partners  partnerSites
	apps      apps
	console   console
	backups   backups
	upgrade   upgrade
	health    siteHealth
	profiles  *profiler
	control   *control
}

// siteSource says how a node without data gets its site.
type siteSource struct {
	invitation string // TOKEN@host:port of the site to join
	noTrial    bool   // without an invitation, fail if there is no site instead of setting up a trial site
	leaveTrial func() // stops a trial site whose first page has taken a code; nil: there is no such page
}

// newServer creates the parts in the order in which they need one another. Nothing is served yet.
func newServer(ctx context.Context, c config.Config, source siteSource, reloads *reloadSource, log *slog.Logger,
	out io.Writer) (*server, error) {
	s := &server{out: out, siteSource: source}
	s.core = core{cfg: c, log: log, started: time.Now(), now: time.Now, data: datadir.New(c, log)}
	s.join()
	s.equipment.reloads = reloads
	for _, step := range []struct {
		name string
		open func(context.Context) error
	}{
		{"data directory", func(context.Context) error { return s.data.Open() }},
		{"rehearsal", s.isolateRehearsal},
		{"fence", func(context.Context) error { return s.data.CheckFence() }},
		{"invitation", func(ctx context.Context) error { return s.data.Join(ctx, s.invitation) }},
		{"keys", s.openKeys},
		{"clock", s.clock.open},
		{"node port", s.nodes.openNodePort},
		{"power", s.power.open},
		{"control socket", s.openControlSocket},
		{"record", s.openRecord},
		{"site", s.openSite},
		{"former address", s.nodes.lookForOriginal},
		{"files", s.storage.openFiles},
		{"journal", s.openJournal},
		{"voice", s.openVoice},
		{"video", s.pictures.openVideo},
		{"recordings", s.pictures.openRecordings},
		{"link", s.openLive},
		{"base maps", s.storage.openBaseMaps},
		{"backups", s.backups.open},
		{"upgrade", s.upgrade.open},
		{"relay", s.links.openRelay},
		{"overview", s.openOverview},
		{"telephone", s.telephony.openTelephone},
		{"gateways", s.equipment.openGateways},
		{"warnings", s.warnings.openWarningSender},
		{"health", s.openHealth},
		{"media", s.speech.openMedia},
		{"mumble", s.apps.openMumble},
		{"partners", s.partners.open},
		{"tak", s.apps.openTAK},
		{"console", s.openConsole},
		{"the record's devices", s.equipment.openRecorded},
		{"escalation", s.duty.openEscalation},
		{"profiles", s.openProfiles},
		{"operators' commands", s.openControl},
	} {
		if err := step.open(ctx); err != nil {
			return nil, errors.Join(fmt.Errorf("open %s: %w", step.name, err), s.abandon(), s.close())
		}
	}
	return s, nil
}

// newID returns a random request ID. crypto/rand never fails.
func newID() fusion.ID {
	var random [8]byte
	_, _ = rand.Read(random[:])
	return fusion.DatedID(random, time.Now().Unix())
}
