import { computed } from 'vue'
import type { PageName } from '../pages'
import { pages } from '../pages'
import { view } from './view'

const names = Object.keys(pages) as PageName[]

/** The name of the page that is shown. An empty or unknown address shows the dispatch page. */
export const currentName = computed(() => names.find((name) => name === view.value) ?? 'dispatch')

/** The pages in this user's menu, with their badges. */
export function useMenu() {
  const all = names.map((name) => ({ name, badge: pages[name].useBadge?.() }))
  return computed(() => all
    .filter(({ name }) => pages[name].inMenu?.() ?? true)
    .map(({ name, badge }) => ({ name, badge: badge?.value })))
}
