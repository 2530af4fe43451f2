package relay

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/bearer"
	"github.com/guantong-net/guantong/fusion/jobs"
	"github.com/guantong-net/guantong/fusion/relay/queue"
)

// ScheduledContact is a time of day at which a link to another site is expected.
type ScheduledContact struct {
	Site   fusion.Site   `yaml:"site"`
	Bearer string        `yaml:"bearer"`
	From   string        `yaml:"from"` // 08:00
	To     string        `yaml:"to"`
	Days   []int         `yaml:"days"` // 1 Monday to 7 Sunday; none: every day
	Rate   int64         `yaml:"rate"` // bit/s
	Delay  time.Duration `yaml:"delay"`
}

const (
	planAhead = 8 * 24 * time.Hour // includes contacts that happen once a week
	planEvery = time.Minute
)

// span returns when a contact begins and ends, counted from midnight of the day on which it begins.
func (c ScheduledContact) span() (from, to time.Duration, err error) {
	a, err1 := time.Parse("15:04", c.From)
	b, err2 := time.Parse("15:04", c.To)
	if err := errors.Join(err1, err2); err != nil {
		return 0, 0, fmt.Errorf("from and to are times of the day, as 08:30: %w", err)
	}
	midnight, _ := time.Parse("15:04", "00:00")
	from, to = a.Sub(midnight), b.Sub(midnight)
	if to <= from {
		to += 24 * time.Hour // over midnight
	}
	return from, to, nil
}

// CheckSchedule reports the invalid entries of a site's schedule.
func CheckSchedule(list []ScheduledContact, self fusion.Site) (errs []error) {
	for i, x := range list {
		_, _, err := x.span()
		badSite := x.Site < 1 || x.Site > fusion.MaxSite || x.Site == self
		if badSite || x.Bearer == "" || x.Rate <= 0 || x.Delay < 0 {
			err = errors.Join(err, errors.New("it needs another site, a bearer and a rate"))
		}
		if slices.ContainsFunc(x.Days, func(d int) bool { return d < 1 || d > 7 }) {
			err = errors.Join(err, errors.New("days are 1 (Monday) to 7 (Sunday)"))
		}
		if err != nil {
			errs = append(errs, fmt.Errorf("contacts[%d]: %w", i, err))
		}
	}
	return errs
}

// contactsAfter returns the contacts that are planned from now on, the earliest first.
func contactsAfter(now time.Time, list []ScheduledContact) (out []queue.Contact) {
	now = now.In(fusion.Beijing())
	midnight := time.Date(now.Year(), now.Month(), now.Day(), 0, 0, 0, 0, fusion.Beijing())
	// Begin with yesterday, since a contact may last over midnight.
	for day := midnight.AddDate(0, 0, -1); day.Before(now.Add(planAhead)); day = day.AddDate(0, 0, 1) {
		for _, c := range list {
			from, to, err := c.span()
			// Days counts from Monday = 1, time.Weekday from Sunday = 0.
			weekday := (int(day.Weekday())+6)%7 + 1
			wrongDay := len(c.Days) > 0 && !slices.Contains(c.Days, weekday)
			over := !day.Add(to).After(now)
			if err != nil || wrongDay || over {
				continue
			}
			p := bearer.Profile{Name: c.Bearer, Rate: c.Rate, Delay: c.Delay, Lowest: fusion.Routine}
			out = append(out, queue.Contact{Neighbour: c.Site, Profile: p, From: day.Add(from).UTC(), To: day.Add(to).UTC()})
		}
	}
	slices.SortStableFunc(out, func(a, b queue.Contact) int { return a.From.Compare(b.From) })
	return out
}

// FollowSchedule keeps the planned contacts up to date until ctx ends.
func (r *Relay) FollowSchedule(ctx context.Context, list []ScheduledContact) {
	if len(list) == 0 {
		return
	}
	var planned []queue.Contact
	for range jobs.NowAndEvery(ctx, planEvery) {
		if contacts := contactsAfter(time.Now(), list); !slices.Equal(contacts, planned) {
			r.Plan(contacts)
			planned = contacts
		}
	}
}
