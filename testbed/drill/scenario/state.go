package scenario

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/guantong-net/guantong/clients/wire"
	"github.com/guantong-net/guantong/fusion"
	"github.com/guantong-net/guantong/fusion/state"
	"github.com/guantong-net/guantong/testbed/check/delivery"
	"github.com/guantong-net/guantong/testbed/peer"
	"github.com/guantong-net/guantong/testbed/rig/federation"
)

// Each play method here carries out an event of a scenario's timeline that waits for a state of the sites, or
// checks it. p.Book collects the drill's results, and p.tally holds what was sent and measured.

// until polls probe until it reports ok. The error contains what probe saw last.
func (p *player) until(ctx context.Context, what string, probe func() (ok bool, seen string)) error {
	for {
		ok, seen := probe()
		if ok {
			return nil
		}
		if delivery.Pause(ctx, 100*time.Millisecond) != nil {
			return fmt.Errorf("waiting for %s: %s: %w", what, seen, ctx.Err())
		}
	}
}

// settled reports whether no site owes another one anything.
func (p *player) settled(ctx context.Context) (bool, string) {
	for _, s := range p.Sites {
		if n, ok := p.waiting(ctx, s.Name); !ok || n > 0 {
			return false, fmt.Sprintf("%s owes %d", s.Name, n)
		}
	}
	return true, ""
}

// agreed reports whether the sites that share a group have the same members in it, and the same name for it.
// A site may have another name if the home site hasn't yet answered its request to rename the group.
func (p *player) agreed(ctx context.Context) (bool, string) {
	for _, g := range p.Groups {
		home, err := p.viewOf(ctx, g.Home, g.Name)
		if err != nil {
			return false, err.Error()
		}
		for _, site := range g.With {
			v, err := p.viewOf(ctx, site, g.Name)
			if err != nil {
				return false, err.Error()
			}
			if !slices.Equal(home.members, v.members) {
				return false, fmt.Sprintf("%s has %v in %s, and %s %v", g.Home, home.members, g.Name, site, v.members)
			}
			renamePending := slices.ContainsFunc(home.edits.Requests, func(r state.GroupRequest) bool {
				ofThisSiteAndGroup := r.Site == p.siteNumber(site) && r.Group == v.group.Number
				return ofThisSiteAndGroup && r.State == state.EditPending && r.Wanted.Name == v.group.Name
			})
			if v.group.Name != home.group.Name && !renamePending {
				return false, fmt.Sprintf("%s is %q at %s, and %q at %s", g.Name, home.group.Name, g.Home, v.group.Name, site)
			}
		}
	}
	return true, ""
}

// view is a group as a site knows it.
type view struct {
	group   state.Group
	members []fusion.Number
	edits   wire.Edits
}

func (p *player) viewOf(ctx context.Context, site, group string) (v view, err error) {
	ctx, cancel := context.WithTimeout(ctx, 3*time.Second)
	defer cancel()
	if v.group, err = p.group(ctx, site, group); err != nil {
		return v, err
	}
	if v.edits, err = p.edits(ctx, site); err != nil {
		return v, err
	}
	members, err := peer.List[state.Member](ctx, p.firstNode(site).Admin(), fmt.Sprintf("/groups/%d/members", v.group.Number))
	for _, m := range members {
		v.members = append(v.members, m.Unit)
	}
	slices.Sort(v.members)
	return v, err
}

const pollInterval = 400 * time.Millisecond

// play waits until something is true, and records how long that took since links last came back.
func (d Wait) play(ctx context.Context, p *player, e Event) error {
	limited, cancel := context.WithTimeout(ctx, d.Limit)
	defer cancel()
	probe := p.settled // for "caught up"
	switch d.For {
	case "merged":
		probe = func(ctx context.Context) (bool, string) {
			if ok, seen := p.settled(ctx); !ok {
				return false, seen
			}
			return p.agreed(ctx)
		}
	case "recordings":
		probe = p.filesArrived
	case "everything":
		probe = p.complete
	}
	began := p.mendedAt
	if began.IsZero() {
		began = time.Now()
	}
	err := p.until(limited, d.For, func() (bool, string) {
		_ = delivery.Pause(limited, pollInterval) // each question costs the servers some work
		return probe(limited)
	})
	took := time.Since(began).Seconds()
	if d.For == "recordings" {
		p.stopMonitor() // ends the measurement of the links' use
	}
	p.tally.add(waits()[d.For], took) // waits gives the name of the figure
	const failed, succeeded = true, false
	if err != nil {
		p.Book.Check(d.For, "within "+d.Limit.String(), err.Error(), false)
		p.Book.Event(e.At, fmt.Sprintf("%s：%.0f 秒内未完成", waitTitles()[d.For], d.Limit.Seconds()), failed)
		return ctx.Err() // the check has failed, but the scenario goes on
	}
	if d.For == "caught up" {
		p.tally.add("entries_per_s", float64(p.owedAtMend)/took) // the backlog when the links came back
		p.tally.add("caught_up_cpu_s", p.cpu()-p.cpuAtMend)
	}
	p.Book.Event(e.At, fmt.Sprintf("%s，恢复后 %.1f 秒", waitTitles()[d.For], took), succeeded)
	return nil
}

// waitTitles returns the report's Chinese title for each state that can be waited for.
func waitTitles() map[string]string {
	return map[string]string{"merged": "各站点记录一致", "caught up": "全部记录补齐", "recordings": "录音与附件补齐", "everything": "全部内容补齐"}
}

// filesArrived reports whether no file and no recording is on its way to any site.
func (p *player) filesArrived(ctx context.Context) (bool, string) {
	if ok, seen := p.settled(ctx); !ok {
		return false, seen
	}
	for _, s := range p.Sites {
		if list, err := federation.Contents(ctx, p.firstNode(s.Name)); err != nil || len(list) > 0 {
			return false, fmt.Sprintf("%d files are on their way to %s; %v", len(list), s.Name, err)
		}
	}
	return true, ""
}

// complete reports whether every site has every message of its groups, and all files and recordings.
func (p *player) complete(ctx context.Context) (bool, string) {
	for _, s := range p.Sites {
		here := func(e delivery.Entry) bool {
			return e.Kind == delivery.Message && p.groupIsAt(p.groupNamed(e.To), s.Name)
		}
		found, err := p.tally.Audit(ctx, p.firstNode(s.Name).Admin(), delivery.Scope{Here: here})
		if err != nil || len(found.Lost) > 0 {
			return false, fmt.Sprintf("%s lacks %d messages; %v", s.Name, len(found.Lost), err)
		}
	}
	return p.filesArrived(ctx)
}

// checkEventually is a check that may need some time to succeed. The event may give it another name.
func (p *player) checkEventually(ctx context.Context, what, want string,
	probe func(context.Context) (ok bool, got string)) error {
	limited, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	got := ""
	err := p.until(limited, what, func() (ok bool, _ string) {
		ok, got = probe(limited)
		return ok, got
	})
	p.Book.Check(cmp.Or(p.checkName, what), want, got, err == nil)
	return ctx.Err()
}

// play checks that a group has the expected name at all its sites.
func (d Named) play(ctx context.Context, p *player, _ Event) error {
	return p.checkEventually(ctx, d.Group+"：各站点的组名", d.Name, func(ctx context.Context) (bool, string) {
		return p.allSitesAnswer(d.Group, d.Name, func(site string) (string, error) {
			g, err := p.group(ctx, site, d.Group)
			return g.Name, err
		})
	})
}

// play checks at all of a group's sites that a person is a member or, if d.Yes is false, isn't.
func (d IsMember) play(ctx context.Context, p *player, _ Event) error {
	word := map[bool]string{true: "是组员", false: "不是组员"}
	return p.checkEventually(ctx, fmt.Sprintf("%s 在 %s", d.Who, d.Group), word[d.Yes], func(ctx context.Context) (bool, string) {
		return p.allSitesAnswer(d.Group, word[d.Yes], func(site string) (string, error) {
			v, err := p.viewOf(ctx, site, d.Group)
			return word[slices.Contains(v.members, p.actors[d.Who].unit)], err
		})
	})
}

// allSitesAnswer asks each site that has a group, and reports whether all answers are as wanted.
func (p *player) allSitesAnswer(group, want string, ask func(site string) (string, error)) (bool, string) {
	ok := true
	var answers []string
	for _, site := range p.sharers(group) {
		got, err := ask(site)
		if err != nil {
			got = err.Error()
		}
		ok = ok && got == want
		answers = append(answers, site+" "+got)
	}
	if ok {
		return true, want
	}
	return false, strings.Join(answers, "；")
}

// play checks a site's list of the sites that are cut off, with their last contact.
func (d OutOfTouch) play(ctx context.Context, p *player, _ Event) error {
	want := slices.Sorted(slices.Values(d.Sites))
	return p.checkEventually(ctx, d.At+"：通信中断名单，附末次联系时间", strings.Join(want, "、"), func(ctx context.Context) (bool, string) {
		list, err := federation.States(ctx, p.firstNode(d.At))
		if err != nil {
			return false, err.Error()
		}
		var got []string
		allHaveLastContact := true
		for _, x := range list {
			if x.State == "cut_off" {
				got = append(got, p.Sites[x.Site-1].Name)
				allHaveLastContact = allHaveLastContact && x.Heard > 0
			}
		}
		slices.Sort(got)
		return allHaveLastContact && slices.Equal(got, want), strings.Join(got, "、")
	})
}
