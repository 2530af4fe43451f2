package forms_test

import (
	"encoding/json"
	"fmt"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/cmd/internal/config"
	"github.com/guantong-net/guantong/cmd/internal/forms"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/duty/problem"
	"github.com/guantong-net/guantong/fusion/input/yamlfile"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/transports/kind"
)

const port, card = "/dev/serial/by-id/usb-radio", "plughw:CARD=Device"

type page struct {
	*testing.T
	file   config.Config
	forms  forms.Forms
	files  forms.SecretFiles
	around forms.Surroundings
}

func newPage(t *testing.T, kinds ...kind.Kind) *page {
	file, err := config.Program{Kinds: kinds}.Defaults()
	if err != nil {
		t.Fatal(err)
	}
	file.Nodes.Listen = "127.0.0.1:7400"
	p := &page{T: t, file: file, around: forms.Surroundings{Site: 1,
		HasPort: func(s string) bool { return s == port }, HasSound: func(s string) bool { return s == card },
		Has: func(_ string, n fusion.Number) bool { return n != 10666 }}}
	if p.forms, err = forms.New(file.Program.Forms(), file); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { p.files.KeepOnly(nil) })
	return p
}

// save takes the settings, and after a bar the secrets. It returns the reason and the key of a refusal.
func (p *page) save(old state.Equipment, key, filled string) (x state.Equipment, c config.Config, refusal string) {
	settings, secrets, _ := strings.Cut(filled, "|")
	q := wire.EquipmentChange{Form: key, Revision: old.Revision}
	if err := json.Unmarshal(fmt.Appendf(nil, `{"settings":{%s},"secrets":{%s}}`, settings, secrets), &q); err != nil {
		p.Fatal(err)
	}
	form, err := p.forms.Of(key)
	if err == nil {
		x, err = form.Change(old, q, map[bool]string{true: "node-1"}[form.OneNode], p.around)
	}
	if err == nil {
		c, err = p.file.Edited(func(v reflect.Value) error { return p.forms.Add(v, 1, x, &p.files) })
	}
	if err != nil {
		err = form.Blame(err, &p.files)
		field, _, _ := strings.Cut(fusion.DetailOf(err), ":")
		return x, c, fusion.ReasonOf(err) + " " + field
	}
	x.Revision++
	return x, c, ""
}

func TestAFormGivesWhatTheFileWould(t *testing.T) {
	const pcm = `, -t, raw, -f, S16_LE, -r, "16000", -c, "1", --buffer-time=80000]`
	for _, c := range []struct{ key, filled, file string }{
		{"beidou", `"name":" 北斗一 ","port":"` + port + `","baud":"１９２００","peers":[{"site":2,"card":"0242407"},{}],"unencrypted":false`,
			`beidou: [{name: 北斗一, port: ` + port + `, baud: 19200, peers: [{site: 2, card: 242407}]}]`},
		{"analogue", `"name":"车台","groups":[10002,"1"],"record":"` + card + `","play":"` + card + `","key":"rts:` + port + `","lead":"300ms"`,
			`analogue: [{name: 车台, groups: [10002, 10001], key: "rts:` + port + `", lead: 300ms, record: [arecord, -q, -D, "` + card + `"` + pcm +
				`, play: [aplay, -q, -D, "` + card + `"` + pcm + `}]`},
		{"shortwave", `"name":"hf","port":"tcp://127.0.0.1：8001","call":"BA1AA","rate":300,"stations":[{"site":"2","call":"BY4QA"}]`,
			`shortwave: [{name: hf, port: "tcp://127.0.0.1:8001", call: BA1AA, rate: 300, stations: [{site: 2, call: BY4QA}]}]`},
		{"sip_radios", `"name":"370M","unit":871,"groups":[1],"key":"dtmf","key_off":"#","duplex":true`,
			`sip_radios: [{name: 370M, unit: 10871, groups: [10001], key: dtmf, key_off: "#", duplex: true}]`},
		{"telephone.trunks", `"name":"null","hosts":["10.0.0.1:5060",""],"user":"0800"`,
			`telephone: {trunks: [{name: "null", hosts: ["10.0.0.1:5060"], user: "0800"}]}`},
		{"vsat", `"listen":"172.16.0.7:7401"`, `vsat: {listen: "172.16.0.7:7401", announce: "172.16.0.7:7401"}`},
		{"vsat", `"listen":":7401","announce":"10.0.0.7:7401"`, `vsat: {listen: ":7401", announce: "10.0.0.7:7401"}`},
		{"cameras.srt", `"listen":"[::]:8890"`, `cameras: {srt: {listen: "[::]:8890"}}`},
		{"warnings_out.sms_gateways", `"name":"s","url":"https://a.example/","fields":{"m":"{to}","t":"{text}"},"answer.status":"c","answer.taken":["0"]`,
			`warnings_out: {sms_gateways: [{name: s, url: "https://a.example/", fields: {m: "{to}", t: "{text}"}, answer: {status: c, taken: ["0"]}}]}`},
	} {
		p, want := newPage(t), newPage(t).file
		if err := yamlfile.Decode([]byte(c.file), &want); err != nil {
			t.Fatal(err)
		}
		if _, got, refusal := p.save(state.Equipment{}, c.key, c.filled); refusal != "" {
			t.Errorf("%s: %s", c.key, refusal)
		} else if keys := config.ChangedKeys(got, want); keys != nil {
			t.Errorf("%s: %v differ", c.key, keys)
		}
		if keys := config.ChangedKeys(p.file, newPage(t).file); keys != nil {
			t.Errorf("%s: the file's own %v have changed", c.key, keys)
		}
	}
}

func TestAMistakeIsRefusedWithItsFieldAndNothingNamesAProgramOrAFile(t *testing.T) {
	const beidou, radio = `"name":"b","port":"` + port + `",`, `"name":"r","groups":[1],"record":"` + card + `",`
	const camera = `"name":"c","address":"rtsp://10.0.0.9/1",`
	for _, c := range []struct{ key, filled, want string }{
		{"beidou", `"name":"b"`, "setting_missing port"},
		{"beidou", beidou + `"baud":"快"`, "setting_wrong baud"},
		{"beidou", beidou + `"baud":7`, "setting_wrong baud"},
		{"beidou", beidou + `"peers":[{"site":1,"card":5}]`, "setting_wrong peers"},
		{"beidou", beidou + `"peers":[{"site":2}]`, "setting_missing peers.card"},
		{"sip_radios", `"name":"key","unit":871,"groups":[666]`, "setting_nobody groups"},
		{"sip_radios", `"name":"key","unit":871,"groups":[1],"lead":"9s"`, "setting_wrong lead"},
		{"vsat", `"listen":"[::]:7401"`, "setting_wrong announce"},
		{"vsat", `"listen":":7401"`, "setting_wrong announce"},
		{"telephone.classes", `"name":"c","prefixes":[{"digits":"9","trunk":"none"}]`, "setting_wrong prefixes.trunk"},
		{"vsat", `"listen":"7401"`, "setting_wrong listen"},
		{"analogue", radio + `"key":"vox"`, "setting_wrong play"},
		{"usrp", `"name":"u","groups":[1],"listen":"34001","bridge":"10.0.0.7:1"`, "setting_wrong listen"},
		{"cameras.called", `"name":"c","address":"rtsp://a:b@10.0.0.9/1"`, "setting_wrong address"},
		{"cameras.srt.streams", `"name":"d","stream":"a"|"passphrase_file":"0123456789"`, "equipment_needs_port it needs its port"},
		{"warnings_out.carriers", `"name":"c","protocol":"smpp","address":"a.example:1","account":"a"|"password_file":"x"`, "setting_wrong address"},

		{"beidou", `"name":"b","port":"/etc/shadow"`, "setting_unplugged port"},
		{"beidou", `"name":"b","port":"tcp:///etc/shadow:1"`, "setting_wrong port"},
		{"analogue", `"name":"r","groups":[1],"record":["sh","-c","id"]`, "setting_wrong record"},
		{"analogue", `"name":"r","groups":[1],"record":"file:/etc/shadow"`, "setting_unplugged record"},
		{"analogue", radio + `"squelch":"dcd:/dev/sda"`, "setting_unplugged squelch"},
		{"satphones", beidou + `"reset":["reboot"]`, "setting_unknown reset"},
		{"adapters", `"name":"a","roles":["radio"],"command":["sh"]`, "setting_unknown command"},
		{"cameras.called", camera + `"password_file":"/etc/shadow"`, "setting_unknown password_file"},
		{"cameras.called", camera + `"password_from":"HOME"`, "setting_unknown password_from"},
		{"cameras.called", camera + `"user":"a"|"address":"x"`, "setting_unknown address"},
		{"gap", ``, `form_unknown this program has no form "gap"`},
	} {
		if _, _, got := newPage(t).save(state.Equipment{}, c.key, c.filled); got != c.want {
			t.Errorf("%s {%s}: got %q, want %q", c.key, c.filled, got, c.want)
		}
	}
}

func TestWhatTheRecordHoldsIsCheckedAgain(t *testing.T) {
	p := newPage(t)
	for form, settings := range map[string]string{
		"adapters": `{"name":"a","roles":["radio"],"command":["sh"]}`,
		"beidou":   `{"name":"b","port":"/dev/serial/by-id/../../sda"}`,
		"analogue": `{"name":"r","groups":["1"],"record":"file:/etc/shadow"}`,
	} {
		if p.forms.Add(reflect.ValueOf(&p.file).Elem(), 1, state.Equipment{Form: form, Settings: settings}, &p.files) == nil {
			t.Errorf("%s was taken", settings)
		}
	}
}

func TestASecretStaysButFollowsNoOtherAddress(t *testing.T) {
	p := newPage(t)
	const camera = `"user":"admin","address":"rtsp://10.0.0.9/1","name":`
	first, before, _ := p.save(state.Equipment{}, "cameras.called", camera+`"大坝"|"password_file":"口令 1"`)
	renamed, after, refusal := p.save(first, "cameras.called", camera+`"大坝北","groups":[1]`)
	if refusal != "" {
		t.Fatal(refusal)
	}
	path := after.Cameras.Called[0].PasswordFile
	if text, _ := os.ReadFile(path); string(text) != "口令 1" || path != before.Cameras.Called[0].PasswordFile {
		t.Errorf("%s has %q", path, text)
	}
	moved := strings.Replace(camera, "10.0.0.9", "10.0.0.66", 1) + `"大坝"`
	for secrets, want := range map[string]string{``: "secret_again password_file", `"password_file":"2"`: "", `"password_file":""`: ""} {
		if _, _, got := p.save(renamed, "cameras.called", moved+"|"+secrets); got != want {
			t.Errorf("with {%s}: %q", secrets, got)
		}
	}
}

func TestAnUnpluggedDeviceCanStillBeChanged(t *testing.T) {
	p := newPage(t)
	x, _, _ := p.save(state.Equipment{}, "beidou", `"name":"b","port":"`+port+`"`)
	p.around.HasPort = func(string) bool { return false }
	if _, _, refusal := p.save(x, "beidou", `"name":"北斗","port":"`+port+`"`); refusal != "" {
		t.Error(refusal)
	}
}

func TestAnOutsideKindGetsItsForm(t *testing.T) {
	type pager struct {
		Name      string `yaml:"name"`
		Repeats   int    `yaml:"repeats"`
		TokenFrom string `yaml:"token_from"`
	}
	pagers := kind.Kind{Key: "pagers", Settings: kind.List(func(s pager, _ kind.Node) (kind.Device, error) { return kind.Device{Name: s.Name}, nil }),
		Forms: []kind.Form{{Title: problem.Say("寻呼", "Pager"), Fields: []kind.Field{kind.CommonField("name"), kind.Ask("repeats", "次数", "Repeats")}}}}
	p := newPage(t, pagers)
	_, c, refusal := p.save(state.Equipment{}, "pagers", `"name":"p","repeats":3`)
	if refusal != "" || c.Devices()[len(c.Devices())-1].Settings != (pager{Name: "p", Repeats: 3}) {
		t.Errorf("%s %+v", refusal, c.Sections["pagers"])
	}
	for _, key := range []string{"token_from", "missing"} {
		bad := kind.Form{Key: "pagers", Fields: []kind.Field{kind.CommonField("name"), kind.Ask(key, "", "")}}
		if _, err := forms.New([]kind.Form{bad}, p.file); err == nil {
			t.Errorf("a form with %s was taken", key)
		}
	}
}

func TestTheListsHaveOnlyRealPortsAndCards(t *testing.T) {
	root := fstest.MapFS{port[1:]: {}, "dev/ttyS0": {}, "dev/ttyS1": {}, "dev/sda": {},
		"sys/class/tty/ttyS0/type": {Data: []byte("4\n")}, "sys/class/tty/ttyS1/type": {Data: []byte("0\n")},
		"proc/asound/card1/id": {Data: []byte("Device\n")}}
	if got := append(forms.Ports(root), forms.Sounds(root)...); !slices.Equal(got, []string{port, "/dev/ttyS0", card}) {
		t.Error(got)
	}
}
