package notify

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
)

// WarningDraft is a warning as a dispatcher or a plan writes it. Empty texts come from the template, and all may
// contain the template's placeholders.
type WarningDraft struct {
	Hazard warning.Hazard `json:"hazard"` // a code, a name of the national list, or 其他： and any name
	Colour warning.Colour `json:"colour"` // the warning's level

	// The area is the union of these. Without any it is the site's division, or for an update the earlier area.
	Divisions []string          `json:"divisions,omitempty"`
	Polygons  []warning.Polygon `json:"polygons,omitempty"` // parts of the area
	Circles   []warning.Circle  `json:"circles,omitempty"`  // parts of the area
	Place     string            `json:"place,omitempty"`    // the area's name

	Issuer string       `json:"issuer,omitempty"` // empty: the site's name
	Starts state.Millis `json:"starts,omitempty"` // when the event is expected
	Ends   state.Millis `json:"ends,omitempty"`   // 0: after the template's hours

	Headline    string            `json:"headline,omitempty"`    // its title
	Description string            `json:"description,omitempty"` // what is expected
	Instruction string            `json:"instruction,omitempty"` // what people should do
	Short       string            `json:"short,omitempty"`       // for text messages
	Spoken      string            `json:"spoken,omitempty"`      // for calls and loudspeakers
	Recording   *state.Attachment `json:"recording,omitempty"`   // an uploaded file

	Audience state.Audience `json:"audience,omitzero"` // who gets it; empty: everybody in the area
	Actual   bool           `json:"actual,omitempty"`  // the danger is real although the site has an exercise

	// NewAudience gives an update its own Audience even if that is empty, which means everybody in the area.
	NewAudience bool `json:"new_audience,omitempty"`
}

// Writer makes the notices that command.NoticeAdd stores. The notice's ID is the request's.
type Writer struct {
	View *state.View
	ID   fusion.ID
	Now  time.Time
}

func refuse(reason, detail string, args ...any) error {
	return fusion.E(fusion.BadRequest, reason, detail, args...)
}

// Issue writes a new warning.
func (w Writer) Issue(d WarningDraft) (state.Notice, error) { return w.write(d, state.Notice{}) }

// Update writes a warning that replaces an earlier one. It has that one's audience unless it names another.
func (w Writer) Update(id fusion.ID, d WarningDraft) (state.Notice, error) {
	earlier, err := w.replaceable(id)
	if err != nil {
		return earlier, err
	}
	p := earlier.Part(0)
	if p.Hazard == "" || p.Hazard == warning.OtherHazard {
		p.Hazard = warning.FreeHazard(p.HazardName())
	}
	d.Hazard = cmp.Or(d.Hazard, p.Hazard)
	d.Colour = cmp.Or(d.Colour, earlier.Colour)
	d.Actual = earlier.Exercise == ""
	if a := d.Audience; !d.NewAudience && len(a.Duties)+len(a.Units)+len(a.Groups)+len(a.Announce) == 0 {
		d.Audience = w.audienceOf(earlier)
	} else if leavesOut(a, w.audienceOf(earlier)) {
		return earlier, refuse("audience_narrowed",
			"an update goes to all who got the warning; issue a new warning for a text that only some may read")
	}
	return w.write(d, earlier)
}

// leavesOut reports whether the next audience would miss somebody whom the earlier one reached. An audience without
// NamedOnly and without Duties is everybody in the area; the duty "*" is any duty.
func leavesOut(next, earlier state.Audience) bool {
	switch {
	case !next.NamedOnly && len(next.Duties) == 0:
		return false
	case !hasAll(next.Units, earlier.Units), !hasAll(next.Groups, earlier.Groups):
		return true
	case earlier.NamedOnly:
		return false
	}
	hasDuties := slices.Contains(next.Duties, "*") || hasAll(next.Duties, earlier.Duties)
	return next.NamedOnly || len(earlier.Duties) == 0 || !hasDuties
}

func hasAll[T comparable](list, wanted []T) bool {
	has := make(map[T]bool, len(list))
	for _, x := range list {
		has[x] = true
	}
	return !slices.ContainsFunc(wanted, func(x T) bool { return !has[x] })
}

// Extend writes an update that only gives a warning a later end.
func (w Writer) Extend(id fusion.ID, ends state.Millis) (state.Notice, error) {
	earlier, err := w.replaceable(id)
	if err != nil {
		return earlier, err
	}
	until := time.UnixMilli(int64(ends)).Truncate(time.Second)
	if end := earlier.Warning.End(); end.IsZero() || !until.After(end) || !until.After(w.Now) {
		return earlier, refuse("bad_period", "an extension must end later than the warning does now")
	}
	n, err := w.newNotice(warning.Update, earlier, false)
	if err != nil {
		return n, err
	}
	var by state.Site
	if n.Warning.ID.Sender != earlier.Warning.ID.Sender {
		if by, err = w.View.Site(); err != nil {
			return n, err
		}
	}
	n.Kind, n.Audience = state.WarningExtended, w.audienceOf(earlier)
	for _, p := range earlier.Warning.Parts {
		if !p.AllClear {
			p.Period.Expires, p.Texts = until, slices.Clone(p.Texts)
			for i, t := range p.Texts {
				p.Texts[i] = extended(n.Warning.Warning, p, t, by.Name)
			}
			n.Warning.Parts = append(n.Warning.Parts, p)
		}
	}
	return n, nil
}

// Cancel writes the cancellation of a warning.
func (w Writer) Cancel(id fusion.ID, note string) (state.Notice, error) {
	earlier, err := w.replaceable(id)
	if err != nil {
		return earlier, err
	}
	n, err := w.newNotice(warning.Cancel, earlier, false)
	if err == nil {
		n.Warning.Note, n.Audience = stripControls(note), state.Audience{Announce: w.audienceOf(earlier).Announce}
		n.Audience.NamedOnly = earlier.Audience.NamedOnly
	}
	return n, err
}

// audienceOf returns an earlier notice's audience without the units and groups that have been deleted since.
func (w Writer) audienceOf(earlier state.Notice) state.Audience {
	a := earlier.Audience
	for _, list := range []*[]fusion.Number{&a.Units, &a.Groups, &a.Announce} {
		*list = slices.DeleteFunc(slices.Clone(*list), func(n fusion.Number) bool {
			kind, err := w.View.KindOf(n)
			return err == nil && kind == ""
		})
	}
	return a
}

// replaceable returns a warning if it can be updated or cancelled. It accepts one that this same request has
// replaced already, so that the request can be repeated.
func (w Writer) replaceable(id fusion.ID) (state.Notice, error) {
	n, err := w.View.Notice(id)
	switch {
	case err != nil:
		return n, err
	case !n.Kind.Warns() || distributedBelow(n) || n.Cause == state.NoticeTest:
		return n, fusion.E(fusion.Conflict, "not_a_warning", "only a warning that this site distributes can be updated or cancelled")
	case !n.ReplacedBy.IsZero() && n.ReplacedBy != w.ID:
		return n, fusion.E(fusion.Conflict, "warning_replaced", "the warning was replaced by %s in the meantime", n.ReplacedBy)
	}
	return n, nil
}

// newNotice returns a notice with a warning that has no parts yet. If there is an earlier notice, that
// decides whether it is an exercise. Otherwise actual makes it real even during the site's exercise.
func (w Writer) newNotice(kind warning.Kind, earlier state.Notice, actual bool) (state.Notice, error) {
	site, err := w.View.Site()
	m := warning.Warning{ID: state.OwnWarningID(site.Number, w.ID), Kind: kind, Status: warning.Actual, Scope: warning.Public}
	m.ID.Sent = w.Now.Truncate(time.Second)
	n := state.Notice{ID: w.ID}
	if old := earlier.Warning; old != nil {
		m.Refers = []warning.ID{old.ID}
		m.Status, m.Scope, m.Audience = old.Status, old.Scope, old.Audience
		n.Exercise = earlier.Exercise
		if m.ID.Sent.Before(old.ID.Sent) { // the earlier sender's clock was ahead of ours
			m.ID.Sent = old.ID.Sent
		}
	} else if site.Exercise != "" && !actual {
		m.Status, n.Exercise = warning.Exercise, site.Exercise
	}
	n.Warning = &state.StoredWarning{Warning: m}
	return n, err
}

func (w Writer) write(d WarningDraft, earlier state.Notice) (state.Notice, error) {
	kind := warning.Update
	if earlier.Warning == nil {
		kind = warning.Alert
	}
	n, err := w.newNotice(kind, earlier, d.Actual)
	if err != nil {
		return n, err
	}
	p, err := w.part(d, earlier)
	if err != nil {
		return n, err
	}
	if a := d.Audience; a.NamedOnly && kind == warning.Alert && len(a.Units)+len(a.Groups)+len(a.Announce) == 0 {
		return n, refuse("nobody_named", "name at least one unit or group")
	}
	p.Texts[0] = headed(n.Warning.Warning, p, earlier)
	n.Warning.Parts, n.Audience, n.Recording = []warning.Part{p}, d.Audience, d.Recording
	n.Warning.Warning, n.Notes, err = fit(n.Warning.Warning) // shortens it for the record and for slow links
	return n, err
}

// districtName finds 松阳县 in a site's name such as 松阳县应急管理局.
var districtName = regexp.MustCompile(`^(?:\p{Han}县|(?:\p{Han}{2,}?(?:[省市县区旗盟镇乡]|自治州|街道))+)`)

// place names a draft's area. An area without a known name is "parts of" the site's district.
func (w Writer) place(d WarningDraft, area warning.Area, site string, earlier state.Notice) (string, error) {
	if own := stripControls(d.Place); own != "" {
		return own, nil
	}
	district := cmp.Or(districtName.FindString(site), site+"辖区")
	drawn := len(d.Polygons)+len(d.Circles) > 0
	if !drawn && len(d.Divisions) == 0 {
		if kept := earlier.Part(0).Text().Place(); kept != "" || earlier.Warning == nil || len(area) == 0 {
			return cmp.Or(kept, district), nil
		}
	}
	known, err := Divisions(w.View)
	var names []string
	for _, code := range area.Divisions() {
		switch i := slices.IndexFunc(known, func(k KnownDivision) bool { return k.Code == code }); {
		case i >= 0 && known[i].Own:
			names = append(names, district)
		case i >= 0 && known[i].Name != "":
			names = append(names, known[i].Name)
		}
	}
	switch {
	case len(names) == 0:
		return district + "部分地区", err // "parts of"
	case drawn || len(names) < len(area.Divisions()):
		return strings.Join(names, "、") + "等地", err // "and other places"
	}
	return strings.Join(names, "、"), err
}

// SpeechDraft is a text that a dispatcher wants to hear before sending it.
type SpeechDraft struct {
	Title    string `json:"title,omitempty"` // only a call list has one
	Text     string `json:"text,omitempty"`  // of the call list, or the spoken text of a warning's preview
	Exercise string `json:"exercise,omitempty"`
}

// SpeechPreview is a text as calls and announcements would say it.
type SpeechPreview struct {
	Words    string `json:"words"`              // the text that the voice was given
	Sound    []byte `json:"sound"`              // a WAV file
	Fallback bool   `json:"fallback,omitempty"` // the better voice has failed, so this is the default one
}

// Speech returns what a call would be given to say.
func (d SpeechDraft) Speech() Speech {
	if d.Title != "" {
		d.Text = SpokenText(state.Notice{Kind: state.CallList, Title: d.Title, Text: d.Text, Exercise: d.Exercise}, 0)
	}
	return Speech{Text: d.Text, Exercise: d.Exercise}
}
