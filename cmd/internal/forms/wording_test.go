package forms_test

import (
	"errors"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/cmd/internal/config"
	"github.com/guantong-net/guantong/cmd/internal/forms"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input/yamlfile"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/transports"
)

// filledForms are right, so that the mistake that a test adds is the only one.
func filledForms() map[string][]forms.Settings {
	type s = forms.Settings
	const port, id, secret = "tcp://127.0.0.1:9", "33032400002000000001", "0123456789abcdef"
	groups := []any{"1"}
	return map[string][]s{
		"telephone.trunks":  {{"hosts": []any{"127.0.0.1:9"}}},
		"telephone.classes": {{"prefixes": []any{s{"digits": "9", "trunk": "file"}}}},
		"vsat":              {{"listen": "127.0.0.1:7401"}},
		"beidou":            {{"port": port}},
		"satphones":         {{"port": port}},
		"shortwave": {{"port": port, "call": "BA1AA", "rate": "300",
			"stations": []any{s{"site": "2", "call": "BY4QA"}}}},
		"sip_radios": {{"unit": "871", "groups": groups}},
		"analogue":   {{"groups": groups, "record": "plughw:CARD=Device"}},
		"usrp":       {{"groups": groups, "listen": "127.0.0.1:34001", "bridge": "127.0.0.1:32001"}},
		"adapters":   {{"roles": []any{"handsets"}, "token_file": secret}},
		"warnings_out.carriers": {
			{"protocol": "cmpp3", "address": "127.0.0.1:9", "account": "a", "from": "106", "password_file": "x"}},
		"warnings_out.sms_gateways": {{"url": "http://127.0.0.1:9/", "answer.http": true},
			{"kind": "mas", "url": "http://127.0.0.1:9/", "key_id": "a", "sign": "b", "sender": "c",
				"secret_file": "d"}},
		"cameras.called":          {{"address": "rtsp://127.0.0.1:9/1"}, {"address": "srt://127.0.0.1:9"}},
		"cameras.rtmp":            {{"listen": "127.0.0.1:1935"}},
		"cameras.rtsp":            {{"listen": "127.0.0.1:8554"}},
		"cameras.srt":             {{"listen": "127.0.0.1:8890"}},
		"cameras.srt.streams":     {{"stream": "a", "passphrase_file": secret}},
		"cameras.gb28181":         {{"listen": "127.0.0.1:5062", "id": id}},
		"cameras.gb28181.devices": {{"id": id}},
		"cameras.gb28181.upwards": {{"address": "127.0.0.1:9", "id": id, "user": id, "password_file": "x"}},
	}
}

// wrongValues are typed into a field. Some of them are right for some fields.
func wrongValues(f wire.EquipmentField) (values []any) {
	values = []any{nil, "错 误", "-5", "1", "99999999999", "1.5", "99h", "-9s",
		strings.Repeat("长", 300), "http://192.0.2.1/"}
	for _, c := range f.Choices {
		values = append(values, c.Value)
	}
	switch f.Type {
	case "switch":
		values = []any{true}
	case "pairs":
		values = []any{forms.Settings{"甲": "乙"}, forms.Settings{"1": "{错}"}, forms.Settings{"1": ""}}
	case "table":
		values = nil
		row := forms.Settings{}
		for _, c := range f.Columns {
			if c.Required && c.List {
				row[c.Key] = []any{c.Choices[0].Value}
			} else if c.Required {
				row[c.Key] = "2"
			}
		}
		for _, c := range f.Columns {
			for _, value := range wrongValues(c) {
				values = append(values, with(row, c.Key, value))
			}
		}
	}
	if f.List {
		for i, value := range values {
			values[i] = []any{value, value}
		}
	}
	return values
}

func with(s forms.Settings, key string, value any) forms.Settings {
	s = maps.Clone(s)
	s[key] = value
	return s
}

// english matches three words in a row, or a key of the configuration.
var english = regexp.MustCompile(`[a-z]+ [a-z]+ [a-z]+|\b[a-z]+_(file|on|off|gain)|\[[a-z._]+\]|: true`)

// formChecks refuses what a server's page refuses. Its devices are opened on trial only.
func formChecks(t *testing.T) (all forms.Forms, save func(forms.Form, wire.EquipmentChange) error) {
	file, err := config.Program{}.Defaults()
	mustPass(t, err)
	mustPass(t, yamlfile.Decode([]byte(`{nodes: {listen: "127.0.0.1:7400"},
telephone: {trunks: [{name: file, hosts: ["127.0.0.1:9"]}]},
cameras: {srt: {listen: "127.0.0.1:8890"}, gb28181: {listen: "127.0.0.1:5062", id: "33032400002000000009"}}}`), &file))
	all, err = forms.New(file.Program.Forms(), file)
	mustPass(t, err)
	var files forms.SecretFiles
	anything := func(string) bool { return true }
	around := forms.Surroundings{Site: 1, HasPort: anything, HasSound: func(s string) bool { return s[0] == 'p' },
		Has: func(string, fusion.Number) bool { return true }}
	return all, func(form forms.Form, q wire.EquipmentChange) error {
		defer files.KeepOnly(nil)
		x, err := form.Change(state.Equipment{}, q, map[bool]string{true: "node-1"}[form.OneNode], around)
		var c config.Config
		if err == nil {
			c, err = file.Edited(func(v reflect.Value) error { return all.Add(v, 1, x, &files) })
		}
		if err == nil {
			err = c.Devices().Flaws()
		}
		if err != nil {
			err = form.Word(form.Blame(err, &files))
		}
		return err
	}
}

func changeOf(form wire.EquipmentForm, filled forms.Settings) wire.EquipmentChange {
	q := wire.EquipmentChange{Form: form.Key, Settings: maps.Clone(filled), Secrets: make(map[string]string)}
	for _, f := range form.Fields {
		if f.Type == "secret" || f.Type == "certificates" {
			q.Secrets[f.Key], _ = filled[f.Key].(string)
			delete(q.Settings, f.Key)
		}
	}
	return q
}

func TestEveryRefusalOfAFormIsInChineseToo(t *testing.T) {
	t.Parallel()
	all, save := formChecks(t)
	// The console has a sentence for each of these reasons, and shows no detail.
	plainReasons := []string{"setting_missing", "setting_nobody", "setting_unplugged", "equipment_name_taken"}
	for i, described := range all.Describe() {
		if filledForms()[described.Key] == nil {
			t.Errorf("filledForms lacks %s", described.Key)
		}
		for _, filled := range filledForms()[described.Key] {
			if !described.Single {
				filled["name"] = "设备"
			}
			if err := save(all[i], changeOf(described, filled)); err != nil {
				t.Errorf("%s: %v", described.Key, err)
			}
			for _, f := range described.Fields {
				for _, value := range wrongValues(f) {
					err := save(all[i], changeOf(described, with(filled, f.Key, value)))
					if err == nil || slices.Contains(plainReasons, fusion.ReasonOf(err)) {
						continue
					}
					r, isWorded := errors.AsType[forms.Refusal](err)
					if !isWorded || r.IsGeneral || english.MatchString(r.Said().Zh) {
						t.Errorf("%s %s: %.200v: %s", described.Key, f.Key, err, r.Said().Zh)
					}
				}
			}
		}
	}
}

func TestARefusalAndAFindingNameTheFormsLabels(t *testing.T) {
	t.Parallel()
	all, save := formChecks(t)
	sms, _ := all.Of("warnings_out.sms_gateways")
	r, _ := errors.AsType[forms.Refusal](save(sms,
		wire.EquipmentChange{Settings: forms.Settings{"name": "a", "url": "http://192.0.2.1/"}}))
	if said := r.Said(); !strings.Contains(said.Zh, "“更多设置”中的“允许不加密的连接”") ||
		!strings.Contains(said.En, "“Allow a connection without encryption” under Further settings") {
		t.Error(said)
	}
	radio, _ := all.Of("sip_radios")
	f := radio.Finding(transports.Finding{Name: "squelch", Value: "open 99 % of the time",
		Advice: "always open; if the talker paused, that is noise: level: -31"})
	if f.Name.Zh != "静噪" || f.Value.Zh != "99% 的时间打开" ||
		!strings.HasSuffix(f.Advice.Zh, "“静噪门限（dBm0）”设为 -31。") {
		t.Error(f)
	}
}

func mustPass(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
