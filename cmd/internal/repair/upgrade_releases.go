package repair

import (
	"github.com/guantong-net/guantong/fusion/duty/problem"
)

// PastRelease is a release from which a site may be upgraded.
type PastRelease struct {
	Number         string
	Commit         string // names its folder in each testdata/releases
	clusterVersion uint32
	nextChanges    problem.Phrase // the main differences in the next release's behaviour; CHANGELOG.md has all
}

// pastReleases lists the releases before this program's, oldest first.
var pastReleases = []PastRelease{
	{"0.1", "b87ba9f", 4, problem.Say(
		"  0.2：演练期间网关会关闭。",
		"  0.2: An exercise closes the gateways.")},
	{"0.2", "9821d353", 9, problem.Say(
		"  0.3：收到的预警如果不能确定发给谁，会等待值班员处理。自动备份开始运行，需要磁盘空间。",
		"  0.3: A received warning whose recipients are unclear is held for a dispatcher. "+
			"Automatic backups begin, and need disk space.")},
	{"0.3", "e2173af6", 10, problem.Say(
		"  0.4：短波也传普通消息。名单和通话组里的已读回执不再走窄带链路。",
		"  0.4: Shortwave carries routine messages too. "+
			"Lists of names and read receipts in groups wait for a fast link.")},
	{"0.4", "a761fb67e", 11, problem.Say(
		"  0.5：存到别处的备份要加密，请运行 guantong backup key 并抄下密钥。备份失败时，升级不会自动确认。",
		"  0.5: Backups that leave the disk get encrypted: run guantong backup key, and write the key down. "+
			"An upgrade doesn't confirm itself while backups fail.")},
}

// ReleaseAt returns the first release that can use the data of an old cluster version.
func ReleaseAt(clusterVersion uint32) PastRelease { return releasesSince(clusterVersion)[0] }

// releasesSince returns the releases that a site with an old cluster version leaves behind; at least the last.
func releasesSince(clusterVersion uint32) []PastRelease {
	releases := pastReleases
	for len(releases) > 1 && releases[0].clusterVersion < clusterVersion {
		releases = releases[1:]
	}
	return releases
}

// ChangesSince names what behaves differently after an upgrade from an old cluster version.
func ChangesSince(clusterVersion uint32) []problem.Phrase {
	lines := []problem.Phrase{problem.Say("以下行为有变化。完整清单，包括跳过的版本，见手册 CHANGELOG.md：",
		"Some things behave differently. The manual's CHANGELOG.md lists them all, also for releases that you skip:")}
	for _, r := range releasesSince(clusterVersion) {
		lines = append(lines, r.nextChanges)
	}
	return lines
}
