package commands

import (
	"crypto/rand"
	"errors"
	"time"

	"github.com/guantong-net/guantong/cmd/internal/cmdline"
	"github.com/guantong-net/guantong/cmd/internal/repair"
	"github.com/guantong-net/guantong/cmd/internal/setup"
	"github.com/guantong-net/guantong/cmd/internal/support"
	"github.com/guantong-net/guantong/cmd/internal/warnings"
)

// Program returns all commands, in the order of the help.
func Program(server Server) cmdline.Program {
	return cmdline.Program{
		Title:   "Guantong 贯通: emergency communications that go on when the network is gone.",
		Default: "serve",
		Sections: []cmdline.Section{
			section("Setting up and running",
				setup.Command(), setup.InitCommand(), serveCommand(server), configCommand(), reloadCommand(),
				repair.UpgradeCommand(), letGoCommand()),
			section("Finding faults",
				statusCommand(), readyCommand(), doctorCommand(), checkupCommand(), gatewayCommand(), support.Command(),
				stateCommand()),
			section("Nodes and failover",
				tokenCommand(), handoverCommand(), nodeCommand(), repair.RecoverCommand(), repair.RejoinCommand()),
			section("Other sites and field terminals", siteCommand(), courierCommand(), fieldCommand()),
			section("Backup and restore", repair.BackupCommand(), repair.RestoreCommand()),
			section("Security", userCommand(), repair.AuditCommand(), repair.RekeyCommand(), caCommand()),
			section("Without a server", warnings.Command(time.Now(), rand.Reader), exportCommand(), adapterCommand()),
		},
	}
}

func section(heading string, commands ...cmdline.Command) cmdline.Section {
	return cmdline.Section{Heading: heading, Commands: commands}
}

// ExitCode tells scripts why a command failed.
func ExitCode(err error) int {
	switch {
	case errors.Is(err, cmdline.ErrUsage):
		return 2
	case errors.Is(err, setup.ErrNoSite):
		return 3
	}
	return 1
}
