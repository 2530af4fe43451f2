package webpush

import (
	"crypto/ecdh"
	"crypto/ecdsa"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"io"
	"math/big"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/guantong-net/guantong/fusion"
)

func decodeBase64(t *testing.T, text string) []byte {
	t.Helper()
	b, err := base64.RawURLEncoding.DecodeString(text)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// The values are those of RFC 8291, section 5.
func TestEncryptionIsThatOfTheStandard(t *testing.T) {
	own, err := ecdh.P256().NewPrivateKey(decodeBase64(t, "yfWPiYE-n46HLnH0KqZOF1fJJU3MYrct3AELtAQ-oRw"))
	if err != nil {
		t.Fatal(err)
	}
	to := Subscription{
		Key:  decodeBase64(t, "BCVxsr7N_eNgVRqvHtD0zTZsEc6-VV-JvLexhqUzORcxaOzi6-AYWXvTBHm4bjyPjs7Vd8pZGH6SRpkNtoIAiw4"),
		Auth: decodeBase64(t, "BTBZMqHH6r4Tts7J_aSIgg"),
	}
	got, err := encrypt(to, []byte("When I grow up, I want to be a watermelon"), own, decodeBase64(t, "DGv6ra1nlYgDCS1FRnbzlw"))
	want := "DGv6ra1nlYgDCS1FRnbzlwAAEABBBP4z9KsN6nGRTbVYI_c7VJSPQTBtkgcy27mlmlMoZIIgDll6e3vCYLocInmYWAmS6TlzAC8wEqKK6PBru3jl7A_yl95bQpu6cVPTpK4Mqgkf1CXztLVBSt2Ks3oZwbuwXPXLWyouBWLVWGNWQexSgSxsj_Qulcy4a-fN"
	if text := base64.RawURLEncoding.EncodeToString(got); err != nil || text != want {
		t.Errorf("got %s, %v", text, err)
	}
}

// service is a push service on loopback.
func service(t *testing.T, answer http.HandlerFunc) (*Sender, Subscription) {
	srv := httptest.NewTLSServer(answer)
	t.Cleanup(srv.Close)
	u, err := url.Parse(srv.URL)
	if err != nil {
		t.Fatal(err)
	}
	secret := sha256.Sum256([]byte("site"))
	s, err := New(Config{Hosts: []string{u.Host}, Contact: "mailto:duty@county.example", Secret: secret[:], Now: time.Now, Client: srv.Client()})
	if err != nil {
		t.Fatal(err)
	}
	key, err := ecdh.P256().GenerateKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	return s, Subscription{Endpoint: srv.URL + "/push/1", Key: key.PublicKey().Bytes(), Auth: make([]byte, 16)}
}

func TestAPushServiceCanTellWhoSends(t *testing.T) {
	var got *http.Request
	var body []byte
	s, to := service(t, func(w http.ResponseWriter, r *http.Request) {
		got = r.Clone(t.Context())
		body, _ = io.ReadAll(r.Body)
		w.WriteHeader(http.StatusCreated)
	})
	if err := s.Send(t.Context(), to, []byte("撤离"), "abc", time.Hour); err != nil {
		t.Fatal(err)
	}
	if got.Header.Get("TTL") != "3600" || got.Header.Get("Urgency") != "high" || got.Header.Get("Topic") != "abc" ||
		len(body) < headerSize {
		t.Errorf("sent %v", got.Header)
	}
	token, key, ok := strings.Cut(strings.TrimPrefix(got.Header.Get("Authorization"), "vapid t="), ", k=")
	parts := strings.Split(token, ".")
	if !ok || key != s.Key() || len(parts) != 3 {
		t.Fatalf("authorization %q", got.Header.Get("Authorization"))
	}
	sum, sign := sha256.Sum256([]byte(parts[0]+"."+parts[1])), decodeBase64(t, parts[2])
	if !ecdsa.Verify(&s.key.PublicKey, sum[:], new(big.Int).SetBytes(sign[:32]), new(big.Int).SetBytes(sign[32:])) {
		t.Error("the signature is wrong")
	}
	var claims struct{ Aud, Sub string }
	if err := json.Unmarshal(decodeBase64(t, parts[1]), &claims); err != nil || claims.Aud != "https://"+got.Host || claims.Sub != "mailto:duty@county.example" {
		t.Errorf("claims %+v, %v", claims, err)
	}
}

func TestNothingGoesToOtherHosts(t *testing.T) {
	s, to := service(t, func(w http.ResponseWriter, r *http.Request) {
		http.Redirect(w, r, "https://elsewhere.example/", http.StatusTemporaryRedirect)
	})
	if err := s.Send(t.Context(), to, nil, "a", time.Minute); err == nil || !strings.Contains(err.Error(), "307") {
		t.Errorf("a redirect gives %v", err)
	}
	for endpoint, reason := range map[string]string{
		"https://elsewhere.example/1": "push_host", "http" + strings.TrimPrefix(to.Endpoint, "https"): "bad_push_address", "https://user@" + strings.TrimPrefix(to.Endpoint, "https://"): "bad_push_address",
	} {
		other := to
		other.Endpoint = endpoint
		if err := s.Send(t.Context(), other, nil, "a", time.Minute); fusion.ReasonOf(err) != reason {
			t.Errorf("%s gives %v", endpoint, err)
		}
	}
}

func TestASubscriptionThatIsGoneIsTold(t *testing.T) {
	for _, status := range []int{http.StatusNotFound, http.StatusGone} {
		s, to := service(t, func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(status) })
		if err := s.Send(t.Context(), to, nil, "a", time.Minute); !errors.Is(err, ErrGone) {
			t.Errorf("%d gives %v", status, err)
		}
	}
	s, to := service(t, func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusTooManyRequests) })
	if err := s.Send(t.Context(), to, nil, "a", time.Minute); err == nil || errors.Is(err, ErrGone) {
		t.Errorf("a busy service gives %v", err)
	}
}
