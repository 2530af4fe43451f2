package health

import (
	"os"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/guantong-net/guantong/clients/api"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/cluster/filesync"
	"github.com/guantong-net/guantong/fusion/basemap"
	"github.com/guantong-net/guantong/fusion/journal"
	"github.com/guantong-net/guantong/fusion/nodes/clocks"
	"github.com/guantong-net/guantong/fusion/relay"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/fusion/talk"
	"github.com/guantong-net/guantong/fusion/video/recorder"
	"github.com/guantong-net/guantong/transports/telephone"
)

// Status gathers what a node knows about itself.
type Status struct {
	Node
	SIP         *telephone.Server
	Switchboard *switchboard.Switchboard
	Talks       *talk.Exchange
	Journal     *journal.Recorder
	Recordings  *recorder.Recorder
	FileSync    *filesync.Keeper
	BaseMaps    *basemap.Library
	Absence     *Absence
	Relay       *relay.Relay       // nil: no other sites
	API         func() *api.Server // is opened later

	Clock       func() clocks.Verdict
	Power       func() (*wire.Power, []string)
	LacksCodec2 func() bool
	CopyAlarms  func() []string // about restored copies of a site
	Trust       func() []string // about the console's certificates
}

// Own returns what this node knows about itself. The API adds its own figures.
func (s *Status) Own() wire.Status {
	st, province := s.Record.Status(), s.Data.TreeHealth()
	w := wire.Status{
		Node: s.Config.Node, Version: s.Config.Program.Version, Uptime: int64(time.Since(s.Started) / time.Second),
		Time:   state.Millis(time.Now().UnixMilli()),
		Leader: s.Record.Leads(), Quorum: st.Leader != "", Degraded: []string{}, DiskFree: int64(st.DiskFree),
		DiskTotal: diskTotal(s.Config.Data),
		Phones:    s.SIP.Registrations(), Calls: len(s.Switchboard.Calls()), Talking: s.Talks.Talking(),
		Consoles: s.API().Sockets(), RSS: residentMemory(),
	}
	verdict := s.Clock()
	w.ClockError = verdict.Error.Abs().Milliseconds()
	for _, condition := range []struct {
		applies bool
		name    string
	}{
		{st.DiskFree < st.Reserve, "disk_reserve"},
		{st.DiskFree >= st.Reserve && st.DiskFree < uint64(s.Config.Disk.Warn), "disk_low"},
		{st.DiskFull, "disk_full"},
		{st.Leader == "" && !st.DiskFull, "no_quorum"},
		{s.Absence.holds(st, time.Since(s.Started)), "work_missing"},
		{verdict.Off() || (st.ClockJump && !verdict.Compared), "clock_untrusted"},
		{s.Journal.Stats().Broken, "recorder_failed"},
		{s.Recordings.Stats().Broken != nil, "pictures_not_recorded"},
		{s.LacksCodec2(), "no_codec2"},
		{s.API().Overloaded(), "overloaded"},
		{s.BaseMaps.Lacking(), "map_missing"},
		{province.IsOrphan, "out_of_tree"},
		{province.HasOrphans, "sites_orphaned"},
		{province.LacksChild, "child_unenrolled"},
		{province.HasApplicants, "child_unadopted"},
		{province.IsRoot && province.Contested > 0, "number_contested"},
		{s.Relay != nil && len(s.Relay.Keyless()) > 0, "peer_keyless"},
		{province.HasUnplaced, "site_unplaced"},
	} {
		if condition.applies {
			w.Degraded = append(w.Degraded, condition.name)
		}
	}
	w.Degraded = append(w.Degraded, s.CopyAlarms()...)
	w.Degraded = append(w.Degraded, s.Trust()...)
	var powerConditions []string
	w.Power, powerConditions = s.Power()
	w.Degraded = append(w.Degraded, powerConditions...)
	w.RetentionBacklog = st.RetentionBacklog
	w.FilesLacking = s.FileSync.Stats().Lacking
	return w
}

// residentMemory returns the process's resident memory in octets, or 0 if the system doesn't tell it.
func residentMemory() int64 {
	b, err := os.ReadFile("/proc/self/statm")
	if err != nil {
		return 0
	}
	fields := strings.Fields(string(b))
	if len(fields) < 2 {
		return 0
	}
	pages, _ := strconv.ParseInt(fields[1], 10, 64)
	return pages * int64(os.Getpagesize())
}

// diskTotal returns the size of the disk that holds dir, in octets.
func diskTotal(dir string) int64 {
	var st syscall.Statfs_t
	if err := syscall.Statfs(dir, &st); err != nil {
		return 0
	}
	return int64(st.Blocks) * st.Bsize
}
