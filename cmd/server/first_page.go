package server

import (
	"context"
	"errors"
	"io"
	"sync"
	"time"

	"github.com/guantong-net/guantong/clients/api"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/cmd/internal/setup"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
)

// firstPage lets a join code replace a trial site that nobody has used. It implements api.FirstPage.
type firstPage struct {
	*core
	hasher *identity.Hasher
	leave  func()

	joining sync.Mutex
}

// IsOpen implements api.FirstPage. Nobody can work with a trial site before they change the first password.
func (p *firstPage) IsOpen() bool {
	site, _ := state.Look(p.node, (*state.View).Site)
	if p.leave == nil || p.rehearsal || !site.Trial || p.data.HasMetNodes() || p.data.HasDraft() {
		return false
	}
	admin, _ := state.Find(p.node, (*state.View).User, setup.OnlyAdmin)
	peers, err := state.Look(p.node, (*state.View).Peers)
	return admin.MustChange && admin.Epoch == 0 && len(peers) == 0 && err == nil
}

// replyTime lets the reply reach the browser before the trial site stops.
const replyTime = time.Second

// Join implements api.FirstPage. The first password shows that the caller is the one who started this server.
func (p *firstPage) Join(ctx context.Context, q wire.JoinRequest) (j wire.JoinReply, _ error) {
	secret, _ := state.Find(p.node, (*state.View).UserSecret, setup.OnlyAdmin)
	const knownAddress = false
	ok, err := p.hasher.Verify(ctx, secret.Password, input.Compact(q.Password), knownAddress)
	if err != nil {
		return j, err
	}
	if !ok {
		return j, fusion.E(fusion.NotAllowed, "wrong_first_password", "give the password that the first start printed")
	}
	p.joining.Lock()
	defer p.joining.Unlock()
	if !p.IsOpen() {
		return j, api.ErrHasSite
	}
	// A browser that leaves must not waste a code that is used up.
	j, err = setup.Draft(context.WithoutCancel(ctx), p.cfg, q, io.Discard)
	if err != nil {
		p.log.WarnContext(ctx, "a join code was not taken", "error", err)
		if _, hasReason := errors.AsType[*fusion.Error](err); !hasReason {
			err = fusion.E(fusion.Conflict, "join_failed", "%v", err)
		}
		return wire.JoinReply{}, err
	}
	p.log.InfoContext(ctx, "a join code replaces the trial site", "site", j.Site, "node", j.Node)
	time.AfterFunc(replyTime, p.leave)
	return j, nil
}
