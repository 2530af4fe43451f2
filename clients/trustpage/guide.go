package trustpage

import (
	"bytes"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion/input/yamlfile"
)

// language holds all texts of the page in one language.
type language struct {
	Words  map[string]string `yaml:"words"`
	Guides []guide           `yaml:"guides"`
}

// guide says how one kind of device installs the CA.
type guide struct {
	ID     string `yaml:"id"`
	Name   string `yaml:"name"`
	Phone  bool   `yaml:"phone"` // it leads to the phone's page, not to the console
	Steps  []step `yaml:"steps"`
	Remove string `yaml:"remove"`
	Many   []step `yaml:"many"` // for administrators of many devices
}

type step struct {
	Text     string `yaml:"text"`
	Download string `yaml:"download"` // a key of downloads
	Type     string `yaml:"type"`     // an address or a command to copy
	Screen   screen `yaml:"screen"`
}

// screen is a schematic picture of what the device shows.
type screen struct {
	Title   string   `yaml:"title"`
	Rows    []string `yaml:"rows"`
	Press   int      `yaml:"press"`   // the marked row, from 1
	Control string   `yaml:"control"` // what that row is: a menu entry (empty), "button", "switch" or "box"
}

// row is a line of a screen as it is drawn.
type row struct {
	Text    string
	Y       int
	Pressed bool
}

// Sizes in a picture, in the units of web/screen.html.
const titleHeight, rowHeight, margin = 38, 30, 6

// Height returns the height of the picture.
func (s screen) Height() int { return titleHeight + len(s.Rows)*rowHeight + margin }

// Drawn returns the rows with their positions.
func (s screen) Drawn() (rows []row) {
	for i, text := range s.Rows {
		rows = append(rows, row{text, titleHeight + i*rowHeight, i+1 == s.Press})
	}
	return rows
}

// readLanguages reads the texts, in which FILE stands for the name of the downloaded file.
func readLanguages(file string) (map[string]language, error) {
	all := make(map[string]language)
	for _, name := range []string{"zh", "en"} {
		var l language
		text, err := web.ReadFile("web/" + name + ".yaml")
		if err == nil {
			err = yamlfile.Decode(bytes.ReplaceAll(text, []byte("FILE"), []byte(file)), &l)
		}
		if err != nil {
			return nil, fmt.Errorf("read the certificate page's texts (%s): %w", name, err)
		}
		all[name] = l
	}
	return all, nil
}

func (l language) guide(id string) (guide, bool) {
	i := slices.IndexFunc(l.Guides, func(g guide) bool { return g.ID == id })
	if i < 0 {
		return guide{}, false
	}
	return l.Guides[i], true
}

// languageOf chooses Chinese unless the user asked for English, or the browser knows no Chinese.
func languageOf(r *http.Request) string {
	asked, accepted := r.URL.Query().Get("lang"), r.Header.Get("Accept-Language")
	lacksChinese := accepted != "" && accepted != "*" && !strings.Contains(accepted, "zh")
	if asked == "en" || (asked != "zh" && lacksChinese) {
		return "en"
	}
	return "zh"
}

// deviceOf chooses a guide by the user agent. The order matters: HarmonyOS also says Android, Android also
// says Linux, and Firefox has a store of its own only on computers.
func deviceOf(agent string) string {
	for _, d := range []struct{ word, guide string }{
		{"Harmony", "harmony"}, {"Android", "android"}, {"iPhone", "iphone"}, {"iPad", "iphone"},
		{"Firefox/", "firefox"}, {"Windows", "windows"}, {"Macintosh", "macos"}, {"Linux", "linux"},
	} {
		if strings.Contains(agent, d.word) {
			return d.guide
		}
	}
	return "android"
}

// insideApp reports whether a chat app shows the page. People scan QR codes with those, and they don't download
// certificates.
func insideApp(agent string) bool {
	apps := []string{"MicroMessenger", "DingTalk", "AlipayClient", " QQ/", "Lark/", "Feishu"}
	return slices.ContainsFunc(apps, func(app string) bool {
		return strings.Contains(agent, app)
	})
}
