package checkups

import (
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// Subject declares checkups, which test a site's equipment before the flood season.
func Subject() apply.Subject {
	return apply.Subject{Commands: apply.Commands{
		command.CheckupBegin: apply.OnCommand[state.CheckupStart]{
			Run: beginCheckup, Audit: "checkup.begin"},
		command.CheckupReport: apply.OnCommand[state.CheckupReport]{Run: reportCheckup},
		command.CheckupStop: apply.OnCommand[state.CheckupStop]{
			Run: stopCheckup, Audit: "checkup.stop"},
		command.CheckupConfirm: apply.OnCommand[state.CheckupConfirmation]{
			Run: confirmCheckup, Audit: "checkup.confirm"},
	}}
}
