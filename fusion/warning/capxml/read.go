package capxml

import (
	"bytes"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/input/xmlfile"
	"github.com/guantong-net/guantong/fusion/warning"
)

// The limits of a file, besides those of package xmlfile.
const (
	maxAlerts = 100
	maxInfos  = 200     // of one alert
	maxPlaces = 500_000 // points, circles and codes of the whole file
	maxText   = 64 << 10
	maxName   = 512 // octets of an identifier, a sender or a code
)

// Result is one message of a file. Err says why it was refused; the file's other messages still count.
type Result struct {
	Warning warning.Warning
	Notes   warning.Notes
	Err     error
}

// Read returns the messages of a file: at least one, or an error. The warnings keep data as their original.
func Read(data []byte) ([]Result, error) {
	f := file{data: data}
	read := f.readXML
	if bytes.HasPrefix(data, []byte("PK")) { // the start of a ZIP archive
		read = f.readZIP
	}
	if err := read(data); err != nil {
		return nil, err
	}
	return f.results, nil
}

// file collects the messages of one file.
type file struct {
	data    []byte
	results []Result
	places  int // counted towards maxPlaces
}

func refuse(reason, detail string, args ...any) error {
	return fusion.E(fusion.BadRequest, reason, detail, args...)
}

func (f *file) readXML(data []byte) error {
	root, notes, err := xmlfile.Parse(data)
	if err != nil {
		return err
	}
	alerts := findAlerts(root)
	switch {
	case len(f.results)+len(alerts) > maxAlerts:
		return refuse("warning_too_large", "the file has more than %d messages", maxAlerts)
	case len(alerts) == 0 && (root.Is("rss") || root.Is("feed")):
		return refuse(warning.ErrFormat.Reason, "this is a feed that only links to warnings; give the files that it links to")
	case len(alerts) == 0:
		return refuse(warning.ErrFormat.Reason, "<%.40s> is not a warning and contains none", root.Name)
	}
	for _, alert := range alerts {
		r := reader{file: f, notes: slices.Clone(notes), national: isNational(alert)}
		w, err := r.alert(alert)
		if err != nil {
			f.results = append(f.results, Result{Err: err})
			continue
		}
		w.Original = warning.Original{Format: r.format(alert), Data: f.data, Signed: alert.Child("Signature") != nil}
		if alert != root {
			r.unwrap(root, &w)
		}
		f.results = append(f.results, Result{Warning: w, Notes: r.notes})
	}
	return nil
}

// findAlerts finds the alerts inside any wrapper. It also recognises them by namespace or children, since one
// Chinese program names the root element after the status.
func findAlerts(e *xmlfile.Element) []*xmlfile.Element {
	namedAlert := e.Is("alert") && (strings.HasPrefix(e.Space, capFamily) || e.Child("identifier") != nil)
	hasNationalChildren := e.Child("senderCode") != nil && e.Child("identifier") != nil
	if e.Space == nationalSpace || namedAlert || hasNationalChildren {
		return []*xmlfile.Element{e}
	}
	var found []*xmlfile.Element
	for _, child := range e.Children {
		found = append(found, findAlerts(child)...)
	}
	return found
}

func isNational(alert *xmlfile.Element) bool {
	isCAP := strings.HasPrefix(alert.Space, capFamily)
	return alert.Space == nationalSpace || (!isCAP && alert.Child("sendTime") != nil)
}

func (r *reader) format(alert *xmlfile.Element) string {
	switch {
	case r.national:
		return "national layout"
	case alert.Space == cap11:
		return "CAP 1.1"
	case alert.Space != cap12:
		r.notes.Add("the namespace %.60q is not that of CAP 1.2 or 1.1; the file was read as 1.2", alert.Space)
	}
	return "CAP 1.2"
}

// unwrap applies what a wrapper says: an actual warning that is sent as an exercise is an exercise.
func (r *reader) unwrap(wrapper *xmlfile.Element, w *warning.Warning) {
	w.Original.Format += " in <" + fusion.Shorten(wrapper.Name, 40) + ">"
	w.Original.Signed = w.Original.Signed || wrapper.Child("Signature") != nil
	status := canonical(wrapper.Text("distributionStatus"), statuses)
	if w.Status == warning.Actual && (status == "Exercise" || status == "Test") {
		w.Status = warning.Status(strings.ToLower(status))
		r.notes.Add("the message says Actual, but its wrapper says %s; the wrapper counts", status)
	}
}
