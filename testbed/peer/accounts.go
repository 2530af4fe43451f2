package peer

import (
	"context"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
)

// These match lines of the first start's output: "  user NAME password SECRET", and the same for "telephone".
var (
	firstAdmin = regexp.MustCompile(`^\s+user\s+(\S+)\s+password (\S+)`)
	firstPhone = regexp.MustCompile(`^\s+telephone\s+(\S+)\s+password (\S+)`)
)

// FirstAccounts waits for the accounts that a server prints at its first start.
func FirstAccounts(ctx context.Context, log *Log) (admin Account, phones []Account, err error) {
	adminPrinted := func(text string) bool {
		for line := range strings.Lines(text) {
			if firstAdmin.MatchString(line) {
				return strings.HasSuffix(text, "\n") // otherwise the last line isn't complete yet
			}
		}
		return false
	}
	if err := log.Wait(ctx, adminPrinted); err != nil {
		return admin, nil, fmt.Errorf("peer: the first start printed no administrator: %w", err)
	}
	// The log may list an account twice: the server creates the site again if its first attempt wasn't
	// committed. Only the last password is valid.
	for line := range strings.Lines(log.String()) {
		if m := firstPhone.FindStringSubmatch(line); m != nil {
			phones = slices.DeleteFunc(phones, func(a Account) bool { return a.User == m[1] })
			phones = append(phones, Account{m[1], m[2]})
		}
		if m := firstAdmin.FindStringSubmatch(line); m != nil && (admin.User == "" || admin.User == m[1]) {
			admin = Account{m[1], m[2]}
		}
	}
	return admin, phones, nil
}

// FirstLogin logs in, and changes the account's password if the server demands that.
func (a *API) FirstLogin(ctx context.Context, account *Account) (*API, error) {
	session, reply, err := a.Login(ctx, account.User, account.Password)
	if err != nil || reply.Me == nil || !reply.Me.User.MustChange {
		return session, err
	}
	change := map[string]string{"old": account.Password, "new": account.Password + "-drill-2"}
	if err := session.Call(ctx, http.MethodPost, "/me/password", change, nil); err != nil {
		return nil, err
	}
	account.Password = change["new"]
	session, _, err = a.Login(ctx, account.User, account.Password)
	return session, err
}
