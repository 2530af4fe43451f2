package setup

import (
	"context"
	"fmt"
	"io"
	"slices"

	"github.com/guantong-net/guantong/cmd/internal/datadir"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/people/identity"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/state/command"
)

// endTrial makes a trial site a real one, in one command. Users with several administrator roles lose them,
// and each role that nobody holds then gets a new account.
func endTrial(ctx context.Context, d *datadir.Dir, hasher *identity.Hasher, site state.Site, report io.Writer) error {
	users, err := state.Look(d.Record, (*state.View).Users)
	if err != nil {
		return err
	}
	var demoted []state.User
	var held []fusion.Role
	for _, u := range users {
		others := slices.DeleteFunc(slices.Clone(u.Roles), func(r fusion.Role) bool {
			return r == fusion.SystemAdmin || r == fusion.SecurityAdmin || r == fusion.AuditAdmin
		})
		if len(u.Roles)-len(others) > 1 {
			u.Roles = others
			demoted = append(demoted, u)
		} else if unit, _ := state.Find(d.Record, (*state.View).Unit, u.Unit); !u.Disabled && !unit.Revoked {
			held = append(held, u.Roles...)
		}
	}
	f := &founding{node: d.Record, hasher: hasher, cfg: d.Config}
	if err := f.addMissingAdministrators(ctx, users, held); err != nil {
		return err
	}
	fmt.Fprintln(report, "The trial has ended. Write the passwords down 试用已结束。口令只显示这一次，请抄录保存:")
	for _, p := range f.passwords {
		fmt.Fprintf(report, "    %-10s %-12s password %s\n", p.kind, p.name, p.password)
	}
	for _, u := range demoted {
		fmt.Fprintln(report, "No longer an administrator 不再担任管理员:", u.Name)
		if err := f.add(command.UserSet, state.UserChange{User: u}); err != nil {
			return err
		}
	}
	site.Trial = false
	if err := f.add(command.SiteSet, site); err != nil {
		return err
	}
	return d.WriteAsOperator(ctx, command.Batch, f.batch)
}

// addMissingAdministrators avoids the log-ins and numbers that were given out during the trial.
func (f *founding) addMissingAdministrators(ctx context.Context, users []state.User, held []fusion.Role) error {
	accounts := fusion.BuiltInAccounts()
	step := uint16(len(accounts)) // keeps their numbers apart
	for _, a := range accounts {
		if slices.Contains(held, a.Role) {
			continue
		}
		login := a.Login
		for i := 2; slices.ContainsFunc(users, func(u state.User) bool { return u.Name == login }); i++ {
			login = fmt.Sprint(a.Login, i)
		}
		for a.Local > step && f.taken(f.number(a.Local)) {
			a.Local -= step
		}
		if err := f.addUser(ctx, login, a.Name, a.Local, []fusion.Role{a.Role}); err != nil {
			return err
		}
	}
	return nil
}

func (f *founding) taken(n fusion.Number) bool {
	_, unit := state.Find(f.node, (*state.View).Unit, n)
	_, group := state.Find(f.node, (*state.View).Group, n)
	_, position := state.Find(f.node, (*state.View).Position, n)
	return unit || group || position
}
