package forms

import (
	"encoding/json"
	"fmt"
	"net"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input"
	"github.com/guantong-net/guantong/fusion/input/yamlfile"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/transports/kind"
)

// Add puts a device of the record into a configuration of a site. It replaces the list that gets the entry.
func (all Forms) Add(config reflect.Value, site fusion.Site, x state.Equipment, files *SecretFiles) error {
	f, err := all.Of(x.Form)
	if err != nil {
		return err
	}
	if f.Needs != "" && yamlfile.Find(config, f.Needs).IsZero() {
		return fusion.E(fusion.Conflict, "equipment_needs_port", "it needs its port: set %s up first", f.Needs)
	}
	var stored Settings
	if err := json.Unmarshal([]byte(x.Settings), &stored); err != nil {
		return err
	}
	// Its port or its group may be gone by now. Its state then says so.
	anything := Surroundings{Site: site, HasPort: isPort, HasSound: isSound,
		Has: func(string, fusion.Number) bool { return true }}
	settings, err := read(f.fields, stored, anything, "")
	if err != nil {
		return err
	}
	if err := f.announce(settings); err != nil {
		return err
	}
	target := yamlfile.Find(config, f.Key)
	if f.single {
		return f.fill(target, settings, x.Secrets, files)
	}
	list := reflect.MakeSlice(target.Type(), target.Len()+1, target.Len()+1)
	reflect.Copy(list, target)
	target.Set(list)
	return f.fill(list.Index(list.Len()-1), settings, x.Secrets, files)
}

// announce fills the empty fields that announce a listening address. Without them nobody would dial the device.
func (f Form) announce(settings Settings) error {
	for _, x := range f.fields {
		listen, _ := settings[x.Announces].(string)
		host, _, err := net.SplitHostPort(input.Plain(listen))
		if err != nil || settings[x.Key] != nil {
			continue // the configuration's check refuses a wrong address
		}
		if host == "" || net.ParseIP(host).IsUnspecified() {
			return mistake(x.Key, "setting_wrong", "other sites can't dial %q: fill this in, or listen at one address",
				listen)
		}
		settings[x.Key] = listen
	}
	return nil
}

// fill reads each value as a file's is read. One at a time, so that an error has its field.
func (f Form) fill(entry reflect.Value, settings Settings, secrets map[string]string, files *SecretFiles) (err error) {
	for _, x := range f.fields {
		value := x.asInFile(settings[x.Key])
		if secret := secrets[x.Key]; x.isSecret() && secret != "" {
			if value, err = files.path(x.Key, secret); err != nil {
				return err
			}
		}
		if value == nil {
			continue
		}
		for _, level := range slices.Backward(strings.Split(x.Key, ".")) {
			value = Settings{level: value}
		}
		text, err := yaml.Marshal(value)
		if err == nil {
			err = yamlfile.Decode(text, entry.Addr().Interface())
		}
		if err != nil {
			return mistake(x.Key, "setting_wrong", "%s", lineNumber.ReplaceAllString(err.Error(), ""))
		}
	}
	return nil
}

var lineNumber = regexp.MustCompile(`(?s)^.*?line \d+: `)

func (f field) asInFile(value any) any {
	if f.holds != "sound" || value == nil {
		return value
	}
	program := map[kind.Input]string{kind.Recording: "arecord", kind.Playing: "aplay"}[f.Input]
	return []string{program, "-q", "-D", fmt.Sprint(value), "-t", "raw", "-f", "S16_LE", "-r", "16000", "-c", "1",
		"--buffer-time=80000"}
}
