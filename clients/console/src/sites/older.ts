import type { SiteState } from '../wire/types'

/** The kinds of content that a site with an older release may accept but not display. */
export type Unshowable = 'message' | 'warning' | 'report'

/** The enrolled sites that aren't known to show this kind of thing. */
export const mayNotShow = (list: SiteState[], what: Unshowable): SiteState[] =>
  list.filter((s) => s.state !== 'expelled' && !(what === 'message' ? s.shows_long_texts : s.shows_warnings))

/** Whether a site is below another one, as far as the parents in the list lead. */
export function isBelow(s: SiteState, top: number, list: SiteState[]): boolean {
  let parent = s.parent
  for (let steps = 0; parent && parent !== top && steps < list.length; steps++) parent = list.find((x) => x.site === parent)?.parent
  return parent === top
}

/** Counts the items that a site has taken and may not show, by kind. Empty kinds are left out. */
export const unshownOf = (s: SiteState): [string, number][] =>
  Object.entries({ ...s.unshown }).filter(([, n]) => n > 0)
