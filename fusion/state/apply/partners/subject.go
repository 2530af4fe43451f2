package partners

import (
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/apply"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// Subject declares partners, and what is disclosed to them.
func Subject() apply.Subject {
	return apply.Subject{
		Commands: apply.Commands{
			command.PartnerAdd: apply.OnCommand[state.Partner]{Run: addPartner, Audit: "partner.add"},
			command.PartnerRemove: apply.OnCommand[state.IDKey]{
				Run: removePartner, Audit: "partner.remove", Reserve: apply.UseWholeReserve,
			},
			command.PartnerBind: apply.OnCommand[state.PartnerBinding]{
				Run: bindPartner, Audit: "partner.bind",
			},
			command.PartnerMove: apply.OnCommand[state.PartnerAddresses]{
				Run: movePartner, IsNew: true, Audit: "partner.move", Class: apply.Housekeeping,
			},
			command.PartnerRefuse: apply.OnCommand[state.PartnerRefusal]{
				Run: notePartnerRefusal, Audit: "partner.refuse", Class: apply.Housekeeping,
			},
			command.DisclosureAsk: apply.OnCommand[state.Disclosure]{
				Run: askDisclosure, Audit: "partner.ask",
				UsesNew: func(d state.Disclosure) bool { return d.EarlierOrders },
			},
			command.DisclosureApprove: apply.OnCommand[state.DisclosureApproval]{
				Run: approveDisclosure, Audit: "partner.approve",
			},
			command.DisclosureWithdraw: apply.OnCommand[state.IDKey]{
				Run: withdrawDisclosure, Audit: "partner.withdraw", Reserve: apply.UseWholeReserve,
				Class: apply.Holdable, // a node without a quorum serves partners, so it must be able to stop
			},
		},
		Lifetimes: apply.RetainBy(apply.CurrentMoment, expireDisclosures, expiredDisclosures),
	}
}

// Hooks declares the partners' hooks apart from Subject, so that they can stand early in the rulebook: a partner's
// order must be stored before other hooks read it.
func Hooks() apply.Subject {
	return apply.Subject{
		Hooks: func(on *apply.Hooks) {
			on.MessageComing.Do(namePartnersOrder)
			on.MessagePosted.Do(logPartnersFlash)
			on.MessagePosted.Do(takePartnersMessage)
			on.MessageCame.Do(func(c *apply.Change, m state.Message, _ fusion.Site) error {
				takePartnersMessage(c, m)
				return nil
			})
			on.MemberJoining.Do(admitPartnersUnit)
			on.GroupEnding.Do(undiscloseGroup)
		},
	}
}
