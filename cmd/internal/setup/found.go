package setup

import (
	"context"
	"crypto/rand"
	"fmt"
	"io"

	"github.com/guantong-net/guantong/cluster"
	"github.com/guantong-net/guantong/cmd/internal/config"
	"github.com/guantong-net/guantong/cmd/internal/datadir"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// firstPassword is a password that is shown once.
type firstPassword struct {
	kind, name, password string
}

// founding collects the commands that set up a site. They are committed as one, so a crash leaves all or
// nothing.
type founding struct {
	node      *cluster.Node
	hasher    *identity.Hasher
	cfg       config.Config
	batch     state.BatchChange
	passwords []firstPassword
}

// Found sets up a site. A trial site gets one administrator with all roles, three groups, a position, and
// two telephones if any can register. A production site gets three separate administrators. Passwords are
// shown before the commit, because nobody could log in if they were committed and never shown.
func Found(ctx context.Context, node *cluster.Node, hasher *identity.Hasher, cfg config.Config, trial bool,
	out io.Writer) error {
	f := &founding{node: node, hasher: hasher, cfg: cfg}
	if trial {
		return f.found(ctx, state.Site{Trial: true}, f.addTrialSite, out)
	}
	return f.found(ctx, state.Site{}, f.addAdministrators, out)
}

// found completes site from the configuration, and commits it with all that build adds.
func (f *founding) found(ctx context.Context, site state.Site, build func(context.Context) error, out io.Writer) (err error) {
	node, cfg := f.node, f.cfg
	site.Number, site.Name, site.Realm = cfg.Site.Number, cfg.Site.Name, cfg.Site.Realm
	if site.Incarnation, err = datadir.New(cfg, nil).Incarnation(); err != nil {
		return err
	}
	if err := f.add(command.SiteSet, site); err != nil {
		return err
	}
	if err := build(ctx); err != nil {
		return err
	}
	cmd, err := node.Command(command.Batch, fusion.ID{}, "system", f.batch)
	if err != nil {
		return err
	}
	if err := showPasswords(out, f.passwords); err != nil {
		return err
	}
	if err := datadir.New(cfg, nil).HandOutBackupKey(out); err != nil {
		return err
	}
	res, err := node.Propose(ctx, cmd)
	if err == nil {
		err = res.Err()
	}
	if err != nil {
		return fmt.Errorf("set the site up: %w; the passwords that were shown do not count", err)
	}
	return nil
}

func (f *founding) add(t command.Type, payload any) error {
	cmd, err := f.node.Command(t, fusion.ID{}, "system", payload)
	if err != nil {
		return err
	}
	f.batch.Commands = append(f.batch.Commands, cmd)
	return nil
}

func (f *founding) number(local uint16) fusion.Number {
	return fusion.NewNumber(f.cfg.Site.Number, local)
}

// Local numbers of a trial site and a township.
const (
	firstAdmin     = 100
	trialDutyPhone = 801 // the second telephone has the next number
	firstPosition  = 901
)

// OnlyAdmin is the log-in of the one administrator of a trial site or a township.
const OnlyAdmin = "admin"

func (f *founding) addTrialSite(ctx context.Context) error {
	for i, name := range []string{"指挥一组", "抢险二组", "转移安置组"} {
		g := state.Group{Number: f.number(uint16(i + 1)), Name: name, Kind: state.TalkGroup,
			Priority: 3, Precedence: fusion.Routine, Open: true}
		if err := f.add(command.GroupSet, g); err != nil {
			return err
		}
	}
	allRoles := []fusion.Role{fusion.Dispatcher, fusion.Operator, fusion.Auditor,
		fusion.SystemAdmin, fusion.SecurityAdmin, fusion.AuditAdmin}
	if err := f.addUser(ctx, OnlyAdmin, "值班员", firstAdmin, allRoles); err != nil {
		return err
	}
	position := state.Position{Number: f.number(firstPosition), Name: "值班席"}
	if f.cfg.Telephone.Listens() {
		position.DutyPhone = f.number(trialDutyPhone)
		for i, name := range []string{"值班电话", "会商室电话"} {
			if err := f.addTelephone(uint16(trialDutyPhone+i), name); err != nil {
				return err
			}
		}
	}
	return f.add(command.PositionSet, position)
}

func (f *founding) addAdministrators(ctx context.Context) error {
	for _, a := range fusion.BuiltInAccounts() {
		if err := f.addUser(ctx, a.Login, a.Name, a.Local, []fusion.Role{a.Role}); err != nil {
			return err
		}
	}
	return nil
}

func (f *founding) addUser(ctx context.Context, login, name string, local uint16, roles []fusion.Role) error {
	password, err := identity.NewPassword(rand.Reader)
	if err != nil {
		return err
	}
	const knownAddress = true // may use the hasher's reserved slot
	hash, err := f.hasher.Hash(ctx, password, knownAddress)
	if err != nil {
		return err
	}
	if err := f.add(command.UnitSet, state.Unit{Number: f.number(local), Name: name, Kind: state.PersonUnit}); err != nil {
		return err
	}
	f.passwords = append(f.passwords, firstPassword{"user", login, password})
	u := state.User{Name: login, Unit: f.number(local), Roles: roles, MustChange: true}
	return f.add(command.UserSet, state.UserChange{User: u, Secret: &state.UserSecret{Name: login, Password: hash}})
}

func (f *founding) addTelephone(local uint16, name string) error {
	password, err := identity.NewPassword(rand.Reader)
	if err != nil {
		return err
	}
	n := f.number(local)
	username := fmt.Sprintf("%04d", local)
	if err := f.add(command.UnitSet, state.Unit{Number: n, Name: name, Kind: state.PhoneUnit}); err != nil {
		return err
	}
	f.passwords = append(f.passwords, firstPassword{"telephone", username, password})
	digests := identity.ExtensionSecret(username, f.cfg.Site.Realm, password)
	digests.Unit = n
	return f.add(command.ExtensionSet,
		state.ExtensionChange{Extension: state.Extension{Unit: n, Username: username}, Secret: &digests})
}

// showPasswords prints the first passwords. They are shown only this once.
func showPasswords(w io.Writer, secrets []firstPassword) error {
	if _, err := fmt.Fprint(w, "\n  A new site was set up. Write these down: they are shown only now.\n  新站点已建立。以下口令只显示这一次，请抄录保存。\n\n"); err != nil {
		return err
	}
	for _, s := range secrets {
		if _, err := fmt.Fprintf(w, "    %-10s %-12s password %s\n", s.kind, s.name, s.password); err != nil {
			return err
		}
	}
	_, err := fmt.Fprint(w, "\n")
	return err
}
