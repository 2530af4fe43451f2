package broadcast

import (
	"bytes"
	"crypto/rand"
	"encoding/asn1"
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"math/big"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/emmansun/gmsm/sm2"
	"github.com/emmansun/gmsm/smx509"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/warning"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func testdata(name string) []byte { return must(os.ReadFile("testdata/" + name)) }

// rainstorm returns the warning and the envelope of testdata/data.xml. It is already the next day in Beijing.
func rainstorm() (warning.Warning, Envelope) {
	now := time.Date(2026, 6, 18, 16, 30, 0, 0, time.UTC)
	w := warning.Warning{
		ID:   warning.ID{Sender: "office", Identifier: "rain-1", Sent: now.Add(-time.Minute)},
		Kind: warning.Alert, Status: warning.Actual, Scope: warning.Public,
		Parts: []warning.Part{{
			Hazard: "11B03", Colour: warning.Red, Period: warning.Period{Effective: now.Add(-time.Minute), Expires: now.Add(3 * time.Hour)},
			Area: warning.Area{{Divisions: []warning.Division{"331123102000", "331123100000"}}},
			Texts: []warning.Text{{
				Language: "zh-CN", Issuer: "遂昌县气象台", Headline: "暴雨红色预警", Description: "三小时雨量将达100毫米。",
				Wordings: []warning.Wording{{Means: warning.Speaker, Text: "各位村民，请立即转移。"}},
			}},
		}},
	}
	return w, Envelope{
		From: "43311230000000103010101", To: "43311230000000101010101", Number: 10_007, Now: now,
		Signer: Signer{Key: must(sm2.GenerateKey(rand.Reader)), Certificate: "01", Random: rand.Reader},
	}
}

func write(t testing.TB, w warning.Warning, e Envelope) []Written {
	t.Helper()
	packets, _, err := Write(w, e)
	if err != nil {
		t.Fatal(err)
	}
	return packets
}

func packed(members ...member) []byte { return must(pack(members, time.Unix(0, 0))) }

func TestAPacketHasThePlatformsLayout(t *testing.T) {
	const id = "10433112300000001030101010000000000010007"
	w, e := rainstorm()
	p := write(t, w, e)[0]
	members := must(unpack(p.Data))
	if p.Name != "EBDT_"+id+".tar" || len(members) != 2 || members[0].name != "EBDB_"+id+".xml" || members[1].name != "EBDS_EBDB_"+id+".xml" {
		t.Fatalf("%s has %q", p.Name, members)
	}
	if !bytes.Equal(members[0].data, testdata("data.xml")) {
		t.Errorf("%s", members[0].data)
	}
	if err := must(Read(p.Data)).Verify(&e.Signer.Key.PublicKey); err != nil {
		t.Error(err)
	}
}

// OpenSSL made the certificate and the signature in testdata.
func TestOnlyTheSignersUnchangedPacketIsValid(t *testing.T) {
	key, data, signature := must(ParsePublicKey(testdata("certificate.pem"))), testdata("data.xml"), string(testdata("signature.xml"))
	value := regexp.MustCompile(`<SignatureValue>([^<]*)`).FindStringSubmatch(signature)[1]
	var pair struct{ R, S *big.Int }
	must(asn1.Unmarshal(must(base64.StdEncoding.DecodeString(value)), &pair))
	plain := base64.StdEncoding.EncodeToString(append(pair.R.FillBytes(make([]byte, 32)), pair.S.FillBytes(make([]byte, 32))...))
	verify := func(data []byte, signature string) error {
		return must(Read(packed(member{`out\EBDB_1.xml`, data}, member{"./EBDS_EBDB_1.XML", []byte(signature)}))).Verify(key)
	}
	for _, good := range []string{signature, strings.Replace(signature, value, plain, 1)} {
		if err := verify(data, good); err != nil {
			t.Error(err)
		}
	}
	w, e := rainstorm()
	for name, err := range map[string]error{
		"another text":      verify(bytes.Replace(data, []byte("立即"), []byte("不要"), 1), signature),
		"another key":       must(Read(write(t, w, e)[0].Data)).Verify(key),
		"another packet":    verify(data, strings.Replace(signature, "10007", "10008", 1)),
		"another algorithm": verify(data, strings.Replace(signature, "SM2-SM3", "none", 1)),
		"no value":          verify(data, strings.Replace(signature, value, "", 1)),
		"an empty file":     verify(data, ""),
	} {
		if fusion.ReasonOf(err) != "bad_signature" {
			t.Errorf("%s: %v", name, err)
		}
	}
	if err := must(Read(data)).Verify(key); fusion.ReasonOf(err) != "not_signed" {
		t.Error(err)
	}
}

func TestADataFileIsRead(t *testing.T) {
	for _, x := range []struct{ find, replacement, want string }{
		{"", "", "Identifier:43311230000000103010101202606190007 Sent:2026-06-19 00:29:00 +0800"},
		{"", "", "Hazard:11B03 Colour:red"},
		{"", "", "Divisions:[331123100000 331123102000]"},
		{"SendTime", "SentTime", "Sent:2026-06-19 00:29:00 +0800"},
		{"<MsgType>1", "<MsgType>5", "Status:exercise"},
		{"<Severity>1", "<Severity>15", "Status:test"},
		{"<Severity>1", "<Severity>10", "not_a_warning"},
		{"<EBDType>EBM", "<EBDType>ConnectionCheck", "not_a_warning"},
		{"<MsgType>1", "<MsgType>", "bad_warning"},
		{"MsgContent", "Other", "warning_empty"},
		{"331123102000", "3311", "LostDivisions:true"},
	} {
		p, err := Read(bytes.ReplaceAll(testdata("data.xml"), []byte(x.find), []byte(x.replacement)))
		got := fmt.Sprint(err)
		if err == nil {
			p.Warning.Original.Data = nil
			got = fmt.Sprintf("%+v", p.Warning)
		}
		if !strings.Contains(got, x.want) {
			t.Errorf("%s: no %s in %s", x.replacement, x.want, got)
		}
	}
}

func TestACancellationStopsItsBroadcast(t *testing.T) {
	w, e := rainstorm()
	play := write(t, w, e)[0]
	e.Number, e.Cancels = e.Number+1, play.MessageID
	w.Kind, w.Parts[0].AllClear = warning.Update, true
	bare := warning.Warning{ID: w.ID, Kind: warning.Cancel, Status: warning.Actual, Scope: warning.Public}
	for _, lifting := range []warning.Warning{w, bare} {
		got := must(Read(write(t, lifting, e)[0].Data)).Warning
		if got.Kind != warning.Cancel || !got.Replaces(must(Read(play.Data)).Warning) {
			t.Errorf("%s refers to %v", got.Kind, got.Refers)
		}
	}
}

func TestADrillIsMarkedInTypeAndText(t *testing.T) {
	w, e := rainstorm()
	w.Status = warning.Exercise
	w.Parts[0].Texts = append([]warning.Text{{Language: "en-GB", Headline: "Rain"}}, w.Parts[0].Texts...)
	got := must(Read(write(t, w, e)[0].Data)).Warning
	if texts := got.Parts[0].Texts; got.Status != warning.Exercise || texts[0].Description != "演练：各位村民，请立即转移。" ||
		texts[1].Language != "en" || texts[1].Headline != "Exercise: Rain" {
		t.Errorf("%s: %+v", got.Status, texts)
	}
}

func TestEachPartGetsItsOwnPacket(t *testing.T) {
	w, e := rainstorm()
	w.Parts = append(w.Parts, w.Parts[0])
	w.Parts[1].Colour = warning.Blue
	packets := write(t, w, e)
	if len(packets) != 2 || !strings.HasSuffix(packets[1].MessageID, "0008") || must(Read(packets[1].Data)).Warning.Parts[0].Colour != warning.Blue {
		t.Errorf("%d packets", len(packets))
	}
}

func TestWhatCannotBeBroadcastIsRefused(t *testing.T) {
	for reason, change := range map[string]func(*warning.Warning, *Envelope){
		"warning_not_public": func(w *warning.Warning, _ *Envelope) { w.Scope = warning.Restricted },
		"no_hazard":          func(w *warning.Warning, _ *Envelope) { w.Parts[0].Hazard = "" },
		"no_divisions":       func(w *warning.Warning, _ *Envelope) { w.Parts[0].Area = append(w.Parts[0].Area, warning.Zone{}) },
		"no_end":             func(w *warning.Warning, _ *Envelope) { w.Parts[0].Period.Expires = time.Time{} },
		"no_message_id":      func(w *warning.Warning, _ *Envelope) { w.Kind = warning.Cancel },
		"not_a_cancellation": func(_ *warning.Warning, e *Envelope) { e.Cancels = strings.Repeat("1", 35) },
		"bad_number":         func(_ *warning.Warning, e *Envelope) { e.Number = 1e16 },
		"bad_sound":          func(_ *warning.Warning, e *Envelope) { e.Sound = []byte("RIFF") },
	} {
		w, e := rainstorm()
		change(&w, &e)
		if _, _, err := Write(w, e); fusion.ReasonOf(err) != reason {
			t.Errorf("%v, not %s", err, reason)
		}
	}
}

func TestDamagedPacketsAreRefused(t *testing.T) {
	w, e := rainstorm()
	e.Sound = []byte("ID3 leave now")
	good := write(t, w, e)[0].Data
	if a := must(Read(good)).Attachments; len(a) != 1 || !a[0].Covered || !bytes.Equal(a[0].Data, e.Sound) {
		t.Fatalf("%+v", a)
	}
	data, many := member{"EBDB_1.xml", testdata("data.xml")}, []member{}
	for i := range maxMembers + 1 {
		many = append(many, member{name: fmt.Sprint(i)})
	}
	for name, x := range map[string]struct {
		packet []byte
		reason string
	}{
		"another sound":  {bytes.Replace(good, []byte("leave now"), []byte("stay home"), 1), "bad_digest"},
		"cut off":        {good[:1000], "bad_packet"},
		"no data file":   {packed(member{"notes.txt", nil}), "bad_packet"},
		"two data files": {packed(data, member{"EBDB_2.xml", data.data}), "bad_packet"},
		"a name twice":   {packed(data, member{"a.mp3", nil}, member{"b/A.mp3", nil}), "bad_packet"},
		"too many files": {packed(many...), "packet_too_large"},
	} {
		if _, err := Read(x.packet); fusion.ReasonOf(err) != x.reason {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestKeysAreReadInTheirUsualForms(t *testing.T) {
	key := must(sm2.GenerateKey(rand.Reader))
	pkcs8 := must(smx509.MarshalPKCS8PrivateKey(key))
	sec1 := pem.EncodeToMemory(&pem.Block{Type: "SM2 PRIVATE KEY", Bytes: must(smx509.MarshalSM2PrivateKey(key))})
	for i, file := range [][]byte{pkcs8, sec1, []byte("\ufeff" + strings.ReplaceAll(string(sec1), "\n", "\r\n"))} {
		if got, err := ParsePrivateKey(file); err != nil || !got.Equal(key) {
			t.Errorf("form %d: %v", i, err)
		}
	}
	if _, err := ParsePrivateKey(testdata("certificate.pem")); err == nil {
		t.Error("a certificate was read as a private key")
	}
	if _, err := ParsePublicKey(sec1); err == nil {
		t.Error("a private key was read as a public one")
	}
}

// FuzzRead checks that the key never vouches for another data file than the one that it signed.
func FuzzRead(f *testing.F) {
	key, data := must(ParsePublicKey(testdata("certificate.pem"))), testdata("data.xml")
	f.Add(data)
	f.Add(packed(member{"EBDB_1.xml", data}, member{"EBDS_EBDB_1.xml", testdata("signature.xml")}))
	f.Fuzz(func(t *testing.T, file []byte) {
		if p, err := Read(file); err == nil && p.Verify(key) == nil && !bytes.Equal(p.data, data) {
			t.Errorf("verified: %s", p.data)
		}
	})
}
