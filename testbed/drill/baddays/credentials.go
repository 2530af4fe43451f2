package baddays

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/fake/mumbleapp"
	"github.com/guantong-net/guantong/testbed/fake/telephones"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/pquerna/otp/totp"
)

const (
	tokenFile                   = "/etc/guantong/metrics.token"
	telephoneUnit fusion.Number = 10501
	notAllowed                  = `\b40[13]\b`
)

// credential is something that a person or a device holds, and that a theft makes worthless.
type credential struct {
	name    string
	refusal string // matches the error of use when the credential has ended
	use     func() error
}

// handOutCredentials makes one credential of each kind that steps 6 to 9 of stolen-server.md name.
func (m *machine) handOutCredentials() []credential {
	return []credential{m.setMetricsToken(), m.installCA("ca"), m.installCA("ca -limited"), m.enrolSmartphone(),
		m.linkScreen(), m.linkMumble(), m.setSecondFactor("night"), m.setTelephonePassword()}
}

// withToken does something without logging in.
func (m *machine) withToken(token string, work func(*peer.API) error) func() error {
	return func() error {
		certificate, err := peer.Certificate(m.ctx, m.address+":8443")
		if err != nil {
			return err
		}
		return work(peer.NewAPI(m.address+":8443", certificate).With(token))
	}
}

func (m *machine) installCA(command string) credential {
	dialer := tls.Dialer{Config: &tls.Config{RootCAs: x509.NewCertPool()}, NetDialer: &net.Dialer{Timeout: m.patience}}
	dialer.Config.RootCAs.AppendCertsFromPEM([]byte(m.run("guantong %s", command)))
	return credential{command, "unknown authority", func() error {
		conn, err := dialer.DialContext(m.ctx, "tcp", m.address+":8443")
		if err != nil {
			return err
		}
		return conn.Close()
	}}
}

func (m *machine) enrolSmartphone() credential {
	var invitation wire.PhoneInvitation
	var phone wire.PhoneReply
	m.post("duty", "/phones/invitations", wire.PhoneInvitationRequest{Groups: []fusion.Number{team}}, &invitation)
	m.await("a smartphone enrols", m.withToken("", func(api *peer.API) error {
		return api.Call(m.ctx, http.MethodPost, "/phones",
			wire.PhoneRequest{Code: invitation.Code, Name: "网格员"}, &phone)
	}))
	return credential{"smartphone", notAllowed, m.withToken("", func(api *peer.API) error {
		return api.Call(m.ctx, http.MethodPost, "/phones/session",
			wire.PhoneLogin{ID: phone.ID, Secret: phone.Secret}, nil)
	})}
}

func (m *machine) linkScreen() credential {
	var link wire.SituationLinkReply
	m.post("secadmin", "/situation/links", wire.SituationLinkRequest{Name: "指挥大厅"}, &link)
	return credential{"large screen", notAllowed, m.withToken(link.Secret, func(api *peer.API) error {
		return api.Call(m.ctx, http.MethodGet, "/situation", nil, nil)
	})}
}

func (m *machine) linkMumble() credential {
	var link wire.MumbleLink
	m.post("duty", "/mumble/devices", wire.MumbleRequest{}, &link)
	return credential{"Mumble app", "链接无效|链接已停用", func() error {
		ctx, cancel := context.WithTimeout(m.ctx, m.patience)
		defer cancel()
		shown, err := peer.Certificate(ctx, link.Address) // its user accepts a new fingerprint
		if err != nil {
			return err
		}
		app, err := mumbleapp.Connect(ctx, mumbleapp.Config{Link: link, TLS: peer.Pinned(shown)})
		if err != nil {
			return err
		}
		defer app.Close()
		if app.Screen().Shows("链接已停用") { // it can only call for help
			return errors.New("the app shows 链接已停用")
		}
		return nil
	}}
}

func (m *machine) setSecondFactor(user string) credential {
	var factor struct{ Secret string }
	code := func(ahead time.Duration) string {
		digits, _ := totp.GenerateCode(factor.Secret, time.Now().Add(ahead)) // the server refuses an empty one
		return digits
	}
	m.as(user, func(api *peer.API) error {
		err := api.Call(m.ctx, http.MethodPost, "/me/totp", map[string]string{"password": m.passwords[user]}, &factor)
		if err != nil {
			return err
		}
		return api.Call(m.ctx, http.MethodPost, "/me/totp/confirm", map[string]string{"code": code(0)}, nil)
	})
	login := wire.LoginRequest{User: user, Password: m.passwords[user]}
	return credential{"password with second factor", notAllowed, m.withToken("", func(api *peer.API) error {
		next := code(30 * time.Second)
		if next == login.TOTP {
			return errors.New("the next code hasn't come, and each works only once")
		}
		login.TOTP = next
		return api.Call(m.ctx, http.MethodPost, "/login", login, nil)
	})}
}

func (m *machine) setTelephonePassword() credential {
	account := wire.ExtensionPut{Extension: state.Extension{Username: "501"}, Password: rand.Text()}
	m.as("sysadmin", func(api *peer.API) error {
		list, err := peer.List[state.Extension](m.ctx, api, "/extensions")
		if i := slices.IndexFunc(list, func(e state.Extension) bool { return e.Unit == telephoneUnit }); i >= 0 {
			account.Extension = list[i]
		}
		return cmp.Or(err, api.Call(m.ctx, http.MethodPut, "/extensions/"+telephoneUnit.String(), account, nil))
	})
	return credential{"telephone", notAllowed, func() error {
		phone, err := telephones.New(telephones.Config{Server: netip.MustParseAddrPort(m.address + ":5060"),
			Local: netip.MustParseAddr(router), User: account.Extension.Username, Password: account.Password})
		if err != nil {
			return err
		}
		defer phone.Close()
		ctx, cancel := context.WithTimeout(m.ctx, m.patience)
		defer cancel()
		return phone.Register(ctx)
	}}
}

// setMetricsToken changes the only secret that this county's configuration names, and restarts the node.
func (m *machine) setMetricsToken() credential {
	token := rand.Text() + rand.Text()
	m.run("echo %s >%s; chgrp guantong %[2]s; chmod 640 %[2]s", token, tokenFile)
	m.stop()
	m.start()
	return credential{"token for metrics", notAllowed, m.withToken(token, func(api *peer.API) error {
		_, err := api.Raw(m.ctx, http.MethodGet, "/metrics", nil, nil)
		return err
	})}
}
