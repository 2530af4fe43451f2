package logins

import (
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// LimitedCASubject declares the CAs that phones and browsers install.
func LimitedCASubject() apply.Subject {
	return apply.Subject{Commands: apply.Commands{
		command.LimitedCAAdd: apply.OnCommand[state.LimitedCA]{Run: addLimitedCA, Audit: "site.ca"},
	}}
}

// Subject declares what the rules for log-ins need to know of each user.
func Subject() apply.Subject {
	return apply.Subject{
		Commands: apply.Commands{
			command.LoginRefused: apply.OnCommand[state.LoginRefusal]{
				Run: refuseLogin, Class: apply.Passing, Reserve: apply.UseReserveShare,
			},
			command.LoginUnlock: apply.OnCommand[state.NameKey]{
				Run: unlockLogin, Class: apply.FollowUp, Reserve: apply.UseReserveShare,
			},
			command.AdminApprove: apply.OnCommand[state.Approval]{
				Run: approveAdmin, Audit: "user.approve", Reserve: apply.UseReserveShare,
			},
			command.HandOutCheck: apply.OnCommand[state.HandOutCheck]{
				Run: checkHandOuts, Audit: "user.check", Reserve: apply.UseReserveShare,
			},
			command.ConsentSet: apply.OnCommand[state.Consent]{
				Run: setConsent, Audit: "user.consent",
			},
		},
		Hooks: func(on *apply.Hooks) {
			on.SecretChanging.Do(notePassword)
			on.UserDeleted.Do(dropLogin)
			on.Audited.Do(noteHandOut)
		},
	}
}

// ProgramKeySubject declares the lasting keys of programs and encoders.
func ProgramKeySubject() apply.Subject {
	return apply.Subject{
		Commands: apply.Commands{
			command.ProgramKeyAdd: apply.OnCommand[state.ProgramKey]{
				Run: addProgramKey, Audit: "key.add",
				UsesNew: func(k state.ProgramKey) bool { return k.RightsOnly },
			},
			command.ProgramKeyRevoke: apply.OnCommand[state.IDKey]{
				Run: revokeProgramKey, Audit: "key.revoke", Reserve: apply.UseWholeReserve,
			},
		},
	}
}

// SituationLinkSubject declares the links of large screens.
func SituationLinkSubject() apply.Subject {
	return apply.Subject{
		Commands: apply.Commands{
			command.SituationLinkAdd: apply.OnCommand[state.SituationLink]{
				Run: addSituationLink, Audit: "situation.link",
			},
			command.SituationLinkRevoke: apply.OnCommand[state.IDKey]{
				Run: revokeSituationLink, Audit: "situation.revoke", Reserve: apply.UseWholeReserve,
			},
		},
	}
}
