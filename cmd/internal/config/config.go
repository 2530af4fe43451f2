package config

import (
	_ "embed"
	"time"

	"github.com/guantong-net/guantong/clients/acmecert"
	"github.com/guantong-net/guantong/clients/mumble"
	"github.com/guantong-net/guantong/clients/tak"
	"github.com/guantong-net/guantong/clients/trustpage"
	"github.com/guantong-net/guantong/cluster"
	"github.com/guantong-net/guantong/cluster/backup/schedule"
	"github.com/guantong-net/guantong/cluster/power"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/duty/checkup"
	"github.com/guantong-net/guantong/fusion/input/yamlfile"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/notify/escalation"
	"github.com/guantong-net/guantong/fusion/plan"
	"github.com/guantong-net/guantong/fusion/relay"
	"github.com/guantong-net/guantong/fusion/switchboard"
	"github.com/guantong-net/guantong/transports/kind"
	"github.com/guantong-net/guantong/transports/telephone"
)

// Config is a whole configuration. guantong.yaml explains each key.
type Config struct {
	Data        string                   `yaml:"data"`
	Seal        Seal                     `yaml:"seal"`
	Site        Site                     `yaml:"site"`
	Node        string                   `yaml:"node"`
	Nodes       Nodes                    `yaml:"nodes"`
	Clock       Clock                    `yaml:"clock"`
	Contacts    []relay.ScheduledContact `yaml:"contacts"` // when links to other sites are up
	Distance    Distance                 `yaml:"distance"`
	Console     Console                  `yaml:"console"`
	Security    Security                 `yaml:"security"`
	Trust       trustpage.Settings       `yaml:"trust"`
	ACME        acmecert.Settings        `yaml:"acme"`
	Media       Media                    `yaml:"media"`
	Mumble      mumble.Settings          `yaml:"mumble"`
	TAK         tak.Settings             `yaml:"tak"`
	Telephone   telephone.Settings       `yaml:"telephone"`
	Cameras     Cameras                  `yaml:"cameras"`
	Desk        Desk                     `yaml:"desk"`
	Alerts      Alerts                   `yaml:"alerts"`
	Checkup     checkup.Settings         `yaml:"checkup"`
	Warnings    notify.Config            `yaml:"warnings"`
	WarningsIn  WarningsIn               `yaml:"warnings_in"`
	WarningsOut WarningsOut              `yaml:"warnings_out"`
	Signoff     plan.SignoffConfig       `yaml:"signoff"`
	Push        Push                     `yaml:"push"`
	Maps        Maps                     `yaml:"maps"`
	Disk        Disk                     `yaml:"disk"`
	Backup      schedule.Settings        `yaml:"backup"`
	Upgrade     Upgrade                  `yaml:"upgrade"`
	Power       Power                    `yaml:"power"`
	Retention   cluster.Retention        `yaml:"retention"`
	Log         Log                      `yaml:"log"`
	Problems    Problems                 `yaml:"problems"`
	Metrics     Metrics                  `yaml:"metrics"`
	Profile     string                   `yaml:"profile" address:"host:port"` // Go's profiler

	Sections yamlfile.Sections `yaml:"-"` // those of the kinds of transports: see Program.AllKinds

	ExpectPrograms bool `yaml:"expect_programs"` // a missing optional program is a fault

	Relatives []kind.Relative `yaml:"-"` // from the record

	Path    string  `yaml:"-"` // the file that was read; empty: none
	Program Program `yaml:"-"` // the program that read it
}

// Site names the site.
type Site struct {
	Number fusion.Site `yaml:"number"`
	Name   string      `yaml:"name"`
	Realm  string      `yaml:"realm"`
}

// Media is the socket for the speech and pictures of browsers.
type Media struct {
	Listen   string   `yaml:"listen" address:"host:port"`
	Announce []string `yaml:"announce"`
}

// Desk sets how dispatch positions take calls.
type Desk struct {
	switchboard.Config `yaml:",inline"`
	FlashHour          int `yaml:"flash_hour"` // flash messages (特急, 特提) that a user may write in an hour
}

// Alerts sets when an alert that nobody takes is escalated.
type Alerts struct {
	Sound  time.Duration `yaml:"sound"`
	Duty   time.Duration `yaml:"duty_phones"`
	Parent time.Duration `yaml:"parent"`
	Plea   time.Duration `yaml:"plea"`
	Unread time.Duration `yaml:"unread"`
	Silent time.Duration `yaml:"silent_page"`

	DutyNumber string `yaml:"duty_number"`
}

// Ladder returns the waits before each step of an escalation.
func (a Alerts) Ladder() escalation.Ladder {
	return escalation.Ladder{a.Sound, a.Duty, a.Parent}
}

// Push lists the push services of browsers that may be called.
type Push struct {
	Hosts   []string `yaml:"hosts"`
	Contact string   `yaml:"contact"`
}

// Disk sets how much space stays free.
type Disk struct {
	Reserve yamlfile.Size `yaml:"reserve"`
	Warn    yamlfile.Size `yaml:"warn"`
}

// Power names the UPS, and what is switched off as its battery drains.
type Power struct {
	UPS          string `yaml:"ups"`
	power.Ladder `yaml:",inline"`
}

// Metrics names the token that reads the metrics.
type Metrics struct {
	TokenFile string `yaml:"token_file"`
}
