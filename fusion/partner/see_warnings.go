package partner

import (
	"cmp"
	"slices"
	"strings"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/notify"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/fusion/warning"
)

// endShown is how long a warning's all-clear or expiry is shown.
const endShown = state.Millis(3600e3)

func (s *survey) warnings() (list []DisclosedWarning) {
	admits := func(x scope, n state.Notice) bool { return x.admitsMark(n.Exercise) }
	s.notices = make(map[fusion.ID]state.Notice)
	for _, n := range shown(s, state.DisclosedWarnings, s.publicWarnings, admits) {
		x := s.warning(n)
		if n.Kind.Warns() && !s.hasPublicWords(n) {
			x.Title, x.Text = withheldUpdate(n.Part(0))
		}
		list, s.notices[x.ID] = append(list, x), n
	}
	return list
}

func (s *survey) warning(n state.Notice) DisclosedWarning {
	x := DisclosedWarning{ID: s.id("warning", n.ID), Title: n.Title, Text: n.Text, Colour: warning.NoColour.String(),
		At: n.At, Exercise: n.Exercise != ""}
	if n.Kind.Warns() {
		var texts []string
		for _, part := range n.Warning.Parts {
			texts = append(texts, wordsOf(part))
		}
		x.Text, x.Colour = strings.TrimSpace(strings.Join(texts, "\n")), n.Colour.String()
	}
	if len(n.Replaces) > 0 {
		x.Replaces = s.id("warning", n.Replaces[0])
	}
	if x.Over = isEnd(n); x.Over {
		x.Text = strings.TrimSpace(x.Text + "\n" + notify.OthersStand)
	}
	if n.Kind == state.WarningCancelled {
		x.Title = n.LiftedTitle()
	}
	return x
}

// hasPublicWords is false for an update of a public warning that was written for some people. An extension has the
// words of the message that it extends.
func (s *survey) hasPublicWords(n state.Notice) bool {
	public := isForEverybody(n)
	if !public && n.Kind == state.WarningExtended {
		s.note(s.view.EachEarlier(n, func(old state.Notice) (bool, error) {
			public = public || isForEverybody(old)
			return old.Kind == state.WarningExtended, nil
		}))
	}
	return public
}

// withheldUpdate keeps such a warning in force for the partner: "It was updated, in words that aren't shared: telephone."
func withheldUpdate(p warning.Part) (title, text string) {
	return p.HazardName() + "预警已更新",
		"更新的内容未共享，请电话向值班室了解。\n" + notify.AreaAndEnd(p.Text().Place(), state.MillisOf(p.Period.End()))
}

func isEnd(n state.Notice) bool {
	return n.Kind == state.WarningCancelled || n.Kind == state.WarningExpired
}

func wordsOf(p warning.Part) string {
	t := p.Text()
	return strings.TrimSpace(t.Description+"\n"+t.Instruction) + "\n" +
		notify.AreaAndEnd(t.Place(), state.MillisOf(p.Period.End()))
}

// publicWarnings lists those in force and the recent ends of others, the oldest first.
func (s *survey) publicWarnings() (list []state.Notice, _ error) {
	ids, err := s.view.OpenNotices()
	for _, id := range ids {
		if n, err := s.view.Notice(id); s.note(err) && s.isInForce(n) && s.isPublic(n) {
			list = append(list, n)
		}
	}
	recent, recentErr := state.Collect(s.view.NoticesIn(s.now-endShown, 0))
	for _, n := range recent {
		if isEnd(n) && s.isPublic(n) && !s.isOutdated(n, list) {
			list = append(list, n)
		}
	}
	slices.SortStableFunc(list, func(a, b state.Notice) int { return cmp.Compare(a.At, b.At) })
	return list, cmp.Or(err, recentErr)
}

func (s *survey) isInForce(n state.Notice) bool {
	return n.Kind.Warns() && (n.Warning.End().IsZero() || s.view.TimeLeft(state.MillisOf(n.Warning.End()), s.now) > 0)
}

// isOutdated reports whether an all-clear would stand beside a newer warning of the same hazard.
func (s *survey) isOutdated(end state.Notice, shown []state.Notice) bool {
	newer, err := s.view.NewerWarnings(end)
	s.note(err)
	return slices.ContainsFunc(shown, func(n state.Notice) bool { return slices.Contains(newer, n.ID) })
}

// isPublic also holds for every change of a public warning, since that goes to all who got the warning.
func (s *survey) isPublic(n state.Notice) bool {
	if n.Kind.Warns() && n.Warning.Scope != warning.Public {
		return false
	}
	followsPublic, err := s.view.AnyEarlier(n, isForEverybody)
	return s.note(err) && (isForEverybody(n) || followsPublic)
}

// isForEverybody is false for a warning that its author has meant only for some people, whatever its scope says. One
// that came by an intake was published by its office. Of one that we only watch, we don't know the audience.
func isForEverybody(n state.Notice) bool {
	forSome := n.Audience.NamedOnly || len(n.Audience.Duties) > 0
	return n.Kind.Warns() && n.Warning.Scope == warning.Public && n.Watched == 0 && (!forSome || n.Source != "")
}

// WarnedBy names the partners that would get a warning: in their picture, or by a device among its recipients.
func WarnedBy(v *state.View, n state.Notice, to []state.Recipient, now state.Millis) (names []string, _ error) {
	s := survey{view: v}
	devices, err := v.TAKDevices()
	s.note(err)
	public, listed := s.isPublic(n) && (isEnd(n) || s.hasPublicWords(n)), make(map[fusion.Number]bool)
	for _, r := range to {
		listed[r.Unit] = true
	}
	partners, err := v.Partners()
	disclosures, listErr := v.Disclosures()
	for _, p := range partners {
		shows := func(d state.Disclosure) bool {
			admitsMark := n.Exercise == "" || d.Exercises
			return d.Partner == p.ID && d.InForce(now) && d.Has(state.DisclosedWarnings) && admitsMark
		}
		gets := func(d state.TAKDevice) bool { return d.Partner == p.ID && listed[d.Unit] }
		if (public && slices.ContainsFunc(disclosures, shows)) || slices.ContainsFunc(devices, gets) {
			names = append(names, p.Name)
		}
	}
	return names, cmp.Or(err, listErr, s.err)
}

// listingTime is how long a device waits to be put on a new warning's list.
const listingTime = state.Millis(3000)

// warningsNotTo leaves out the warnings that a device gets as a recipient, or it would get them twice.
func (s Sight) warningsNotTo(v *state.View, unit fusion.Number, now state.Millis) []DisclosedWarning {
	return slices.DeleteFunc(slices.Clone(s.Picture.Warnings), func(w DisclosedWarning) bool {
		n := s.notices[w.ID]
		r, listed, _ := v.Recipient(n.ID, unit.Site(), unit) // in doubt it comes twice
		mayBeListed := n.Listed == 0 && now-n.At < listingTime
		return mayBeListed || (listed && (n.Open() || r.Reached()))
	})
}

// noticesTo lists the open warnings and call lists that have a device as a recipient, in the words that it gets.
func (s *survey) noticesTo(d state.TAKDevice) (list []DisclosedWarning) {
	ids, err := s.view.OpenNotices()
	s.note(err)
	for _, id := range ids {
		r, listed, err := s.view.Recipient(id, d.Unit.Site(), d.Unit)
		if !s.note(err) || !listed {
			continue
		}
		if n, err := s.view.Notice(id); s.note(err) {
			x := s.warning(n)
			if part := notify.ForReader(n, r).Part(r.Part); n.Kind.Warns() {
				x.Title, x.Text = part.Text().Title(), wordsOf(part)
			}
			list = append(list, x)
		}
	}
	slices.SortStableFunc(list, func(a, b DisclosedWarning) int { return cmp.Compare(a.At, b.At) })
	return list
}
