package setup

import (
	"context"
	"crypto/rand"
	"errors"
	"io"
	"slices"
	"time"

	"github.com/guantong-net/guantong/clients/roster/townshipbook"
	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/cluster/member"
	"github.com/guantong-net/guantong/cmd/internal/config"
	"github.com/guantong-net/guantong/cmd/internal/datadir"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/nodes/pki"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// township founds a site below the one that made its code.
type township struct {
	founding
	dir     *datadir.Dir
	code    member.Code
	plan    member.Founding
	offline bool // the site above isn't reached, so all comes from the file
}

func draftTownship(ctx context.Context, c config.Config, code member.Code, announce string, out io.Writer,
) (j wire.JoinReply, err error) {
	t := &township{code: code}
	t.plan, err = t.code.AskFounding(ctx, time.Now)
	if errors.Is(err, member.ErrUnreachable) && code.Carried != nil {
		t.plan, t.offline, err = code.Carried.Founding, true, nil
		if code.Carried.Expires <= state.MillisOf(time.Now()) {
			err = fusion.E(fusion.NotAllowed, "token_expired", "by this machine's clock, the file's time is over")
		}
	}
	if err != nil {
		return j, err
	}
	defaults, err := c.Program.Defaults()
	if err != nil {
		return j, err
	}
	shared := defaults.Shared()
	shared.Site.Number, shared.Site.Name = t.plan.Site, t.plan.Township.Name
	shared.Alerts.DutyNumber = t.plan.Township.DutyNumber
	if t.dir, err = openDraft(c, shared, "", announce); err != nil {
		return j, err
	}
	j, err = t.setUp(ctx, out)
	return j, t.dir.EndDraft(err)
}

// setUp uses the code up as late as it can.
func (t *township) setUp(ctx context.Context, out io.Writer) (j wire.JoinReply, err error) {
	if err := openForFounding(ctx, t.dir); err != nil {
		return j, err
	}
	t.node, t.cfg = t.dir.Record, t.dir.Config
	if t.hasher, err = identity.NewHasher(identity.DefaultParams(), rand.Reader); err != nil {
		return j, err
	}
	if err := t.found(ctx, state.Site{OneAdmin: true}, t.addDutyRoom, out); err != nil {
		return j, err
	}
	key, err := t.dir.BackupKey()
	if err := errors.Join(err, t.dir.AddFirstLimitedCA(ctx), t.retireFormerNumbers(ctx)); err != nil {
		return j, err
	}
	j = describe(t.dir)
	j.User, j.Password, j.BackupKey = OnlyAdmin, t.passwords[0].password, datadir.FormatBackupKey(key)
	if j.Reply, err = t.enrol(ctx); err != nil {
		return j, err
	}
	j.People = len(t.plan.People)
	return j, t.addPeople(ctx)
}

// addDutyRoom makes the administrator a dispatcher too, since a township often has one clerk.
func (t *township) addDutyRoom(ctx context.Context) error {
	roles := []fusion.Role{fusion.Dispatcher, fusion.SystemAdmin, fusion.SecurityAdmin, fusion.AuditAdmin}
	if err := t.addUser(ctx, OnlyAdmin, "值班员", t.adminNumber(), roles); err != nil {
		return err
	}
	return t.add(command.PositionSet, state.Position{Number: t.number(firstPosition), Name: "值班席"})
}

// adminNumber returns the local part of the administrator's number. At a server that replaces another, it follows the
// former people's numbers, and so will those of all later people.
func (t *township) adminNumber() uint16 {
	const count = fusion.LocalNumbers - firstAdmin
	start := max(int(t.plan.LastNumber.Local())+1-firstAdmin, 0)
	for i := range count {
		local := uint16(firstAdmin + (start+i)%count)
		emergencyDigits, _ := t.cfg.Emergencies().Hidden(t.number(local))
		if local != firstPosition && emergencyDigits == "" && !slices.Contains(t.plan.Former, t.number(local)) {
			return local
		}
	}
	return firstAdmin
}

// retireFormerNumbers keeps the numbers of the server that this one replaces from being given again.
func (t *township) retireFormerNumbers(ctx context.Context) error {
	for numbers := range slices.Chunk(t.plan.Former, state.MaxRetiring) {
		if err := t.dir.WriteAsOperator(ctx, command.NumbersRetire, state.Retiring{Numbers: numbers}); err != nil {
			return err
		}
	}
	return nil
}

// enrol exchanges cards with the site above, and takes it as the parent. Offline it returns the reply to carry there.
func (t *township) enrol(ctx context.Context) (reply string, _ error) {
	place := state.SitePlace{Code: t.plan.Township.Code, Parent: t.code.Site}
	card, key, err := t.dir.Card()
	address, addressErr := datadir.AddressForJoining(t.cfg.Nodes)
	if err := errors.Join(err, addressErr); err != nil {
		return "", err
	}
	card.Code, card.Parent = place.Code, place.Parent
	card.Addresses = append([]string{address}, t.cfg.Devices().Announced()...)
	ours, err := card.Write(key)
	if err != nil {
		return "", err
	}
	var parent pki.Card
	if !t.offline {
		t.plan, parent, err = t.code.Found(ctx, ours, time.Now)
	} else if parent, err = t.code.Parent(); err == nil {
		reply, err = t.code.Reply(ours)
	}
	if err != nil {
		return "", err
	}
	p := member.PeerOf(parent)
	p.AsNeighbour = true // it can't become our child
	if err := t.dir.WriteAsOperator(ctx, command.PeerSet, p); err != nil {
		return "", err
	}
	return reply, t.dir.WriteAsOperator(ctx, command.SitePlaceSet, place)
}

// addPeople takes the first people as the server takes all later ones.
func (t *township) addPeople(ctx context.Context) error {
	parts := slices.Collect(slices.Chunk(t.plan.People, state.MaxBookChange))
	for _, people := range append(parts, nil) { // even without people, the township follows its county's book
		err := t.dir.WriteAsOperator(ctx, command.BookGive, state.BookChange{Site: t.code.Site, People: people})
		if err != nil {
			return err
		}
	}
	return townshipbook.Take(ctx, t.node, t.cfg.Emergencies())
}
