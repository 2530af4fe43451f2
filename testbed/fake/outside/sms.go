package outside

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"time"

	"golang.org/x/text/encoding/simplifiedchinese"
)

// Text is a short text that an SMSGateway took.
type Text struct {
	ID   string    `json:"id"`
	To   string    `json:"to"`
	Text string    `json:"text"`
	At   time.Time `json:"-"`
}

// SMSGateway is an operator's HTTP gateway with the default fields of package smsgate. Close ends it.
type SMSGateway struct {
	*httptest.Server
	log[Text]
}

// NewSMSGateway starts a gateway. decide sees each text, and returns "ok", "later" or why it is refused. It
// is called from many goroutines; nil takes all texts.
func NewSMSGateway(decide func(Text) string) *SMSGateway {
	g := newSMSGateway(decide)
	g.Start()
	return g
}

// NewSMSGatewayOn is NewSMSGateway on another address than loopback.
func NewSMSGatewayOn(l net.Listener, decide func(Text) string) *SMSGateway {
	g := newSMSGateway(decide)
	_ = g.Listener.Close() // it was never used
	g.Listener = l
	g.Start()
	return g
}

func newSMSGateway(decide func(Text) string) *SMSGateway {
	g := &SMSGateway{}
	g.Server = httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		t, code := Text{At: time.Now()}, "ok"
		if r.Header.Get("Authorization") != "Bearer "+Token || json.NewDecoder(r.Body).Decode(&t) != nil {
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		if decide != nil {
			code = decide(t)
		}
		if code == "ok" {
			g.add(t)
		}
		_ = json.NewEncoder(w).Encode(map[string]string{"code": code}) // the sender notices if that fails
	}))
	return g
}

// Settings returns an entry of warnings_out.sms_gateways. tokenFile comes from TokenFile.
func (g *SMSGateway) Settings(name, tokenFile string) string {
	return fmt.Sprintf("{name: %q, url: %q, token_file: %q, rate: 200, answer: {status: code, taken: [ok], later: [later]}, "+
		"callback: {token_file: %[3]q}}", name, g.URL, tokenFile)
}

// Callback is the address at which a server takes a gateway's requests: https://HOST/gateways/NAME.
type Callback struct {
	Client *http.Client
	URL    string
}

// Report tells the server that sent a text whether it was delivered.
func (c Callback) Report(ctx context.Context, t Text, delivered bool) error {
	return c.postJSON(ctx, map[string]string{"id": t.ID, "status": map[bool]string{true: "DELIVRD", false: "UNDELIV"}[delivered]})
}

// Reply passes on a person's text.
func (c Callback) Reply(ctx context.Context, from, text string) error {
	return c.postJSON(ctx, map[string]string{"from": from, "text": text})
}

// ReplyInGBK is Reply as older gateways send it: a form whose text is in GBK.
func (c Callback) ReplyInGBK(ctx context.Context, from, text string) error {
	text, err := simplifiedchinese.GBK.NewEncoder().String(text)
	if err == nil {
		form := url.Values{"from": {from}, "text": {text}}
		_, err = c.Post(ctx, "application/x-www-form-urlencoded", []byte(form.Encode()))
	}
	return err
}

func (c Callback) postJSON(ctx context.Context, fields map[string]string) error {
	body, err := json.Marshal(fields)
	if err == nil {
		_, err = c.Post(ctx, "application/json", body)
	}
	return err
}

// Post posts with Token, and returns the answer. Any status but 200 is an error.
func (c Callback) Post(ctx context.Context, contentType string, body []byte) ([]byte, error) {
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, c.URL, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	r.Header = http.Header{"Authorization": {"Bearer " + Token}, "Content-Type": {contentType}}
	res, err := c.Client.Do(r)
	if err != nil {
		return nil, err
	}
	defer func() { _ = res.Body.Close() }()
	answer, err := io.ReadAll(res.Body)
	if err == nil && res.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s: %s", res.Status, answer)
	}
	return answer, err
}
