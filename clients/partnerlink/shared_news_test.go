package partnerlink_test

import (
	"crypto/ed25519"
	"testing"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify/delivery"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

func (s *site) addAccount(name string) wire.PartnerReply {
	return call[wire.PartnerReply](s, "POST /partners", wire.PartnerRequest{Name: name, Kind: state.PartnerAccount})
}

func TestASharedGroupIsToldThatAPartnerReadsIt(t *testing.T) {
	s := newSite(t)
	s.Do(command.PeerSet, state.Peer{Site: 2, Name: "古市镇", CA: []byte{1}, Key: make([]byte, ed25519.PublicKeySize)})
	disclosure := s.offer(s.addAccount("武警").Partner.ID, fusion.ID{})
	s.Do(command.GroupShare, state.GroupSharing{Group: group, Sites: []fusion.Site{2}})
	s.await("/messages", "武警能看到各站点在本组的消息、听到讲话")
	s.Do(command.DisclosureWithdraw, state.IDKey{ID: disclosure})
	s.await("/messages", "武警不再能看到")
}

func TestAMessageToAnAccountCountsAsSentWhileItsPageIsOpen(t *testing.T) {
	s := newSite(t)
	account := s.addAccount("武警")
	m := call[state.Message](s, "POST /messages",
		wire.MessageRequest{To: []fusion.Number{account.Partner.Unit}, Text: "请回电", Precedence: fusion.Routine})
	path := "/deliveries/" + m.ID.String()
	s.await(path, string(delivery.PartnerAway))
	page := site{House: s.House, t: t, token: account.Secret}
	s.until("the message as sent", func() bool {
		call[any](&page, "GET /partner/picture", nil)
		return call[delivery.Summary](s, "GET "+path, nil).State == delivery.Sent
	})
}
