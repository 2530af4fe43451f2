package capxml_test

import (
	"archive/zip"
	"bytes"
	"fmt"
	"math"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/warning"
	"github.com/guantong-net/guantong/fusion/warning/capxml"
)

// sample returns a test file. Each pair of edits is a regular expression and its replacement.
func sample(t testing.TB, name string, edits ...string) string {
	t.Helper()
	data, err := os.ReadFile("testdata/" + name + ".xml")
	if err != nil {
		t.Fatal(err)
	}
	text := string(data)
	for i := 0; i < len(edits); i += 2 {
		pattern := regexp.MustCompile("(?s)" + edits[i])
		if !pattern.MatchString(text) {
			t.Fatalf("%s doesn't contain %s", name, edits[i])
		}
		text = pattern.ReplaceAllString(text, edits[i+1])
	}
	return text
}

func read(t *testing.T, text string) capxml.Result {
	t.Helper()
	results, err := capxml.Read([]byte(text))
	if err != nil || len(results) != 1 || results[0].Err != nil {
		t.Fatalf("%+v, %v", results, err)
	}
	return results[0]
}

// show prints all that was understood, and the notes.
func show(r capxml.Result) string {
	w := r.Warning
	w.Original.Data = nil
	return fmt.Sprintf("%+v %q", w, r.Notes)
}

func wantAll(t *testing.T, got string, pieces ...string) {
	t.Helper()
	for _, piece := range pieces {
		if !strings.Contains(got, piece) {
			t.Errorf("no %s in\n%s", piece, got)
		}
	}
}

func TestCAPIsRead(t *testing.T) {
	wantAll(t, show(read(t, sample(t, "cap"))),
		"ID:{Sender:office@example.org Identifier:coast-7 Sent:2026-08-09 14:00:00 +0800", "Kind:update", "Status:actual Scope:public",
		"Refers:[{Sender:office@example.org Identifier:coast-6 Sent:2026-08-09 02:00:00 +0000", "Hazard:11B01 Colour:red",
		"Onset:2026-08-09 18:00:00 +0800", "Expires:2026-08-10 06:00:00 +0800", "Divisions:[331081000000]",
		"Polygons:[[{Lat:28.2 Lon:121.3} {Lat:28.2 Lon:121.7} {Lat:28.5 Lon:121.7} {Lat:28.2 Lon:121.3}]]", "Metres:2500",
		"Places:[温岭沿海] Headline:台风红色预警", "{Means:SMS Text:台风红色预警，请立即转移。}", "Format:CAP 1.2 Data:[] Signed:false}} []")
}

func TestTheNationalLayoutIsRead(t *testing.T) {
	wantAll(t, show(read(t, sample(t, "national"))),
		"ID:{Sender:33112341600000 Identifier:33112341600000_20260618101500 Sent:2026-06-18 10:16:00 +0800",
		"Refers:[{Sender:33112341600000 Identifier:33112341600000_20260618070000", "Hazard:11B03 Colour:yellow",
		"Effective:2026-06-18 10:16:00", "Divisions:[331123100000 331123102000]", "Metres:3000", "Language:zh-CN Event:暴雨 Issuer:遂昌县气象台 ",
		"Wordings:[{Means:SPEAKER Text:各位村民，请远离溪边。}]", "Format:national layout Data:[] Signed:false}} []")
}

func TestANamespacePrefixChangesNothing(t *testing.T) {
	prefixed := sample(t, "cap", `<(/?)(\w)`, `<${1}cap:$2`, `xmlns=`, `xmlns:cap=`)
	if got := show(read(t, prefixed)); got != show(read(t, sample(t, "cap"))) {
		t.Error(got)
	}
}

func TestFaultsOfFeedsAreMendedAndNoted(t *testing.T) {
	const (
		polygon = `<polygon>.*</polygon>`
		ring    = "[[{Lat:28.2 Lon:121.3} {Lat:28.2 Lon:121.7} {Lat:28.5 Lon:121.7} {Lat:28.2 Lon:121.3}]]"
	)
	shape := func(points string) string { return "<polygon>" + points + "</polygon>" }
	// Each case edits a sample file, and looks for wantValue and wantNote in the output of show.
	for _, x := range []struct{ name, file, find, replacement, wantValue, wantNote string }{
		{"version 1.1", "cap", `cap:1.2`, `cap:1.1`, "Format:CAP 1.1", ""},
		{"no namespace", "cap", ` xmlns="[^"]*"`, ``, "Colour:red", "is not that of CAP"},
		{"line breaks around values", "cap", `>([^<\s][^<]*)<`, ">\n\t$1\n<", ring, ""},
		{"empty severity", "cap", `Extreme`, ``, "Colour:unknown", "<severity> is missing"},
		{"lower case", "cap", `Actual`, `actual`, "Status:actual", "was read as Actual"},
		{"order", "cap", `(<status>.*?</status>)(.*?</scope>)`, `$2$1`, "Status:actual", "out of order"},
		{"Z and fractions", "cap", `<sent>[^<]*`, `<sent>2026-08-09T06:00:00.5Z`, "Sent:2026-08-09 06:00:00 +0000", "not in CAP's form"},
		{"no zone", "cap", `T06:00:00\+08:00`, `T06:00:00`, "Expires:2026-08-10 06:00:00 +0800", "has no time zone"},
		{"no expires", "cap", `<expires>.*</expires>`, ``, "Expires:0001", "until it is cancelled"},
		{"expires before sent", "cap", `2026-08-10T06`, `2026-08-09T06`, "Expires:2026-08-09 06", "was over when"},
		{"expires before onset", "cap", `2026-08-10T06`, `2026-08-09T16`, "Expires:2026-08-09 16", "expect an update"},
		{"a later end of the event", "cap", `message:SMS.*?</value>`, `eventEndingTime</valueName><value>2026-08-11T00:00:00+08:00</value>`,
			"EventEnds:2026-08-11 00", "before the event ends"},
		{"signs, tabs, commas", "cap", polygon, shape("+28.2,+121.3\t28.2, 121.7 28.5,121.7, 28.2,121.3,"), ring, "plus signs"},
		{"full-width", "cap", polygon, shape("２８.2，121.3　28.2，121.7 28.5,121.7 28.2,121.3"), ring, ""},
		{"open", "cap", polygon, shape("28.2,121.3 28.2,121.7 28.5,121.7"), ring, "it was closed"},
		{"swapped", "cap", polygon, shape("121.3,28.2 121.7,28.2 121.7,28.5 121.3,28.2"), ring, "were swapped"},
		{"swapped in Xinjiang", "cap", polygon, shape("76,39 77,39 77,40 76,39"), "[[{Lat:39 Lon:76}", "were swapped"},
		{"swapped abroad", "cap", polygon, shape("-117,41 -118,41 -118,40 -117,41"), "[[{Lat:41 Lon:-117}", "were swapped"},
		{"beyond 180°", "cap", polygon, shape("-21,-179 -21,-181 -22,-181 -21,-179"), "{Lat:-22 Lon:179}", "beyond 180°"},
		{"crossing", "cap", polygon, shape("28,121 29,122 28,122 29,121 28,121"), "{Lat:29 Lon:121}", "crosses itself"},
		{"two polygons", "cap", polygon, "$0" + shape("1,1 1,2 2,2 1,1"), "Lon:121.3}] [{Lat:1 Lon:1}", ""},
		{"an empty polygon", "cap", polygon, "$0<polygon/>", ring, "an empty <polygon>"},
		{"heights", "cap", polygon, shape("1,1,0 1,2,0 2,2,0 1,1,0"), "LostShapes:true", "may be larger"},
		{"not a number", "cap", polygon, shape("1,1 NaN,2 2,2 1,1"), "LostShapes:true", "may be larger"},
		{"no radius", "cap", ` 2.5<`, `<`, "LostShapes:true", "may be larger"},
		{"no area", "cap", `<area>.*</area>`, ``, "Area:[]", "there is no area"},
		{"foreign codes only", "cap", `<polygon>.*Code<`, `<geocode><valueName>EMMA_ID<`, "Divisions:[] Codes:[{System:EMMA_ID", "a person must decide"},
		{"a code of six digits", "cap", `331081000000`, `331081`, "Divisions:[331081000000]", ""},
		{"a bare cancel", "cap", `Update(.*</scope>).*</info>`, `Cancel$1`, "Kind:cancel Refers:[]", "refers to no other"},
		{"naming itself", "cap", `coast-6,[^<]*`, `coast-7,2026-08-09T14:00:00+08:00`, "Refers:[]", "refers to itself"},
		{"all clear", "cap", `Evacuate`, `AllClear`, "AllClear:true", ""},
		{"a hazard by name", "cap", `<eventCode>.*</eventCode>`, ``, "Hazard:11B01", ""},
		{"a language", "cap", `zh-CN`, `zh_CN`, "Language:zh-CN", "was read as zh-CN"},
		{"a signature", "cap", `</alert>`, `<Signature xmlns="http://www.w3.org/2000/09/xmldsig#"/>$0`, "Signed:true", ""},
		{"private", "cap", `Public</scope>`, `Private</scope><addresses>duty</addresses>`, "Scope:private Audience:duty", ""},
		{"a line", "national", `<polygon/>`, shape("28.5,119.2 28.6,119.3"), "Lines:[[{Lat:28.5", "means a line"},
		{"a spreadsheet's code", "national", `331123102000`, `3.31123E+11`, "LostDivisions:true", "not a division code"},
		{"a weather site's code", "national", `11B03`, `0202`, "Hazard: ", "not a national event code"},
		{"classified", "national", `None`, `Inner`, "Scope:restricted", "is restricted"},
		{"Beijing time", "national", `\+08:00`, ``, "Sent:2026-06-18 10:16:00 +0800", "has no time zone"},
		{"a root named after the status", "national", `(</?)alert`, `${1}actual`, "Hazard:11B03", ""},
	} {
		t.Run(x.name, func(t *testing.T) {
			r := read(t, sample(t, x.file, x.find, x.replacement))
			wantAll(t, show(r), x.wantValue, x.wantNote)
			if x.wantNote == "" && len(r.Notes) > 0 {
				t.Errorf("needless notes: %q", r.Notes)
			}
		})
	}
}

func readError(text string) error {
	results, err := capxml.Read([]byte(text))
	if err != nil {
		return err
	}
	return results[0].Err
}

func TestWhatWouldBeAGuessIsRefused(t *testing.T) {
	for _, x := range []struct{ find, replacement, reason string }{
		{`<status>Actual`, `<status>`, "bad_warning"},
		{`<status>`, `<status>Test</status><status>`, "bad_warning"},
		{`Update`, `Revise`, "bad_warning"},
		{`Public`, `Secret`, "bad_warning"},
		{`>coast-7`, `>`, "bad_warning"},
		{`\+08:00</sent>`, `</sent>`, "bad_warning"},
		{`Actual`, `System`, "not_a_warning"},
		{`Actual`, `Draft`, "not_a_warning"},
		{`Update`, `Ack`, "not_a_warning"},
		{`<info>.*</info>`, `<info/>`, "warning_empty"},
		{`<info>.*</info>`, strings.Repeat("<info/>", 201), "warning_too_large"},
		{`<polygon>`, "<polygon>" + strings.Repeat("1,1 ", 500_000), "warning_too_large"},
		{`<references>`, "<references>" + strings.Repeat("a ", 1000), "warning_too_large"},
		{`<alert.*`, "<feed>" + strings.Repeat("<alert><identifier/></alert>", 101) + "</feed>", "warning_too_large"},
		{`<alert.*`, `<rss><channel/></rss>`, "warning_format"},
		{`<alert`, `<!DOCTYPE alert><alert`, "xml_dtd"},
	} {
		if err := readError(sample(t, "cap", x.find, x.replacement)); fusion.ReasonOf(err) != x.reason {
			t.Errorf("%.40s: %v", x.replacement, err)
		}
	}
}

func TestLanguagesShareAPartAndAreasDoNot(t *testing.T) {
	info := sample(t, "cap", `.*(<info>.*</info>).*`, `$1`)
	english := strings.NewReplacer("zh-CN", "en", "台风红色预警<", "Typhoon<", "温岭沿海", "Coast").Replace(info)
	inland := strings.NewReplacer("zh-CN", "fr", "331081", "331003").Replace(info)
	parts := read(t, sample(t, "cap", `</alert>`, inland+english+"</alert>")).Warning.Parts
	if len(parts) != 2 || len(parts[0].Texts) != 2 || parts[0].Texts[1].Headline != "Typhoon" || parts[0].Texts[1].Places[0] != "Coast" ||
		parts[1].Area.CoversDivision("331003000000") != warning.Inside {
		t.Errorf("want English merged into the first part, and the inland area as a second: %+v", parts)
	}
}

func TestAWrapperKeepsItsGoodMessagesAndMarksExercises(t *testing.T) {
	embed := func(alert string) string {
		return "<contentObject><xmlContent><embeddedXMLContent>" + alert + "</embeddedXMLContent></xmlContent></contentObject>"
	}
	text := `<EDXLDistribution xmlns="urn:oasis:names:tc:emergency:EDXL:DE:1.0"><distributionStatus>Exercise</distributionStatus>` +
		embed(sample(t, "cap", `<\?.*?>`, ``, `Actual`, ``)) + embed(sample(t, "cap", `<\?.*?>`, ``)) + `</EDXLDistribution>`
	results, err := capxml.Read([]byte(text))
	if err != nil || len(results) != 2 || results[0].Err == nil || string(results[1].Warning.Original.Data) != text {
		t.Fatalf("%+v, %v", results, err)
	}
	wantAll(t, show(results[1]), "Status:exercise", "CAP 1.2 in <EDXLDistribution>", "the wrapper counts")
}

func archive(t testing.TB, namesAndTexts ...string) string {
	t.Helper()
	var data bytes.Buffer
	z := zip.NewWriter(&data)
	for i := 0; i < len(namesAndTexts); i += 2 {
		w, err := z.Create(namesAndTexts[i])
		if err == nil {
			_, err = w.Write([]byte(namesAndTexts[i+1]))
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}
	return data.String()
}

func TestAnArchiveIsReadWithinItsLimits(t *testing.T) {
	data := archive(t, "A_P_00.DOC", "paper", "A_O_01.XML", "<map/>", "__MACOSX/._A.XML", "\x00", "in/A.XML", sample(t, "national"))
	if w := read(t, data).Warning; w.Parts[0].Hazard != "11B03" || string(w.Original.Data) != data {
		t.Errorf("%+v", w)
	}
	blanks := strings.Repeat(" ", 5<<20)
	for text, reason := range map[string]string{
		data[:len(data)/2]:                           "bad_archive",
		archive(t, "A.DOC", "paper"):                 "bad_archive",
		archive(t, "A.XML", "<alert>"):               "xml_cut_off",
		archive(t, "A.XML", blanks, "B.XML", blanks): "warning_too_large",
	} {
		if err := readError(text); fusion.ReasonOf(err) != reason {
			t.Errorf("%v, not %s", err, reason)
		}
	}
}

func TestAnAlertOfTwoMegabytesIsRead(t *testing.T) {
	var ring strings.Builder
	for i := range 100_001 {
		sin, cos := math.Sincos(2 * math.Pi * float64(i%100_000) / 100_000)
		fmt.Fprintf(&ring, "%.6f,%.6f ", 28+sin, 121+cos)
	}
	r := read(t, strings.Replace(sample(t, "cap"), "<circle>", "<polygon>"+ring.String()+"</polygon><circle>", 1))
	area := r.Warning.Parts[0].Area
	if len(r.Warning.Original.Data) < 2e6 || len(r.Notes) > 0 || area.CoversPosition(warning.Point{Lat: 27.1, Lon: 121}) != warning.Inside ||
		area.CoversPosition(warning.Point{Lat: 27.1, Lon: 120.1}) != warning.Outside {
		t.Errorf("%d octets, notes %q", len(r.Warning.Original.Data), r.Notes)
	}
}
